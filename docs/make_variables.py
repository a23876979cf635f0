#!/usr/bin/env python3
"""Generate docs/variables.md from the roles' argument specs and defaults, or check that it is up to date.

A variable's type and description come from the argument spec, and its value from defaults/main.yml. It is an error if the
two files disagree, because the page would be wrong. Usage: make_variables.py [--check]
"""

import argparse
import json
import re
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parent.parent
PAGE = ROOT / "docs" / "variables.md"
INTRODUCTION = ROOT / "docs" / "variables.intro.md"  # hand-written; describes the variables that belong to no role
PLUGIN_DEFAULTS = ROOT / "files" / "inventory-defaults.yml"
MUST_BE_SET = "must be set"
COMPUTED = "computed"  # in place of a Jinja expression that the description explains
EMPTY: tuple[object, ...] = ("", [], {}, None)  # the placeholders that a required variable may have in defaults/main.yml


class SpecError(Exception):
    """Argument specs and defaults of a role disagree; the message has a line for each disagreement."""


@dataclass(frozen=True)
class Row:
    """A table row for one variable. For a nested option, `name` is a path such as `users[].name`."""

    name: str
    kind: str
    default: str
    description: str

    def __str__(self) -> str:
        return f"| `{self.name}` | {self.kind} | {self.default} | {self.description} |"


@dataclass(frozen=True)
class Role:
    """A role's entry points and defaults, as read from its YAML files. An `internal` role is called only by other roles."""

    name: str
    entry_points: Mapping[str, Mapping[str, Any]]
    defaults: Mapping[str, Any]
    internal: bool = False

    @property
    def options(self) -> dict[str, Mapping[str, Any]]:
        """The options of all entry points, by name. If several define the same option, `main` takes precedence."""
        points = sorted(self.entry_points.items(), key=lambda item: item[0] == "main")
        return {name: option for _, point in points for name, option in point.get("options", {}).items()}


def roles(root: Path) -> list[Role]:
    """Return the roles in the collection at `root`, sorted by name.

    Raises SpecError for a role that has no argument specs.
    """
    found = []
    for directory in sorted(path for path in (root / "roles").iterdir() if (path / "tasks").is_dir()):
        specs = directory / "meta" / "argument_specs.yml"
        if not specs.is_file():
            raise SpecError(f"{directory.name}: meta/argument_specs.yml is missing")
        internal = "\nInternal:" in (directory / "README.md").read_text(encoding="utf-8")
        defaults = _read(directory / "defaults" / "main.yml")
        found.append(Role(directory.name, _read(specs)["argument_specs"], defaults, internal))
    return found


def disagreements(role: Role) -> Iterator[str]:
    """Yield a message for each variable whose argument spec is inconsistent with defaults/main.yml."""
    for name in sorted(role.defaults.keys() - role.options.keys()):
        yield f"{role.name}: {name} is in defaults/main.yml and in no argument spec"
    for name in sorted(role.options.keys() - role.defaults.keys()):
        if not role.options[name].get("required"):
            yield f"{role.name}: {name} is in meta/argument_specs.yml, not required, and has no default"
    for name in sorted(role.options.keys() & role.defaults.keys()):
        option, value = role.options[name], role.defaults[name]
        specified = option.get("default")
        if option.get("required"):
            if value not in EMPTY:
                yield f"{role.name}: {name} is required, and yet defaults/main.yml gives it {value!r}"
        elif not _is_template(value) and specified != value:
            yield f"{role.name}: {name} is {value!r} in defaults/main.yml and {specified!r} in the argument spec"


def page(all_roles: list[Role]) -> str:
    """Return the content of docs/variables.md.

    Raises SpecError, listing all inconsistencies, if any role's argument specs and defaults disagree.
    """
    wrong = [sentence for role in all_roles for sentence in disagreements(role)]
    if wrong:
        raise SpecError("\n".join(wrong))
    introduction = INTRODUCTION.read_text(encoding="utf-8")
    told = set(re.findall(r"^\| `(\w+)`", introduction, flags=re.MULTILINE))
    return "\n".join([introduction, *(section(role, told) for role in all_roles if role.entry_points)])


