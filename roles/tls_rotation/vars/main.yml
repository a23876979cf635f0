---
__tls_rotation_absent: "{{ groups['vault'] | reject('in', ansible_play_hosts) | map('extract', hostvars, 'vault_node_id') }}"
