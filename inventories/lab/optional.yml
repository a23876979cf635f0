plugin: ansible.builtin.constructed
strict: true
use_vars_plugins: true
# The optional parts are on, except in the lab of `make lab`. A scenario has the Dynamic DNS for users only if LAB_HOSTS names its host.
groups:
  monitoring: inventory_hostname == 'monitor' and not lab_only_core
  user_dns: >-
    inventory_hostname == 'names-iisas' and not lab_only_core
    and 'names-iisas' in lookup('ansible.builtin.env', 'LAB_HOSTS', default='names-iisas')
  left_out: inventory_hostname in ['monitor', 'names-iisas', 'vm-job'] and lab_only_core
# Ansible renders the variables of a connection several times for each task. These have lookups, so render them only once.
compose:
  ansible_ssh_common_args: ansible_ssh_common_args
  ansible_control_path_dir: ansible_control_path_dir
