# The hosts of the play that SSH has not reached.
__reachability_down: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('reachability_contact.unreachable', 'defined')
     | map(attribute='inventory_hostname') }}
# The cause for each of them that accepts SSH, but hangs or cannot write.
__reachability_causes: >-
  {{ __reachability_down | map('extract', hostvars, 'reachability_contact') | selectattr('broken', 'defined') | map(attribute='broken') }}
# The hosts of the play that were reachable, and have failed or lost their connection since.
__reachability_stopped: "{{ ansible_play_hosts_all | reject('in', ansible_play_hosts + __reachability_down) }}"
# The members that --limit keeps out of a play for the nodes.
__reachability_excluded: >-
  {{ groups['vault'] | reject('in', ansible_play_hosts_all)
     if ansible_limit is defined and groups['vault'] | default([]) | intersect(ansible_play_hosts_all) else [] }}

__reachability_not_included: >-
  EXCLUDED by --limit: {{ __reachability_excluded | join(', ') }}. This run has not updated their files or searched their backups.
__reachability_not_reached: >-
  NOT REACHED: {{ __reachability_down | join(', ') }}.
  {{ __reachability_then | default('When a host is back, run egi.secrets.site to give it the changes that it has missed.') }}
  See docs/runbooks/site-down.md.
__reachability_not_finished: >-
  NOT FINISHED: {{ __reachability_stopped | join(', ') }}. Correct the errors above, and run this playbook again.
# In check mode, a new host leaves the play without an error.
__reachability_report: >-
  {{ (__reachability_causes + [__reachability_not_reached] if __reachability_down else [])
     + ([__reachability_not_included] if __reachability_excluded else [])
     + ([__reachability_not_finished] if __reachability_stopped and not ansible_check_mode else []) }}

# What fail-later.yml has recorded, also on hosts of other plays, and on hosts that have left the run.
__reachability_failures: >-
  {{ groups['all'] | map('extract', hostvars) | map(attribute='__reachability_recorded', default=[]) | flatten | unique(true) }}
