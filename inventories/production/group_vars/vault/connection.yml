# SSH connections to the sites. Each operator has their own account. Set its name in ~/.ssh/config (User, and ProxyJump for a bastion
# host), or with `ansible-playbook -u NAME`. Host keys are verified against known_hosts. If sudo needs a password, add -K.
ansible_host: "{{ vault_node_fqdn }}"
# ansible_user: debian  # only for an account that all operators share; logs then do not show who did what
# ansible_port: 22
# ansible_become_method: ansible.builtin.sudo
