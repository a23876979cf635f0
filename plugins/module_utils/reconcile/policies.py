"""Policies: fills in their templates, and validates them before they are sent to the server."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from string import Template
from typing import Any

from .. import values
from ..errors import DeclarationError, install_advice

CAPABILITIES = {"create", "read", "update", "patch", "delete", "list", "scan", "sudo", "deny"}
FIELDS = {
    "capabilities", "allowed_parameters", "denied_parameters", "required_parameters", "min_wrapping_ttl", "max_wrapping_ttl",
    "comment", "expiration", "pagination_limit", "list_scan_response_keys_filter_path", "response_keys_filter_path",
}  # fmt: skip
UNKNOWN_ACCESSOR = "(known after apply)"
BUILT_IN = Path(__file__).resolve().parents[3] / "files/policies"


def accessor_variable(path: str) -> str:
    """Return the name of the variable with the accessor of the auth method at `path`."""
    return re.sub(r"[^A-Za-z0-9]", "_", path) + "_accessor"


def fill_in(name: str, template: str, variables: Mapping[str, str], accessors: Mapping[str, str]) -> str:
    """Return the text of a policy.

    Args:
        name: name of the policy, for messages.
        template: text with `${variable}`. The server fills in `{{identity…}}`.
        variables: the policy's variables; all of them must be used.
        accessors: accessors of the auth methods, by `accessor_variable`.

    Raises:
        DeclarationError: a variable is missing or not used.
    """
    text = Template(template)
    if not text.is_valid():
        raise DeclarationError(f"Policy {name} has a single $. Write ${{name}} for a variable, and $$ for a dollar sign.")
    used = set(text.get_identifiers())
    unknown = sorted(used - variables.keys() - accessors.keys())
    if unknown:
        raise DeclarationError(
            f"Policy {name} uses ${{{unknown[0]}}}, which has no value. Set it in `variables`. The auth methods provide "
            f"{', '.join(sorted(accessors)) or 'none'}."
        )
    unused = sorted(variables.keys() - used)
    if unused:
        raise DeclarationError(f"Policy {name} does not use its variable {unused[0]}. Correct the name, or remove it.")
    return text.substitute({**accessors, **variables})


def read_template(directory: Path, name: str, file: str) -> str:
    """Return the template of a policy: the file in `directory`, or else the built-in one.

    An unchanged copy from an earlier release is ignored, because it would hide the corrections of this release.

    Raises:
        DeclarationError: the file is in another directory, or cannot be read.
    """
    path = directory / file
    if path.resolve().parent != directory.resolve():
        raise DeclarationError(
            f"The file {file!r} of policy {name} is not in {directory}. Set `file` to the name of a file in that directory."
        )
    if not directory.is_dir():  # otherwise a mistyped path would silently select the built-in policies
        raise DeclarationError(f"vault_config_policy_dir is {directory.absolute()}, which is not a directory. Correct it.")
    try:
        if not (path.exists() or path.is_symlink()) and (BUILT_IN / path.name).is_file():
            path = BUILT_IN / path.name
        text = values.text_file(path.read_bytes())
        return values.text_file((BUILT_IN / path.name).read_bytes()) if _is_outdated(path.name, text) else text
    except (OSError, ValueError) as error:
        reason = error.strerror if isinstance(error, OSError) else "not UTF-8"
        raise DeclarationError(f"Policy {name}: {path} cannot be read ({reason}).") from None


def _is_outdated(file: str, text: str) -> bool:
    earlier = (BUILT_IN / "earlier.txt").read_text(encoding="ascii").splitlines()
    return (BUILT_IN / file).is_file() and f"{digest(text)} {file}" in earlier


def override_warnings(directory: Path, templates: Mapping[str, str]) -> list[str]:
    """Return a warning for each custom policy file that overrides a built-in policy and has different rules.

    Args:
        directory: the operator's policies.
        templates: text of each used file by its name.
    """
    return [
        f"{directory / file} hides the policy of this release, which has other rules. Compare it with {BUILT_IN / file}. "
        "Delete your copy unless you need the difference."
        for file, text in sorted(templates.items())
        if (BUILT_IN / file).is_file() and digest(text) != digest(read_template(BUILT_IN, file, Path(file).name))
    ]


def digest(text: str) -> str:
    """Return a checksum of a policy's rules, without its comments and spaces."""
    return hashlib.sha256(" ".join(re.sub(r"(?m)^\s*#.*", "", text).split()).encode()).hexdigest()[:16]


