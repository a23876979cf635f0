"""Runs playbooks and tasks on this machine, with Ansible itself."""
