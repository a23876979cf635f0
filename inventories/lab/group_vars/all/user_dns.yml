# What the Dynamic DNS for users shares with the lab's other hosts.
lab_user_domains:
  - name: vm.lab.test
  - name: access.lab.test
    comment: for vo.access.egi.eu
    entitlements: [urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu]
  - name: demo.lab.test
    expire_days: 30
lab_user_hosts: "{{ groups['user_dns'] | default([]) }}"
lab_user_zones: "{{ lab_user_domains | map(attribute='name') | list if lab_user_hosts else [] }}"
lab_user_secret_names: "{{ lab_user_zones + ['web-client', 'acme-binding', 'dumps'] if lab_user_hosts else [] }}"
lab_user_secrets: "{{ lab_user_secret_names | egi.secrets.secrets_of(lab_state_dir ~ '/dns/users-%s.key') }}"  # base64
lab_user_keys: "{{ lab_user_secrets | dict2items | selectattr('key', 'in', lab_user_zones) | items2dict }}"
lab_user_web_secret: "{{ lab_user_secrets['web-client'] | hash('sha1') }}"  # letters and digits, like those of Check-in
lab_user_acme_key: "{{ lab_user_secrets['acme-binding'] | replace('+', '-') | replace('/', '_') | replace('=', '') }}"
lab_user_dumps_password: "{{ lab_user_secrets['dumps'] | hash('sha1') }}"
