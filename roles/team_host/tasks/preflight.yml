# Does not connect: one host of a team must not stop the deployment of the service.
- name: Validate the settings of the host
  egi.secrets.validate:
    what: [teams.host]
