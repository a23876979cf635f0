import copy
import json
import stat
import threading
from dataclasses import fields, replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import state
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import Booking
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.memory import AlarmState, Memory
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    NEVER,
    CompletedMove,
    DnsAnswer,
    Hold,
    Lease,
    NameMemory,
    Phase,
    Place,
    ProbeResult,
    ProbeStatus,
    Score,
    SiteStatus,
    View,
    WatchedKey,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Site
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.state import (
    FILE,
    StateFile,
    without_removed,
)
from testkit.stand_ins.failover_servers import full_disk
from testkit.unit.failover.sites import NAME, settings_of

MEMORY = Memory(
    scores={NAME: {"infn": Score(fails=2, serving=True, since=12.5, why="TLS: no answer in time"), "ifca": Score()}},
    outcomes={NAME: {"infn": ProbeResult(ProbeStatus.WRITE_FAILED, "a write was not answered", "standby", 1500.2)}},
    checked={"infn": 17.25, "ifca": NEVER},
    views={
        "infn": WatchedKey(View({NAME: {"infn": SiteStatus.UP, "ifca": SiteStatus.DOWN}}), 7, NEVER, 3.0, 4.0),
        "ifca": WatchedKey(None, 0, 1.0, 2.0, 3.0),
    },
    holds={"ifca": Hold(1795457000.5, "alice", "a new disk")},
    misdated_holds=("infn",),
    leases={NAME: WatchedKey(Lease("infn", Phase.DONE, "no record", "infn", "no address", 125.0, 2.0), 3, 1.0, 2.0, 3.0)},
    names={
        NAME: NameMemory(
            trouble="down",
            uneven_since=None,
            lease=4,
            target="ifca",
            sent_at=8.5,
            tries=2,
            wait='Ä "quote"\n',
            lock=125.0,
            sends=(1.0, 2.0),
            last=CompletedMove("infn", "ifca", "infn is down", 1795457000.0),
        )
    },
    places={NAME: Place("infn", ("infn", "127.0.0.66"), ("ns2",)), "other.test": Place(None, ())},
    last={NAME: "infn is down"},
    alarms={"site infn": AlarmState("infn does not serve.", 3.0, seen=4, told_at=5.0)},
    checked_at=18.0,
    served_at=NEVER,
    shared_at=17.0,
    cluster_offset=1795456000.25,
    stalled=3,
    fenced_at=None,
    identity=True,
    alert=False,
    bookings=(Booking("ifca", 1, 2, 3, "alice", "new switch"),),
    reads_bookings=True,
    held_since={"ifca": 1.8e9},
    accounts={NAME: "account"},
    trials_wanted={NAME: 7.0},
)
ANSWERS = {NAME: (DnsAnswer("ns1", ("127.0.0.12",), ttl=60), DnsAnswer("ns2", error="no answer in time"))}


def stored(directory: Path) -> Path:
    StateFile(directory).save(MEMORY, ANSWERS)
    return directory / FILE


def test_the_example_state_uses_non_default_values() -> None:
    same = {field.name for field in fields(Memory) if getattr(MEMORY, field.name) == getattr(Memory(), field.name)}
    assert same == {"served_at", "fenced_at"}


def test_saved_state_is_loaded(tmp_path: Path) -> None:
    stored(tmp_path)
    again = StateFile(tmp_path)
    assert again.load() == (MEMORY, ANSWERS)
    assert (again.read_error, again.write_error) == ("", "")


def test_a_first_run_starts_without_a_state_file(tmp_path: Path) -> None:
    fresh = StateFile(tmp_path)
    assert fresh.load() == (Memory(), {})
    assert fresh.read_error == ""


def test_only_the_owner_can_read_the_state_file(tmp_path: Path) -> None:
    file = stored(tmp_path)
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert list(tmp_path.iterdir()) == [file]


# --- invalid files


@pytest.mark.parametrize(
    "content",
    [
        b"",
        b"\0" * 4096,
        b"\xff\xfe",
        b"no JSON",
        b"null",
        b"[]",
        b"7",
        b"{}",
        b'{"version": 1}',
        b'{"version": 1, "boot": "", "memory": [], "answers": {}}',
        b'{"version": 1, "boot": "", "memory": {"scores": 3}, "answers": {}}',
        b"[" * 200_000,
        b'{"version": 2, "boot": "", "memory": {}, "answers": {}}',
    ],
)
def test_an_invalid_state_file_gives_a_message_and_is_replaced(tmp_path: Path, content: bytes) -> None:
    (tmp_path / FILE).write_bytes(content)
    fresh = StateFile(tmp_path)

    assert fresh.load() == (Memory(), {})
    assert str(tmp_path / FILE) in fresh.read_error and "starts without it" in fresh.read_error
    assert len(fresh.read_error) < 400
    fresh.save(MEMORY, ANSWERS)
    assert StateFile(tmp_path).load() == (MEMORY, ANSWERS)


def test_a_truncated_state_file_is_ignored(tmp_path: Path) -> None:
    file = stored(tmp_path)
    whole = file.read_bytes()
    for end in range(0, len(whole), 37):
        file.write_bytes(whole[:end])
        assert StateFile(tmp_path).load() == (Memory(), {})


