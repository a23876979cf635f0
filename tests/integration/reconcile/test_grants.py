"""Each way to grant a permission outside the inventory is found, and the command in the message removes it."""

import shlex

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.people import drift_check
from testkit.local.personas import VO, PersonaService, play, service

__all__ = ["service"]  # fixture
pytestmark = pytest.mark.long
WRITE = f"vo-{VO}-write"
ROLE = {"role_type": "jwt", "user_claim": "sub", "bound_subject": "x"}


def entity_of(service: PersonaService, token: str) -> str:
    return service.server.client(token).read("auth/token/lookup-self")["entity_id"]


def policy_of_an_entity(service, root):
    token = service.login("dan")
    root.write(f"identity/entity/id/{entity_of(service, token)}", {"policies": [WRITE]})
    service.server.client(token).write(f"secrets/vos/{VO}/opened", {"by": "dan"})


def merged_entities(service, root):
    ids = [entity_of(service, token) for token in (service.login("dan"), service.web("ada"))]
    root.write("identity/entity/merge", {"from_entity_ids": ids[:1], "to_entity_id": ids[1]})


def delete_web_alias(root, entity):
    (alias,) = (
        alias for alias in root.read(f"identity/entity/id/{entity}")["aliases"] if alias["mount_path"] == "auth/oidc/"
    )
    root.delete(f"identity/entity-alias/id/{alias['id']}")


def merged_without_the_member(service, root):
    merged_entities(service, root)
    delete_web_alias(root, entity_of(service, service.login("dan")))
    service.server.client(service.login("dan")).write(f"secrets/vos/{VO}/opened", {"by": "dan"})


def alias_in_place_of_the_member(service, root):
    entity, accessor = entity_of(service, service.web("ada")), root.read("sys/auth")["jwt/"]["accessor"]
    root.write("identity/entity-alias", {"name": "new@egi.eu", "mount_accessor": accessor, "canonical_id": entity})
    delete_web_alias(root, entity)


def merged_at_one_login(service, root):
    dan, ada = (entity_of(service, service.web(name)) for name in ("dan", "ada"))
    delete_web_alias(root, ada)
    root.write("identity/entity/merge", {"from_entity_ids": [dan], "to_entity_id": ada})


def alias_of_a_group(service, root):
    group = root.write("identity/group/name/extra", {"type": "external", "policies": [WRITE]})["data"]["id"]
    accessor = root.read("sys/auth")["oidc/"]["accessor"]
    root.write("identity/group-alias", {"name": "urn:other", "mount_accessor": accessor, "canonical_id": group})


def parent_of_a_group(service, root):
    child = root.read(f"identity/group/name/vo-{VO}")["id"]
    root.write("identity/group/name/extra", {"policies": ["operator"], "member_group_ids": [child]})


def user_of_another_login(service, root):
    root.write("sys/auth/extra", {"type": "userpass"})
    root.write("auth/extra/users/eve", {"password": "for this test", "token_policies": [WRITE]})


def written(path, body, policy=""):
    def write(service, root):
        if policy:
            root.write("sys/policies/acl/extra", {"policy": policy})
        root.write(path, body)

    return write


GROUP = "identity/group/name/extra", {"policies": ["extra"]}
WAYS = {
    "policy of an entity": (policy_of_an_entity, f"gives the policy {WRITE} to dan@egi.eu"),
    "merged entities": (merged_entities, "each of these logins the permissions of the others"),
    "merged without the member": (merged_without_the_member, f"keeps the group vo-{VO}"),
    "merged at one login": (merged_at_one_login, "of another auth method for dan@egi.eu"),
    "alias in place of the member": (alias_in_place_of_the_member, "of another auth method for new@egi.eu"),
    "alias of a group": (alias_of_a_group, "group:extra"),
    "parent of a group": (parent_of_a_group, "gives the policy operator"),
    "user of another login": (user_of_another_login, "users:extra/eve"),
    "token role": (written("auth/token/roles/extra", {"allowed_policies": [WRITE]}), "token-role:extra"),
    "token role with a pattern": (written("auth/token/roles/extra", {"allowed_policies_glob": ["vo-*"]}), "token-role"),
    "token role with entities": (written("auth/token/roles/extra", {"allowed_entity_aliases": ["*"]}), "token-role"),
    "role": (written("auth/jwt/role/extra", ROLE | {"token_policies": [WRITE]}), "role:jwt/extra"),
    "AppRole": (written("auth/approle/role/extra", {"token_policies": ["configurator"]}), "role:approle/extra"),
    "role that gets groups": (written("auth/oidc/role/extra", ROLE), "with the groups of their VOs"),
    "own policy": (written(*GROUP, 'path "secrets/vos/*" { capabilities = ["read"] }'), "the policy extra"),
    "own policy with a pattern": (written(*GROUP, 'path "+/vos/*" { capabilities = ["read"] }'), "the policy extra"),
    "own policy for all": (written(*GROUP, 'path "*" { capabilities = ["read"] }'), "the policy extra"),
    "own policy as JSON": (written(*GROUP, '{"path": {"sec*": {"capabilities": ["read"]}}}'), "the policy extra"),
}


