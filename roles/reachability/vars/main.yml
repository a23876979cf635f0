# The hosts of the play that SSH has not reached.
__reachability_down: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__reachability_contact.unreachable', 'defined')
     | map(attribute='inventory_hostname') }}
# The hosts of the play that were reachable, and have failed or lost their connection since.
__reachability_stopped: "{{ ansible_play_hosts_all | reject('in', ansible_play_hosts + __reachability_down) }}"
__reachability_run_site: When a host is back, run egi.secrets.site to give it the changes that it has missed.
