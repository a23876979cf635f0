"""Options that the modules for the migration from an old Vault share."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of shared options. plugins/plugin_utils/operation.py validates arguments with it."""

    OLD = r"""
options:
  members: {description: Inventory names of the old hosts., type: list, elements: str, required: true}
  ca_file: {description: PEM file on the controller with the CA of the old servers., type: path, required: true}
  timeout:
    description: Seconds to connect. C(vault_cluster_request_timeout) changes the default.
    type: float
    default: 5.0
notes:
  - Runs on the controller, once. Takes the old service's token from the environment variable C(OLD_VAULT_TOKEN).
author: EGI Cloud secret management
"""

    GNUPG = r"""
options:
  gnupg_homes:
    description: GnuPG homes with the operator's secret keys. C(vault_cluster_gnupg_homes) changes the default.
    type: list
    elements: str
    default: [""]
"""
