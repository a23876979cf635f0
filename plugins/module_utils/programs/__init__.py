"""Programs that run on hosts without Ansible, one in each folder. No program imports another one."""
