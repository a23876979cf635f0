"""Builds the policies and AppRoles for services, and validates the login and lifetime settings of the role vault_config."""

import re
from collections.abc import Iterable, Mapping, Sequence
from ipaddress import ip_network
from typing import Any

from ...module_utils.common import own_server
from ...module_utils.errors import DeclarationError
from ...module_utils.products import Product
from ...module_utils.values import boolean
from .compare import seconds

_SUBJECT_PATTERN_RE = re.compile(r"\*@[A-Za-z0-9.-]+|\*(-\*){4}")  # *@domain, or *-*-*-*-* for UUIDs: the only wildcard is *
SERVICE_TTL = "20m"  # enough for one job; a longer one renews its token
SERVICE_MAX_TTL = "24h"
_NODE_LOCAL_SERVICES = ("backup", "checker")  # services that log in to the server on their own node
_VO_SECRET_PATH_RE = re.compile(r"secrets/vos/[^/*+]+/([^*+]+/)?(\*|[^/*+]+)")


def service_policies(services: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the policies of services, for the operation `configure`.

    Args:
        services: `name` of each service, and `secrets` (paths) of an orchestrator.
    """
    return [{"variables": {}, "access": False} | policy for service in services for policy in _policies(service)]


def service_roles(services: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the AppRole of each service, with its policies and limited to its addresses, for the operation `configure`.

    Args:
        services: `name` and `addresses` (IP addresses or CIDR blocks) of each service, and `secrets` of an orchestrator.
    """
    return [
        {
            "auth": "approle",
            "access": False,
            "name": service["name"],
            "settings": {
                "token_policies": [policy["name"] for policy in _policies(service)],
                "token_no_default_policy": True,
                "token_ttl": SERVICE_TTL,
                "token_max_ttl": SERVICE_MAX_TTL,
                "token_bound_cidrs": _cidr_blocks(service["name"], service["addresses"]),
                "secret_id_bound_cidrs": _cidr_blocks(service["name"], service["addresses"]),
            },
        }
        for service in services
    ]


def login_problems(
    operators: Iterable[Mapping[str, str]],
    issuer: str,
    client_ids: Sequence[str],
    subjects: str | Sequence[str],
    operator_client_ids: Sequence[str] = (),
) -> list[str]:
    """Return a message for each setting that would let everybody log in, or nobody.

    Args:
        operators: `subject` of each operator.
        issuer: URL of the identity provider.
        client_ids: clients whose access tokens are accepted.
        subjects: one or several patterns of the subjects.
        operator_client_ids: clients whose access tokens are accepted for the operators' roles.
    """
    problems, operator_subjects = [], [str(operator["subject"] or "") for operator in operators]
    if not str(issuer).startswith("https://"):
        problems.append(f"vault_config_issuer is {issuer!r}. Set it to an https URL.")
    if not operator_subjects:
        problems.append("vault_config_operators is empty, so nobody could change the configuration. Add an operator.")
    for name, values in (
        ("vault_config_operators", operator_subjects),
        ("vault_config_client_ids", [str(each) for each in client_ids]),
    ):
        wildcards = [value for value in values if "*" in value or not value.strip()]
        if wildcards:
            problems.append(f"{name} contains {wildcards[0]!r}, which could match everybody. Write the complete value.")
        for value in (each.strip() for each in values):
            if " " in value or not value.isprintable():
                problems.append(f"{name} contains {value!a}, with a space or an invisible character. Remove that.")
    if not client_ids:
        problems.append(
            "vault_config_client_ids is empty, so any service that receives a user's access token could log in as that "
            "user. Add the clients whose tokens are accepted."
        )
    elif len(set(client_ids)) > 1 and not operator_client_ids:
        problems.append(
            "vault_config_operator_client_ids is empty, so whoever runs a client in vault_config_client_ids could act as an "
            "operator. List the clients that operators use, such as vault_config_operator_client_ids: [oidc-agent]"
        )
    patterns = subjects if isinstance(subjects, Sequence) and not isinstance(subjects, str) else [subjects]
    if not patterns or not all(_SUBJECT_PATTERN_RE.fullmatch(str(pattern)) for pattern in patterns):
        problems.append(
            f"vault_config_subjects is {subjects!r}. Set it to a star and the end of all subjects, such as *@egi.eu, "
            "to *-*-*-*-* for UUIDs, or to a list of such patterns. Subjects are the names of users' folders."
        )
    return problems


def folder_problems(product: Product, version: str, subjects: str | Sequence[str], *, older_folders: bool) -> list[str]:
    """Return a message for each setting that could let a subject containing `/`, `*` or `+` access another user's folder.

    Args:
        product: the servers' product.
        version: their release.
        subjects: one or several patterns of the subjects.
        older_folders: whether users also have `secrets/<subject>/`.
    """
    if product.plain_names_since and tuple(map(int, re.findall(r"\d+", version))) >= product.plain_names_since:
        return []
    risky = {"vault_config_older_folders": older_folders, "UUIDs in vault_config_subjects": "*-*" in str(subjects)}
    return [
        f"With {setting} on {product.title} {version}, a subject with /, * or + could open the folder of another user. Use "
        "OpenBao 2.7 or later. Or, if your provider never issues such a subject, set vault_config_plain_subjects: true."
        for setting, used in risky.items()
        if used
    ]


def case_problems(product: Product, version: str, case_sensitive: object) -> list[str]:
    """Return a message if vault_config_case_sensitive_subjects is set, and is invalid or not supported by the release."""
    name = "vault_config_case_sensitive_subjects"
    if case_sensitive in ("", None):
        return []
    try:
        boolean(case_sensitive)
    except ValueError as error:
        return [f"{name} {error}"]
    release, firsts = tuple(map(int, re.findall(r"\d+", version))), product.case_sensitive_since
    if firsts and (not release or release >= next((each for each in firsts if each[:2] == release[:2]), max(firsts))):
        return []
    return [f"{name} needs OpenBao 2.7.3 or later, not {product.title} {version}. Remove it, or upgrade the cluster first."]


def lifetime_problems(lifetimes: Iterable[Sequence[str]]) -> list[str]:
    """Return a message for each lifetime that is not a duration or out of its range.

    Args:
        lifetimes: variable, value, minimum and maximum of each lifetime.
    """
    problems = []
    for variable, *texts in lifetimes:
        value, minimum, maximum = (seconds(str(text)) for text in texts)
        if value is None:
            problems.append(f"{variable} is {texts[0]!r}. Set it to a duration such as 90s, 1h or 12h.")
        elif minimum is not None and maximum is not None and not minimum <= value <= maximum:
            problems.append(f"{variable} is {texts[0]!r}. Set it to a value from {texts[1]} to {texts[2]}.")
    return problems


def _policies(service: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the policy of a service, or one for each path of an orchestrator."""
    name = service["name"]
    if service.get("secrets") is None:
        return [{"name": f"service-{name}", "file": f"service-{name}.hcl"}]
    for path in service["secrets"]:
        if not _VO_SECRET_PATH_RE.fullmatch(path):
            raise DeclarationError(
                f"vault_config_orchestrators: {name} has the path {path!r}. Write secrets/vos/<vo>/<path>, or "
                "secrets/vos/<vo>/<folder>/* for all secrets in a folder."
            )
    return [
        {"name": f"orchestrator-{name}-{number}", "file": "orchestrator.hcl", "variables": {"secret": path}}
        for number, path in enumerate(service["secrets"], 1)
    ]


def _cidr_blocks(name: str, addresses: Sequence[str]) -> list[str]:
    """Return addresses as CIDR blocks, the format that the server returns."""
    listed = [addresses] if isinstance(addresses, str) else addresses
    if not listed:
        raise DeclarationError(
            f"The service {name} has no addresses, so it could log in from anywhere. Add its addresses, or remove the "
            "service."
        )
    local = [own_server.SOURCE] if name in _NODE_LOCAL_SERVICES else []
    try:
        return [str(ip_network(str(address), strict=False)) for address in (*listed, *local)]
    except ValueError as error:
        raise DeclarationError(
            f"An address of the service {name} is not valid: {error}. Write IP addresses or CIDR blocks."
        ) from None
