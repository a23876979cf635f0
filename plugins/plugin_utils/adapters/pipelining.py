"""Enables Ansible's pipelining for modules whose arguments contain a secret.

Without pipelining, Ansible writes a module with its arguments to a file on the controller and on the host. It is off by
default, so an action that sends a secret turns it on for its own task.
"""

import contextlib

from ansible import constants as C  # noqa: N812 - as in Ansible itself
from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.plugins.connection import ConnectionBase

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal

# With these task variables, a module does not log its arguments on the host, whether or not the task has no_log.
NO_JOURNAL = {"ansible_no_target_syslog": True}


def turn_on(connection: ConnectionBase) -> str:
    """Enable pipelining. Return an empty string if secrets can now be sent safely, or else the reason why not."""
    if C.config.get_config_value("DEFAULT_DEBUG"):
        return "with ANSIBLE_DEBUG Ansible would print it. Unset it, and run this again."
    with contextlib.suppress(AnsibleError, KeyError):  # some connection plugins do not have this option
        connection.set_option("pipelining", True)
    if connection.is_pipelining_enabled() and not C.config.get_config_value("DEFAULT_KEEP_REMOTE_FILES"):
        return ""
    return (
        "without SSH pipelining Ansible would write it to a file on the host. Pipelining is not possible with "
        "ANSIBLE_KEEP_REMOTE_FILES, with the become method su, or with -t in the arguments of ssh. Change that, and run "
        "this again."
    )


def require(connection: ConnectionBase) -> None:
    """Turn pipelining on.

    Raises:
        AnsibleActionFail: secrets cannot be sent safely over this connection.
    """
    problem = turn_on(connection)
    if problem:
        message = f"No secret was sent: {problem}"
        terminal.warn(message)  # also warn, because no_log would hide the failure message
        raise AnsibleActionFail(message)
