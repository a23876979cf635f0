"""Finds private keys that the inventory's commit has in plain text."""

from contextlib import suppress
from pathlib import Path

from ansible_collections.egi.secrets.plugins.module_utils.errors import PemError
from ansible_collections.egi.secrets.plugins.module_utils.node import pem
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import used_files
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import checkout


def check_encrypted(task: Operation) -> Findings:
    """Return `problems`, a message for each such key. This reads the commit, because git-crypt decrypts the working copy."""
    roots = []
    with suppress(checkout.GitError):  # applied_inventory reports that
        roots = [each.root for each in used_files.checkouts(task)] if task.variables["groups"].get("vault") else []
    files = sorted(file for file in used_files.private_keys(task) if any(map(file.is_relative_to, roots)))
    problems = [
        f"The private key {file} is committed to git without encryption, so everybody with a clone can read it. Replace the "
        "key, have its certificate revoked, and encrypt the new key with ansible-vault before you commit it. Encrypting the "
        "old key is not enough, because git keeps the history. See docs/runbooks/rotate-tls.md."
        for file in files
        if _is_readable_key(file)
    ]
    return Findings(returned={"problems": problems})


def _is_readable_key(file: Path) -> bool:
    try:
        return bool(pem.private_key(checkout.committed(file)))
    except PemError:
        return False
