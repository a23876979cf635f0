- name: Install the missing packages
  egi.secrets.packages:
    names: [cron, python3-dnspython]

- name: Create the checker's user, without a login
  ansible.builtin.user:
    name: endpoint-failover
    comment: Failover checker
    system: true
    shell: /usr/sbin/nologin
    home: /nonexistent
    create_home: false
    password_lock: true
  register: __endpoint_failover_account

# Together, because cron starts the program every minute.
- name: Write the program, its settings and its secrets
  egi.secrets.host_files:
    files: >-
      {{ __endpoint_failover_files + __endpoint_failover_ca_files + __endpoint_failover_old_metrics_link
         + 'plugins/module_utils/programs/endpoint_failover'
         | egi.secrets.package_files('/usr/local/lib/endpoint-failover/endpoint_failover')
         + endpoint_failover_secrets | dict2items | selectattr('key', 'in', __endpoint_failover_generic_names) | items2dict
         | egi.secrets.failover_secret_files('/etc/endpoint-failover/dyndns') }}
  vars:
    __endpoint_failover_generic_names: "{{ __endpoint_failover_movable | map(attribute='name') }}"
    __endpoint_failover_files:
      - { path: /usr/local/lib/endpoint-failover, state: directory }
      - { path: /usr/local/lib/endpoint-failover/endpoint_failover, state: directory }
      - path: /usr/local/bin/endpoint-failover
        content: "{{ lookup('ansible.builtin.template', 'program.j2') }}"
        mode: "0755"
      - { path: /etc/endpoint-failover, state: directory, group: endpoint-failover, mode: "0750" }
      - { path: /etc/endpoint-failover/dyndns, state: directory, group: endpoint-failover, mode: "0750" }
      - path: /etc/endpoint-failover/settings.json
        content: "{{ __endpoint_failover_settings | to_nice_json(indent=1, sort_keys=false) }}\n"
        group: endpoint-failover
        mode: "0640"
      - { path: /var/lib/endpoint-failover, state: directory, owner: endpoint-failover, group: endpoint-failover, mode: "0700" }
      - { path: /var/lib/secrets-metrics, state: directory }
      - { path: /var/lib/secrets-metrics/checker, state: directory, owner: endpoint-failover }
  register: __endpoint_failover_files_written
  when: not (ansible_check_mode and __endpoint_failover_account is changed)  # in check mode the owner would not exist

# Unlike `file` with `recurse`, this follows no link that the user has made.
- name: Repair the owner of the user's files
  ansible.builtin.command:
    argv: >-
      {{ ['find', '/var/lib/endpoint-failover', '/var/lib/secrets-metrics/checker', '-ignore_readdir_race', '-xdev',
          '!', '-user', 'endpoint-failover', '(', '-type', 'd', '-o', '-links', '1', ')', '-print']
         + ([] if ansible_check_mode else ['-execdir', 'chown', '--no-dereference', 'endpoint-failover:', '{}', '+']) }}
    chdir: /
  register: __endpoint_failover_owners
  changed_when: __endpoint_failover_owners.stdout | length > 0
  failed_when: __endpoint_failover_owners.rc != 0 and not ansible_check_mode  # check mode has not created the directories
  check_mode: false

# The checker's user cannot write there, so Python would compile the program at each start.
- name: Compile the program
  ansible.builtin.command:
    argv: [sh, -c, 'umask 022 && "$0" -I -m compileall -q /usr/local/lib/endpoint-failover', "{{ ansible_facts.egi_secrets_python }}"]
  changed_when: false  # only a cache

- name: Write the cron entry and the units for fencing
  egi.secrets.host_files:
    files:
      - path: /etc/cron.d/endpoint-failover
        content: "{{ lookup('ansible.builtin.template', 'cron.j2') }}"
      - path: /etc/tmpfiles.d/endpoint-failover.conf
        content: "{{ lookup('ansible.builtin.template', 'tmpfiles.conf.j2') }}"
      - path: /etc/systemd/system/endpoint-failover-fence.service
        content: "{{ lookup('ansible.builtin.template', 'fence.service.j2') }}"
      - path: /etc/systemd/system/endpoint-failover-fence.path
        content: "{{ lookup('ansible.builtin.template', 'fence.path.j2') }}"

# Before the first configuration, no operator can log in to read the credentials.
- name: Continue in check mode only if a checker is installed
  ansible.builtin.meta: end_role
  when:
    - ansible_check_mode
    - ansible_play_hosts | map('extract', hostvars, ['__endpoint_failover_account', 'changed']) is all
