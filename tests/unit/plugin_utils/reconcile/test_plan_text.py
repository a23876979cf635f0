"""The section Access of a plan: operators by name, and each change once."""

from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import review
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.declare import Declaration
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.objects import DeclaredObject, Ident
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.plan import Plan, Step
from testkit.manual import Page

ALICE, BOB, CAROL = (f"{digit * 64}@egi.eu" for digit in "931")
PEOPLE = {ALICE: "alice", BOB: "bob", CAROL: "carol"}
REVOKE = 'path "pki/revoke" { capabilities = ["update"] }\n'
OLD = 'path "old" { capabilities = ["read"] }\n'


def role(name, subjects, policy, claim="sub"):
    content = {"user_claim": claim, "bound_claims": {claim: subjects}, "token_policies": [policy]}
    return DeclaredObject(Ident("role", name), content)


def access(*roles, before=OLD, after=OLD + REVOKE):
    """Return the lines about access, if the policies `configurator` and `own` change in the same way."""
    policies = [DeclaredObject(Ident("policy", name), {"policy": after}) for name in ("configurator", "own")]
    steps = [Step("update", policy.ident, policy, {"policy": before}, policy.content) for policy in policies]
    objects = [role("jwt/configurator", list(PEOPLE), "configurator"), *roles, *policies]
    plan = review.markdown(Declaration(objects, [], [], "", frozenset(), {}), Plan(steps), [], [], PEOPLE)
    return [line for line in plan.splitlines() if "**" in line]


def test_all_operators_share_one_line_as_the_manual_shows():
    assert access() == Page("docs/runbooks/pull-request.md").block("pki/revoke").splitlines()


def test_gains_and_losses_stay_apart():
    assert access(after=REVOKE) == [
        "- operators `alice`, `bob`, `carol` **gain** `update` on `pki/revoke` (policy `configurator`)",
        "- operators `alice`, `bob`, `carol` **lose** `read` on `old` (policy `configurator`)",
    ]


def test_the_same_permission_from_another_policy_has_its_own_line():
    assert access(role("jwt/own", [BOB], "own")) == [
        "- operators `alice`, `carol` **gain** `update` on `pki/revoke` (policy `configurator`)",
        "- operator `bob` **gains** `update` on `pki/revoke` (policy `own`)",
    ]


def test_no_holder_is_left_out_of_a_long_line():
    subjects = [f"user{number}@egi.eu" for number in range(30)]

    (line,) = access(role("jwt/more", subjects, "configurator"))

    assert [subject for subject in subjects if f"`sub = {subject}`" not in line] == []


def test_an_operators_subject_gets_no_name_in_another_claim_or_at_another_provider():
    roles = role("jwt/mail", [ALICE], "own", claim="email"), role("ci/job", [ALICE], "own")

    assert access(*roles)[0].startswith(f"- `email = {ALICE}`, `sub = {ALICE} at auth/ci` **gain** ")
