"""Validation of the inventory's declarations."""

import copy
from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils import products
from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import declare, policies
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.objects import Ident
from testkit.paths import ROOT

POLICIES = ROOT / "files/policies"
Declared = dict[str, Any]


def valid() -> Declared:
    bound = {"role_type": "jwt", "user_claim": "sub", "bound_claims": {"azp": ["cli"]}, "token_ttl": "1h"}
    kv = {"type": "kv", "description": "", "options": {}, "tune": {}, "access": False}
    return {
        "mounts": [{"path": "operations", **kv}, {"path": "secrets", **kv}],
        "auth": [
            {
                "path": "jwt",
                "type": "jwt",
                "description": "",
                "tune": {},
                "settings": {},
                "secret_settings": {},
                "access": False,
            }
        ],
        "policies": [{"name": "personal", "file": "personal.hcl", "variables": {}, "access": False}],
        "roles": [
            {"auth": "jwt", "name": "personal", "settings": {**bound, "token_policies": ["personal"]}, "access": False}
        ],
        "quotas": [{"name": "logins", "settings": {"rate": 10, "path": "secrets/"}}],
        "vos": [
            {"name": "vo.one", "entitlement": "urn:one", "members": "write", "writers": []},
            {"name": "vo.two", "entitlement": "urn:two", "members": "read", "writers": ["urn:two:writer"]},
        ],
        "vo_template": {
            "folder": "secrets/vos",
            "cli_auth": "jwt",
            "web_auth": "jwt",
            "claim": "entitlements",
            "read_policy": "vo-read.hcl",
            "write_policy": "vo-write.hcl",
            "role_policies": ["personal"],
            "role_settings": bound,
        },
    }


def read(declared: Declared, remove: tuple[str, ...] = ()) -> declare.Declaration:
    return declare.read(declared, POLICIES, remove)


def test_vo_has_roles_policies_and_groups() -> None:
    objects = {each.ident: each.content for each in read(valid()).all_objects({"jwt": "auth_jwt_1"})}
    reader, writer = objects[Ident("role", "jwt/vo.two")], objects[Ident("role", "jwt/vo.two.writers")]
    assert reader["bound_claims"] == {"azp": ["cli"], "entitlements": ["urn:two"]}
    assert reader["token_policies"] == ["personal", "vo-vo.two-read"]
    assert writer["bound_claims"]["entitlements"] == ["urn:two:writer"]
    assert writer["token_policies"] == ["personal", "vo-vo.two-write"]
    assert objects[Ident("group", "vo-vo.two")]["alias"] == "urn:two"
    assert objects[Ident("group", "vo-vo.two-writers-1")]["alias"] == "urn:two:writer"
    assert 'path "secrets/vos/vo.one/*"' in objects[Ident("policy", "vo-vo.one-write")]["policy"]
    assert "aliases.auth_jwt_1.name" in objects[Ident("policy", "personal")]["policy"]


def test_accessor_of_a_new_auth_method_is_unknown() -> None:
    objects = {each.ident: each.content for each in read(valid()).all_objects({})}
    assert policies.UNKNOWN_ACCESSOR in objects[Ident("policy", "personal")]["policy"]


def test_older_names_and_comma_separated_lists_are_normalised() -> None:
    declared = valid()
    settings = declared["roles"][0]["settings"]
    settings |= {"token_policies": "default, personal", "ttl": 3600, "bound_cidrs": "2001:DB8::1,192.0.2.0/24"}
    content = next(each.content for each in read(declared).objects if each.ident == Ident("role", "jwt/personal"))
    assert content["token_policies"] == ["default", "personal"]
    assert content["token_bound_cidrs"] == ["2001:db8::1/128", "192.0.2.0/24"]
    assert not {"ttl", "bound_cidrs"} & content.keys()


def test_no_groups_without_a_web_login() -> None:
    declared = valid()
    declared["vo_template"]["web_auth"] = ""
    assert not [each for each in read(declared).objects if each.ident.kind == "group"]


def change(path: str, value: object) -> Callable[[Declared], None]:
    """Return a function that sets the value at a path such as vos.0.name."""

    def apply(declared: Declared) -> None:
        *parents, last = path.split(".")
        place: Any = declared
        for part in parents:
            place = place[int(part)] if part.isdecimal() else place[part]
        place[last] = value

    return apply


