__storage_limits_profile: "{{ vault_product | egi.secrets.product_profile }}"
__storage_limits_log_dir: "{{ vault_server_log_dir | default(__storage_limits_profile.paths.log_dir) }}"
__storage_limits_state_dir: /var/lib/secrets-limits
__storage_limits_sandbox: "{{ lookup('ansible.builtin.file', role_path ~ '/../host_program/templates/sandbox.j2') }}"
# Our rsyslog rule must load late, but before the auth.log rule: Debian has that at the end of rsyslog.conf, Ubuntu in 50-default.conf.
__storage_limits_rsyslog_rule: >-
  /etc/rsyslog.d/{{ '49' if ansible_facts.egi_secrets_distribution | default('') == 'Ubuntu' else 'zz' }}-secrets-audit.conf
