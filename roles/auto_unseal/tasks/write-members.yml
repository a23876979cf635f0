# tang reads the settings for each connection.
- name: Write the settings
  ansible.builtin.copy:
    content: "{{ __auto_unseal_settings | to_nice_json }}\n"
    dest: "{{ __auto_unseal_config_dir }}/settings.json"
    owner: root
    group: root
    mode: "0644"

- name: Create tang keys for new members, and delete those of other hosts
  ansible.builtin.command:
    argv: ["{{ __auto_unseal_command }}", advertise]
  register: __auto_unseal_advertised
  changed_when: __auto_unseal_advertised.rc == 0 and (__auto_unseal_advertised.stdout | from_json).changes | length > 0
  when: not ansible_check_mode
