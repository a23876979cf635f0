# Derived from the inventory. Do not set these variables.
__user_dns_files: "{{ role_path | dirname }}/user_dns/files"  # other roles read it too, and have another role_path
__user_dns_domain_names: "{{ user_dns_domains | map(attribute='name') | list }}"
__user_dns_command: /usr/local/sbin/user-dns
__user_dns_state: /var/lib/dyndns
__user_dns_has_cluster: "{{ groups['vault'] | default([]) | length > 0 }}"
__user_dns_declared_case: >-
  {{ (hostvars[groups['vault'][0]] if __user_dns_has_cluster else {}).vault_config_case_sensitive_subjects | default('') }}
__user_dns_in_cluster: >-
  {{ (groups['vault'] + groups['backup'] | default([])) | map('extract', hostvars)
     | selectattr('vault_config_person_changed', 'defined') | map(attribute='vault_config_person_changed') | list }}
__user_dns_trusted: /usr/local/share/ca-certificates/user-dns.crt
__user_dns_dump_file: "{{ [lookup('ansible.builtin.env', 'PWD'), user_dns_dump | expanduser] | path_join }}"

# For files/user_dns/config.py.
__user_dns_settings:
  name: "{{ user_dns_name }}"
  url: "https://{{ user_dns_name }}{{ '' if user_dns_port | egi.secrets.integer == 443 else ':' ~ user_dns_port }}"
  domains: "{{ user_dns_domains }}"
  update_keys: "{{ user_dns_update_keys | dict2items | selectattr('key', 'in', __user_dns_domain_names) | items2dict }}"
  ttl: "{{ user_dns_ttl | egi.secrets.integer }}"
  issuer: "{{ user_dns_issuer | trim }}"
  claim: "{{ user_dns_claim }}"
  client_ids: "{{ user_dns_client_ids }}"
  audiences: "{{ user_dns_audiences }}"
  web_client_id: "{{ user_dns_web_client_id }}"
  web_client_secret: "{{ user_dns_web_client_secret | default('', true) | trim }}"
  hosts_per_user: "{{ user_dns_hosts_per_user | egi.secrets.integer }}"
  reserved_names: "{{ user_dns_reserved_names | map('string') | map('lower') | list }}"
  blocked_hosts: "{{ user_dns_blocked_hosts | map('lower') | map('trim', '. ') | list }}"
  blocked_users: "{{ user_dns_blocked_users | map('trim') | list }}"
  case_sensitive_subjects: "{{ none if __user_dns_declared_case in ('', none) else __user_dns_declared_case | egi.secrets.boolean }}"
  acme_directory: "{{ user_dns_acme_directory | default('', true) | trim }}"
  acme_email: "{{ user_dns_acme_email }}"
  acme_eab_kid: "{{ user_dns_acme_eab_kid | trim }}"
  acme_eab_key: "{{ user_dns_acme_eab_key | trim }}"
  certificates_per_week: "{{ user_dns_certificates_per_week | egi.secrets.integer }}"
  certificates_per_domain: "{{ user_dns_certificates_per_domain | egi.secrets.integer }}"

# Unit → its job.
__user_dns_jobs:
  dyndns-dump:
    description: Dump of the users' hosts, and its copy off this host
    command: /usr/local/sbin/user-dns-dump
    when: hourly
  user-dns-repair:
    description: Comparison of the users' zones with the database
    command: /usr/local/sbin/user-dns repair
    when: "*:5/10"
  user-dns-status:
    description: Metrics of the Dynamic DNS for users
    command: /usr/local/sbin/user-dns-status --metrics /var/lib/secrets-metrics/user-dns/status.prom
    when: minutely

__user_dns_page_start: |-
  <!doctype html>
  <html lang="en">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>Dynamic DNS</title>
  <body style="max-width: 54rem; margin: auto; padding: 1rem; font: 1rem/1.5 system-ui, sans-serif">
__user_dns_locations: |
  client_max_body_size 16k;  # a certificate request
  proxy_set_header Host {{ user_dns_name }};
  proxy_set_header X-Forwarded-Host {{ __user_dns_settings.url | urlsplit('netloc') }};
  proxy_set_header X-Forwarded-Proto https;
  proxy_set_header X-Real-IP $remote_addr;
  location = /status {
    allow 127.0.0.1;
    deny all;
    proxy_pass http://unix:/run/dyndns/gunicorn.sock;
  }
  location / {
    limit_req zone=updates burst=100 nodelay;
    proxy_pass http://unix:/run/dyndns/gunicorn.sock;
    error_page 502 504 @down;  # only nginx's own errors: those of the app pass unchanged
    error_page 413 @too_large;
  }
  location @down {
    types {}
    default_type text/html;
    add_header X-Reason "The Dynamic DNS service does not respond. Try again later." always;
    return 502 '{{ __user_dns_page_start }}
  <h1>The Dynamic DNS service does not respond</h1>
  <p>Your names still resolve, but you cannot change them at the moment.
  <p>Try again in a few minutes. If you have just sent a change, check then whether it was saved.
  <p>If this lasts, tell the operators.
  ';
  }
  location @too_large {
    types {}
    default_type text/html;
    add_header X-Reason "The request is too large. The limit is 16 kB." always;
    return 413 '{{ __user_dns_page_start }}
  <h1>The request is too large</h1>
  <p>Nothing was changed. Go back, and shorten the text. A comment can have 255 characters.
  ';
  }

# If this run has found a DNS server down, the rest of the deployment must still reach this host.
__user_dns_outage: >-
  {{ groups['dns'] | default([]) | map('extract', hostvars)
     | selectattr('reachability_contact.unreachable', 'defined') | length > 0 }}
