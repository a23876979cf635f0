# Blocks the users who are blocked in the cluster. It unblocks nobody, because a restore of the cluster may have lost a block.
- name: Check whether the list of blocked users was ever copied to this host
  ansible.builtin.stat:
    path: "{{ __user_dns_state }}/blocks-copied"
  register: __user_dns_ever_copied

- name: Read who is blocked in the cluster
  egi.secrets.blocked_people:
    ca_file: "{{ hostvars[groups['vault'][0]].vault_cluster_ca_file | default('') }}"
  register: __user_dns_cluster
  failed_when: false  # this service must be repairable while the cluster is down
  when: __user_dns_has_cluster and (lookup('egi.secrets.has_login') or not __user_dns_ever_copied.stat.exists)

- name: Check that a new host would serve no blocked user
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} has never received the list of blocked users, so they could use the Dynamic DNS.
      {{ __user_dns_cluster.msg }} Log in as an operator (docs/playbooks.md), and run this playbook again. If Check-in is down, see
      docs/runbooks/user-dns.md#restore.
  when: __user_dns_cluster.active | default(false) and not __user_dns_ever_copied.stat.exists and not ansible_check_mode

# The server's default depends on the release that has created its auth methods.
- name: Record whether the cluster's subjects are case-sensitive
  ansible.builtin.file:
    path: "{{ __user_dns_state }}/case-sensitive"
    state: "{{ 'touch' if __user_dns_cluster.case_sensitive else 'absent' }}"
    mode: "0644"
    access_time: preserve
    modification_time: preserve
  when: __user_dns_cluster.subjects is defined

- name: Block the same users on this host
  ansible.builtin.command:
    argv: "{{ [__user_dns_command, 'block', '--json', '--all-of-cluster', '--'] + __user_dns_cluster.subjects }}"
  register: __user_dns_copied
  changed_when: __user_dns_copied.rc == 0 and (__user_dns_copied.stdout | from_json).changed | length > 0
  when: __user_dns_cluster.subjects is defined and not ansible_check_mode

- name: Show newly blocked users, and users who are blocked only on this host
  egi.secrets.show:
    msg: "{{ __user_dns_lines }}"
  vars:
    __user_dns_lines: "{{ (__user_dns_copied.stdout | from_json).changed + (__user_dns_copied.stdout | from_json).notes }}"
  when: __user_dns_copied.rc | default(1) == 0 and __user_dns_lines | length > 0

- name: Warn that the cluster has not sent its blocks
  egi.secrets.show:
    msg: >-
      WARNING: the blocks of the cluster were not copied to {{ inventory_hostname }}, so blocked users may be able to use the Dynamic DNS.
      {{ __user_dns_cluster.msg | default('') }}
      Run egi.secrets.deploy.user_dns with an operator's access token from OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN.
  when: __user_dns_cluster is not skipped and __user_dns_cluster.subjects is undefined
