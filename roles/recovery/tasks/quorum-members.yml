- name: Stop the server
  ansible.builtin.systemd_service:
    name: "{{ __recovery_profile.unit }}"
    state: stopped

- name: Back up the Raft data, because no other copy may exist
  ansible.builtin.command:
    argv: [bash, -s, "{{ __recovery_data_dir }}"]
    stdin: "{{ lookup('ansible.builtin.file', 'copy-data') }}"
  changed_when: _task.result.stdout | length > 0

- name: Write the list of members
  ansible.builtin.copy:
    content: |
      [
      {% for host in groups['vault'] | map('extract', hostvars) %}
        {
          "id": "{{ host.vault_node_id }}",
          "address": "{{ host.vault_cluster_address | urlsplit('netloc') }}",
          "non_voter": false
        }{{ '' if loop.last else ',' }}
      {% endfor %}
      ]
    dest: "{{ __recovery_data_dir }}/raft/peers.json"
    owner: "{{ __recovery_profile.user }}"
    group: "{{ __recovery_profile.user }}"
    mode: "0600"

# If the lost hosts come back, no playbook starts or unseals them.
- name: Set the time of the recovery
  ansible.builtin.set_fact:
    __recovery_of_quorum: { format: 1, time: "{{ now(utc=true, fmt='%Y-%m-%d %H:%M:%S UTC') }}", lost: "{{ __recovery_lost }}" }
  run_once: true

- name: Record the recovery
  ansible.builtin.copy:
    content: "{{ __recovery_of_quorum | to_json }}\n"
    dest: "{{ __recovery_config_dir }}/recovery.json"
    owner: root
    group: root
    mode: "0644"

- name: Revoke the keys of the lost hosts, if the nodes unseal themselves
  ansible.builtin.include_role:
    name: auto_unseal
    tasks_from: follow-members

# The unit allows five starts in five minutes, which repeated runs can reach.
- name: Reset the count of starts
  ansible.builtin.command:
    argv: [systemctl, reset-failed, "{{ __recovery_profile.unit }}"]
  changed_when: false
  failed_when: false  # systemd has no count for a unit that it has not loaded

# Also closes the cluster port to the lost hosts: with their old disks, they would outvote this one.
- name: Configure and start the server
  ansible.builtin.include_role:
    name: vault_server
  vars:
    __vault_server_restoring: true
    vault_server_members_changing: true
