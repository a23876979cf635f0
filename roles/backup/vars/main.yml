---
__backup_user: secrets-backup
__backup_config_dir: /etc/secrets-backup
__backup_state_dir: /var/lib/secrets-backup
__backup_requested: "{{ __backup_state_dir }}/requested"
__backup_take_new: "{{ backup_take_new | default(true) }}"
__backup_library: /usr/local/lib/secrets-backup
__backup_metrics_dir: /var/lib/secrets-metrics/backup
__backup_profile: "{{ hostvars[groups['vault'] | first].vault_product | egi.secrets.product_profile }}"
__backup_node_bundle: "{{ __backup_profile.paths.config_dir }}/unseal-bundle.json"

__backup_program:  # for the role host_program
  command: /usr/local/bin/secrets-backup
  package: backup
  packages: >-
    {{ ['gpg', 'gpg-agent', 'openssh-client', 'openssl'] + (['rclone'] if backup_copy_to else [])
       + ([] if __backup_member else ['time-daemon']) }}
  user:
    name: "{{ __backup_user }}"
    comment: Backups of the secret management service
    home: "{{ __backup_config_dir }}"  # owned by root, so that the user cannot change who may log in
    shell: /bin/sh  # sshd needs a shell to run each key's forced command
    without_shell: the host receives no backups
    password: "*"
  owned: ["{{ __backup_state_dir }}", "{{ backup_directory }}", "{{ __backup_metrics_dir }}", "{{ __backup_config_dir }}/ssh"]
  launcher:
    user: "{{ __backup_user }}"
    unit: secrets-backup
    by_unit: run  # `run` must start through systemd, which gives it access to the unseal bundles and the audit files
  units: [secrets-backup.timer, secrets-backup.service]
  login: {role: backup, hosts: "{{ groups['vault'] }}", directory: "{{ __backup_config_dir }}/approle", without: it takes no backups}
  paths: ["{{ __backup_metrics_dir }}", "{{ __backup_config_dir }}"]
__backup_directories:
  - {path: "{{ __backup_config_dir }}", state: directory}
  - {path: "{{ __backup_config_dir }}/.ssh", state: directory}
  - {path: "{{ __backup_metrics_dir | dirname }}", state: directory}
  - {path: "{{ __backup_config_dir }}/approle", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
  - {path: "{{ __backup_config_dir }}/ssh", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
  - {path: "{{ __backup_state_dir }}", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
  - {path: "{{ __backup_state_dir }}/gnupg", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
  - {path: "{{ backup_directory }}", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
  - {path: "{{ __backup_metrics_dir }}", state: directory, owner: "{{ __backup_user }}"}

__backup_hosts: "{{ (groups['vault'] + groups['backup'] | default([])) | unique }}"
# In `always`, ansible_play_hosts is empty after a task with run_once has failed.
__backup_running: >-
  {{ ansible_play_hosts
     or ansible_play_hosts_all | map('extract', hostvars) | selectattr('__backup_deployed', 'defined')
        | map(attribute='inventory_hostname') }}
__backup_in_run: "{{ __backup_hosts | select('in', __backup_running) }}"
__backup_members_in_run: "{{ groups['vault'] | select('in', ansible_play_hosts) }}"
# Hosts that have not reported their keys in this run, and the installed files, from which the templates copy their entries.
__backup_absent: >-
  {{ __backup_hosts | map('extract', hostvars) | rejectattr('backup_host', 'defined') | map(attribute='inventory_hostname') }}
__backup_installed_settings: "{{ __backup_installed.results[0].content | default('{}', true) | from_json }}"
__backup_installed_known_hosts: "{{ (__backup_installed.results[1].content | default('')).splitlines() }}"
__backup_installed_authorized_keys: "{{ (__backup_installed.results[2].content | default('')).splitlines() }}"
__backup_others: "{{ __backup_hosts | reject('eq', inventory_hostname) }}"
__backup_unreached: >-
  {{ ansible_play_hosts | map('extract', hostvars, '__backup_reach') | map(attribute='stdout_lines', default=[]) | flatten }}

# Members take backups. Other hosts only store them, and get a copy of the members' binary to verify them with.
__backup_member: "{{ inventory_hostname in groups['vault'] }}"
__backup_binary: >-
  {{ __backup_profile.paths.install_dir ~ '/current/' ~ __backup_profile.binary if __backup_member
     else __backup_library ~ '/' ~ __backup_profile.binary }}

# Who can decrypt new backups: name → PGP key.
__backup_operators: >-
  {{ __backup_kept_recipients.recipients | default({})
     or dict(vault_cluster_operators | map(attribute='name')
             | zip(query('ansible.builtin.file', *(vault_cluster_operators | map(attribute='pgp_key_file'))))) }}
