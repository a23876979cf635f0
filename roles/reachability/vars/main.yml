# The hosts of the play that SSH has not reached.
__reachability_down: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('reachability_contact.unreachable', 'defined')
     | map(attribute='inventory_hostname') }}
