"""How the survey reads policies, and who close_old_access would lock out."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import clients, permissions
from ansible_collections.egi.secrets.plugins.plugin_utils.migration.target import Target
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import older_folders
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery.lost_secrets import folder_of
from testkit.paths import ROOT


@pytest.mark.parametrize(
    "policy",
    [
        'path "/a/#/*" {\n  capabilities = [\n"read", # "update",\n"list"]\n}\n// path "b" { capabilities = ["read"] }',
        'path "a/#/*" { policy = "read" } /* path "b" { policy = "read" } */ path "c" { capabilities = ["deny"] }',
        '{"path": {"a/#/*": {"capabilities": ["read", "list"]}}}',
    ],
)
def test_each_way_to_write_a_policy_is_read(policy):
    assert permissions.rules(policy) == {"a/#/*": {"read", "list"}}


def test_the_documented_policy_matches_its_file():
    on_page = (ROOT / "docs/migration.md").read_text().split("END")[1]

    assert permissions.rules(on_page) == permissions.rules((ROOT / "files/migration-token.hcl").read_text())


def test_a_declared_client_with_an_undeclared_audience_is_locked_out():
    client = clients.Client("jwt/old", "portal", 1, 1, {"ada@egi.eu"}, for_itself=False)
    successor = clients.Successor({"role_type": "jwt", "bound_claims": {"client_id": ["portal"]}}, True, ["vault"])

    assert list(successor.refusals(client)) == ["vault_config_audiences has no audience of the old role"]
    assert clients.proposal([client], {"jwt/old": successor}) == ["vault_config_audiences:", '  - "vault"']


@pytest.mark.parametrize("subject", ["users", "v*"])
def test_a_subject_whose_legacy_folder_would_be_a_shared_folder_is_refused(subject):
    role = {"auth": "jwt", "name": "personal", "settings": {"user_claim": "sub", "bound_claims": {"sub": [subject]}}}

    with pytest.raises(DeclarationError, match="would give access to other users' folders"):
        older_folders.added_to({"older_folders": True, "roles": [role]})


def test_a_legacy_folder_can_be_named_for_a_restore():
    assert folder_of("secrets/ada@egi.eu/app") == "ada@egi.eu/app"


@pytest.mark.parametrize(("without_default", "opens"), [(False, "a/* (read, update)."), (True, "a/* (update).")])
def test_a_role_combines_its_policies_with_the_default_policy(without_default, opens):
    policies = {"default": 'path "a/*" { capabilities = ["read"] }', "own": 'path "a/*" { capabilities = ["update"] }'}
    role = {"token_policies": ["own"], "token_no_default_policy": without_default}

    *_, line = permissions.comparison(
        {"policies": policies, "roles": {"jwt/old": role}, "auth": {}}, Target(OPENBAO, "", {})
    )

    assert line.startswith(f"role:jwt/old allows {opens}")
