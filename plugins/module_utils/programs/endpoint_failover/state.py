"""Stores what the checker remembers from one run to the next, in one JSON file that is replaced atomically.

The file is not synced to disk, because losing it in a power failure only costs a few extra checks. It uses monotonic times,
so setting the clock has no effect. Those times are invalid after a reboot, so only the holds are then kept.
"""

from __future__ import annotations

import json
import types
import typing
from collections.abc import Container, Mapping
from dataclasses import fields, is_dataclass, replace
from enum import Enum
from pathlib import Path
from typing import Any, TypeVar

from ...common import files
from .memory import Memory
from .model import DnsAnswer
from .settings import Settings

T = TypeVar("T")

VERSION = 1
FILE = "memory.json"
# Fields that the files of older releases do not have.
_OPTIONAL_FIELDS = (
    "cname",
    "futile",
    "bookings",
    "reads_bookings",
    "trial",
    "trials_wanted",
    "accounts",
    "held_since",
    "misdated_holds",
)
_BOOT_ID_FILE = Path("/proc/sys/kernel/random/boot_id")


class StateFile:
    """Loads and saves the checker's state in memory.json.

    Args:
        directory: the checker's state directory.
    """

    def __init__(self, directory: Path) -> None:
        self.file = directory / FILE
        self.boot = boot_id()
        self.write_error = ""
        """Why the file could not be written the last time; empty if it could."""
        self.read_error = ""
        """An error message if the file could not be read."""

    def load(self) -> tuple[Memory, dict[str, tuple[DnsAnswer, ...]]]:
        """Return the saved state, and the last DNS answers for each name. Both are empty if the file cannot be read."""
        try:
            content = json.loads(self.file.read_text(encoding="utf-8"))
            if content["version"] != VERSION:
                raise ValueError(f"it is of version {content['version']}")
            memory: Memory = decode(Memory, content["memory"])
            answers: dict[str, tuple[DnsAnswer, ...]] = decode(dict[str, tuple[DnsAnswer, ...]], content["answers"])
            if content["boot"] != self.boot:
                return Memory(holds=memory.holds), {}
        except FileNotFoundError:
            return Memory(), {}
        except (OSError, ValueError, KeyError, TypeError, AttributeError, RecursionError) as error:
            self.read_error = f"The state file {self.file} cannot be read ({error}). The checker starts without it."
            return Memory(), {}
        return memory, answers

    def save(self, memory: Memory, answers: Mapping[str, tuple[DnsAnswer, ...]]) -> None:
        """Write the state file. If the disk is full or read-only, `write_error` says so, and the run continues."""
        content = {"version": VERSION, "boot": self.boot, "memory": encode(memory), "answers": encode(answers)}
        try:
            files.write(self.file, json.dumps(content), durable=False)
        except OSError as error:
            self.write_error = error.strerror or type(error).__name__
        else:
            self.write_error = ""


def without_removed(memory: Memory, settings: Settings) -> Memory:
    """Return the state without sites and names that are no longer configured, so that a removed site cannot vote."""
    sites, names = settings.sites, {name.name for name in settings.names}
    probed = {name.name for name in settings.probed}
    return replace(
        memory,
        scores={name: _filter_keys(scores, sites) for name, scores in _filter_keys(memory.scores, probed).items()},
        outcomes={name: _filter_keys(outcomes, sites) for name, outcomes in _filter_keys(memory.outcomes, probed).items()},
        checked=_filter_keys(memory.checked, sites),
        views=_filter_keys(memory.views, settings.others),
        holds=_filter_keys(memory.holds, sites),
        leases=_filter_keys(memory.leases, names),
        names={name: state for name, state in _filter_keys(memory.names, names).items() if state.target in ("", *sites)},
        places=_filter_keys(memory.places, names),
        last=_filter_keys(memory.last, names),
        trials_wanted=_filter_keys(memory.trials_wanted, names),
    )


def _filter_keys(values: Mapping[str, T], keys: Container[str]) -> dict[str, T]:
    return {key: value for key, value in values.items() if key in keys}


def boot_id() -> str:
    """Return the id that the kernel gave this boot."""
    try:
        return _BOOT_ID_FILE.read_text(encoding="ascii").strip()
    except OSError:
        return ""


def encode(value: Any) -> Any:  # noqa: ANN401  # any type that `Memory` contains
    """Return a value as JSON types."""
    if is_dataclass(value) and not isinstance(value, type):
        return {field.name: encode(getattr(value, field.name)) for field in fields(value)}
    if isinstance(value, Mapping):
        return {str(key): encode(item) for key, item in value.items()}
    if isinstance(value, (tuple, list)):
        return [encode(item) for item in value]
    return value.value if isinstance(value, Enum) else value


def decode(kind: Any, value: Any) -> Any:  # noqa: ANN401, PLR0911  # one return per type
    """Convert the output of `encode` back to the given type.

    Raises:
        ValueError, KeyError, TypeError: it is not of that type.
    """
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if origin in (typing.Union, types.UnionType):
        inner = next(item for item in arguments if item is not type(None))
        return None if value is None else decode(inner, value)
    if origin is tuple:
        return tuple(decode(arguments[0], item) for item in value)
    if isinstance(origin, type) and issubclass(origin, Mapping):
        return {key: decode(arguments[1], item) for key, item in value.items()}
    plain: Any = origin or kind
    if is_dataclass(plain):
        return _decode_dataclass(plain, arguments, value)
    if plain is float and isinstance(value, (int, float)) and not isinstance(value, bool):
        return float(value)
    if isinstance(plain, type) and issubclass(plain, Enum):
        return plain(value)
    if not isinstance(value, plain) or (plain is int and isinstance(value, bool)):
        raise TypeError(f"{value!r} is not of type {plain.__name__}")
    return value


def _decode_dataclass(kind: Any, arguments: tuple[Any, ...], value: Any) -> Any:  # noqa: ANN401
    """Return a dataclass, possibly a generic one, from its fields."""
    variables = dict(zip(getattr(kind, "__parameters__", ()), arguments, strict=False))
    hints = typing.get_type_hints(kind)
    names = [field.name for field in fields(kind) if field.name in value or field.name not in _OPTIONAL_FIELDS]
    return kind(**{name: decode(_resolve_type(hints[name], variables), value[name]) for name in names})


def _resolve_type(hint: Any, variables: Mapping[Any, Any]) -> Any:  # noqa: ANN401
    """Return a type hint with type variables replaced."""
    if isinstance(hint, TypeVar):
        return variables[hint]
    if typing.get_origin(hint) in (typing.Union, types.UnionType):
        parts = [_resolve_type(argument, variables) for argument in typing.get_args(hint)]
        return typing.Union[tuple(parts)]  # noqa: UP007  # built at run time
    return hint
