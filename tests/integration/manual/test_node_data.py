"""The commands that move or delete a node's data, and the settings that move its audit log."""

import re
from contextlib import ExitStack
from pathlib import Path

import pytest
import yaml

from testkit.local.recipes.shells import environment, output_of, run
from testkit.local.recipes.without_ansible import (
    SECRET,
    audit_block,
    keyrings,
    opened,
    read_secret,
    start_with_audit_devices,
)
from testkit.manual import Page, filled_in

DAMAGED, SETTINGS = Page("docs/runbooks/damaged-node.md"), Page("docs/runbooks/change-setting.md")
MOVE_ASIDE = DAMAGED.block("The data is in")
MOVE = SETTINGS.section("Data directory").block()
DELETE = DAMAGED.section("Delete the data without a copy").block()


def below(root, commands):
    """Put every absolute path of the commands below a directory."""
    return re.sub(r"""(?<=[\s='"])/(?=\w)""", f"{root}/", commands)


def test_the_restore_moves_the_data_aside_with_the_tested_commands():
    assert Page("docs/runbooks/restore-cluster.md").block("The data is in") == MOVE_ASIDE


@pytest.fixture
def data(tmp_path):
    """The data directory of a node without a server. It is a filesystem of its own."""
    for directory in ("etc/openbao", "var/lib/openbao/lost+found"):
        (tmp_path / directory).mkdir(parents=True)
    (tmp_path / "var/lib/openbao/vault.db").write_text("first")
    return tmp_path / "var/lib/openbao"


@pytest.mark.parametrize("commands", [MOVE_ASIDE, MOVE, DELETE], ids=["move aside", "move", "delete"])
def test_the_data_stays_if_the_server_does_not_stop(data, tmp_path, commands):
    result = run(below(tmp_path, commands), tmp_path, environment(tmp_path, systemctl="exit 1"))

    assert (result.returncode, result.stdout, (data / "vault.db").exists()) == (1, "", True)


def test_the_data_is_not_moved_over_other_data(data, tmp_path):
    (tmp_path / "srv/openbao").mkdir(parents=True)
    (tmp_path / "srv/openbao/vault.db").write_text("other")

    result = run(below(tmp_path, MOVE), tmp_path, environment(tmp_path, systemctl="touch stopped"))

    assert sorted(file.read_text() for file in tmp_path.rglob("vault.db")) == ["first", "other"]
    assert (result.returncode, "is not empty" in result.stderr, (tmp_path / "stopped").exists()) == (1, True, False)


def test_the_data_is_moved_to_a_new_filesystem(data, tmp_path):
    (tmp_path / "srv/openbao/lost+found/#12").mkdir(parents=True)

    output_of(below(tmp_path, MOVE), tmp_path, environment(tmp_path, systemctl="true"))

    assert list(tmp_path.rglob("vault.db")) == [tmp_path / "srv/openbao/vault.db"]
    assert (tmp_path / "srv/openbao").stat().st_mode & 0o777 == 0o700


def test_data_that_was_moved_aside_survives_a_repetition_and_a_wipe_until_it_is_deleted(data, tmp_path):
    def remaining_after(commands):
        output_of(below(tmp_path, commands), tmp_path, environment(tmp_path, systemctl="true"))
        return sorted(file.read_text() for file in tmp_path.rglob("vault.db"))

    assert remaining_after(MOVE_ASIDE * 2) == ["first"]
    (data / "vault.db").write_text("second")
    assert remaining_after(MOVE_ASIDE) == ["first", "second"]
    assert [each.name for each in data.iterdir()] == ["lost+found"]
    assert {each.stat().st_mode & 0o777 for each in tmp_path.glob("var/lib/openbao.old/*")} == {0o700}
    (data / "vault.db").write_text("third")
    assert remaining_after(DELETE) == ["first", "second"]
    (data / "vault.db").write_text("fourth")
    assert remaining_after(DAMAGED.section("Delete the old data").block()) == ["fourth"]


@pytest.fixture
def single(tmp_path, people):
    """A cluster of one node with a secret. Its directories have production's names below `tmp_path`."""
    with ExitStack() as undo:
        ceremony = start_with_audit_devices(tmp_path, people, undo, "openbao", ["n"])
        ceremony.client(ceremony.cluster["n"]).write(SECRET, {"password": "kept"})
        for name, target in (("var/lib/openbao", tmp_path / "n/raft"), ("etc/openbao", ceremony.controller)):
            (tmp_path / name).parent.mkdir(parents=True)
            (tmp_path / name).symlink_to(target)
        yield ceremony


def run_on(server, root, commands):
    stop = f'[ "$*" = "stop openbao" ] && kill {server.process.pid} && flock {server.directory}/raft/vault.db true'
    output = output_of(below(root, commands), root, environment(root, systemctl=stop))
    server.process.wait(60)
    return output


def read_after_restart(single, configuration):
    server = single.cluster["n"]
    (server.directory / "server.hcl").write_text(configuration)
    server.restart()
    single.unseal("alice", "bob").succeeded()
    return single.client(server).read(SECRET)


@pytest.mark.long
def test_a_node_is_empty_after_its_data_was_moved_aside_and_operators_can_read_that_data(single, people, tmp_path):
    server = single.cluster["n"]

    old = Path(run_on(server, tmp_path, MOVE_ASIDE).split()[-1])

    server.restart()
    assert single.client(server).request("GET", "sys/seal-status")["initialized"] is False
    with opened(old, keyrings(people, "alice", "bob"), tmp_path) as operators:
        assert read_secret(operators) == {"password": "kept"}


@pytest.mark.long
def test_a_server_has_its_secrets_in_the_new_data_directory(single, tmp_path):
    run_on(single.cluster["n"], tmp_path, MOVE)

    configuration = filled_in((tmp_path / "n/server.hcl").read_text(), {"/n/raft": "/srv/openbao"})
    assert read_after_restart(single, configuration) == {"password": "kept"}


@pytest.mark.long
def test_a_server_logs_to_the_new_audit_directory(single, tmp_path):
    settings = yaml.safe_load(below(tmp_path, SETTINGS.block("vault_server_audit_devices")))
    configuration = (tmp_path / "n/server.hcl").read_text().partition('audit "')[0]

    read_after_restart(single, configuration + "".join(map(audit_block, settings["vault_server_audit_devices"])))

    assert SECRET in Path(settings["vault_server_log_dir"], "audit.log").read_text()
