# The preflight for runs that have no password of ansible-vault. Contacts no host, and needs no DNS.
- name: Validate the configuration without its secrets
  vars:
    __vault_config_comparing: true
    __vault_config_node_addresses: [127.0.0.1]
  block:
    - name: Validate the types of the variables
      ansible.builtin.validate_argument_spec:
        argument_spec: >-
          {{ (lookup('ansible.builtin.file', role_path ~ '/meta/argument_specs.yml') | from_yaml).argument_specs.main.options | dict2items
             | rejectattr('key', 'in', ['vault_config_web_client_secret', 'vault_config_auth_methods']) | items2dict }}
      run_once: true

    - name: Check that an identity provider is set
      egi.secrets.validate:
        what: [configuration.issuer]
      run_once: true

    - name: Validate the auth methods, policies and VOs
      ansible.builtin.import_tasks: preflight.yml