def follow_advice(client, message):
    verb, path, *fields = shlex.split(message.rpartition(": bao ")[2].rstrip("."))
    client.request({"delete": "DELETE", "write": "POST"}[verb], path, dict(field.split("=") for field in fields) or None)


@pytest.fixture
def root(service):
    client = service.server.client()
    yield client
    for path in ("sys/auth/extra", "sys/policies/acl/extra", GROUP[0], "auth/token/roles/extra"):
        client.delete(path)


@pytest.mark.parametrize("way", WAYS)
def test_an_undeclared_permission_is_found_and_can_be_removed(service, root, way):
    grant, fragment = WAYS[way]
    grant(service, root)
    (found,) = drift_check(service)["grants"]
    assert fragment in found
    assert drift_check(service, accepted_grants=[found.split()[0]])["grants"] == []
    follow_advice(service.server.client(service.persona("configurator")), found)
    assert drift_check(service)["grants"] == []


@pytest.mark.parametrize("others", [[], ["of-another-service"]])
def test_suggested_command_removes_only_the_undeclared_policy_from_an_entity(service, root, others):
    token = service.login("dan")
    entity, settings = (
        f"identity/entity/id/{entity_of(service, token)}",
        {"policies": ["default"], "ttl": "1h", "renewable": False},
    )
    locker = service.server.client(service.server.client(token).write("auth/token/create", settings)["auth"]["client_token"])
    locker.write("cubbyhole/mine", {"a": "1"})
    root.write(entity, {"policies": [WRITE, *others]})
    configurator = service.server.client(service.persona("configurator"))

    (found,) = drift_check(service)["grants"]
    follow_advice(root if "with a root token" in found else configurator, found)

    assert root.read(entity)["policies"] == others
    assert locker.read("cubbyhole/mine") == {"a": "1"}
    for policies in (WRITE, ["", WRITE]):
        with pytest.raises(RefusedError, match="403"):
            configurator.write(entity, {"policies": policies})


def test_members_cannot_be_added_to_the_group_of_a_vo(service, root):
    """The search for undeclared permissions skips VO groups, which is safe only if nobody can add members to them."""
    other = root.write("identity/group/name/extra", {})["data"]["id"]
    for members in ({"member_entity_ids": [entity_of(service, service.login("dan"))]}, {"member_group_ids": [other]}):
        with pytest.raises(RefusedError):
            root.write(f"identity/group/name/vo-{VO}", members)


def test_permissions_on_unmanaged_mounts_are_not_drift(service, root):
    theirs = (
        'path "secrets-of-others/*" { capabilities = ["read"] }\npath "auth/token/renew-self" { capabilities = ["update"] }'
    )
    written(*GROUP, theirs)(service, root)
    found = drift_check(service)
    assert (found["grants"], found["foreign"]) == ([], ["group:extra", "policy:extra"])


def test_the_playbook_fails_for_a_policy_of_an_entity(service, root):
    policy_of_an_entity(service, root)
    try:
        result = play(service, "egi.secrets.operate.show_drift")
        assert (result.returncode, WRITE in result.stdout, "as in the inventory" in result.stdout) == (2, True, False)
        assert "not compared" in drift_check(service, most_entities=1)["not_compared"][0]
    finally:
        root.delete(f"identity/entity/id/{entity_of(service, service.login('dan'))}")
