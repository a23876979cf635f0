# Gives these settings, with this role's defaults, to callers that do not run the role. Contacts no host.
- name: Set the audit devices and their files
  ansible.builtin.set_fact:
    vault_server_declared_audit_devices: "{{ vault_server_audit_devices }}"  # HashiCorp Vault gets them from the role vault_config
    vault_server_audit_files: "{{ __vault_server_audit_files }}"  # for ask_audit.yml