def section(role: Role, told: set[str]) -> str:
    """Return the Markdown section for a role. Its table omits the variables in `told`, which the introduction documents."""
    main = role.entry_points.get("main") or next(iter(role.entry_points.values()))
    lines = [f"## {role.name}", "", f"{_text(main['short_description'])}.", ""]
    if description := main.get("description"):
        lines += [_text(description), ""]
    if known := sorted(role.options.keys() & told):
        lines += [f"The role also uses these shared variables: {', '.join(f'`{name}`' for name in known)}.", ""]
    lines += ["| Variable | Type | Default | Description |", "| --- | --- | --- | --- |"]
    from_plugin = _read(PLUGIN_DEFAULTS)
    for name in sorted(role.options.keys() - told):
        option, default = role.options[name], role.defaults.get(name)
        if _is_template(default):  # show the spec's default instead of a template
            default = option.get("default", default)
        if name in from_plugin:
            required = "set by the inventory plugin"
        elif role.internal:
            required = "passed by the calling role"
        else:
            required = MUST_BE_SET if name in main.get("options", {}) else "passed by the playbook"
        lines += map(str, rows(name, option, default, required))
    others = {name: point for name, point in sorted(role.entry_points.items()) if name != "main"}
    if others:
        same = all(point.get("options") == main.get("options") for point in others.values())
        lines += ["", f"Other entry points{', which take the same variables' if same else ''}:", ""]
        lines += [f"- `{name}`: {_sentence(point)}" for name, point in others.items()]
    return "\n".join([*lines, ""])


def rows(name: str, option: Mapping[str, Any], default: object, required: str = MUST_BE_SET) -> Iterator[Row]:
    """Yield table rows for an option and its nested options.

    `required` is the Default column's text for a required option.
    """
    kind = option.get("type", "str")
    if kind == "list":
        kind = f"list of {option.get('elements', 'str')}"
    description = _text(option.get("description", ""))
    explained = _is_template(default) and re.search(r"The default|By default", description)
    shown = required if option.get("required") else COMPUTED if explained else _code(default)
    if choices := option.get("choices"):
        description += f" One of {', '.join(_code(choice) for choice in choices)}."
    yield Row(name, kind, shown, description)
    below = f"{name}[]" if option.get("type") == "list" else name
    for inner, nested in option.get("options", {}).items():
        yield from rows(f"{below}.{inner}", nested, nested.get("default"), "required in each entry")


def _sentence(point: Mapping[str, Any]) -> str:
    words = [f"{_text(point['short_description'])}."]
    if description := point.get("description"):
        words.append(_text(description))
    return " ".join(words)


def _text(words: str | list[str]) -> str:
    """Join paragraphs, and turn Ansible's markup into Markdown."""
    joined = " ".join([words] if isinstance(words, str) else words)
    plain = re.sub(r"\b[COVM]\(([^)]*)\)", r"`\1`", joined)
    return " ".join(plain.split()).replace("|", "\\|")


def _code(value: object) -> str:
    if value is None:
        return "none"
    text = " ".join(value.split()) if isinstance(value, str) and value else json.dumps(value)
    return f"`{text}`".replace("|", "\\|")


def _is_template(value: object) -> bool:
    return isinstance(value, str) and "{{" in value


def _read(path: Path) -> dict[str, Any]:
    if not path.is_file():
        return {}
    content = yaml.safe_load(path.read_text(encoding="utf-8")) or {}
    if not isinstance(content, dict):
        raise SpecError(f"{path}: not a mapping")
    return content


def main() -> int:
    """Write the page, or with --check verify that it is up to date. Return the exit status."""
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0] if __doc__ else None)
    parser.add_argument("--check", action="store_true", help="write nothing; exit with 1 when the page is stale")
    check: bool = parser.parse_args().check
    try:
        wanted = page(roles(ROOT))
    except SpecError as error:
        print(error, file=sys.stderr)
        return 1
    fresh = PAGE.is_file() and PAGE.read_text(encoding="utf-8") == wanted
    if check and not fresh:
        print("docs/variables.md is not what the roles' argument specs say: run `make docs`.", file=sys.stderr)
        return 1
    if not fresh:
        PAGE.write_text(wanted, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
