# A restore resets the Raft index. Earlier backups have higher indexes, so new backups would be rejected as outdated.
- name: Check whether the backups are installed
  ansible.builtin.stat:
    path: "{{ __backup_state_dir }}"
  register: __backup_state

# New nodes keep the time too, because they may be the only hosts from which missed-restore.yml can copy it.
- name: Create the state directory
  ansible.builtin.file:
    path: "{{ __backup_state_dir }}"
    state: directory
    mode: "0700"
  when: not __backup_state.stat.exists

- name: Record the time of the restore
  ansible.builtin.copy:
    content: "{{ now().timestamp() }}"
    dest: "{{ __backup_state_dir }}/restored"
    owner: root
    group: root
    mode: "0644"
  when: not ansible_check_mode

- name: Request a backup as soon as the cluster is available
  ansible.builtin.command:
    argv: [runuser, -u, "{{ __backup_user }}", --, touch, "{{ __backup_requested }}"]
  changed_when: true
  when: __backup_state.stat.pw_name | default('') == __backup_user and inventory_hostname == groups['vault'] | first
