- name: Remove a program
  vars:
    __host_program_wipes: "{{ __host_program_wipe | default(false) }}"
    __host_program_service_files: "{{ __host_program_spec.services | default([]) | map('regex_replace', '^', '/lib/systemd/system/') }}"
    __host_program_marker: "{{ __host_program_spec.marker | default('/') }}"
    __host_program_own: >-
      {{ [__host_program_spec.login.directory | default('')] | select | product(['role-id', 'secret-id', 'secret-id.accessor'])
         | map('path_join') + __host_program_spec.paths + (__host_program_spec.data | default([]) if __host_program_wipes else []) }}
    __host_program_code: "{{ [__host_program_library, __host_program_spec.command] if __host_program_spec.command is defined else [] }}"
    # Delete the keys first. While the last path exists, the next run knows that the removal is incomplete.
    __host_program_paths: "{{ __host_program_own[:-1] + __host_program_unit_files + __host_program_code + __host_program_own[-1:] }}"
    __host_program_removal: >-  # plugins/module_utils/node/removal.py
      {{ __host_program_found | egi.secrets.removal_plan(
           marker=__host_program_marker, unit_files=__host_program_service_files + __host_program_unit_files, paths=__host_program_paths) }}
    __host_program_name: "{{ __host_program_spec.command | default('the part') | basename }}"
  block:
    - name: Look for the files and the units
      ansible.builtin.command:
        argv: "{{ ['find', __host_program_marker] + __host_program_service_files + __host_program_paths + ['-maxdepth', '0'] }}"
        chdir: /
      register: __host_program_found
      changed_when: false
      failed_when: __host_program_found.stdout_lines is undefined or __host_program_found.rc > 1  # 1: a path is missing
      check_mode: false

    - name: Stop and disable the units of {{ __host_program_name }}
      egi.secrets.units:
        units: "{{ dict(__host_program_removal.units | product(['stopped'])) | dict2items(key_name='name', value_name='state') }}"
      when: __host_program_removal.units | length > 0
      register: __host_program_stopped

    - name: Delete the firewall table
      ansible.builtin.command:  # adding the table first makes the deletion succeed if it is missing
        argv: [nft, "add table inet {{ __host_program_spec.firewall }}; delete table inet {{ __host_program_spec.firewall }}"]
      changed_when: __host_program_stopped is changed
      when: __host_program_spec.firewall is defined and __host_program_removal.installed

    - name: Delete the user
      ansible.builtin.user:
        name: "{{ __host_program_spec.user.name }}"
        state: absent
      when: __host_program_wipes and __host_program_spec.user is defined and __host_program_removal.installed

    - name: Delete the user's group
      ansible.builtin.group:
        name: "{{ __host_program_spec.user.name }}"
        state: absent
      when: __host_program_wipes and __host_program_spec.user is defined and __host_program_removal.installed

    - name: Delete the files of {{ __host_program_name }}
      ansible.builtin.file:
        path: "{{ __host_program_item }}"
        state: absent
      loop: "{{ __host_program_removal.paths }}"
      loop_control: { loop_var: __host_program_item }

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: __host_program_removal.paths | length > 0
