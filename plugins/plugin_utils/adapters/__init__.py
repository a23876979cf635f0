"""The link to Ansible: the base class of operations, and code that reads options and hostvars."""
