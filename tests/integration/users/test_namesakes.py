"""Blocks of subjects that differ only in upper and lower case, and the variable that makes them different users."""

import json
import secrets
from dataclasses import dataclass
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.users import blocks
from testkit.local.case_sensitive import has_the_option, make_case_sensitive
from testkit.local.configured import OPERATOR
from testkit.local.personas import PersonaService, service
from testkit.local.plugins import run_plugin
from testkit.local.reconcile.review import declared
from testkit.paths import ROOT

__all__ = ["service"]  # fixture
pytestmark = pytest.mark.long

ALL, ONE = ("jwt", "oidc", "vo"), ("jwt",)
BOTH_LOGINS = ["jwt", "vo"]


@dataclass
class Namesakes:
    """Two new subjects that differ only in the case of their first letter."""

    service: PersonaService
    spelt_for: Any
    lower: str
    upper: str

    def open_logins(self, subject):
        logins = {
            "jwt": lambda name: self.service.login_with(self.service.checkin.token(name)),
            "vo": lambda name: self.service.device(name, "personal", []),
        }
        found = []
        for path, log_in in logins.items():
            try:
                found += [path] * bool(log_in(self.spelt_for(path, subject)))
            except RefusedError:
                continue
        return found

    def change(self, subject, state, **options):
        cluster, jwt = self.service.server.cluster, self.service.checkin.token(OPERATOR)
        login = {"nodes": cluster.arguments, "ca_file": str(cluster.ca_file), "jwt": jwt}
        return run_plugin("person", person=subject, state=state, **login, **options)

    def status(self):
        """Return which of the two the status lists as blocked, and its messages about their incomplete blocks."""
        root = self.service.server.client()
        entities = {key: root.read(f"identity/entity/id/{key}") for key in blocks.all_entities(root)}
        blocked, problems = blocks.describe(entities, entities, blocks.logins(root))
        own = self.lower[1:]
        return {each["subject"] for each in blocked if own in each["subject"]}, [each for each in problems if own in each]


@pytest.fixture
def namesakes(service, monkeypatch):
    def at(paths):
        rest = f"{secrets.token_hex(8)}@egi.eu"
        return Namesakes(service, make_case_sensitive(service.server.client(), paths, monkeypatch), f"b{rest}", f"B{rest}")

    return at


@pytest.mark.parametrize("paths", [ALL, ONE], ids=["all methods", "one method"])
def test_unblocking_a_namesake_leaves_the_block_alone(namesakes, paths):
    two = namesakes(paths)
    assert two.open_logins(two.lower) == two.open_logins(two.upper) == BOTH_LOGINS
    two.change(two.lower, "blocked").succeeded()

    assert two.change(two.upper, "unblocked").succeeded()["changed"] is False

    assert (two.open_logins(two.lower), two.open_logins(two.upper)) == ([], BOTH_LOGINS if paths == ALL else ["jwt"])
    assert two.status() == ({two.lower}, [])


@pytest.mark.parametrize("paths", [ALL, ONE], ids=["all methods", "one method"])
@pytest.mark.parametrize("unblocked", [0, 1], ids=["the first", "the second"])
def test_two_namesakes_are_blocked_and_one_is_unblocked(namesakes, paths, unblocked):
    two = namesakes(paths)
    subjects = [two.upper, two.lower]
    assert list(map(two.open_logins, subjects)) == [BOTH_LOGINS] * 2
    for subject in subjects:
        assert two.change(subject, "blocked").succeeded()["subject"] == subject
    assert (list(map(two.open_logins, subjects)), two.status()) == ([[], []], (set(subjects), []))
    assert [two.change(each, "blocked", check_mode=True)["changed"] for each in subjects] == [False, False]

    free = subjects.pop(unblocked)
    two.change(free, "unblocked").succeeded()

    assert (two.open_logins(subjects[0]), two.status()) == ([], (set(subjects), []))
    assert two.open_logins(free) == (BOTH_LOGINS if paths == ALL else ["jwt"])
    two.change(subjects[0], "unblocked").succeeded()
    assert (two.open_logins(subjects[0]), two.status()) == (BOTH_LOGINS, (set(), []))


