# Applies to the Dynamic DNS the change that change-person of the role vault_config made in the previous play.
- name: Check that this run includes a node of the cluster
  ansible.builtin.assert:
    that: __user_dns_in_cluster | length > 0
    fail_msg: No node of the cluster is in this run. Run it without --limit. Nothing was changed.
    quiet: true

- name: Apply the same change to the Dynamic DNS
  ansible.builtin.include_tasks: change-person.yml
  vars:
    user_dns_person: "{{ __user_dns_in_cluster[0].subject }}"
    user_dns_person_state: "{{ __user_dns_in_cluster[0].state }}"
