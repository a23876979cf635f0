---
# Waits up to membership_patience seconds until all members are healthy.
- name: Plan the next change
  egi.secrets.membership:
    members: "{{ vault_cluster_hosts }}"
    hosts: "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.disks_of_members }}"
    remove: "{{ membership_remove }}"
    wipe: "{{ membership_wipe | egi.secrets.boolean }}"
    patience: "{{ membership_patience }}"
  run_once: true
  register: membership_plan