def test_removing_a_namesake_leaves_the_block_alone(namesakes):
    two = namesakes(ONE)
    assert two.open_logins(two.lower) == two.open_logins(two.upper) == BOTH_LOGINS
    two.change(two.lower, "blocked").succeeded()

    assert two.change(two.upper, "removed").succeeded()["state"] == "removed"

    assert (two.open_logins(two.lower), two.status()) == ([], ({two.lower}, []))


def test_a_spelling_that_only_shares_an_alias_is_blocked_with_a_warning_and_ends_no_block(namesakes):
    two = namesakes(ONE)
    assert two.open_logins(two.lower) == BOTH_LOGINS
    assert f"-e person={two.lower}. Nothing was changed" in two.change(two.upper, "unblocked").refused()

    result = two.change(two.upper, "blocked").succeeded()

    assert f"If you mean {two.lower}, run this with -e person={two.lower}" in " ".join(result["messages"])
    assert (two.open_logins(two.upper), two.open_logins(two.lower)) == ([], ["jwt"])


@pytest.mark.parametrize("renamed", [False, True], ids=["as made", "renamed by a failed block of the namesake"])
def test_a_block_of_release_2_1_holds_and_can_be_ended(namesakes, service, renamed):
    two, root = namesakes(ALL), service.server.client()
    metadata = {"by": "alice", "since": "2027-01-08 10:00 UTC", "why": "theft", "known": "yes", "entities": "gone"}
    record = {"name": f"blocked-{two.lower if renamed else two.upper}", "disabled": True, "metadata": metadata}
    entity = root.write("identity/entity", record)["data"]["id"]
    for accessor in blocks.logins(root):
        root.write("identity/entity-alias", {"name": two.upper, "mount_accessor": accessor, "canonical_id": entity})
    assert two.open_logins(two.lower) == BOTH_LOGINS

    for state in ("blocked", "unblocked"):
        two.change(two.lower, state).succeeded()
    assert (two.open_logins(two.upper), two.status()) == ([], ({two.upper}, []))

    two.change(two.upper, "unblocked").succeeded()
    assert (two.open_logins(two.upper), two.status()) == (BOTH_LOGINS, (set(), []))


def test_a_stored_record_with_a_digest_in_its_name_is_found(service):
    root, sample = service.server.client(), ROOT / "tests/samples/3ce91a43/blocked-entity.json"
    root.write("identity/entity", json.loads(sample.read_text()))

    assert "Sample@egi.eu" in blocks.blocked_subjects(root)
    assert blocks.unblock(root, "Sample@egi.eu")
    assert "Sample@egi.eu" not in blocks.blocked_subjects(root)


def test_the_variable_also_covers_the_optional_logins(service):
    team = {"name": "infra", "members": [{"name": "ada", "subject": "ada@egi.eu"}]}
    optional = {"team_secrets_teams": [team], "vault_config_review_repository_id": "1"}

    methods = declared(service, vault_config_case_sensitive_subjects=True, **optional)["auth"]

    sensitive = {each["path"] for each in methods if each["tune"].get("case_sensitive_alias")}
    assert sensitive == {*ALL, "team", "egi_secrets_review"}


def test_the_variable_sets_the_built_in_logins_and_without_it_the_servers_value_stays(service, monkeypatch):
    root = service.server.client()
    make_case_sensitive(root, (), monkeypatch)

    def apply(**variables):
        login = {"token": service.server.root, "jwt": service.checkin.token(OPERATOR)}
        return service.server.run(declared(service, **variables), **login)

    def values():
        return {each.case_sensitive for each in blocks.logins(root).values()}

    result = apply(vault_config_case_sensitive_subjects="true")

    if not has_the_option():
        assert "case_sensitive_alias" in result.refused()
        return
    assert (result.succeeded()["changed"], values()) == (True, {True})
    assert (apply().succeeded()["changed"], values()) == (False, {True})
    assert (apply(vault_config_case_sensitive_subjects=False).succeeded()["changed"], values()) == (True, {False})
