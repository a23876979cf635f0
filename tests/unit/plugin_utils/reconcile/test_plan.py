"""Configuration plans are idempotent, and never change objects that this collection does not manage."""

from collections.abc import Iterable

from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import leftovers
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import plan as plans
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.candidate import CANDIDATE_AUTH
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.ledger import VOS, Ledger, hash_of, matches
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.live import Live
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.objects import KEPT_KINDS, KINDS, DeclaredObject, Ident
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.plan import Plan

KINDS_OF_CONTENT = ("mount", "auth", "policy", "role", "group", "quota")
idents = st.builds(Ident, st.sampled_from(KINDS_OF_CONTENT), st.sampled_from(["a", "b", "c", "jwt/a", "jwt/b"]))
contents = st.dictionaries(st.sampled_from(["ttl", "policies", "rate"]), st.sampled_from([1, 2, "x", "y"]), max_size=2)
configurations = st.dictionaries(idents, contents, max_size=8)


def live_of(configuration: dict[Ident, dict[str, object]]) -> Live:
    return Live(content=dict(configuration), present=set(configuration))


def ledger_of(managed: Iterable[Ident]) -> Ledger:
    ledger = Ledger()
    for ident in managed:
        ledger.managed[ident.kind].add(ident.name)
    return ledger


def applied(plan: Plan, live: Live) -> Live:
    after = Live(dict(live.content), set(live.present))
    for step in plan.steps:
        if step.declared:
            after.content[step.ident] = {**after.content.get(step.ident, {}), **step.declared.content}
            after.present.add(step.ident)
        else:
            after.content.pop(step.ident, None)
            after.present.discard(step.ident)
    return after


def make(declared: dict[Ident, dict[str, object]], live: Live, ledger: Ledger, **more: object) -> Plan:
    objects = [DeclaredObject(ident, content) for ident, content in declared.items()]
    return plans.make(objects, live, ledger, vos=(), remove=more.get("remove", ()))  # type: ignore[arg-type]


@given(configurations, configurations, st.sets(idents))
def test_nothing_is_left_to_do_after_a_plan(
    declared: dict[Ident, dict[str, object]], existing: dict[Ident, dict[str, object]], managed: set[Ident]
) -> None:
    live, ledger = live_of(existing), ledger_of(managed)
    plan = make(declared, live, ledger)
    after = applied(plan, live)
    kept = plans.without_removed(plans.with_names(ledger.managed, declared), plan)
    assert not make(declared, after, Ledger(kept)).steps


@given(configurations, configurations, st.sets(idents))
def test_only_managed_objects_without_data_are_removed(
    declared: dict[Ident, dict[str, object]], existing: dict[Ident, dict[str, object]], managed: set[Ident]
) -> None:
    plan = make(declared, live_of(existing), ledger_of(managed))
    for step in plan.steps:
        if step.action == "remove":
            assert step.ident in managed
            assert step.ident.kind not in KEPT_KINDS
            assert step.ident not in declared
    assert not set(plan.foreign) & (managed | declared.keys())
    assert {ident for ident in existing if ident not in declared} == set(plan.foreign) | {
        step.ident for step in plan.steps if step.action == "remove"
    } | {ident for ident in existing if str(ident) in plan.kept}


@given(configurations, configurations, st.sets(idents))
def test_objects_are_created_in_order_of_kind_and_then_removed_in_reverse(
    declared: dict[Ident, dict[str, object]], existing: dict[Ident, dict[str, object]], managed: set[Ident]
) -> None:
    steps = make(declared, live_of(existing), ledger_of(managed)).steps
    written = [KINDS.index(step.ident.kind) for step in steps if step.action != "remove"]
    removed = [KINDS.index(step.ident.kind) for step in steps if step.action == "remove"]
    assert written == sorted(written)
    assert removed == sorted(removed, reverse=True)
    assert [step.action == "remove" for step in steps] == sorted(step.action == "remove" for step in steps)


def test_objects_needed_for_operator_login_are_created_first() -> None:
    declared = [DeclaredObject(Ident("policy", "a"), {}), DeclaredObject(Ident("policy", "z"), {}, access=True)]
    plan = plans.make(declared, Live(), Ledger(), vos=(), remove=())
    assert [step.ident.name for step in plan.steps] == ["z", "a"]


