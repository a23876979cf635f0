# Also for a host that is no member any more. Debian's packages stay; they start nothing.
- name: Find out whether auto-unseal is installed
  ansible.builtin.import_tasks: look.yml

- name: Remove auto-unseal
  when: auto_unseal_installed.stat.exists
  block:
    - name: Stop tang and the watch
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        enabled: false
        state: stopped
      loop: "{{ __auto_unseal_units }}"
      register: __auto_unseal_stopped
      failed_when: __auto_unseal_stopped is failed and 'not find' not in __auto_unseal_stopped.msg | default('')

    - name: Remove the keys, the program and its units
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - "{{ __auto_unseal_state_dir }}"
        - "{{ __auto_unseal_runtime_dir }}"
        - "{{ __auto_unseal_metrics_dir }}"
        - "{{ __auto_unseal_fence_dir }}/auto-unseal.conf"
        - /etc/systemd/system/auto-unseal.service
        - /etc/systemd/system/auto-unseal-tang.service
        - "{{ __auto_unseal_library }}"
        - "{{ __auto_unseal_command }}"
        - "{{ __auto_unseal_config_dir }}"  # last: it shows that something is left to remove

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