def test_a_state_file_with_any_wrong_value_can_be_loaded(tmp_path: Path) -> None:
    """The file may be from another release, or changed by hand."""
    file = stored(tmp_path)
    whole = json.loads(file.read_text())
    count = 0
    for place in _places(whole):
        for other in ("other", 7.5):
            changed = copy.deepcopy(whole)
            _put(changed, place, other)
            file.write_text(json.dumps(changed))
            memory, answers = StateFile(tmp_path).load()
            assert isinstance(memory, Memory) and isinstance(answers, dict)
            # The result can be stored again.
            json.dumps(state.encode(memory))
            count += 1
    assert count > 100


def _places(content: Any, place: tuple[Any, ...] = ()) -> list[tuple[Any, ...]]:
    inside = content.items() if isinstance(content, dict) else enumerate(content) if isinstance(content, list) else ()
    below = [leaf for key, each in inside for leaf in _places(each, (*place, key))]
    return [place, *below] if place else below


def _put(content: Any, place: tuple[Any, ...], value: Any) -> None:
    for key in place[:-1]:
        content = content[key]
    content[place[-1]] = value


@pytest.mark.parametrize("what", ["directory", "link to nowhere"])
def test_a_directory_or_dangling_link_is_loaded_as_empty_state(tmp_path: Path, what: str) -> None:
    if what == "directory":
        (tmp_path / FILE).mkdir()
    else:
        (tmp_path / FILE).symlink_to(tmp_path / "nowhere")
    found = StateFile(tmp_path)
    assert found.load() == (Memory(), {})
    found.save(MEMORY, ANSWERS)
    assert bool(found.write_error) == (what == "directory")
    assert not (tmp_path / "nowhere").exists()


def test_after_a_reboot_only_holds_are_kept(tmp_path: Path) -> None:
    """All other times belong to the clock of the previous boot."""
    file = stored(tmp_path)
    content = json.loads(file.read_text())
    file.write_text(json.dumps({**content, "boot": "another"}))
    assert StateFile(tmp_path).load() == (Memory(holds=MEMORY.holds), {})


def test_the_boot_id_comes_from_the_kernel() -> None:
    assert len(state.boot_id()) == 36


# --- disks


def test_a_full_disk_is_reported_and_keeps_the_last_state_file(tmp_path: Path) -> None:
    file = stored(tmp_path)
    before = file.read_bytes()
    run = StateFile(tmp_path)
    with full_disk():
        run.save(replace(MEMORY, stalled=9), ANSWERS)

    assert run.write_error == "File too large"
    assert (file.read_bytes(), list(tmp_path.iterdir())) == (before, [file])
    run.save(replace(MEMORY, stalled=9), ANSWERS)
    assert run.write_error == ""
    assert StateFile(tmp_path).load()[0].stalled == 9


def test_an_unwritable_directory_is_reported() -> None:
    run = StateFile(Path("/proc/self"))
    run.save(MEMORY, ANSWERS)
    assert run.write_error


def test_readers_never_see_a_partial_state_file(tmp_path: Path) -> None:
    stored(tmp_path)
    ended = threading.Event()
    seen: list[str] = []

    def read() -> None:
        while not ended.is_set():
            reader = StateFile(tmp_path)
            reader.load()
            seen.append(reader.read_error)

    reading = threading.Thread(target=read)
    reading.start()
    turn = 0
    while reading.is_alive() and min(turn, len(seen)) < 50:
        turn += 1
        StateFile(tmp_path).save(replace(MEMORY, stalled=turn), ANSWERS)
    ended.set()
    reading.join()
    assert len(seen) >= 50 and set(seen) == {""}


# --- settings that changed


def test_a_replaced_site_is_dropped(tmp_path: Path) -> None:
    """Otherwise its missing checker would count, and alarms about it would continue."""
    declared = settings_of(tmp_path)
    sites = {"iisas": declared.sites["iisas"], "infn": declared.sites["infn"], "cnaf": Site("127.0.0.14")}
    candidates = replace(declared.names[0], candidates=("infn", "cnaf"))

    left = without_removed(MEMORY, replace(declared, sites=sites, names=(candidates,)))

    assert (set(left.views), set(left.holds), set(left.checked)) == ({"infn"}, set(), {"infn"})
    assert (set(left.scores[NAME]), set(left.outcomes[NAME])) == ({"infn"}, {"infn"})
    assert (left.names, left.places) == ({}, {NAME: MEMORY.places[NAME]})  # it was moving to the removed site


def test_a_removed_name_is_dropped(tmp_path: Path) -> None:
    declared = settings_of(tmp_path)
    left = without_removed(MEMORY, replace(declared, names=(replace(declared.names[0], name="other.test"),)))
    assert (left.scores, left.outcomes, left.leases, left.names, left.last) == ({}, {}, {}, {}, {})
    assert left.places == {"other.test": Place(None, ())}


def test_all_saved_state_is_kept_if_the_settings_are_unchanged(tmp_path: Path) -> None:
    memory = replace(MEMORY, places={NAME: MEMORY.places[NAME]})
    assert without_removed(memory, settings_of(tmp_path)) == memory


def test_a_state_file_without_newer_fields_is_read(tmp_path: Path) -> None:
    stored(tmp_path)
    file = tmp_path / "memory.json"
    older = file.read_text().replace(', "cname": ""', "").replace(', "futile": 0', "")
    assert "cname" not in older
    assert "futile" not in older
    file.write_text(older)
    assert StateFile(tmp_path).load() == (MEMORY, ANSWERS)


def test_saving_does_not_wait_for_the_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr("os.fsync")
    StateFile(tmp_path).save(MEMORY, {})
    assert StateFile(tmp_path).load() == (MEMORY, {})
