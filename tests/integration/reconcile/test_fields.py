"""The table of fields, checked against the server's own list of fields.

The expected state never comes from our comparison: it is what the server returns for a twin that the test writes directly.
"""

import random
import warnings
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError, RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import fields
from testkit.local.configured import Provider
from testkit.local.reconcile.declarations import quota, role, running
from testkit.local.servers import free_ports
from testkit.stand_ins.checkin import checkin

# These need an external plugin or the enterprise edition, or cannot be changed. test_declarations.py has the last one.
NOT_TRIED = {"plugin_version", "identity_token_key", "group_by", "secondary_rate", "local_secret_ids"}
NOT_TRIED |= {"oidc_client_secret", "type"}  # the first is tried together with oidc_client_id; the second has one value
NOT_TRIED |= {"inheritable", "delegated_auth_accessors"}  # Vault accepts them only for namespaces and for some plugins
BY_TYPE = {"boolean": True, "integer": 70, "number": 70, "string": "text", "array": ["a", "b"], "object": {"a": "b"}}
VALID = {
    "bind_secret_id": False,
    "bound_claims_type": "glob",
    "callback_mode": "device",
    "jwt_supported_algs": ["ES256"],
    "listing_visibility": "unauth",
    "namespace_in_state": False,
    "oauth2_metadata": ["id_token"],
    "oidc_response_mode": "form_post",
    "oidc_response_types": ["code"],
    "options": {"leased_passthrough": "false"},
    "provider_config": {"provider": "azure"},
    "rate": 700,
    "role_type": "jwt",
    "token_type": "batch",
    "unsupported_critical_cert_extensions": ["1.2.3"],
    "user_lockout_config": {"lockout_threshold": "3", "lockout_duration": "2m", "lockout_counter_reset_duration": "3m"},
}
ROLE = {"user_claim": "sub", "allowed_redirect_uris": ["https://ci.test"], "bound_subject": "ci"}


@pytest.fixture(scope="module", params=["openbao", pytest.param("vault", marks=pytest.mark.long)])
def service(request, tmp_path_factory, authority):
    with running(tmp_path_factory.mktemp("fields"), authority, request.param) as service:
        yield service


@dataclass
class Kind:
    """A kind of object with fields.

    Attributes:
        path: of an object in the API, with {} for its name.
        table: our table of its fields.
        declare: returns the declarations of an object, by list, from its name and fields.
        base: the fields that each object needs.
        mount: the API path and the type of a mount that each object needs.
    """

    path: str
    table: fields.Table
    declare: Callable[[str, dict[str, Any]], dict[str, list[dict[str, Any]]]]
    base: dict[str, Any] = field(default_factory=dict)
    mount: tuple[str, str] | None = None


def method(kind, key):
    def declare(name, settings):
        secret = {key: settings[key] for key in settings.keys() & {"oidc_client_secret"}}
        plain = {key: value for key, value in settings.items() if key not in secret}
        return {"auth": [{"path": name, "type": kind, key: plain, "secret_settings": secret}]}

    return declare


def limit(name, settings):
    path = settings.get("path", "auth/{}").format(name)
    return {"auth": [{"path": name, "type": "approle"}], "quotas": [quota(name, **{**settings, "path": path})]}


KINDS = {
    "jwt_role": Kind("auth/ci/role/{}", fields.JWT_ROLE, lambda name, each: {"roles": [role("ci", name, **each)]}, ROLE),
    "approle": Kind("auth/apps/role/{}", fields.APPROLE_ROLE, lambda name, each: {"roles": [role("apps", name, **each)]}),
    "jwt_config": Kind("auth/{}/config", fields.JWT_CONFIG, method("jwt", "settings"), mount=("sys/auth/{}", "jwt")),
    "auth_tuning": Kind("sys/auth/{}/tune", fields.TUNING, method("approle", "tune"), mount=("sys/auth/{}", "approle")),
    "mount_tuning": Kind(
        "sys/mounts/{}/tune",
        fields.TUNING,
        lambda name, each: {"mounts": [{"path": name, "type": "kv", "tune": each}]},
        mount=("sys/mounts/{}", "kv"),
    ),
    "quota": Kind("sys/quotas/rate-limit/{}", fields.QUOTA, limit, {"rate": 1000}, ("sys/auth/{}", "approle")),
}


