"""Policies: fills in their templates, and validates them before they are sent to the server."""

import json
import re
from collections.abc import Collection, Iterator, Mapping
from functools import cache
from pathlib import Path
from string import Template
from typing import Any

from ...module_utils import values
from ...module_utils.common.file_types import exists, is_dir, is_file, is_symlink
from ...module_utils.errors import DeclarationError, install_advice
from . import policy_values

CAPABILITIES = {"create", "read", "update", "patch", "delete", "list", "scan", "sudo", "deny"}
FIELDS = {
    "capabilities", "allowed_parameters", "denied_parameters", "required_parameters", "min_wrapping_ttl", "max_wrapping_ttl",
    "comment", "expiration", "pagination_limit", "list_scan_response_keys_filter_path",
}  # fmt: skip
UNKNOWN_ACCESSOR = "(known after apply)"
BUILT_IN = Path(__file__).resolve().parents[3] / "files/policies"
_FORM = 'Write each rule in the form: path "secrets/example/*" { capabilities = ["read"] }'
LARGEST = 500_000  # bytes. With the escapes of JSON, a policy must fit into a request of 1 MiB.
DEEPEST = 20  # levels of brackets and braces
# Finds these from left to right, so that a # in a text begins no comment, and a quote in a comment begins no text.
# A text without its end is a token too, or the search would begin again at each quote inside it.
_TOKEN_RE = re.compile(
    r'(?P<text>"(?:\$\{[^{}"]*\}|\\.|[^"\\\n])*+"?)'
    r"|(?P<comment>(?:#|//).*|/\*(?s:.*?)(?:\*/|\Z))"
    r"|(?P<heredoc><<)|[\[\]{}]"
)
_ESCAPE_IN_BRACES_RE = re.compile(r"\$\{(?:(?!\$\{)[^}\\])*+\\")


class UnreadableError(DeclarationError):
    """The server may accept this policy, but could find other rules in it than we do."""


def accessor_variable(path: str) -> str:
    """Return the name of the variable with the accessor of the auth method at `path`."""
    return re.sub(r"[^A-Za-z0-9]", "_", path) + "_accessor"


def fill_in(name: str, template: str, variables: Mapping[str, str], accessors: Mapping[str, str]) -> str:
    """Return the text of a policy.

    Args:
        name: name of the policy, for messages.
        template: text with `${variable}`. In a comment, any other $ stays. The server fills in `{{identity…}}`.
        variables: the policy's variables; all of them must be used.
        accessors: accessors of the auth methods, by `accessor_variable`.

    Raises:
        DeclarationError: a variable is missing or not used.
    """
    text = Template(template)
    rules = Template(_TOKEN_RE.sub(lambda token: " " if token["comment"] else token[0], template))
    if not rules.is_valid():
        raise DeclarationError(f"Policy {name} has a single $. Write ${{name}} for a variable, and $$ for a dollar sign.")
    unknown = sorted(set(rules.get_identifiers()) - variables.keys() - accessors.keys())
    if unknown:
        raise DeclarationError(
            f"Policy {name} uses ${{{unknown[0]}}}, which has no value. Set it in `variables`. The auth methods provide "
            f"{', '.join(sorted(accessors)) or 'none'}."
        )
    unused = sorted(variables.keys() - set(text.get_identifiers()))
    if unused:
        raise DeclarationError(f"Policy {name} does not use its variable {unused[0]}. Correct the name, or remove it.")
    return text.safe_substitute({**accessors, **variables})


def read_template(directory: Path, name: str, file: str) -> str:
    """Return the template of a policy: the file in `directory`, or else the built-in one.

    Raises:
        DeclarationError: the file is in another directory, or cannot be read.
    """
    path = directory / file
    if path.resolve().parent != directory.resolve():
        raise DeclarationError(
            f"The file {file!r} of policy {name} is not in {directory}. Set `file` to the name of a file in that directory."
        )
    try:
        if not is_dir(directory):  # otherwise a mistyped path would silently select the built-in policies
            raise DeclarationError(
                f"vault_config_policy_dir is {directory.absolute()}, which is not a directory. Correct it."
            )
        if not (exists(path) or is_symlink(path)) and is_file(BUILT_IN / path.name):
            path = BUILT_IN / path.name
        return values.text_file(path.read_bytes())
    except (OSError, ValueError) as error:
        reason = error.strerror if isinstance(error, OSError) else "not UTF-8"
        raise DeclarationError(f"Policy {name}: {path} cannot be read ({reason}).") from None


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
        if is_file(BUILT_IN / file) and _words(text) != _words(read_template(BUILT_IN, file, Path(file).name))
    ]


