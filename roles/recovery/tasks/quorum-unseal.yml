- name: Submit shares to sealed nodes
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: unseal
  when: not ansible_check_mode

- name: Print the next steps
  ansible.builtin.debug:
    msg: >-
      {{ 'The checks have passed. Nothing was changed.' if ansible_check_mode else
         'The members are now: ' ~ groups['vault'] | join(', ') ~ '. Unseal them, commit the inventory, and keep the lost hosts off.
         The generic names may still point to a lost site, so change their candidates and host secrets, and run egi.secrets.site:
         see docs/runbooks/recover-quorum.md.' }}
      {{ 'Together, the disks of the lost hosts have a threshold of valid shares. Unless they are wiped, run egi.secrets.operate.rekey
         and egi.secrets.operate.rotate_encryption_key at once.' if auto_unseal_installed.stat.exists and not ansible_check_mode
         else '' }}
  run_once: true
