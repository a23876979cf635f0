"""Checks JSON data against a type annotation, so that mypy can check the code that uses the data."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache
from types import NoneType, UnionType
from typing import Any, NotRequired, TypeVar, Union, cast, get_args, get_origin, get_type_hints, is_typeddict

T = TypeVar("T")

_MAX_NUMBER = 2**64  # also excludes NaN and infinity
_SCALAR_DESCRIPTIONS = {str: "a string", bool: "true or false", int: "an integer", float: "a number"}


class ShapeError(ValueError):
    """The data does not match its type. The message names the field, but never its value."""


def parse(shape: type[T], value: object) -> T:
    """Return the value unchanged, if it matches a type.

    A TypedDict accepts unknown keys, because a later release may add some. Mark a key as `NotRequired` if it can be missing,
    such as a new one. For `SomeTypedDict | None`, an empty object also means none, so test such a field by its truth value.

    Args:
        shape: a TypedDict, dict, Mapping, list, Sequence, str, bool, int, float or object. Fields can also be `X | None`.
        value: decoded JSON.

    Raises:
        ShapeError: it does not match.
    """
    _check(shape, value, ())
    return cast("T", value)


def parse_or_none(shape: type[T], value: object) -> T | None:
    """Return the value if it matches a type, or else None. Use it where invalid data will simply be overwritten."""
    try:
        return parse(shape, value)
    except ShapeError:
        return None


def _check(shape: Any, value: object, path: tuple[str, ...]) -> None:  # noqa: ANN401 - any annotation
    origin, arguments = get_origin(shape), get_args(shape)
    if origin in (Union, UnionType):
        (other,) = set(arguments) - {NoneType}
        if value is not None and not (value == {} and is_typeddict(other)):
            _check(other, value, path)
    elif origin in (list, Sequence):
        if not isinstance(value, list | tuple):
            raise _error(path, "is not a list")
        for index, item in enumerate(value):
            _check(arguments[0], item, (*path, str(index)))
    elif origin in (dict, Mapping) or is_typeddict(shape):
        _check_object(shape, value, path)
    elif shape not in (object, Any) and not _is_scalar(shape, value):
        raise _error(path, f"is not {_SCALAR_DESCRIPTIONS[shape]}")


def _check_object(shape: Any, value: object, path: tuple[str, ...]) -> None:  # noqa: ANN401
    if not isinstance(value, Mapping):
        raise _error(path, "is not an object")
    fields = _fields(shape) if is_typeddict(shape) else dict.fromkeys(value, get_args(shape)[1])
    for key, field in fields.items():
        optional = get_origin(field) is NotRequired
        if key in value:
            _check(get_args(field)[0] if optional else field, value[key], (*path, str(key)))
        elif not optional:
            raise _error((*path, key), "is missing")


def _is_scalar(shape: type, value: object) -> bool:
    if isinstance(value, int | float) and not isinstance(value, bool):
        return (shape is float or isinstance(value, shape)) and abs(value) < _MAX_NUMBER
    return shape is not int and isinstance(value, shape)


@cache
def _fields(shape: type) -> dict[str, Any]:
    return get_type_hints(shape, include_extras=True)


def _error(path: tuple[str, ...], problem: str) -> ShapeError:
    return ShapeError(f"the field {'.'.join(path)} {problem}" if path else f"the content {problem}")
