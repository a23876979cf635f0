"""Finds mistakes in the command line and the inventory that Ansible does not report."""

import fnmatch
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import yaml
from ansible.parsing.splitter import parse_kv

from ansible_collections.egi.secrets.plugins.module_utils import spelling, values
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.known_variables import OWN, KnownVariables

_YAML_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
# A typo with one of these prefixes stops every run. Third-party roles also use our other prefixes, as in backup_hour.
_OUR_PREFIXES = ("vault_", "endpoint_", "egi_secrets_", "auto_unseal_", "fedcloud_client_", "team_secrets_", "user_dns_")
# Playbook option → the words that an operator might type instead. Used for "Did you mean" suggestions.
_OPTION_SYNONYMS = {
    "before": ("until", "time", "at"),
    "by": ("operator", "who"),
    "folder": ("path", "secret"),
    "for": ("duration", "until", "time", "ttl"),
    "path": ("folder", "secret"),
    "person": ("user", "subject", "who"),
    "since": ("from", "after"),
    "site": ("to", "node", "host"),
    "start": ("from", "at", "begin", "when", "since"),
    "time_zone": ("zone", "tz"),
    "to": ("site",),
    "why": ("reason", "comment"),
    "output": ("format",),
}


@dataclass(frozen=True)
class Finding:
    """A mistake in the input.

    Attributes:
        message: the message for the operator.
        fatal: whether every run must stop.
        ignored: whether Ansible ignores one of our settings because of it. A run that applies the inventory must stop.
    """

    message: str
    fatal: bool
    ignored: bool = False


def leftover_words(arguments: Iterable[str], options: Collection[str]) -> Iterator[Finding]:
    """Find unquoted values such as `-e name=two words`, which Ansible cuts at the space, and variables that are set twice.

    Args:
        arguments: each -e of the command line.
        options: names of the playbook's options. The values of other names may be secret, and are not shown.
    """
    seen: dict[str, str] = {}
    for argument in (text for text in arguments if text and text[0] not in "@{["):
        parsed = parse_kv(argument)
        if parsed.pop("_raw_params", None) is not None:
            name, equals, value = argument.partition("=")
            if not equals or not name.isidentifier():
                yield Finding("An argument of -e has no variable name. Write -e name=value.", fatal=True)
            else:
                form = values.option(name, value if name in options and len(parsed) == 1 else "two words")
                yield Finding(f"Ansible cuts a value at its first space: see -e {name}=. Write {form}.", fatal=True)
        for name in (name for name, value in parsed.items() if seen.get(name, value) != value):
            message = f"-e {name}= is given twice. Ansible uses only the last value. Give it once."
            yield Finding(message, fatal=False, ignored=name in options)
        seen |= parsed


def unknown_options(
    given: Collection[str], options: Collection[str], known: KnownVariables, own: Iterable[str], arguments: Iterable[str]
) -> Iterator[Finding]:
    """Find -e variables that are neither options of the playbook nor known variables.

    Args:
        given: all names in -e.
        options: the names of the playbook's options.
        known: the collection's variables.
        own: names and patterns of the operator's own variables.
        arguments: each -e of the command line. Other roles may share a file that is given with @.
    """
    typed = {word for text in arguments if not text.startswith("@") for word in re.findall(r"\w+", text)}
    for name in _unknown_names(given, {*options, *known.words, "_raw_params"}, own):
        similar = [*spelling.meant(name, [*options, *known.specs])]
        similar += [option for option in options if name in _OPTION_SYNONYMS.get(option, ())]
        unknown = f"-e {name}= is not an option of this playbook or a variable of its roles."
        if meant := next((candidate for candidate in similar if candidate not in given), ""):
            fatal = meant in options or meant.startswith(_OUR_PREFIXES) or name in typed
            message = f"{unknown} Did you mean -e {meant}=? {_own_variable_hint(name)}"
            yield Finding(message, fatal, ignored=meant.startswith(known.prefixes))
        else:
            nearest = spelling.nearest(name, known.specs) if name.startswith(known.prefixes) else ""
            hint = f"The nearest name is {nearest}." if nearest else f"The options are: {', '.join(options)}."
            yield Finding(f"{unknown} {hint} {_own_variable_hint(name)}", fatal=False)


def unknown_variables(
    variables: Mapping[str, Any], known: KnownVariables, own: Iterable[str], seen: dict[str, list[str]]
) -> Iterator[Finding]:
    """Find host variables that resemble this collection's variables but are not used by any role.

    Args:
        variables: the variables of the host, not rendered.
        known: the collection's variables.
        own: names and patterns of the operator's own variables.
        seen: cache of the spelling suggestions for each name, shared between hosts.
    """
    for name in _unknown_names(variables, known.words, own):
        if name not in seen:
            seen[name] = spelling.meant(name, known.specs)
        unset = [
            candidate
            for candidate in seen[name]
            if candidate not in variables or variables[candidate] == known.defaults.get(candidate, ...)
        ]
        if unset:
            message = f"No role knows the variable {name}. Did you mean {unset[0]}? {_own_variable_hint(name)}"
            yield Finding(message, unset[0].startswith(_OUR_PREFIXES), ignored=unset[0].startswith(known.prefixes))
        elif name.startswith(known.prefixes):
            nearest = spelling.nearest(name, known.specs)
            hint = f" The nearest name is {nearest}." if nearest else ""
            yield Finding(f"No role knows the variable {name}.{hint} {_own_variable_hint(name)}", fatal=False)


def used_in_templates(value: object) -> set[str]:
    """Return all words in the Jinja templates within a raw value. Variables that are referenced there are not typos."""
    if isinstance(value, str):
        return set(re.findall(r"\w+", value)) if "{{" in value or "{%" in value else set()
    inner = value.values() if isinstance(value, Mapping) else value if isinstance(value, list) else ()
    return {word for item in inner for word in used_in_templates(item)}


def repeated_keys(place: str, text: str, ours: Collection[str]) -> Iterator[Finding]:
    """Find keys that appear twice in a mapping of a YAML text. Ansible keeps the last one.

    Args:
        place: name of the file.
        text: its content. If it is not YAML, nothing is found.
        ours: this collection's variables. Duplicates in these are fatal, and other duplicates are only warnings.
    """
    try:
        queue = [(node, False) for node in yaml.compose_all(text.encode(errors="replace"), _YAML_LOADER)]
    except yaml.YAMLError:
        return
    visited = set()  # YAML aliases can form a cycle
    for node, in_ours in queue:
        if id(node) in visited:
            continue
        visited.add(id(node))
        if isinstance(node, yaml.SequenceNode):
            queue += [(child, in_ours) for child in node.value]
        elif isinstance(node, yaml.MappingNode):
            lines: dict[str, int] = {}
            for key, value in node.value:
                name, line = str(key.value), key.start_mark.line + 1
                fatal = in_ours or name in ours
                if name in lines and name != "<<":
                    twice = f"{name} appears twice in {place}, in lines {lines[name]} and {line}"
                    yield Finding(f"{twice}. Ansible ignores the first one. Keep only one.", fatal)
                lines[name] = line
                queue.append((value, fatal))


def _unknown_names(names: Iterable[str], known: Collection[str], own: Iterable[str]) -> list[str]:
    """Return the names that belong neither to us, nor to Ansible, nor to the operator."""
    listed = set(own)
    patterns = ["ansible_*", "__*", *(entry for entry in listed if "*" in entry)]
    unknown = sorted(name for name in map(str, names) if name not in known and name not in listed)
    return [name for name in unknown if not any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)]


def _own_variable_hint(name: str) -> str:
    return f"If {name} is your own variable, add it to {OWN}."
