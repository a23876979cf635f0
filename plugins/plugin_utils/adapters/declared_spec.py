"""The option `declared` of several actions: the configuration that the inventory declares."""

from typing import Any, TypedDict

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, Spec, option

DECLARED: Spec = {
    # Audit devices, for servers that manage them through the API. Missing devices are enabled, but no device is
    # disabled.
    "audit": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "type": {"type": "str", "required": True},
            "options": {"type": "dict", "default": {}},
        },
    },
    "mounts": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "path": {"type": "str", "required": True},
            "type": {"type": "str", "required": True},
            "description": {"type": "str", "default": ""},
            "options": {"type": "dict", "default": {}},
            "tune": {"type": "dict", "default": {}},
            "objects": {"type": "dict", "default": {}},  # Maps paths inside it to their fields. See docs/engines.md.
            "access": {"type": "bool", "default": False},  # Whether operators need it to log in.
        },
    },
    "auth": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "path": {"type": "str", "required": True},
            "type": {"type": "str", "required": True},
            "description": {"type": "str", "default": ""},
            "tune": {"type": "dict", "default": {}},
            "objects": {"type": "dict", "default": {}},
            "settings": {"type": "dict", "default": {}},  # Written to `auth/<path>/config`.
            # Secret fields for `auth/<path>/config`, which the server does not return. In check mode, a null value
            # is not compared.
            "secret_settings": {"type": "dict", "default": {}},
            "access": {"type": "bool", "default": False},
        },
    },
    "policies": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "file": {"type": "str", "required": True},  # File in `policy_dir`.
            "key": {"type": "str", "default": ""},  # API path of a key that another action generates for it.
            "variables": {"type": "dict", "default": {}},
            "access": {"type": "bool", "default": False},
        },
    },
    "roles": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "auth": {"type": "str", "required": True},
            "name": {"type": "str", "required": True},
            # Fields of the role. Other known fields are reset to their defaults.
            "settings": {"type": "dict", "required": True},
            "access": {"type": "bool", "default": False},
        },
    },
    # External identity groups, in addition to the groups of VOs.
    "groups": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "auth": {"type": "str", "required": True},
            # Value of the role's `groups_claim` that makes a user a member.
            "alias": {"type": "str", "required": True},
            "policies": {"type": "list", "elements": "str", "default": []},
        },
    },
    # Services and orchestrators. Each gets an AppRole and its policies.
    "services": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "addresses": {"type": "list", "elements": "str"},  # IP addresses or CIDR blocks that it logs in from.
            "secrets": {"type": "list", "elements": "str"},  # Paths that an orchestrator delivers to VMs.
        },
    },
    # Clients that only portals and service accounts use. They do not count as a login for users.
    "program_clients": {"type": "list", "elements": "str", "default": []},
    "older_folders": {"type": "bool", "default": False},  # Users also have the folder `secrets/<subject>/`.
    # Add the groups and policies with which the AppRole `backup` enforces storage quotas. This requires the policy
    # `default`.
    "budgets": {"type": "bool", "default": False},
    # Service accounts at the identity provider. The role `jwt/personal` gives them their VOs and AppRoles.
    "service_accounts": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "client_id": {"type": "str"},  # Client ID of the account, which the role `jwt/personal` must accept.
            "subject": {"type": "str"},
            # VOs whose folders it uses.
            "vos": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "access": {"type": "str", "choices": ["read", "write"], "default": "read"},
                },
            },
            # Roles of the auth method `approle` for which it can read the role ID and create secret IDs.
            "approles": {"type": "list", "elements": "str", "default": []},
        },
    },
    "quotas": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "settings": {"type": "dict", "required": True},
        },
    },
    "vos": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "entitlement": {"type": "str", "required": True},
            "members": {"type": "str", "choices": ["write", "read"]},  # Without `writers`, the default is write.
            # Entitlements that grant write access if members have read-only access.
            "writers": {"type": "list", "elements": "str", "default": []},
        },
    },
    # Settings for the roles, policies and groups of all VOs.
    "vo_template": {
        "type": "dict",
        "required": True,
        "options": {
            "folder": {"type": "str", "required": True},  # Folder that contains the VOs' folders.
            "cli_auth": {"type": "str", "required": True},  # Path of the auth method for the command line.
            # Path of the auth method for the web UI. If empty, no groups are created.
            "web_auth": {"type": "str", "default": ""},
            "claim": {"type": "str", "required": True},  # Claim with the entitlements.
            "read_policy": {"type": "str", "required": True},  # Policy file for entitlements that read.
            "write_policy": {"type": "str", "required": True},  # Policy file for entitlements that write.
            "role_policies": {"type": "list", "elements": "str", "required": True},
            "role_settings": {"type": "dict", "required": True},
            # Further auth methods that get the roles of each VO.
            "more_logins": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "cli_auth": {"type": "str", "required": True},
                    "role_policies": {"type": "list", "elements": "str", "required": True},
                    "role_settings": {"type": "dict", "required": True},
                },
            },
        },
    },
}


class Declared(TypedDict):
    """The one key of `DECLARED` that actions read themselves."""

    auth: list[dict[str, Any]]


class DeclaredOptions(BaseOptions):
    """The declaration stays a dict, because `reconcile.derived` extends it before `reconcile.declare` parses it."""

    declared: Declared = option(suboptions=DECLARED)