def listed_fields(service, kind):
    """Return the schema of each field. The whole document of OpenBao has that of CEL roles in place of jwt roles."""
    path = kind.path.format("ci" if kind is KINDS["jwt_config"] else "x")
    document = service.root._send("GET", path, service.root._token, params={"help": "1"}).json()["openapi"]
    (operations,) = document["paths"].values()
    name = operations["post"]["requestBody"]["content"]["application/json"]["schema"]["$ref"].rpartition("/")[2]
    return document["components"]["schemas"][name]["properties"]


def sample(name, schema):
    if name in VALID:
        return VALID[name]
    if name.endswith("policies"):
        return ["app"]
    if "cidr" in name:
        return ["192.0.2.0/24", "2001:db8::/32"]
    return "2m" if schema.get("format") in ("seconds", "duration") or name.endswith("_ttl") else BY_TYPE[schema["type"]]


def samples(service, kind, issuer="", ca=""):
    """Return settings for each field of the server that set it to another value than its default."""
    discovery = {"oidc_discovery_url": issuer, "oidc_discovery_ca_pem": ca.strip(), "jwt_validation_pubkeys": []}
    jwks = {"jwks_url": f"{issuer}/certs", "jwks_ca_pem": ca.strip()}
    together = {
        "bind_secret_id": {"bind_secret_id": False, "token_bound_cidrs": ["192.0.2.0/24"]},
        "jwks_pairs": {"jwks_pairs": [jwks], "jwt_validation_pubkeys": []},
        "jwt_validation_pubkeys": {"jwt_validation_pubkeys": [Provider().public_key]},
        "oidc_client_id": {**discovery, "oidc_client_id": "web", "oidc_client_secret": "made for this test"},
        "path": {"path": "auth/{}/login"},
        **dict.fromkeys(("oidc_discovery_url", "oidc_discovery_ca_pem"), discovery),
        **{name: {**jwks, "jwt_validation_pubkeys": []} for name in jwks},
    }
    skipped = NOT_TRIED | ({"token_type", fields.LOCKOUT} if kind is KINDS["mount_tuning"] else set())
    listed = listed_fields(service, kind)
    known = {*kind.table, *(each.older for each in kind.table.values()), *NOT_TRIED}
    if missing := sorted(listed.keys() - known):
        warnings.warn(f"reconcile/fields.py lacks these fields of {kind.path}: {', '.join(missing)}", stacklevel=1)
    return {
        name: together.get(name) or {name: sample(name, listed[name])} for name in sorted(listed.keys() & known - skipped)
    }


def state(service, kind, name):
    """Return what the server shows of an object, without its name, older names and empty values."""
    found = service.root.read(kind.path.format(name))
    found = {key: value.replace(name, "") if key in ("name", "path") else value for key, value in found.items()}
    if "role_id" in kind.table:
        found["has_fixed_id"] = service.root.read(kind.path.format(name) + "/role-id")["role_id"] == f"id-{name}"
    found = {
        key: value for key, value in found.items() if key not in fields.OLDER_NAMES and (key, value) not in SAME_AS_UNSET
    }
    return {key: value for key, value in found.items() if value}


SAME_AS_UNSET = (("listing_visibility", "hidden"),)


def own(name, settings):
    return settings | {"role_id": f"id-{name}"} if "role_id" in settings else settings


def twin_state(service, kind, settings):
    """Write an object directly, and return its state."""
    if kind.mount:
        service.root.write(kind.mount[0].format("twin"), {"type": kind.mount[1]})
    try:
        body = limit("twin", settings)["quotas"][0]["settings"] if kind is KINDS["quota"] else own("twin", settings)
        service.root.write(kind.path.format("twin"), body)
        return state(service, kind, "twin")
    finally:
        service.root.delete(kind.mount[0].format("twin") if kind.mount else kind.path.format("twin"))


def declarations(kind, objects):
    lists: dict[str, list[dict[str, Any]]] = {}
    for name, settings in objects.items():
        for key, entries in kind.declare(name, own(name, settings)).items():
            lists.setdefault(key, []).extend(entries)
    return lists


def assert_applied(service, kind, objects, expected):
    service.converge(**declarations(kind, objects))
    assert {name: state(service, kind, name) for name in objects} == expected


@pytest.mark.parametrize("name", KINDS)
def test_each_field_of_the_server_is_set_and_reset(service, authority, name):
    kind = KINDS[name]
    base = service.keys if name == "jwt_config" else kind.base
    with checkin(authority, *free_ports(1)) as provider:
        tried = samples(service, kind, provider.issuer, authority.ca_file.read_text())
        objects = {f"{name}_{key}": base | settings for key, settings in tried.items()}
        expected = {each: twin_state(service, kind, settings) for each, settings in objects.items()}
        default = twin_state(service, kind, base)
        assert len(objects) >= 5
        assert {each for each in objects if expected[each] == default} <= {f"{name}_skip_jwks_validation"}

        assert_applied(service, kind, objects, expected)  # as new objects
        assert_applied(service, kind, dict.fromkeys(objects, base), dict.fromkeys(objects, default))
        assert_applied(service, kind, objects, expected)  # as changes


