"""Ansible imports this package when it reads a playbook, before any file that needs the newest Python.

So an older controller is also refused if the inventory does not use our plugin.
"""

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import controller_versions

controller_versions.exit_if_too_old()
