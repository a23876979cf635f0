# For rotate_tls, which continues if a VM is not reachable.
- name: Read the CA files of this role
  ansible.builtin.command:
    argv: [find, "{{ __fedcloud_client_ca_dir }}", -name, "{{ __fedcloud_client_ca_prefix }}*.crt", -exec, cat, "{}", +]
  register: __fedcloud_client_own_cas
  changed_when: false
  check_mode: false
  ignore_unreachable: true

# After an interrupted run, a CA can have a file but not be trusted yet.
- name: Read the CAs that the system trusts
  ansible.builtin.slurp:
    src: "{{ __fedcloud_client_ca_store }}/ca-certificates.crt"
  register: __fedcloud_client_bundle
  when: __fedcloud_client_own_cas is reachable

- name: Store the trusted CAs of this role
  ansible.builtin.set_fact:
    fedcloud_client_trusted: >-
      {{ __fedcloud_client_own_cas.stdout | regex_findall(__fedcloud_client_certificate)
         | select('in', __fedcloud_client_bundle.content | b64decode) }}
  when: __fedcloud_client_own_cas is reachable
