# Optional parts are on, unless LAB_HOSTS is set and does not name their host.
plugin: ansible.builtin.constructed
strict: true
groups:
  user_dns: inventory_hostname == 'names-iisas' and 'names-iisas' in lookup('ansible.builtin.env', 'LAB_HOSTS', default='names-iisas')
