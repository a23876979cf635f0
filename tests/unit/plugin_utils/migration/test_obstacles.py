"""Blockers of a migration, and survey results for setups that the tests with real servers do not cover."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO, VAULT
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import obstacles, survey
from ansible_collections.egi.secrets.plugins.plugin_utils.migration.target import Target

OBJECTS = {
    "mount:secrets": {"type": "kv"},
    "auth:jwt": {"type": "jwt"},
    "group:vo-a": {"auth": "oidc", "alias": "urn:a"},
    **{
        name: {}
        for name in ("policy:default", "policy:personal", "policy:operator", "role:approle/backup", "role:jwt/personal")
    },
}
ROLE = {"bound_claims": None, "user_claim": "sub", "role_type": "jwt"}


def facts(**changes):
    found = {
        "version": "1.19.0",
        "seal": {"type": "shamir", "storage_type": "raft", "t": 3, "n": 5},
        "mounts": {"secrets": {"type": "kv", "version": "1"}},
        "auth": {"jwt": {"type": "jwt"}},
        "roles": {"jwt/personal": ROLE},
        "policies": {"default": "", "personal": ""},
        "groups": {"vo-a": {"auth": "oidc", "alias": "urn:a"}},
        "secrets": {"secrets": 1},
        "tokens": {"all": 1, "root": 1, "lockers": 0, "only_default": 0},
        "audit": {},
    }
    return found | {name: [] for name in ("token_roles", "subjects", "vo_folders", "leases")} | changes


def test_name_conflicts_that_add_no_permissions_do_not_stop_the_cutover():
    assert obstacles.blockers(facts(), Target(OPENBAO, "2.7.2", OBJECTS)) == []


@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({"seal": {"type": "awskms", "storage_type": "raft"}}, "The seal is awskms"),
        ({"seal": {"type": "shamir", "storage_type": "consul"}}, "The storage is consul"),
        ({"version": "1.12.9"}, "HashiCorp Vault 1.12.9 is too old"),
        ({"version": "1.19.0+ent"}, "Vault Enterprise"),
        ({"version": "2.8.0"}, "cannot read the data of 2.8.0"),
        ({"mounts": {"secrets": {"type": "kv", "version": "2"}}}, "KV version 2"),
        ({"mounts": {"operations": {"type": "kv", "version": "2"}}}, "operations/ exists"),
        ({"auth": {"jwt": {"type": "oidc"}}}, "auth:jwt has the type oidc"),
        ({"members": ["a", "b"], "addresses": ["https://a"]}, "raft remove-peer"),
        ({"policies": {"p": '{"path": {"a": {"subscribe_event_types": ["*"]}}}'}}, "p uses subscribe_event_types,"),
        ({"policies": {"p": '# subscribe_event_types = []\npath "a" { capabilities = ["recover"] }'}}, "p uses recover,"),
        ({"policies": {"operator": ""}}, "policy:operator is also declared"),
        ({"roles": {"approle/backup": ROLE}}, "role:approle/backup is also declared"),
        ({"groups": {"vo-a": {"auth": "", "alias": ""}}}, "group:vo-a is also declared"),
    ],
)
def test_blockers_of_the_cutover_are_reported(changes, why):
    (found,) = obstacles.blockers(facts(**changes), Target(OPENBAO, "2.7.2", OBJECTS))

    assert why in found


def test_migration_to_vault_is_possible_from_vault_2_but_not_from_openbao():
    target, registry = Target(VAULT, "2.0.1", OBJECTS), {"agent-registry": {"type": "agent_registry"}}

    assert "cannot read the data of OpenBao" in obstacles.blockers(facts(version="2.0.1"), target)[0]
    assert obstacles.blockers(facts(version="2.0.1", mounts=registry), target) == []


def test_the_survey_lists_the_access_that_users_would_lose():
    found = facts(
        auth={"jwt": {"type": "jwt", "issuer": "https://old"}, "ldap": {"type": "ldap"}},
        roles={"jwt/mail": ROLE | {"user_claim": "email"}},
        policies={"default": 'path "cubbyhole/*" {}\npath "secrets/public/*" {\n}'},
        vo_folders=["vo.b"],
        leases=["database/"],
    )

    report = " ".join(survey.report(found, Target(OPENBAO, "2.7.2", OBJECTS, issuer="https://new")).split())

    for expected in (
        "auth/ldap/ has the type ldap, which is not built into OpenBao",
        "lose these paths of the policy default: secrets/public/*.",
        "Users of https://old at jwt/: they are refused",
        "the folder of the claim email",
        "Members of vo.b: close_old_access locks them out",
        "Users of leases in database/",
    ):
        assert expected in report


@pytest.mark.parametrize(
    ("product", "kind", "lost"), [(OPENBAO, "aws", True), (OPENBAO, "pki", False), (VAULT, "aws", False)]
)
def test_a_secrets_engine_that_the_new_servers_lack_stops_the_cutover(product, kind, lost):
    found = facts(mounts={"cloud": {"type": kind}}, auth={"ldap": {"type": "ldap"}})

    problems = obstacles.lost_data(found, Target(product, "2.7.2", OBJECTS))

    assert ["cloud/" in each and "-e accept_data_loss=true" in each for each in problems] == [True] * lost
