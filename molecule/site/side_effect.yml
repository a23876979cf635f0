# Reboots a node and unseals it. A user stores a secret before that, and reads it through this node afterwards.
---
- name: Store a secret, and reboot a node
  hosts: vault-infn
  gather_facts: false
  become: true
  tasks:
    - name: Log in as the user ada
      ansible.builtin.uri:
        url: https://vault-infn.lab.test:8200/v1/auth/jwt/login
        ca_path: /etc/openbao/tls/ca.crt
        method: POST
        body_format: json
        body: {jwt: "{{ lookup('ansible.builtin.pipe', lab_checkout ~ '/playbooks/lab/files/lab-token ada') }}"}
      register: site_login
      no_log: true

    - name: Store a secret in her folder
      ansible.builtin.uri:
        url: https://vault-infn.lab.test:8200/v1/secrets/users/{{ (lab_people | selectattr('name', 'eq', 'ada') | first).subject }}/example
        ca_path: /etc/openbao/tls/ca.crt
        headers: {X-Vault-Token: "{{ site_login.json.auth.client_token }}"}
        method: PUT
        body_format: json
        body: {text: stored before the reboot}
        status_code: 204
      register: site_stored
      no_log: true

    - name: Reboot the node
      ansible.builtin.reboot:
        reboot_command: systemctl reboot
        boot_time_command: systemctl show --property UserspaceTimestampMonotonic  # a container keeps the kernel's boot ID
        test_command: systemctl is-active multi-user.target

- name: Unseal the node with the keys of two operators
  ansible.builtin.import_playbook: egi.secrets.operate.unseal
  vars:
    vault_cluster_gnupg_homes: ["{{ lab_state_dir }}/gpg/bob", "{{ lab_state_dir }}/gpg/carol"]

- name: Use the node again
  hosts: vault-infn
  gather_facts: false
  become: true
  tasks:
    - name: Read the secret
      ansible.builtin.uri:
        url: "{{ site_stored.url }}"
        ca_path: /etc/openbao/tls/ca.crt
        headers: {X-Vault-Token: "{{ site_login.json.auth.client_token }}"}
      register: site_read
      failed_when: site_read.json.data.text | default('') != 'stored before the reboot'
      no_log: true
