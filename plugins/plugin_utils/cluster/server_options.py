"""Validates the server options that an inventory adds to ours, and writes them in HCL, the syntax of the configuration."""

import json
import math
import re
from collections.abc import Iterator, Mapping

from ...module_utils import values

TOP_LEVEL, LISTENER = "vault_server_options", "vault_server_listener_options"
PAGE = "docs/runbooks/change-setting.md#server-options"

# An option, optionally with the labels of its block, as in `user_lockout all`. The server ignores the case of an option.
_NAME_RE = re.compile(r"[a-z][a-z0-9_]*( [A-Za-z0-9_.-]+)*")
_OURS = "the playbooks set it"
_STORAGE = "the playbooks configure the Raft storage. For its directory, use vault_server_data_dir"
_SEAL = "the playbooks need a server that is unsealed with key shares. See docs/auto-unseal.md"
_TLS = "the API must use TLS"
_LIFETIMES = ("default_lease_ttl", "max_lease_ttl")
_UNSET_LIFETIME = "768h"  # the server's value for either option, if it is missing or 0


def _use(variable: str) -> str:
    return f"{_OURS}. Use {variable}"


_REFUSED = {
    TOP_LEVEL: {
        "api_addr": _use("vault_api_address"),
        "audit": _use("vault_server_audit_devices"),
        "cluster_addr": _use("vault_cluster_address"),
        "cluster_name": _use("vault_cluster_name"),
        "disable_clustering": "Raft needs the cluster port",
        "disable_mlock": "the playbooks prevent swapping in the server's systemd unit",
        "disable_standby_reads": _use("vault_server_standby_reads"),
        "enable_unauthenticated_access": _OURS,
        "initialize": "the playbooks initialise the cluster in the key ceremony",
        "listener": _use(f"vault_server_extra_ports, or {LISTENER}"),
        "log_level": _use("vault_server_log_level"),
        "telemetry": _use("vault_server_telemetry_retention"),
        "ui": _use("vault_server_ui"),
        **dict.fromkeys(("storage", "backend", "ha_storage", "ha_backend"), _STORAGE),
        **dict.fromkeys(("seal", "kms", "hsm"), _SEAL),
    },
    LISTENER: {
        "address": _use("vault_server_listen_address, vault_api_port or vault_server_extra_ports"),
        "cluster_address": _use("vault_server_listen_address or vault_cluster_port"),
        "disable_unauthed_generate_root_endpoints": _OURS,
        "disable_unauthed_rekey_endpoints": _OURS,
        "max_request_size": _use("vault_server_max_request_size"),
        "tls_cert_file": _use("vault_server_tls_certificate_file"),
        "tls_disable": _TLS,
        "tls_key_file": _use("vault_server_tls_key_file"),
        "tls_min_version": _use("vault_server_tls_min_version"),
        "type": _TLS,  # `unix` would make it a socket without TLS
    },
}


def problems(variable: str, options: object) -> list[str]:
    """Return a message for each option that is refused.

    Args:
        variable: TOP_LEVEL or LISTENER.
        options: the value of that variable.
    """
    if options is None:
        return []
    if not isinstance(options, Mapping):
        return [f"{variable} must be a mapping of option names to values. See {PAGE}."]
    refused = [
        f"{variable} cannot have '{name}', because {reason}."
        for name, value in options.items()
        for reason in _reasons(variable, name, value)
    ]
    return [*refused, *(_lifetime_problems(options) if variable == TOP_LEVEL else ())]


def as_hcl(options: Mapping[str, object] | None) -> str:
    """Return options that `problems` accepts as lines of HCL. They are sorted, so that their order causes no restart.

    The name of an option is not quoted, because the server's validation would not report an unknown name in quotes.
    """
    lines = []
    for name, value in sorted((options or {}).items()):
        option, *labels = name.split()
        lines.append(_assignment(" ".join([option, *map(_quoted, labels)]), value))
    return "\n".join(lines)


def _reasons(variable: str, name: object, value: object) -> Iterator[str]:
    if not isinstance(name, str) or not _NAME_RE.fullmatch(name):
        yield "the name of an option has only lower-case letters, digits and underscores"
        return
    option, *labels = name.split()
    # The server also accepts some options without their underscores.
    refused = {key.replace("_", ""): reason for key, reason in _REFUSED[variable].items()}
    if reason := refused.get(option.replace("_", "")):
        yield reason
    elif labels and not isinstance(value, Mapping):
        yield "a name with a space begins a block, whose value must be a mapping"
    elif not _is_valid(value):
        yield "each value must be a string, a number, a boolean, a list or a mapping. Put a date in quotes"


def _lifetime_problems(options: Mapping[str, object]) -> Iterator[str]:
    """Refuse a default lifetime above the maximum. The server's validation accepts it, but the server does not start."""
    try:
        given = {name: options[name] for name in _LIFETIMES if values.duration(options.get(name, 0))}
    except ValueError:  # the server's validation reports an invalid duration
        return
    default, maximum = (given.get(name, _UNSET_LIFETIME) for name in _LIFETIMES)
    if values.duration(default) > values.duration(maximum):
        missing = [f"Add `{name}: {value}`." for name in _LIFETIMES if name not in given for value in given.values()]
        yield (
            f"{TOP_LEVEL}: the server would not start, because default_lease_ttl ({default}) is above max_lease_ttl "
            f"({maximum}). {missing[0] if missing else 'Change one of them.'}"
        )


def _is_valid(value: object) -> bool:
    if isinstance(value, Mapping):
        return all(map(_is_valid, value.values()))
    if isinstance(value, (list, tuple)):
        return all(map(_is_valid, value))
    return isinstance(value, (str, int)) or (isinstance(value, float) and math.isfinite(value))


def _assignment(key: str, value: object) -> str:
    return f"{key} {_value(value)}" if isinstance(value, Mapping) else f"{key} = {_value(value)}"


def _value(value: object) -> str:
    if isinstance(value, Mapping):
        items = sorted(((str(key), item) for key, item in value.items()), key=lambda pair: pair[0])
        lines = [line for key, item in items for line in _assignment(_quoted(key), item).split("\n")]
        return "\n".join(["{", *(f"  {line}" for line in lines), "}"])
    if isinstance(value, (list, tuple)):
        return f"[{', '.join(map(_value, value))}]"
    return _quoted(value) if isinstance(value, str) else json.dumps(value)


def _quoted(text: str) -> str:
    # After `${`, HCL would not end the string at its closing quote.
    return json.dumps(text, ensure_ascii=False).replace("${", r"\u0024{")
