# Do not rely on auto_unseal_enabled: after it is set to false, the nodes hold shares until the next rekey.
- name: Look for an installation of auto-unseal
  ansible.builtin.stat:
    path: "{{ __auto_unseal_config_dir }}"
  register: auto_unseal_installed