# Kind → pairs of a spelling in the inventory, and the same in a form that the server accepts.
SPELLINGS = {
    "jwt_role": [
        (
            {"policies": ["app"], "ttl": "10m", "bound_cidrs": "192.0.2.1, 2001:DB8::1"},
            {"token_policies": ["app"], "token_ttl": 600, "token_bound_cidrs": ["192.0.2.1", "2001:db8::1"]},
        ),
        ({"policies": "app", "token_policies": ["app"]}, {"token_policies": ["app"]}),
        ({"token_policies": "default,app"}, {"token_policies": ["default", "app"]}),
        ({"token_ttl": "1d 12h", "max_age": "5 min", "num_uses": "3"}, {"ttl": "36h", "max_age": 300, "num_uses": 3}),
        ({"expiration_leeway": "-1", "clock_skew_leeway": "1m"}, {"expiration_leeway": -1, "clock_skew_leeway": 60}),
        (
            {"token_no_default_policy": "yes", "bound_subject": 123},
            {"token_no_default_policy": True, "bound_subject": "123"},
        ),
        ({"callback_mode": "", "bound_claims_type": None, "token_policies": None}, {}),
        ({"claim_mappings": ["a=b"], "bound_audiences": 123}, {"claim_mappings": {"a": "b"}, "bound_audiences": ["123"]}),
    ],
    "approle": [
        ({"secret_id_bound_cidrs": ["192.0.2.1", "2001:DB8::/32"]}, {"bound_cidr_list": "192.0.2.1/32,2001:db8::/32"}),
        ({"token_type": "default-service", "local_secret_ids": False}, {"token_type": "service"}),
    ],
    "jwt_config": [({"default_role": "MyRole", "jwt_supported_algs": "ES256,RS256"},) * 2],
    "auth_tuning": [
        ({"max_lease_ttl": 3600, "default_lease_ttl": "system"}, {"max_lease_ttl": "1h"}),
        ({"audit_non_hmac_request_keys": "a,b", "user_lockout_config": {"lockout_duration": "2m"}},) * 2,
        ({"user_lockout_config": {"lockout_disable": "true"}}, {"user_lockout_config": {"lockout_disable": True}}),
    ],
    "quota": [
        ({"path": "/auth/{}/", "rate": "750.5", "interval": "1 min"}, {"rate": 750.5, "interval": 60}),
        ({"interval": 0}, {}),
    ],
}


@pytest.mark.parametrize("name", SPELLINGS)
def test_each_spelling_is_applied_in_one_run(service, name):
    kind = KINDS[name]
    base, valid = service.keys if name == "jwt_config" else kind.base, listed_fields(service, kind).keys()
    pairs = {f"spelt_{name}_{number}": pair for number, pair in enumerate(SPELLINGS[name])}
    objects = {each: base | {key: spelt[key] for key in spelt if key in valid} for each, (spelt, _) in pairs.items()}
    expected = {each: twin_state(service, kind, base | plain) for each, (_, plain) in pairs.items()}

    assert_applied(service, kind, objects, expected)


@pytest.mark.parametrize("seed", [1, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(2, 6))])
def test_one_run_turns_any_inventory_into_any_other(service, seed):
    """Each inventory has random objects with random fields. One that the server would refuse must be refused before."""
    choose = random.Random(seed)  # noqa: S311 - not for security
    for name in ("jwt_role", "approle", "auth_tuning", "quota"):
        kind = KINDS[name]
        tried = [settings for key, settings in samples(service, kind).items() if key not in fields.OLDER_NAMES]
        for _ in range(3):
            objects, expected = {}, {}
            for number in choose.sample(range(6), 4):
                settings = kind.base | {key: value for each in choose.sample(tried, 4) for key, value in each.items()}
                one = {f"random_{name}_{number}": settings}
                try:
                    expected |= dict.fromkeys(one, twin_state(service, kind, settings))
                except RefusedError:
                    with pytest.raises(DeclarationError):
                        service.run(check_mode=True, **declarations(kind, one))
                else:
                    objects |= one
            assert_applied(service, kind, objects, expected)
