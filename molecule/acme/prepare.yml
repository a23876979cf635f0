# Prepares the external services that the nodes need. The generic names have no address yet.
---
- name: Set up the resolvers of the user's VM and of the CA
  ansible.builtin.import_playbook: egi.secrets.lab.resolver
  vars:
    lab_resolver_hosts: clients:identity_provider

- name: Install the CA
  ansible.builtin.import_playbook: egi.secrets.lab.outside
  vars:
    lab_outside_hosts: checkin
    lab_user_acme_key: "{{ scenario_binding }}"
    lab_user_dumps_password: "{{ scenario_binding | hash('sha1') }}"
    lab_pebble_options: ""  # the host's resolver knows the nodes' own names too
    lab_pebble_settings:
      certificateValidityPeriod: 3888000  # 45 days. The tests make renewals due
      externalAccountBindingRequired: true
      externalAccountMACKeys: { nodes: "{{ scenario_binding }}" }

- name: Trust the CA
  hosts: checkin
  gather_facts: false
  become: true
  tasks:
    - name: Read its root certificate
      ansible.builtin.uri:
        url: https://checkin.lab.test:15000/roots/0
        return_content: true
        validate_certs: false  # a local request, on a host that does not trust the lab's CA
      register: scenario_root
      until: scenario_root.status == 200
      retries: 30
      delay: 1

    # Append it after the lab's own CA, because the lab signs with the first certificate in the file.
    - name: Add it to the lab's CA file
      ansible.builtin.blockinfile:
        path: "{{ lab_state_dir }}/ca/ca.crt"
        block: "{{ scenario_root.content }}"
      delegate_to: localhost
      become: false
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