def test_objects_with_data_are_removed_only_on_explicit_request() -> None:
    existing: dict[Ident, dict[str, object]] = {Ident("mount", "old"): {}, Ident("auth", "old"): {}}
    ledger = ledger_of(existing)
    assert make({}, live_of(existing), ledger).kept == ["auth:old", "mount:old"]
    named = make({}, live_of(existing), ledger, remove=("mount:old",))
    assert [str(step.ident) for step in named.steps] == ["mount:old"]


def test_roles_are_removed_with_their_auth_method() -> None:
    existing: dict[Ident, dict[str, object]] = {Ident("auth", "old"): {}, Ident("role", "old/a"): {}}
    plan = make({}, live_of(existing), ledger_of([Ident("auth", "old")]), remove=("auth:old",))
    assert [str(step.ident) for step in plan.steps] == ["auth:old"]
    assert plan.foreign == []


def test_secrets_of_a_vo_are_removed_only_on_explicit_request() -> None:
    ledger = Ledger()
    ledger.managed[VOS] = {"vo.one", "vo.two"}
    assert plans.make([], Live(), ledger, vos=["vo.one"], remove=()).kept == ["vo:vo.two"]
    assert plans.make([], Live(), ledger, vos=["vo.one"], remove=["vo:vo.two"]).removed_vos == ["vo.two"]


def test_temporary_objects_of_an_interrupted_run_are_removed() -> None:
    existing: dict[Ident, dict[str, object]] = {
        Ident("auth", f"jwt{CANDIDATE_AUTH}"): {},
        Ident("policy", "operator.candidate"): {},
    }
    assert {step.ident for step in make({}, live_of(existing), ledger_of(existing)).steps} == set(existing)
    assert make({}, live_of(existing), Ledger()).foreign == sorted(existing)


def test_missing_objects_are_no_longer_managed() -> None:
    managed = ledger_of([Ident("policy", "gone"), Ident("policy", "there"), Ident("policy", "declared")]).managed
    existing: dict[Ident, dict[str, object]] = {Ident("policy", "there"): {}}
    pruned_ledger = plans.without_missing(managed, [DeclaredObject(Ident("policy", "declared"), {})], live_of(existing))
    assert pruned_ledger["policy"] == {"there", "declared"}


def test_policy_default_is_never_removed() -> None:
    existing: dict[Ident, dict[str, object]] = {Ident("policy", "default"): {"policy": "x"}}
    plan = make({}, live_of(existing), ledger_of(existing))
    assert not plan.steps
    assert plan.foreign == []


def test_partial_plan_removes_nothing() -> None:
    existing: dict[Ident, dict[str, object]] = {Ident("policy", "old"): {}}
    plan = plans.make([], live_of(existing), ledger_of(existing), vos=(), remove=(), partial=True)
    assert not plan.steps


def test_the_hash_of_a_secret_is_salted_and_matches_only_that_secret() -> None:
    hashed = hash_of("correct horse")
    assert matches("correct horse", hashed)
    assert not matches("battery staple", hashed)
    assert not matches("correct horse", "")
    assert not matches("correct horse", "garbage")
    assert hash_of("correct horse") != hashed


def test_an_unknown_tuning_field_is_noted_and_changed_only_if_it_is_declared() -> None:
    jwt = Ident("auth", "jwt")
    live = live_of({jwt: {"tune": {"case_sensitive_alias": True, "unset": False, "max_lease_ttl": 90}}})

    def outcome(**tune: object) -> tuple[list[object], int]:
        steps = make({jwt: {"tune": tune}}, live, ledger_of([jwt])).steps
        notes, _ = leftovers.undeclared_fields([DeclaredObject(jwt, {"tune": tune})], live)
        assert all("auth:jwt has the tuning field case_sensitive_alias" in note for note in notes)
        return [step.after["tune"] for step in steps], len(notes)

    assert outcome(max_lease_ttl=90) == ([], 1)
    assert outcome() == ([{"max_lease_ttl": 0}], 1)
    assert outcome(case_sensitive_alias=False) == ([{"max_lease_ttl": 0, "case_sensitive_alias": False}], 0)
