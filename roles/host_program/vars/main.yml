# Results for the caller.
__host_program_changed: "{{ __host_program_written is changed }}"
__host_program_has_login: "{{ __host_program_state.accessor | length > 0 or __host_program_login_changed }}"

__host_program_library: /usr/local/lib/{{ __host_program_spec.command | basename }}
__host_program_owner: "{{ __host_program_spec.user.name | default('root') }}"
__host_program_package: "{{ __host_program_spec.package | egi.secrets.program_files(__host_program_library) }}"
__host_program_python_files: "{{ __host_program_package | selectattr('content', 'defined') | map(attribute='path') }}"
__host_program_user:  # as the module program_state reports it
  comment: "{{ __host_program_spec.user.comment }}"
  home: "{{ __host_program_spec.user.home | default('/nonexistent') }}"
  shell: "{{ __host_program_spec.user.shell | default('/usr/sbin/nologin') }}"
  group: "{{ __host_program_spec.user.name }}"
  password: "{{ __host_program_spec.user.password | default('!') }}"
__host_program_units: "{{ __host_program_spec.units | default([]) }}"
__host_program_unit_files: "{{ __host_program_units | map('regex_replace', '^', '/etc/systemd/system/') }}"
