"""Ansible imports this package when it reads a playbook, before any file that needs the newest Python.

So an older controller is also refused if the inventory does not use our plugin. ansible-doc imports this package too, and
Galaxy runs it with an older Python.
"""

from ansible import context

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import controller_versions

if "forks" in context.CLIARGS:  # only the commands that run tasks have this option
    controller_versions.exit_if_too_old()