def ci_role(**settings: object) -> Callable[[Declared], None]:
    return change("roles.0.settings", {"role_type": "jwt", "user_claim": "sub", "bound_audiences": ["vault"], **settings})


def role_of(auth_type: str, **settings: object) -> Callable[[Declared], None]:
    def apply(declared: Declared) -> None:
        declared["auth"].append(declared["auth"][0] | {"path": "other", "type": auth_type})
        declared["roles"].append({"auth": "other", "name": "job", "settings": settings, "access": False})

    return apply


@pytest.mark.parametrize(
    "harmless",
    [
        ci_role(bound_subject="job"),
        ci_role(bound_claims={"aud": "vault", "project_id": "22"}),
        ci_role(token_bound_cidrs=["192.0.2.0/24", "2001:db8::1"]),
        role_of("kubernetes", ttl="1h", token_ttl=3600),
        change("quotas.0.settings", {"rate": 300, "interval": "1m", "path": "system/"}),
    ],
)
def test_a_declaration_at_the_edge_of_a_refusal_is_accepted(harmless: Callable[[Declared], None]) -> None:
    declared = valid()
    harmless(declared)
    assert read(declared).objects != read(valid()).objects


def second_quota(declared: Declared) -> None:
    declared["quotas"].append({"name": "more", "settings": {"rate": 20, "path": "secrets"}})


