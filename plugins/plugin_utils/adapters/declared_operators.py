"""Reads the subjects and PGP keys of an inventory's operators, before any role has validated them."""

import datetime
from collections.abc import Mapping
from contextlib import suppress

from ansible_collections.egi.secrets.plugins.module_utils.errors import PgpError
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.operator_record import Declared
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import backup_recipients


def read(operators: object, share_holders: object) -> Declared:
    """Return the operators in the values of `vault_config_operators` and `vault_cluster_operators`."""
    now, key_files = datetime.datetime.now(datetime.UTC), by_name(share_holders, "pgp_key_file")
    keys = {}
    for name, export in backup_recipients.exports(key_files).items():
        with suppress(PgpError):
            keys[name] = backup_recipients.parse(export)
    return Declared(
        subjects={str(each["subject"]): str(each.get("name")) for each in _entries(operators) if "subject" in each},
        keys={key: name for name, found in keys.items() for key in backup_recipients.fingerprints(found)},
        usable_keys={key: name for name, found in keys.items() for key in backup_recipients.fingerprints(found, now)},
        unreadable=[name for name in key_files if not keys.get(name)],
        revoked_keys={key for found in keys.values() for key in backup_recipients.revoked(found)},
        missing_files={name: key_files[name] for name, found in keys.items() if not found},
    )


def by_name(entries: object, field: str) -> dict[str, str]:
    """Return name → field of each entry of a list that has the field."""
    return {str(each.get("name")): str(each[field]) for each in _entries(entries) if field in each}


def _entries(value: object) -> list[Mapping[str, object]]:
    return [each for each in value if isinstance(each, Mapping)] if isinstance(value, list) else []
