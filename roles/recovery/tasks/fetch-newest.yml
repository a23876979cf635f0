# Needs list-backups.yml. It runs in check mode too, because the plan needs the file. The backup stays encrypted.
- name: Find the newest verified backup
  egi.secrets.validate:
    what: [recovery.newest_backup]
  run_once: true
  register: __recovery_newest

- name: Create the directory for the backup on this controller
  ansible.builtin.file:
    path: "{{ __recovery_controller_dir }}"
    state: directory
    mode: "0700"
  delegate_to: localhost
  run_once: true
  become: false
  check_mode: false
  changed_when: false  # it is not a change of the service
  when: __recovery_controller_dir is not exists

- name: Copy the backup to this controller
  ansible.builtin.fetch:
    src: "{{ backup_directory }}/{{ __recovery_newest.name }}"
    dest: "{{ __recovery_backup }}"
    flat: true
  any_errors_fatal: true
  check_mode: false
  changed_when: false
  when: inventory_hostname == __recovery_newest.host

- name: Print the name of the backup
  egi.secrets.show:
    msg: The newest verified backup is {{ __recovery_newest.name }} of {{ __recovery_newest.host }}. Your copy is {{ __recovery_backup }}.
  run_once: true
