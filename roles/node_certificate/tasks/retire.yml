# For a host that is not a member: it must not order the generic names. Needs node_certificate_wipe: whether to delete its ACME account.
- name: Look for the settings and the ACME account
  ansible.builtin.stat:
    path: "{{ item }}"
  loop: ["{{ __node_certificate_config_dir }}", "{{ __node_certificate_state_dir }}"]
  register: __node_certificate_found

- name: Remove the renewal
  when: true in __node_certificate_found.results | map(attribute='stat.exists')
  block:
    - name: Remove the program and the web server
      ansible.builtin.import_tasks: remove.yml
      vars:
        __node_certificate_unused: [renewal, http]

    - name: Remove the ACME account
      ansible.builtin.file:
        path: "{{ __node_certificate_state_dir }}"
        state: absent
      when: node_certificate_wipe
