# Needs __node_certificate_unused, the parts to remove: renewal, http. The ACME account stays, because CAA records can name it.
- name: Remove the units and the files
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec: >-
      {{ (__node_certificate_unused + (['both'] if __node_certificate_unused | length == 2 else []))
         | map('extract', __host_program_parts) | combine(list_merge='append') }}
    __host_program_parts:
      renewal: "{{ __node_certificate_program }}"
      http:
        units: [secrets-certificate-http.service]
        paths: ["{{ __node_certificate_config_dir }}/nginx.conf"]
      both:
        paths:
          - "{{ __node_certificate_webroot }}"
          - "{{ __node_certificate_config_dir }}"
          - "{{ __node_certificate_settings_file }}"  # deleted last, so that an interrupted removal is detected
