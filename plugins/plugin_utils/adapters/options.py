"""Derives the argument spec of an action from the class that declares its options.

    class Options(ClusterOptions):
        site: str                                        # required, because it has no default
        state: Literal["held", "released"] = "held"      # choices
        until: str | None = None                         # optional
        tolerance: int = option(variable="vault_cluster_tolerance", default=1)

Ansible validates a task's arguments against that spec. Nothing here checks a value.
"""

import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from functools import partial
from types import NoneType
from typing import Any, Literal, Self, Union, dataclass_transform, get_args, get_origin, is_typeddict

type PathStr = str  # Ansible's type `path`, which expands ~ and environment variables
type Spec = dict[str, dict[str, Any]]

_TYPE_NAMES = {str: "str", int: "int", float: "float", bool: "bool", PathStr: "path", object: "raw"}


def option(*, default: object = dataclasses.MISSING, variable: str = "", suboptions: Spec | None = None) -> Any:  # noqa: ANN401
    """Declare an option that needs more than a type and a default.

    Args:
        default: without it, the option is required.
        variable: the inventory variable that gives the value if the task does not. It takes precedence over `default`.
        suboptions: the argument spec of the keys, for an option that stays a dict.
    """
    metadata = {"variable": variable, "suboptions": suboptions}
    if isinstance(default, list | dict):
        return dataclasses.field(default_factory=partial(deepcopy, default), metadata=metadata)
    return dataclasses.field(default=default, metadata=metadata)


def supplied() -> Any:  # noqa: ANN401
    """Declare a field that `Operation` fills in. A task cannot set it."""
    return dataclasses.field(metadata={"supplied": True})


@dataclass_transform(frozen_default=True, kw_only_default=True, field_specifiers=(option, supplied))
class BaseOptions:
    """Each subclass becomes a frozen, keyword-only dataclass, in which a default can also be a list or a dict."""

    def __init_subclass__(cls) -> None:
        for name in cls.__annotations__:
            if isinstance(default := vars(cls).get(name), list | dict):
                setattr(cls, name, option(default=default))
        dataclasses.dataclass(cls, frozen=True, kw_only=True, eq=False, repr=False)  # a repr would show secrets

    @classmethod
    def argument_spec(cls) -> Spec:
        """Return a new argument spec. The validator returns its defaults themselves, so use it only once."""
        return {field.name: _spec_of(field) for field in _options_of(cls)}

    @classmethod
    def inventory_variables(cls) -> dict[str, str]:
        """Return option → the inventory variable that gives its value."""
        return {field.name: name for field in _options_of(cls) if (name := field.metadata.get("variable"))}

    @classmethod
    def from_validated(cls, values: Mapping[str, Any]) -> Self:
        """Return the options for the values that Ansible has validated, with those of the supplied fields."""
        return cls(**{**values, **{field.name: _nested(field.type, values[field.name]) for field in _options_of(cls)}})


def _options_of(cls: Any) -> Iterator[dataclasses.Field[Any]]:  # noqa: ANN401
    fields = dataclasses.fields(cls) if dataclasses.is_dataclass(cls) else ()
    return (field for field in fields if not field.metadata.get("supplied"))


def _spec_of(field: dataclasses.Field[Any]) -> dict[str, Any]:
    spec = _type_spec(_without_none(field.type))
    default = field.default if field.default_factory is dataclasses.MISSING else field.default_factory()
    if default is dataclasses.MISSING:
        spec["required"] = True
    elif default is not None:
        spec["default"] = default
    if suboptions := field.metadata.get("suboptions"):
        spec["options"] = deepcopy(suboptions)
    return spec


def _type_spec(annotation: Any) -> dict[str, Any]:  # noqa: ANN401
    origin = get_origin(annotation)
    if origin is Literal:
        return {"type": "str", "choices": list(get_args(annotation))}
    if origin in (list, Sequence):
        element = _type_spec(get_args(annotation)[0])
        return element | {"type": "list", "elements": element["type"]}
    if origin in (dict, Mapping) or is_typeddict(annotation):  # Ansible does not check their keys
        return {"type": "dict"}
    if _is_nested(annotation):
        return {"type": "dict", "options": annotation.argument_spec()}
    if annotation in _TYPE_NAMES:
        return {"type": _TYPE_NAMES[annotation]}
    return _type_spec(annotation.__value__)  # the alias of a `type` statement


def _nested(annotation: Any, value: Any) -> Any:  # noqa: ANN401
    """Convert the dicts in a value to the classes that declare their keys."""
    annotation = _without_none(annotation)
    if value is not None and get_origin(annotation) in (list, Sequence):
        return [_nested(get_args(annotation)[0], element) for element in value]
    return annotation.from_validated(value) if value is not None and _is_nested(annotation) else value


def _is_nested(annotation: object) -> bool:
    return isinstance(annotation, type) and issubclass(annotation, BaseOptions)


def _without_none(annotation: Any) -> Any:  # noqa: ANN401
    if get_origin(annotation) is Union:
        (annotation,) = (member for member in get_args(annotation) if member is not NoneType)
    return annotation
