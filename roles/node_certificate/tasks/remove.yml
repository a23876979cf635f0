# Needs __node_certificate_unused, the parts to remove: renewal, http. The ACME account stays, because CAA records can name it.
- name: Stop and disable the units
  ansible.builtin.systemd_service:
    name: "{{ item.name }}"
    state: stopped
    enabled: false
  loop:
    - { part: renewal, name: secrets-certificate.timer }
    - { part: renewal, name: secrets-certificate.service }
    - { part: http, name: secrets-certificate-http.service }
  loop_control: { label: "{{ item.name }}" }
  register: __node_certificate_stopped
  failed_when: __node_certificate_stopped is failed and 'not find' not in __node_certificate_stopped.msg | default('')
  when: item.part in __node_certificate_unused

- name: Remove the files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: >-
    {{ __node_certificate_unused | map('extract', __node_certificate_paths) | flatten
       + (__node_certificate_paths.both if __node_certificate_unused | length == 2 else []) }}
  vars:
    __node_certificate_paths:
      renewal:
        - /etc/systemd/system/secrets-certificate.timer
        - /etc/systemd/system/secrets-certificate.service
        - /usr/local/sbin/secrets-certificate
        - "{{ __node_certificate_library }}"
        - "{{ __node_certificate_state_dir }}/ordered"
        - "{{ __node_certificate_state_dir }}/work"
        - "{{ __node_certificate_tls_dir }}/renewal-result.json"
      http:
        - /etc/systemd/system/secrets-certificate-http.service
        - "{{ __node_certificate_config_dir }}/nginx.conf"
      both:
        - "{{ __node_certificate_webroot }}"
        - "{{ __node_certificate_config_dir }}"
        - "{{ __node_certificate_settings_file }}"  # last: it shows that something is left to remove
