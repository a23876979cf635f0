- name: Create a missing private key
  when: lab_key_file is not file
  no_log: true
  block:
    - name: Generate the host's private key
      community.crypto.openssl_privatekey_pipe:
        type: ECC
        curve: secp256r1
      register: lab_host_key

    - name: Save the host's private key
      ansible.builtin.copy:
        content: >-
          {{ lab_host_key.privatekey | ansible.builtin.vault(lab_vault_password) if lab_key_encrypted else lab_host_key.privatekey }}
        dest: "{{ lab_key_file }}"
        decrypt: false
        mode: "0600"

- name: Create the host's certificate request
  community.crypto.openssl_csr_pipe:
    # The lookup `file` would need the password at the start of the run, before a new lab has one.
    privatekey_content: "{{ lookup('ansible.builtin.pipe', 'cat ' ~ lab_key_file | quote) | ansible.builtin.unvault(lab_vault_password) }}"
    common_name: "{{ inventory_hostname }}.{{ lab_zone }}"
    subject_alt_name: "{{ lab_certificate_names | map('regex_replace', '^', 'DNS:') | list }}"
    key_usage: [digitalSignature]
    extended_key_usage: [serverAuth]  # public CAs do not add clientAuth
  register: lab_host_request
  changed_when: false

- name: Create the host's certificate
  community.crypto.x509_certificate:
    path: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.crt"
    csr_content: "{{ lab_host_request.csr }}"
    provider: ownca
    ownca_path: "{{ lab_state_dir }}/ca/ca.crt"
    ownca_privatekey_path: "{{ lab_state_dir }}/ca/ca.key"
    ownca_not_after: "+{{ lab_certificate_days | default(365) }}d"
    mode: "0644"
