---
__backup_user: secrets-backup
__backup_config_dir: /etc/secrets-backup
__backup_state_dir: /var/lib/secrets-backup
__backup_requested: "{{ __backup_state_dir }}/requested"
__backup_take_new: "{{ backup_take_new | default(true) }}"
__backup_library: /usr/local/lib/secrets-backup
__backup_metrics_dir: /var/lib/secrets-metrics/backup
__backup_profile: "{{ hostvars[groups['vault'] | first].vault_product | egi.secrets.product_profile }}"
__backup_packages: "{{ ['gpg', 'gpg-agent', 'openssh-client', 'openssl'] + (['rclone'] if backup_copy_to else []) }}"

__backup_hosts: "{{ (groups['vault'] + groups['backup'] | default([])) | unique }}"
__backup_missing: "{{ __backup_hosts | difference(ansible_play_hosts) }}"
__backup_others: "{{ __backup_hosts | reject('eq', inventory_hostname) }}"
__backup_unreached: >-
  {{ ansible_play_hosts | map('extract', hostvars, '__backup_reach') | map(attribute='stdout_lines', default=[]) | flatten }}

# Members take backups. Other hosts only store them, and get a copy of the members' binary to verify them with.
__backup_member: "{{ inventory_hostname in groups['vault'] }}"
__backup_binary: >-
  {{ __backup_profile.paths.install_dir ~ '/current/' ~ __backup_profile.binary if __backup_member
     else __backup_library ~ '/' ~ __backup_profile.binary }}
