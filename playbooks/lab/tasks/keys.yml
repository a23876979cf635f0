# Only the owner can read these directories.
- name: Create the lab's directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    mode: "0700"
  loop:
    - "{{ lab_state_dir }}"
    - "{{ lab_state_dir }}/ca"
    - "{{ lab_state_dir }}/tls"
    - "{{ lab_state_dir }}/ssh"
    - "{{ lab_state_dir }}/cp"
    - "{{ lab_state_dir }}/pgp"
    - "{{ lab_state_dir }}/gpg"
    - "{{ lab_state_dir }}/checkin"
    - "{{ lab_state_dir }}/dns"
    - "{{ lab_state_dir }}/dyndns"
    - "{{ lab_cache_dir }}"

- name: Create the SSH keys for the lab's hosts
  ansible.builtin.command:
    argv: [ssh-keygen, -q, -t, ed25519, -N, "", -C, "{{ lab_resource }}", -f, "{{ lab_state_dir }}/ssh/{{ item }}"]
    creates: "{{ lab_state_dir }}/ssh/{{ item }}"
  loop:
    - ansible_ed25519  # SSH key for the user debian
    - id_ed25519  # SSH key for root, for tests and `make lab-shell`

- name: Create the lab's CA
  ansible.builtin.include_tasks: authority.yml
  vars:
    lab_authority: "{{ lab_state_dir }}/ca/ca"
    lab_authority_name: "{{ lab_resource }} CA"
  when: (lab_state_dir ~ '/ca/ca.crt') is not file  # authority.yml can have replaced it

- name: Link the CA's certificate to the path that the example inventory uses
  ansible.builtin.file:
    src: ../ca/ca.crt
    dest: "{{ lab_state_dir }}/tls/ca.crt"
    state: link

- name: Create the operators' PGP keys
  ansible.builtin.command:
    argv: ["{{ playbook_dir }}/files/make-operator-key", "{{ item }}", "{{ lab_state_dir }}"]
    creates: "{{ lab_state_dir }}/pgp/{{ item }}.asc"
  loop: "{{ lab_operators }}"

- name: Create the password of ansible-vault, and Check-in's secret of the web client
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - umask 077 && head -c 24 /dev/urandom | basenc --base64url -w 0 > "$0.part" && mv "$0.part" "$0"
      - "{{ lab_state_dir }}/{{ item }}"
    creates: "{{ lab_state_dir }}/{{ item }}"
  loop: [vault-password, checkin/web-client-secret]

- name: Encrypt the secret of the web client for the inventory
  ansible.builtin.copy:
    content: >-
      {{ lookup('ansible.builtin.file', lab_state_dir ~ '/checkin/web-client-secret') | ansible.builtin.vault(lab_vault_password) }}
    dest: "{{ lab_state_dir }}/web-client-secret"
    decrypt: false
    force: false
    mode: "0600"

- name: Create the TSIG keys and the host secrets of the generic names, encrypted
  ansible.builtin.copy:
    content: "{{ lookup('ansible.builtin.pipe', 'head -c 32 /dev/urandom | base64') | ansible.builtin.vault(lab_vault_password) }}"
    dest: "{{ item }}"
    decrypt: false
    force: false
    mode: "0600"
  loop: "{{ lab_dns_key_files + lab_host_secret_files }}"
