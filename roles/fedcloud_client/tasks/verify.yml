- name: Check for known errors of the client, as an ordinary user
  ansible.builtin.command:
    argv: [runuser, -u, nobody, --, "{{ __fedcloud_client_current }}/bin/python", -I, -m, fedcloudclient_mend]
    chdir: /
  register: __fedcloud_client_verified
  changed_when: false
  failed_when: false  # the next task fails, with the output
  check_mode: false
  when: __fedcloud_client_installed or not ansible_check_mode

- name: Fail if an error remains
  ansible.builtin.assert:
    that: __fedcloud_client_verified.rc == 0
    fail_msg: >-
      The client on {{ inventory_hostname }} does not work: {{ __fedcloud_client_verified.stdout or __fedcloud_client_verified.stderr }}
      Install another release (roles/fedcloud_client/files/requirements.in), or correct the error in fedcloudclient_mend.
    quiet: true
  when: __fedcloud_client_verified is not skipped

- name: Connect to the service from the VM
  ansible.builtin.uri:
    url: "{{ fedcloud_client_endpoint }}/v1/sys/health"
    ca_path: /etc/ssl/certs/ca-certificates.crt
    status_code: [200, 429, 472, 473, 501, 503]  # also sealed: this only checks the connection and the certificate
    timeout: 10
  when:
    - fedcloud_client_verify_service | egi.secrets.boolean
    - not ansible_check_mode
