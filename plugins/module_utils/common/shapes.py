"""Reads JSON data by a type annotation, so that mypy can check the code that uses the data."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import MISSING, fields, is_dataclass
from functools import cache
from pathlib import Path
from types import NoneType, UnionType
from typing import Any, NotRequired, TypeVar, Union, cast, get_args, get_origin, get_type_hints, is_typeddict

T = TypeVar("T")
Keys = tuple[str | int, ...]  # the way to a value, through objects and lists

_MAX_NUMBER = 2**64  # also excludes NaN and infinity
_CONTAINERS: dict[type, str] = {dict: "an object", list: "a list"}
_DESCRIPTIONS = _CONTAINERS | {str: "a string", bool: "true or false", int: "an integer", float: "a number"}


class ShapeError(ValueError):
    """The data does not match its type. The message names the field. It quotes the value only for a dataclass."""


def parse(shape: type[T], value: object) -> T:
    """Return the value unchanged, if it matches a type. For a dataclass, return an instance.

    A TypedDict accepts unknown keys, because a later release may add some. Mark a key as `NotRequired` if it can be missing,
    such as a new one. For `SomeTypedDict | None`, an empty object also means none, so test such a field by its truth value.

    A dataclass is for settings without secrets. It refuses unknown keys, and an empty string where it has no default. Its
    fields can also be a tuple or a Path, and can name another `key` in their metadata. The caller checks ranges of numbers.

    Args:
        shape: a dataclass, TypedDict, dict, Mapping, list, Sequence, str, bool, int, float, object, or `X | None`.
        value: decoded JSON.

    Raises:
        ShapeError: it does not match.
    """
    settings = is_dataclass(shape)
    converted = _read(shape, value, (), settings)
    return cast("T", converted if settings else value)


def parse_or_none(shape: type[T], value: object) -> T | None:
    """Return the value if it matches a type, or else None. Use it where invalid data will simply be overwritten."""
    try:
        return parse(shape, value)
    except ShapeError:
        return None


def _read(shape: Any, value: object, keys: Keys, settings: bool) -> object:  # noqa: ANN401 - any annotation
    """Check a value. With `settings`, also convert it to its type."""
    origin, arguments = get_origin(shape), get_args(shape)
    if origin in (Union, UnionType):
        (other,) = set(arguments) - {NoneType}
        return None if value is None or (value == {} and is_typeddict(other)) else _read(other, value, keys, settings)
    if origin in (list, Sequence, tuple):
        if not isinstance(value, list | tuple):
            raise _mismatch(list, value, keys, settings)
        return tuple(_read(arguments[0], item, (*keys, index), settings) for index, item in enumerate(value))
    if origin in (dict, Mapping) or is_typeddict(shape) or is_dataclass(shape):
        if not isinstance(value, Mapping):
            raise _mismatch(dict, value, keys, settings)
        return _read_dataclass(shape, value, keys) if is_dataclass(shape) else _read_object(shape, value, keys, settings)
    if shape in (object, Any):
        return value
    if isinstance(value, int | float) and not isinstance(value, bool):
        matches = (shape is float or isinstance(value, shape)) and (settings or abs(value) < _MAX_NUMBER)
    else:
        matches = shape is not int and isinstance(value, str if shape is Path else shape)
    if not matches:
        raise _mismatch(shape, value, keys, settings)
    return shape(value) if settings else value


def _read_object(shape: Any, value: Mapping[str, object], keys: Keys, settings: bool) -> object:  # noqa: ANN401
    types, values = _types(shape) if is_typeddict(shape) else dict.fromkeys(value, get_args(shape)[1]), {}
    for key, kind in types.items():
        optional = get_origin(kind) is NotRequired
        if key in value:
            values[key] = _read(get_args(kind)[0] if optional else kind, value[key], (*keys, key), settings)
        elif not optional:
            raise ShapeError(f"{_field((*keys, key))} is missing")
    return values


def _read_dataclass(shape: Any, value: Mapping[str, object], keys: Keys) -> object:  # noqa: ANN401
    unread, values = dict(value), {}
    for field in fields(shape):
        key = field.metadata.get("key", field.name)
        if field.default is MISSING and field.default_factory is MISSING and unread.get(key, "") == "":
            raise ShapeError(f"{_setting((*keys, key))} is missing or empty.")
        if key in unread:
            values[field.name] = _read(_types(shape)[field.name], unread.pop(key), (*keys, key), settings=True)
    if unknown := ", ".join(_setting((*keys, key)) for key in sorted(unread)):
        raise ShapeError(f"Unknown settings: {unknown}. Correct the spelling, or remove them.")
    return shape(**values)


@cache
def _types(shape: type) -> dict[str, Any]:
    return get_type_hints(shape, include_extras=True)


def _mismatch(expected: type, value: object, keys: Keys, settings: bool) -> ShapeError:
    if not settings:
        return ShapeError(f"{_field(keys)} is not {_DESCRIPTIONS[expected]}")
    found = f"of type {type(value).__name__}" if expected is dict else repr(value)
    return ShapeError(
        f"{_setting(keys)} is {found}, and must be {_CONTAINERS.get(expected, f'of type {expected.__name__}')}."
    )


def _field(keys: Keys) -> str:
    return f"the field {'.'.join(map(str, keys))}" if keys else "the content"


def _setting(keys: Keys) -> str:
    return "".join(f"[{key}]" if isinstance(key, int) else f".{key}" for key in keys)[1:] if keys else "The file"
