- name: Start PostgreSQL
  egi.secrets.units:
    units: [{ name: postgresql.service }]

- name: Create the database and its role
  ansible.builtin.command:
    argv:
      - runuser
      - -u
      - postgres
      - --
      - bash
      - -euc
      - |
        role=$(psql -tAc "SELECT 1 FROM pg_roles WHERE rolname = '$0'")
        base=$(psql -tAc "SELECT 1 FROM pg_database WHERE datname = '$0'")
        [[ -n $role ]] || { createuser --no-superuser --no-createdb --no-createrole "$0"; echo created the role; }
        [[ -n $base ]] || { createdb --owner="$0" --encoding=UTF8 --template=template0 "$0"; echo created the database; }
        psql -qtAc "REVOKE CONNECT ON DATABASE $0 FROM PUBLIC"
      - dyndns
    chdir: /
  changed_when: _task.result.stdout | length > 0
  until: _task.result.rc == 0
  retries: 10
  delay: 1

- name: Create or update the tables
  ansible.builtin.command:
    argv: "{{ __dyndns_server_manage + ['-P', '-m', 'django', 'migrate', '--no-input'] }}"
    chdir: /
  changed_when: "'Applying' in _task.result.stdout"
  when: not ansible_check_mode
