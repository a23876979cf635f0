# All tasks run each time, so the next run completes an interrupted one.
# The name of a file contains the hash of its CA, so the order of the CAs does not matter.
- name: Write the declared CAs
  ansible.builtin.copy:
    content: "{{ item }}\n"
    dest: "{{ __fedcloud_client_ca_dir }}/{{ __fedcloud_client_ca_prefix }}-{{ (item | hash('sha256'))[:16] }}.crt"
    mode: "0644"
  loop: "{{ __fedcloud_client_authorities }}"
  loop_control: { label: "{{ (item | hash('sha256'))[:16] }}" }

- name: Find CAs that are no longer declared
  ansible.builtin.find:
    paths: "{{ __fedcloud_client_ca_dir }}"
    patterns: "{{ __fedcloud_client_ca_prefix }}*"
    excludes: "{{ __fedcloud_client_authorities | map('hash', 'sha256') | map('regex_replace', '^(.{16}).*', '*-\\1.crt') }}"
  register: __fedcloud_client_old_cas

- name: Remove the undeclared CAs
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __fedcloud_client_old_cas.files | map(attribute='path') }}"

# Otherwise OpenSSL finds no other CA with the same name.
- name: Remove the links to undeclared CAs from the system's CA store
  ansible.builtin.command:
    argv: [find, "{{ __fedcloud_client_ca_store }}", -xtype, l, -lname, "*{{ __fedcloud_client_ca_prefix }}*", -print, -delete]
  changed_when: _task.result.stdout | length > 0

- name: Update the system's CA store
  ansible.builtin.command:
    argv: [update-ca-certificates]
  changed_when: _task.result.stdout is not search('(?m)^0 added, 0 removed')

# update-ca-certificates does this only if it has added a CA.
- name: Update the links by hash in the CA store
  ansible.builtin.command:
    argv: [openssl, rehash, "{{ __fedcloud_client_ca_store }}"]
  changed_when: false