@pytest.mark.parametrize(
    ("damage", "expected"),
    [
        (change("auth.0.path", "sites/one"), "contains a /, but the operators' policies"),
        (change("vos.0.name", "../operations"), "is not a valid name of a VO"),
        (change("vos.0.name", "a/b"), "is not a valid name of a VO"),
        (change("vos.0.name", "a..b"), "is not a valid name of a VO"),
        (change("vos.0.name", "+"), "is not a valid name of a VO"),
        (change("vos.0.name", ""), "is not a valid name of a VO"),
        (change("vos.0.name", "personal"), "role:jwt/personal is declared 2 times"),
        (change("vos.0.name", "vo.two.writers"), "role:jwt/vo.two.writers is declared 2 times"),
        (change("vos.0.entitlement", "*"), "can match several"),
        (change("vos.0.entitlement", "urn:*:member"), "can match several"),
        (change("vos.0.entitlement", ""), "is empty"),
        (change("vos.0.entitlement", "urn:one "), "can match several"),
        (change("vos.0.entitlement", "urn:two"), "the same entitlement"),
        (change("vos.0.entitlement", "urn:two:writer"), "the same entitlement"),
        (change("vos.1.writers", ["urn:two"]), "has an entitlement twice"),
        (change("roles.0.settings", {"token_policies": ["nobody"]}), "'nobody', which is not declared"),
        (change("roles.0.settings", {"token_policies": ["root"]}), "has the policy root"),
        (change("roles.0.settings", {"token_ttl": "an hour"}), "Write a duration"),
        (change("roles.0.auth", "elsewhere"), "'elsewhere', which is not declared"),
        (change("mounts.1.path", "my secrets"), "is not a valid path"),
        (change("auth.0.path", "token-ci"), "begins with token-"),
        (change("mounts.1.path", "sys"), "is built in"),
        (change("mounts.0.path", "other"), "The mount 'operations' of the ledger is not declared"),
        (change("policies.0.name", "root"), "is built in"),
        (change("policies.0.file", "../../README.md"), "Set `file` to the name of a file"),
        (change("policies.0.file", "missing.hcl"), "cannot be read"),
        (change("policies.0.variables", {"colour": "red"}), "does not use its variable colour"),
        (change("policies.0.file", "vo-read.hcl"), "uses ${vo}, which has no value"),
        (change("vos.0.name", "Vo.One"), "is not a valid name of a VO"),
        (change("vos.0.name", "x" * 5000), "is not a valid name of a VO"),
        (change("vos.0.name", "operator.candidate"), "is not a valid name of a VO"),
        (change("vos.0.entitlement", "URN:TWO"), "the same entitlement"),
        (change("roles.0.name", "Personal"), "is not a valid name"),
        (change("roles.0.name", "personal.candidate"), "reserved for tests of the login"),
        (change("roles.0.settings", {"bound_claims": {"sub": "*"}}), "binds sub to '*'"),
        (change("auth.0.path", "jwt_candidate"), "reserved for tests of the login"),
        (change("mounts.1.path", "operations/deep"), "is inside 'operations'"),
        (change("quotas.0.settings", {"rate": 10}), "has no path"),
        (change("quotas.0.settings", {"rate": 0, "path": "secrets/"}), "has the rate 0"),
        (change("quotas.0.settings", {"rate": "many"}), "quota:logins (vault_config_quotas): rate is 'many'"),
        (change("quotas.0.settings", {"rate": 9, "path": "auth/jwt/login", "role": "a"}), "needs the path of an auth"),
        (second_quota, "it has the same path and role as quota:logins"),
        (change("roles.0.name", "job-"), "ends in a dash"),
        (change("roles.0.settings.token_ttl", ""), "Write a duration"),
        (change("roles.0.settings.ttl", "2h"), "token_ttl and its older name ttl have different values"),
        (change("roles.0.settings.policies", "personal,root"), "older name policies"),
        (change("roles.0.settings", {"policies": "personal,root"}), "has the policy root"),
        (change("roles.0.settings.token_max_ttl", "30m"), "token_ttl is 1h, which is longer than token_max_ttl"),
        (change("roles.0.settings.bound_cidrs", ["192.0.2.0/33"]), "(vault_config_roles): bound_cidrs contains"),
        (change("roles.0.settings.bound_claims", '{"a": "b"}'), "(vault_config_roles): bound_claims is"),
        (change("roles.0.settings.bound_claims", {}), "would accept every token"),
        (change("roles.0.settings.callback_mode", "push"), "Write one of: client, direct, device"),
        (change("roles.0.settings.role_type", "oidc"), "needs allowed_redirect_uris"),
        (change("roles.0.settings.user_claim", ""), "user_claim is missing"),
        (change("roles.0.settings", {"bound_claims_type": "glob", "bound_claims": {"azp": [123]}}), "Put it in quotes"),
        (change("auth.0.type", "userpass"), "the type userpass has no roles"),
        (change("auth.0.type", "cert"), "the type cert has no roles"),
        (change("auth.0.settings", {"bound_issuer": "x"}), "it has 0 sources of keys"),
        (change("auth.0.tune", {"user_lockout_config": {"lockout_treshold": 3}}), "Did you mean lockout_threshold?"),
        (change("auth.0.tune", {"user_lockout_config": {"lockout_threshold": 3}}), "only auth methods of the types"),
        (change("mounts.1.tune", {"token_type": "batch"}), "only auth methods have token_type"),
        (change("mounts.1.options", {"version": 3}), "Write 1 or 2"),
        (change("mounts.1.options", {"version": 2, "max_versions": 100}), "ignores the option max_versions"),
        (change("mounts.1.tune", {"options": {"cas_required": True}}), "ignores the option cas_required"),
        (ci_role(), "would accept every token"),
        (ci_role(bound_claims={"aud": "vault", "/iss": "https://ci.test"}), "would accept every token"),
        (ci_role(token_bound_cidrs=["0.0.0.0/0"]), "would accept every token"),
        (ci_role(bound_cidrs="192.0.2.1, ::/0"), "would accept every token"),
        (ci_role(token_bound_cidrs=["0.0.0.0/1", "128.0.0.1/1"]), "would accept every token"),
        (ci_role(bound_claims={"sub": "**"}, bound_claims_type="glob"), "which every token matches"),
        (role_of("approle", bind_secret_id=False, secret_id_bound_cidrs=["0.0.0.0/0"]), "from every address"),
        (role_of("kubernetes", ttl="5m", token_ttl="1h"), "token_ttl and its older name ttl have different values"),
        (role_of("kubernetes", token_policies="personal", policies=[]), "older name policies"),
        (role_of("kubernetes", ttl="2h", max_ttl="1h"), "longer than token_max_ttl"),
        (change("quotas.0.settings", {"rate": 10, "interval": "1h", "path": "secrets/"}), "Set the rate to 18000 or more"),
        (change("quotas.0.settings", {"rate": 1, "path": "auth/jwt/login"}), "Set the rate to 5 or more"),
        (change("quotas.0.settings", {"path": "pki/issue/web"}), "its rate is missing"),
        (change("mounts.1.path", "auth/x"), "the server reserves the paths auth/"),
        (change("quotas.0.settings.path", "sys/"), "would limit operators"),
        (change("quotas.0.settings.path", "/sys/policies/acl"), "would limit operators"),
        (change("quotas.0.settings.path", "identity"), "would limit operators"),
        (change("quotas.0.settings.path", "operations/"), "would limit operators"),
    ],
)
def test_invalid_declaration_is_refused(damage: Callable[[Declared], None], expected: str) -> None:
    declared = copy.deepcopy(valid())
    damage(declared)
    with pytest.raises(DeclarationError) as error:
        read(declared)
    assert expected in str(error.value)


