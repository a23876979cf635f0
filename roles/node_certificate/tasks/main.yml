# The role vault_server calls this after its preflight, when it has written the CA file and before it starts the server.
- name: Look for nginx
  egi.secrets.packages:
    names: [nginx]
  check_mode: true
  register: __node_certificate_nginx
  changed_when: false
  when: __node_certificate_answers

# Do this before the installation, which would start nginx with a default site on port 80.
- name: Mask the unit of Debian's nginx
  ansible.builtin.file:
    path: /etc/systemd/system/nginx.service
    src: /dev/null
    state: link
    follow: false
  when: __node_certificate_answers and 'nginx' in __node_certificate_nginx.missing

- name: Install the missing packages
  egi.secrets.packages:
    names: "{{ __node_certificate_packages }}"
  when: __node_certificate_packages | length > 0

# The settings also show later runs that there is something to remove.
- name: Write the settings
  egi.secrets.host_files:
    files:
      - { path: "{{ __node_certificate_tls_dir | dirname }}", state: directory }
      - { path: "{{ __node_certificate_tls_dir }}", state: directory }
      - { path: "{{ __node_certificate_settings_file }}", content: "{{ __node_certificate_settings | to_nice_json }}" }
      - { path: "{{ __node_certificate_config_dir }}", state: directory }
      - path: "{{ __node_certificate_config_dir }}/acme-ca.crt"
        state: "{{ 'file' if __node_certificate_has_ca else 'absent' }}"
        content: "{{ __node_certificate_ca }}"
      - path: "{{ __node_certificate_config_dir }}/binding.ini"
        state: "{{ 'file' if __node_certificate_has_binding else 'absent' }}"
        secret_content: |
          eab-kid = {{ node_certificate_acme_eab_kid }}
          eab-hmac-key = {{ node_certificate_acme_eab_key }}
        mode: "0600"
  no_log: "{{ hide_secrets }}"
  when: __node_certificate_renews or __node_certificate_answers

- name: Serve HTTP-01 challenges on port 80
  when: __node_certificate_answers
  block:
    - name: Write the web server's configuration and unit
      egi.secrets.host_files:
        files:
          - { path: "{{ __node_certificate_webroot }}", state: directory }
          - { path: "{{ __node_certificate_webroot }}/.well-known", state: directory }
          - { path: "{{ __node_certificate_webroot }}/.well-known/acme-challenge", state: directory }
          - { path: "{{ __node_certificate_config_dir }}", state: directory }
          - { path: "{{ __node_certificate_config_dir }}/nginx.conf", content: "{{ lookup('ansible.builtin.template', 'nginx.conf.j2') }}" }
          - path: /etc/systemd/system/secrets-certificate-http.service
            content: "{{ lookup('ansible.builtin.template', 'secrets-certificate-http.service.j2') }}"

    # Reloads in each run, because an interrupted run may have written the files without loading them.
    - name: Start or reload the web server
      egi.secrets.units:
        units: [{ name: secrets-certificate-http.service, state: reloaded }]

- name: Install the program and its units
  ansible.builtin.include_role:
    name: host_program
  vars:
    __host_program_spec: "{{ __node_certificate_program }}"
    __host_program_files:
      - { path: "{{ __node_certificate_state_dir }}", state: directory, mode: "0700" }
      - { path: "{{ __node_certificate_webroot }}", state: directory }
      - path: "{{ __node_certificate_library }}/then-restart-rsyslog"
        content: "{{ lookup('ansible.builtin.file', 'then-restart-rsyslog', rstrip=false) }}"
        mode: "0755"
  when: __node_certificate_renews

- name: Get a certificate
  when: __node_certificate_renews and not ansible_check_mode
  block:
    # Checkers move generic names only to nodes that have a certificate. So a new cluster must point the names at itself once.
    - name: Point the generic names at a new cluster
      ansible.builtin.include_tasks: point-names.yml
      when:
        - __node_certificate_answers
        - vault_server_state.tls.file is none or node_certificate_take_names | egi.secrets.boolean
        - true not in groups['vault'] | map('extract', hostvars) | map(attribute='vault_server_state.has_raft_data', default=false)

    # The CA may have an old address of a name for a minute. Let's Encrypt allows five failed attempts in an hour.
    - name: Order and install a certificate, if that is due
      ansible.builtin.command: /usr/local/sbin/secrets-certificate renew --json
      register: __node_certificate_run
      changed_when: (__node_certificate_run.stdout | default('{}', true) | from_json).changes | default([]) | length > 0
      failed_when: false  # the next task fails, or only warns if the node has a certificate
      until: __node_certificate_run.rc != 3 or not __node_certificate_orders or __node_certificate_run.attempts | default(0) == 3
      retries: 2
      delay: 40

    - name: Check that the node has a usable certificate
      egi.secrets.validate:
        what: [renewal.result]

    - name: Start the timer
      egi.secrets.units:
        units: [{ name: secrets-certificate.timer }]

- name: Remove the components that this node does not use
  ansible.builtin.include_tasks: remove.yml
  vars:
    __node_certificate_unused: "{{ ([] if __node_certificate_renews else ['renewal']) + ([] if __node_certificate_answers else ['http']) }}"
  when: not (__node_certificate_renews and __node_certificate_answers)
