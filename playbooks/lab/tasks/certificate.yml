- name: Create the host's private key
  community.crypto.openssl_privatekey:
    path: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.key"
    type: ECC
    curve: secp256r1
    mode: "0600"

- name: Create the host's certificate request
  community.crypto.openssl_csr_pipe:
    privatekey_path: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.key"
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
