---
__tls_rotation_absent: "{{ (groups['vault'] | egi.secrets.cluster_view(hostvars, ansible_play_hosts)).absent }}"
