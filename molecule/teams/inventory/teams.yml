all:
  vars:
    scenario_members: [ada, ben, cleo]
    team_secrets_teams:
      - name: infra
        members: "{{ lab_people | selectattr('name', 'in', scenario_members) | community.general.keep_keys(target=['name', 'subject']) }}"
        folders:
          - { name: portals }
          - { name: master, approve: [ada, ben] }
        signing_keys: [{ name: releases }]
        backup_keys: [{ name: backups }]
        hosts:
          - { name: vm, addresses: ["{{ lab_subnet }}.40"] }
          - { name: vm-job, addresses: ["{{ lab_subnet }}.41"] }
team_hosts:
  hosts:
    vm:
    vm-job:
  vars:
    team_host_service: https://vault-infn.lab.test:8200  # the generic names have no DNS server here
    team_host_read_minutes: 0
    team_host_certificates: [{ name: web, service: scenario-web, group: www-data }]
