---
# Needs: membership_former, a host of the inventory that is not a member of Raft.
- name: Connect to the host
  ansible.builtin.import_tasks: reach-former-member.yml
  vars:
    __membership_removed: true

- name: Report a host that cannot be reached
  egi.secrets.show:
    msg: >-
      {{ membership_former }} cannot be reached by SSH, so its server was not stopped, and nothing was deleted there. It is not a member
      of Raft any more, and the members' firewalls block it. When it is back, run {{ __membership_playbook }} again with the same
      options, which stops its server and its checker. If it will not come back, remove it from the inventory.
  run_once: true
  when: __membership_ping is unreachable

- name: Report a host whose address belongs to another node
  egi.secrets.show:
    msg: >-
      The address of {{ membership_former }} leads to {{ __vault_server_others.another_node }}, so nothing was stopped or deleted there.
      {{ membership_former }} is not a member of Raft any more. If its machine still exists, set its ansible_host, and run
      {{ __membership_playbook }} again with the same options. Otherwise remove it from the inventory.
  run_once: true
  when: __membership_ping is not unreachable and not __membership_reached

- name: Stop and disable the server
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: retire
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  vars:
    vault_server_wipe: "{{ membership_wipe | egi.secrets.boolean }}"
    vault_server_data_dir: "{{ __membership_former_data_dir }}"
  when: __membership_reached

- name: Stop certificate renewal on the former member
  ansible.builtin.include_role:
    name: node_certificate
    tasks_from: retire
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  vars:
    node_certificate_wipe: "{{ membership_wipe | egi.secrets.boolean and membership_former not in groups['vault'] }}"
  when: __membership_reached

- name: Remove the former member's auto-unseal keys
  ansible.builtin.include_role:
    name: auto_unseal
    tasks_from: remove
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  when: __membership_reached

# Do this before the backup settings are removed.
- name: Find the former member's backup directory
  egi.secrets.former_member:
    name: "{{ membership_former }}"
    product: "{{ vault_product }}"
    backup_dirs: ["{{ hostvars[membership_former].backup_directory | default(backup_directory | default('/var/backups/secrets')) }}"]
  delegate_to: "{{ membership_former }}"
  run_once: true
  register: __membership_former_files
  when: __membership_reached and membership_former not in groups['vault']

- name: Stop the former member's backups
  ansible.builtin.include_role:
    name: backup
    tasks_from: retire
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  when: __membership_reached

- name: Disable the checker
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: retire
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  when: __membership_reached

- name: Stop the former member's heartbeat
  ansible.builtin.include_role:
    name: monitoring
    tasks_from: remove-heartbeat
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  when: __membership_reached

- name: Remove the former member's health check of user access
  ansible.builtin.include_role:
    name: monitoring
    tasks_from: remove-users-path
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  when: __membership_reached

- name: Remove the monitoring of team secrets
  ansible.builtin.include_role:
    name: team_secrets
    tasks_from: remove
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  when: __membership_reached

- name: Report what remains on the former member
  when: __membership_reached and membership_former not in groups['vault']
  run_once: true
  block:
    - name: Delete the former member's backups if requested, and list the remaining files
      egi.secrets.former_member:
        name: "{{ membership_former }}"
        product: "{{ vault_product }}"
        backup_dirs: "{{ __membership_former_files.backup_dirs }}"
        unlisted_dirs: "{{ __membership_former_files.unlisted_dirs }}"
        wiped: "{{ membership_wipe | egi.secrets.boolean }}"
        delete_backups: "{{ membership_wipe_backups | egi.secrets.boolean }}"
      delegate_to: "{{ membership_former }}"
      register: __membership_left

    - name: Print the remaining files
      egi.secrets.show:
        msg: "{{ __membership_left.left }}"
