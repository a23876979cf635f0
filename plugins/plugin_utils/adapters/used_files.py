"""Finds the files on the controller that a run uses, and the git checkouts that should have them."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import is_dir
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import declared_operators, inventory_sources
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import checkout
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.policies import BUILT_IN

# Group → the variables of its hosts that name a certificate or a public key.
_PUBLIC_FILES = {
    "vault": (
        "vault_server_tls_certificate_file",
        "vault_server_tls_ca_file",
        "vault_server_signing_key_file",
        "vault_cluster_ca_file",
        "vault_config_issuer_ca_file",
        "vault_config_review_issuer_ca_file",
        "endpoint_failover_dyndns_ca_file",
        "node_certificate_acme_ca_file",
    ),
    "dyndns": ("dyndns_server_certificate_file",),
    "user_dns": ("user_dns_certificate_file", "user_dns_ca_file"),
    "team_hosts": ("team_host_ca_file",),
    "clients": ("fedcloud_client_ca_file",),
}
_PRIVATE_KEYS = {"vault": "vault_server_tls_key_file", "dyndns": "dyndns_server_key_file", "user_dns": "user_dns_key_file"}


def checkouts(task: Operation) -> list[checkout.Checkout]:
    """Return the checkouts that can be that of the inventory, the most likely one first.

    Raises:
        GitError: git cannot read the repository.
    """
    hosts = _hosts(task)
    member = hosts["vault"][0]
    names = [*filter(None, [member.get("inventory_file")]), *(task.variables.get("ansible_inventory_sources") or ())]
    sources = [Path(name) for name in names]
    required = [
        *inventory_sources.files(sources, task.variables["groups"], task._loader),
        *(_value(host, name) for group, found in hosts.items() for host in found for name in _PUBLIC_FILES[group]),
        *declared_operators.by_name(_value(member, "vault_cluster_operators"), "pgp_key_file").values(),
        *_policy_files(member),
    ]
    # No message may ask for the commit of a private key, or of an installed collection.
    files = checkout.UsedFiles(_paths(required), {*_private_keys(hosts), BUILT_IN.resolve()})
    return checkout.find_all(inventory_sources.directories(sources), files)


def private_keys(task: Operation) -> set[Path]:
    """Return the files of the private keys that the playbooks install."""
    return _private_keys(_hosts(task))


def _private_keys(hosts: Mapping[str, list[Mapping[str, Any]]]) -> set[Path]:
    return _paths(
        _value(host, name)
        for group, name in _PRIVATE_KEYS.items()
        for host in hosts[group]
        if group != "vault" or _value(host, "vault_server_tls_source") in ("files", None)
    )


def _policy_files(member: Mapping[str, Any]) -> Iterator[Path]:
    """Yield the operators' own policies, and the files that would override a built-in one."""
    if directory := _value(member, "vault_config_policy_dir"):
        own = declared_operators.by_name(_value(member, "vault_config_policies"), "file").values()
        yield from (Path(directory, name) for name in (*own, *(file.name for file in BUILT_IN.iterdir())))


def _hosts(task: Operation) -> dict[str, list[Mapping[str, Any]]]:
    groups, hostvars = task.variables["groups"], task.variables["hostvars"]
    return {group: [hostvars[name] for name in groups.get(group, ())] for group in _PUBLIC_FILES}


def _value(host: Mapping[str, Any], name: str) -> Any:  # noqa: ANN401
    with suppress(AnsibleError):  # the role that uses the variable reports that
        return host.get(name)
    return None


def _paths(names: Iterable[object]) -> set[Path]:
    """Return absolute paths. For a symbolic link, the result has both the link and its target."""
    files = [Path(name).expanduser() for name in names if name and isinstance(name, str | Path)]
    return {path for file in files if not is_dir(file) for path in (file.parent.resolve() / file.name, file.resolve())}
