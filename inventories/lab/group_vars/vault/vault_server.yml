vault_version: "{{ lookup('ansible.builtin.env', 'LAB_VERSION', default='2.7.2') }}"  # tests of upgrades begin with an older one
