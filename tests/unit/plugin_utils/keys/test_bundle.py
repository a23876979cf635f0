import json
import os
import stat
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import BundleOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import (
    Bundle,
    mark_revoked,
    parse,
    reconcile,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Retired
from testkit.unit.bundles import make_bundle


def test_the_same_bundle_gives_the_same_text() -> None:
    text = make_bundle().render()
    assert text == make_bundle().render()
    assert text.endswith("}\n")
    assert parse(text, "here") == make_bundle()


def test_the_id_depends_on_shares_and_threshold_only() -> None:
    assert make_bundle("a").bundle_id != make_bundle("b").bundle_id
    assert make_bundle(threshold=2).bundle_id != make_bundle(threshold=3).bundle_id
    assert make_bundle().bundle_id == make_bundle(revoked_at="2026-11-23T00:00:00Z").bundle_id


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        ({"format": 3}, "its format is 3"),
        ({"threshold": 4}, "does not match|threshold is 4 of 3"),
        ({"threshold": "2"}, "threshold is not of type int"),
        ({"threshold": True}, "threshold is not of type int"),
        ({"bundle_id": "0"}, "bundle_id does not match"),
        ({"surprise": 1}, "surprise"),
        ({"shares": [{}]}, "share 1 has missing"),
        ({"shares": [1]}, "share 1 is not an object"),
        ({"root_token": None}, "root_token is not of type dict"),
    ],
)
def test_a_damaged_bundle_is_refused_with_the_reason(change: dict[str, object], reason: str) -> None:
    text = json.dumps({**json.loads(make_bundle().render()), **change})
    with pytest.raises(BundleError, match=reason) as refused:
        parse(text, "on n1")
    assert "The unseal bundle on n1 is damaged" in str(refused.value)
    assert "move /etc/openbao/unseal-bundle.json" in str(refused.value)
    assert "run egi.secrets.operate.unseal" in str(refused.value)


@given(text=st.text() | st.recursive(st.none() | st.integers() | st.text(), st.lists).map(json.dumps))
def test_arbitrary_text_is_not_parsed_as_a_bundle(text: str) -> None:
    with pytest.raises(BundleError):
        parse(text, "here")


@given(cut=st.integers(min_value=0, max_value=len(make_bundle().render()) - 3))
def test_a_truncated_bundle_is_refused(cut: int) -> None:
    with pytest.raises(BundleError):
        parse(make_bundle().render()[:cut], "here")


@given(times=st.lists(st.none() | st.sampled_from(["2026-01-01T00:00:00Z", "2026-02-01T00:00:00Z"]), min_size=1))
def test_merged_bundle_copies_keep_the_earliest_root_token_revocation(times: list[str | None]) -> None:
    copies = {f"n{i}": make_bundle(revoked_at=revoked_at) for i, revoked_at in enumerate(times)}
    kept = reconcile(copies)
    assert mark_revoked(kept, None) == make_bundle()
    assert kept.root_token.revoked_at == min((each for each in times if each), default=None)


@given(seeds=st.lists(st.sampled_from(["a", "b", "c"]), min_size=2).filter(lambda seeds: len(set(seeds)) > 1))
def test_copies_of_different_bundles_are_refused_and_named(seeds: list[str]) -> None:
    copies = {f"n{i}": make_bundle(seed) for i, seed in enumerate(seeds)}
    with pytest.raises(BundleError) as refused:
        reconcile(copies)
    assert all(place in str(refused.value) for place in copies)


def test_check_mode_uses_the_nodes_bundle_if_the_controller_has_none(tmp_path: Path) -> None:
    options = BundleOptions(bundle_file=str(tmp_path / "bundle.json"), bundle=make_bundle().render())
    assert options.read_bundle({}, prefer_option=True) == make_bundle()
    with pytest.raises(BundleError, match=r"There is no unseal bundle .* egi\.secrets\.operate\.unseal .* from the nodes"):
        options.read_bundle({}, prefer_option=False)


def test_a_bundle_is_replaced_with_mode_0600(tmp_path: Path) -> None:
    path = tmp_path / "made" / "bundle.json"
    bundles.write(path, "old\n")
    bundles.write(path, make_bundle().render())
    assert path.read_text() == make_bundle().render()
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert stat.S_IMODE(path.parent.stat().st_mode) == 0o700
    assert os.listdir(path.parent) == ["bundle.json"]  # noqa: PTH208


def test_a_failed_write_leaves_the_old_bundle_and_nothing_else(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = tmp_path / "bundle.json"
    bundles.write(path, "old\n")

    def full(_descriptor: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)
    with pytest.raises(OSError, match="No space"):
        bundles.write(path, "new\n")
    assert path.read_text() == "old\n"
    assert [file.name for file in tmp_path.iterdir()] == ["bundle.json"]


def test_a_directory_that_other_users_can_write_to_is_refused(tmp_path: Path) -> None:
    tmp_path.chmod(0o770)
    with pytest.raises(BundleError, match="chmod go-w"):
        bundles.prepare_directory(tmp_path / "bundle.json")


def test_a_missing_bundle_is_reported_with_its_variable(tmp_path: Path) -> None:
    with pytest.raises(BundleError, match="vault_cluster_bundle_file"):
        bundles.require(str(tmp_path / "bundle.json"))


def test_a_restored_bundle_takes_precedence_over_the_bundle_of_a_later_rekey() -> None:
    """After a restore from before a rekey, the old keys are valid again, but other operators still have the newer bundle."""
    old, later = (
        make_bundle("a"),
        replace(
            make_bundle("b"),
            root_token=make_bundle("a").root_token,
            serial=3,
            replaces=(Retired(make_bundle("a").bundle_id, 2, 3),),
        ),
    )
    restored = bundles.restored(old, later, "")
    assert parse(restored.render(), "here").bundle_id == old.bundle_id
    assert reconcile({"controller": later, "node": restored}) == restored
    assert bundles.restored(old, restored, "") == restored  # the restore was interrupted, and is repeated
    assert bundles.restored(old, old, "") == old


@pytest.mark.parametrize("current", [None, make_bundle("a")])
def test_restoring_a_backup_with_unknown_keys_requires_its_bundle_id(current: Bundle | None) -> None:
    with pytest.raises(BundleError, match=f"-e bundle_id={make_bundle('x').bundle_id}"):
        bundles.restored(make_bundle("x"), current, "")
    assert bundles.restored(make_bundle("x"), current, make_bundle("x").bundle_id) == make_bundle("x")
