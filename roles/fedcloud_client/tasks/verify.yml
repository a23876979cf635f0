# With a subcommand after it, `fedcloud --help` loads all of EGI's client, if that is installed.
- name: Test the fedcloud command as an unprivileged user
  ansible.builtin.command:
    argv: [runuser, -u, nobody, --, env, HOME=/nonexistent, sh, -ec,
           /usr/local/bin/fedcloud secret --help; /usr/local/bin/fedcloud --help site]
    chdir: /
  changed_when: false

- name: Connect to the service from the VM
  ansible.builtin.uri:
    url: "{{ fedcloud_client_endpoint }}/v1/sys/health"
    ca_path: /etc/ssl/certs/ca-certificates.crt
    status_code: [200, 429, 472, 473, 501, 503]  # also sealed: this only checks the connection and the certificate
    timeout: 10
  when:
    - fedcloud_client_verify_service | egi.secrets.boolean
    - not ansible_check_mode