def _words(text: str) -> list[str]:
    """Return the words of a policy, without its comments."""
    return re.sub(r"(?m)^[ \t]*#.*", "", text).split()


def problems(name: str, text: str) -> list[str]:
    """Return a message for each error in a policy, except for those of `refusals`.

    Args:
        name: name of the policy.
        text: its text, with all variables filled in.
    """
    if not text.strip():
        return [f"Policy {name} is empty. Write its rules into its file."]
    if name == "default" and _is_json(text):
        return ["Policy default is in JSON, but storage quotas append rules in HCL to it. Write it in HCL."]
    try:
        return [problem for path, fields in _rules(name, text) for problem in _path_problems(name, path, fields)]
    except UnreadableError:
        return []
    except DeclarationError as error:
        return [str(error)]


def refusals(name: str, text: str, versioned: Collection[str] = ()) -> list[str]:
    """Return a message for each error that the server's copy of a policy can have too. See refusals.py.

    Args:
        name: name of the policy.
        text: its text, with all variables filled in.
        versioned: the paths of the declared mounts with KV version 2.
    """
    try:
        return [
            f"Policy {name}, path {path!r}: {problem}"
            for path, fields in _rules(name, text)
            for problem in (*policy_values.problems(path, fields), *policy_values.unmatched(path, versioned))
        ]
    except UnreadableError as error:
        return [str(error)]
    except DeclarationError:  # `problems` has it
        return []


def capabilities(name: str, text: str) -> set[tuple[str, str]]:
    """Return a policy's (path with conditions, capability) pairs. Raise DeclarationError if it cannot be read."""
    return {
        (path + _conditions(fields), str(capability))
        for path, fields in _rules(name, text)
        for key in ("capabilities", "policy")  # `policy = "read"` is the legacy syntax for capabilities
        for capability in _as_list(fields.get(key, []))
    }


def with_denied(text: str, paths: Collection[str]) -> str:
    """Return a policy that also denies some paths. The server combines the rules of a path, and `deny` wins."""
    if _is_json(text):
        rules = json.dumps({path: {"capabilities": ["deny"]} for path in sorted(paths)}, ensure_ascii=False)
        return text.replace("{", f'{{"path": {rules}, ', 1)
    return (
        "".join(f'path {json.dumps(each, ensure_ascii=False)} {{ capabilities = ["deny"] }}\n' for each in sorted(paths))
        + text
    )


def _conditions(fields: Mapping[str, Any]) -> str:
    found = sorted(fields.keys() & FIELDS - {"capabilities", "comment"})
    for groups in re.findall(r"group_names\W+\[(.*?)\]", str(fields.get("control_group", ""))):
        found.append("approval by " + " or ".join(sorted(re.findall(r"[\w.@-]+", groups))))
    return f" (with {', '.join(found)})" if found else ""