def problems(name: str, text: str) -> list[str]:
    """Return a message for each error in a policy.

    Args:
        name: name of the policy.
        text: its text, with all variables filled in.
    """
    if not text.strip():
        return [f"Policy {name} is empty. Write its rules into its file."]
    try:
        return list(_block_problems(name, _parse(name, text)))
    except DeclarationError as error:
        return [str(error)]


def capabilities(name: str, text: str) -> set[tuple[str, str]]:
    """Return a policy's (path with conditions, capability) pairs. Raise DeclarationError for invalid HCL."""
    return {
        (path.strip('"') + _conditions(rules), str(capability).strip('"'))
        for block in _parse(name, text).get("path", [])
        for path, rules in block.items()
        if not path.startswith("__")
        for key, value in rules.items()
        if key.strip('"') in ("capabilities", "policy")  # `policy = "read"` is the legacy syntax for capabilities
        for capability in (value if isinstance(value, list) else [value])
    }


def _conditions(rules: Mapping[str, Any]) -> str:
    found = sorted({key.strip('"') for key in rules} & FIELDS - {"capabilities", "comment"})
    for groups in re.findall(r"group_names\W+\[(.*?)\]", str(rules.get("control_group", ""))):
        found.append("approval by " + " or ".join(sorted(re.findall(r"[\w.@-]+", groups))))
    return f" (with {', '.join(found)})" if found else ""


def _parse(name: str, text: str) -> dict[str, Any]:
    try:
        import hcl2  # noqa: PLC0415 - slow to load, and not needed to compare
    except ImportError as missing:
        raise ImportError(f"{missing}. {install_advice()}") from missing

    # The server's `{{identity…}}` templates need no special handling, because they are inside HCL strings.
    try:
        return dict(hcl2.loads(text.rstrip() + "\n"))
    except Exception as error:  # the library passes on the exceptions of its parser
        line = getattr(error, "line", 0)
        place = f" at line {line}" if line else ""
        raise DeclarationError(f"Policy {name} is not valid HCL{place}. Correct its file.") from None


def _block_problems(name: str, content: Mapping[str, Any]) -> Iterator[str]:
    unknown = sorted(key for key in content if key not in ("path", "name") and not key.startswith("__"))
    if unknown:
        yield f"Policy {name} contains {unknown[0]!r}, but only path blocks are allowed."
    for block in content.get("path", []):
        for quoted, rules in block.items():
            if not quoted.startswith("__"):
                yield from _path_problems(name, quoted.strip('"'), rules)


def _path_problems(name: str, path: str, rules: Mapping[str, Any]) -> Iterator[str]:
    fields = {key.strip('"'): value for key, value in rules.items() if not key.startswith("__")}
    # Allow `control_group` only in team policies. For other policies, nothing verifies that the server enforces it.
    unknown = sorted(fields.keys() - FIELDS - ({"control_group"} if name.startswith("team.") else set()))
    if unknown:
        yield f"Policy {name}, path {path!r}: unknown field {unknown[0]!r}. Valid fields are {', '.join(sorted(FIELDS))}."
    capabilities = [str(each).strip('"') for each in fields.get("capabilities", [])]
    if not capabilities and "denied_parameters" not in fields:
        yield f"Policy {name}, path {path!r} has no capabilities."
    wrong = sorted(set(capabilities) - CAPABILITIES)
    if wrong:
        yield (
            f"Policy {name}, path {path!r}: unknown capability {wrong[0]!r}. Valid ones are "
            f"{', '.join(sorted(CAPABILITIES))}."
        )
    if "*" in path.rstrip("*") or path.endswith("**"):
        yield f"Policy {name}, path {path!r}: * is only allowed at the end. Use + for one part in the middle."