@pytest.mark.parametrize("remove", ["mount:secrets", "vo:vo.one", "secrets", "policy:personal", "mount:sys", "vo:"])
def test_invalid_removal_is_refused(remove: str) -> None:
    with pytest.raises(DeclarationError):
        read(valid(), (remove,))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ('path "a" {', "is not valid HCL"),
        ('path "a" {\n  capabilities = ["raed"]\n}\n', "unknown capability 'raed'"),
        ('path "a" {\n  capabilites = ["read"]\n}\n', "unknown field 'capabilites'"),
        ('path "a" {\n}\n', "has no capabilities"),
        ('path "a*b" {\n  capabilities = ["read"]\n}\n', "* is only allowed at the end"),
        ('rule "a" {\n}\n', "only path blocks are allowed"),
    ],
)
def test_invalid_policy_is_found(text: str, expected: str) -> None:
    assert expected in " ".join(policies.problems("test", text))


@pytest.mark.parametrize("file", sorted(POLICIES.glob("*.hcl")), ids=lambda file: file.stem)
def test_policies_of_this_project_are_valid(file: Path) -> None:
    accessors = {"jwt_accessor": "auth_jwt_1", "oidc_accessor": "auth_oidc_1", "vo_accessor": "auth_oidc_2"}
    variables = {
        "group": "g",
        "role": "r",
        "path": "p",
        "default_texts": '["t"]',
        "vo": "vo.one",
        "secret": "secrets/vos/vo.one/im/*",
        **accessors,
        **products.VAULT.operator_api,
    }
    variables |= {"team": "infra", "folder": "infra/a", "key": "a", "host": "web1", "ttl": "15m", "approvers": '["a"]'}
    variables |= {"capabilities": '["update"]'}
    used = {name: value for name, value in variables.items() if f"${{{name}}}" in file.read_text()}
    name = file.stem.replace("team-", "team.")  # only such policies may have a control group
    text = policies.fill_in(name, file.read_text(), used, {})
    assert policies.problems(name, text) + policies.refusals(name, text) == []


@pytest.mark.parametrize("comment", ["# bao -address=$VAULT_ADDR", "// ${HOME} costs 5 $", '/* "$A"\n$B */'])
def test_a_comment_can_have_a_dollar_sign(comment: str) -> None:
    template = comment + '\npath "a#${vo}" {} # of ${vo}, $$'

    assert policies.fill_in("test", template, {"vo": "one"}, {}) == comment + '\npath "a#one" {} # of one, $'
    with pytest.raises(DeclarationError, match="which has no value"):
        policies.fill_in("test", template, {}, {})


@pytest.mark.parametrize(
    ("path", "is_needed"),
    [("pki/issue/web", False), ("pki/issue/*", False), ("pki/", True), ("pki/roles/web", True), ("pki/ro*", True)],
)
def test_a_low_rate_is_refused_only_where_a_run_or_the_service_needs_more(path: str, is_needed: bool) -> None:
    declared = valid()
    declared["mounts"].append(declared["mounts"][0] | {"path": "pki", "type": "pki", "objects": {"roles/web": {}}})
    declared["quotas"][0]["settings"] = {"path": path, "rate": 60, "interval": "1m"}

    with pytest.raises(DeclarationError, match="Set the rate to 300") if is_needed else nullcontext():
        assert Ident("quota", "logins") in {each.ident for each in read(declared).objects}


def test_two_auth_methods_cannot_share_a_policy_variable() -> None:
    declared = valid()
    declared["auth"] += [declared["auth"][0] | {"path": path} for path in ("jwt-nomad", "jwt_nomad")]

    with pytest.raises(DeclarationError, match="the same policy variable, jwt_nomad_accessor"):
        read(declared)