def _rules(name: str, text: str) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the path and the fields of each rule. A path can have several rules."""
    for key, value in _parse(name, text):
        if key not in ("path", "name"):
            raise DeclarationError(f"Policy {name} contains {key!r}, but only path blocks are allowed.")
        # In HCL, the path must be the block's label. JSON has an object, or a list of objects.
        for block in _as_list(value) if key == "path" else ():
            if not (isinstance(block, tuple) if _is_json(text) else block and isinstance(value, dict)):
                raise DeclarationError(f"Policy {name} has a rule without a path. {_FORM}")
            for path, fields in block.items() if isinstance(block, dict) else block:
                found = _fields(name, path, fields)
                # If all values of a rule are objects, the server takes the fields inside them for those of the rule.
                if _is_json(text) and "denied_parameters" in found and "capabilities" not in found:
                    raise UnreadableError(f'Policy {name}, path {path!r} has no capabilities. Add "capabilities": [].')
                yield path, found


def _fields(name: str, path: str, pairs: object) -> dict[str, Any]:
    if pairs == {}:
        return {}
    if not isinstance(pairs, tuple):
        raise DeclarationError(f"Policy {name}, path {path!r}: this is not a block with fields. {_FORM}")
    if [key for key, _ in pairs].count("capabilities") > 1:
        raise DeclarationError(f"Policy {name}, path {path!r} has capabilities twice. Write one list.")
    return dict(pairs)


def _as_list(value: Any) -> list[Any]:  # noqa: ANN401
    return value if isinstance(value, list) else [value]


def _is_json(text: str) -> bool:
    return text.lstrip().startswith("{")


@cache
def _parse(name: str, text: str) -> Any:  # noqa: ANN401
    """Return a policy with each object as a tuple of (key, value) pairs."""
    if reason := next(_obstacles(text), ""):
        raise UnreadableError(f"Policy {name} {reason}")
    try:
        return json.loads(text, object_pairs_hook=tuple) if _is_json(text) else _hcl_parser().parse(text + "\n")
    except ValueError as error:
        line = re.search(r"[Ll]ine (\d+)", str(error))
        place = f" at line {line[1]}" if line else ""
        raise DeclarationError(f"Policy {name} is not valid {'JSON' if _is_json(text) else 'HCL'}{place}. {_FORM}") from None


def _obstacles(text: str) -> Iterator[str]:
    """Yield the reasons not to parse a policy."""
    if (size := len(text.encode(errors="replace"))) > LARGEST:
        yield f"has {size:,} bytes, but the limit is {LARGEST:,}. Split it into several policies."
    if character := re.search("[\0\ue123\ud800-\udfff]", text):  # HCL reserves U+E123
        yield f"has the character {character[0]!a} at line {_line(character)}. Remove it."
    depth = 0
    for token in _TOKEN_RE.finditer(text):
        depth += (token[0] in ("[", "{")) - (token[0] in ("]", "}"))
        if depth > DEEPEST:
            yield f"has more than {DEEPEST} levels of brackets at line {_line(token)}. {_FORM}"
        elif token["heredoc"]:
            yield f"has a heredoc (<<) at line {_line(token)}, which can hide rules from a plan. Write a text in quotes."
        elif token["text"] and _has_odd_escape(token["text"]):
            yield f"has an escape at line {_line(token)} that the server reads differently. Write the character itself."


def _has_odd_escape(quoted: str) -> bool:
    """Unlike JSON, HCL has no escaped slash and no surrogate pairs, and keeps the escapes inside ${…}."""
    return bool(re.search(r"\\/|\\u[dD][89a-fA-F]", quoted.replace("\\\\", "")) or _ESCAPE_IN_BRACES_RE.search(quoted))


def _line(found: re.Match[str]) -> int:
    return found.string.count("\n", 0, found.start()) + 1


@cache
def _hcl_parser() -> Any:  # noqa: ANN401
    try:
        from .hcl_parser import Parser  # noqa: PLC0415 - so that a missing package gets advice
    except ImportError as missing:
        raise ImportError(f"{missing}. {install_advice()}") from missing
    return Parser()


def _path_problems(name: str, path: str, fields: Mapping[str, Any]) -> Iterator[str]:
    # Allow `control_group` only in team policies. For other policies, nothing verifies that the server enforces it.
    unknown = sorted(fields.keys() - FIELDS - ({"control_group"} if name.startswith("team.") else set()))
    if unknown:
        yield f"Policy {name}, path {path!r}: unknown field {unknown[0]!r}. Valid fields are {', '.join(sorted(FIELDS))}."
    capabilities = fields.get("capabilities", [])
    if not isinstance(capabilities, list):
        raise DeclarationError(f"Policy {name}, path {path!r}: capabilities is not a list. {_FORM}")
    if not capabilities and "denied_parameters" not in fields:
        yield f"Policy {name}, path {path!r} has no capabilities."
    wrong = sorted(set(map(str, capabilities)) - CAPABILITIES)
    if wrong:
        yield (
            f"Policy {name}, path {path!r}: unknown capability {wrong[0]!r}. Valid ones are "
            f"{', '.join(sorted(CAPABILITIES))}."
        )
    if "*" in path.rstrip("*") or path.endswith("**"):
        yield f"Policy {name}, path {path!r}: * is only allowed at the end. {policy_values.WHOLE_PART}"
