"""The variables of the collection, and the parser for each type of value."""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible.module_utils.common.yaml import yaml_load

from ansible_collections.egi.secrets.plugins.module_utils import values

ROOT = Path(__file__).resolve().parents[3]
OWN = "egi_secrets_own_variables"
READERS: dict[str, Callable[[Any], object]] = {
    "bool": values.boolean,
    "int": values.integer,
    "float": values.number,
    "duration": values.duration,
    "time": values.time,
    "secret": values.path,
}
# Argument specs have no type for durations, so they are recognised by the suffix of the name.
_DURATION_SUFFIXES = ("_ttl", "_retention", "_hold", "_duration")
# Variables with these suffixes must be lists. Templates loop over them, and would split a string into characters.
_LIST_SUFFIXES = ("_addresses", "_ports", "_exempt", "_clients", "_ipv4", "_ipv6", "_names")
# The variables of docs/variables.intro.md that have neither an argument spec nor a default.
_SHARED: dict[str, dict[str, Any]] = {
    "service_zone": {},
    "vault_files_dir": {},
    "vault_cache_dir": {},
    "endpoint_names": {"type": "list", "options": {"port": {"type": "int"}}},
    OWN: {"type": "list"},
    "egi_secrets_allow_older": {"type": "bool"},
    "egi_secrets_require_current_inventory": {"type": "bool"},
    "vault_newest_release_url": {},
}


@dataclass(frozen=True)
class KnownVariables:
    """The variables of the collection.

    Attributes:
        specs: the argument spec of each documented variable.
        defaults: what the inventory plugin sets.
        words: all words in roles and playbooks, such as the names of results.
        prefixes: the prefixes of our variable names.
    """

    specs: Mapping[str, Mapping[str, Any]]
    defaults: Mapping[str, Any]
    words: frozenset[str]
    prefixes: tuple[str, ...]


def load() -> KnownVariables:
    """Read the collection's files."""
    defaults = yaml_load((ROOT / "files/inventory-defaults.yml").read_text())
    specs = {name: {"type": "list"} if name.endswith(_LIST_SUFFIXES) else {} for name in defaults} | _SHARED
    for file in ROOT.glob("roles/*/meta/argument_specs.yml"):
        for entry_point in yaml_load(file.read_text())["argument_specs"].values():
            specs |= entry_point.get("options") or {}
    playbooks = (f"playbooks/{folder}/*.yml" for folder in ("deploy", "deploy/parts", "operate", "migrate"))
    patterns = ("roles/*/tasks/*.yml", "roles/*/vars/**/*.yml", *playbooks)
    code = "\n".join(file.read_text() for pattern in patterns for file in ROOT.glob(pattern))
    prefixes = ("vault_", "endpoint_", "egi_secrets_", *(f"{role.name}_" for role in ROOT.glob("roles/*")))
    words = {word for word in re.findall(r"\w+", code) if word.startswith(prefixes)}
    return KnownVariables(specs, defaults, frozenset({*words, *specs}), prefixes)


def kind(name: str, spec: Mapping[str, Any]) -> str:
    """Return a variable's declared type, or `duration` for a string whose name has a duration suffix."""
    declared = str(spec.get("type", "str"))
    return "duration" if declared == "str" and name.endswith(_DURATION_SUFFIXES) else declared


def is_validated(name: str, spec: Mapping[str, Any]) -> bool:
    """Return whether `problems` validates a variable. Others are not rendered, to avoid decryption and DNS lookups."""
    fields = (spec.get("options") or {}).items()
    return kind(name, spec) in READERS or name.endswith(_LIST_SUFFIXES) or any(is_validated(*field) for field in fields)


def problems(name: str, value: object, spec: Mapping[str, Any]) -> Iterator[str]:
    """Yield a message for each part of a value that cannot be parsed. The roles' argument specs check the rest."""
    type_name = kind(name, spec)
    # For these three types, an empty string means that the variable is not set.
    if type_name in READERS and not (value == "" and type_name in ("duration", "time", "secret")):
        try:
            READERS[type_name](value)
        except ValueError as error:
            yield f"{name} {error}"
    elif type_name == "list" and isinstance(value, str) and name.endswith(_LIST_SUFFIXES):
        yield f"""{name} is a string, but must be a list. With -e, write -e '{{"{name}": [...]}}'."""
    elif type_name == "list" and isinstance(value, list):
        for item in value:
            if isinstance(item, Mapping):
                for field, field_spec in (spec.get("options") or {}).items():
                    if is_validated(field, field_spec) and item.get(field) is not None:
                        yield from problems(f"{name}.{field}", item[field], field_spec)
            elif spec.get("elements") in READERS:
                yield from problems(f"An element of {name}", item, {"type": spec["elements"]})
