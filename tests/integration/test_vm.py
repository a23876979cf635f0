"""Tasks for users' VMs, with directories of this machine in place of their CA store and their environments."""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import pytest

from testkit.authority import Authority
from testkit.local.servers import LOOPBACK, free_ports
from testkit.paths import ROOT
from testkit.system_programs import need

LOCAL = {"ansible_connection": "local"}
SHOW = {"debug": {"msg": "trusted: {{ fedcloud_client_trusted | length if fedcloud_client_trusted is defined else '?' }}"}}


def role(tasks: str, name: str = "fedcloud_client") -> dict[str, Any]:
    return {"import_role": {"name": name, "tasks_from": tasks, "rolespec_validate": False}}


def play(place: Path, *tasks: dict[str, Any], options: str = "", **variables: object) -> str:
    """Run tasks on one host, with the commands in `place` first in its PATH. Return the output."""
    environment = {"PATH": f"{place}:{os.environ['PATH']}"}
    (place / "play.json").write_text(json.dumps([{"hosts": "all", "environment": environment, "tasks": tasks}]))
    (place / "hosts.yml").write_text("all: {hosts: {vm: }}")
    program = Path(sys.executable).with_name("ansible-playbook")
    run = subprocess.run(
        [program, *options.split(), "-i", place / "hosts.yml", "-e", json.dumps(variables), place / "play.json"],
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert run.returncode == 0, run.stdout + run.stderr
    return run.stdout


@pytest.mark.long
def test_a_vm_trusts_the_declared_cas_also_after_an_interrupted_run(
    tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    old, new, foreign = (Authority(tmp_path_factory.mktemp("ca"), name) for name in ("same name", "same name", "foreign"))
    own, store, update = tmp_path / "own", tmp_path / "store", tmp_path / "update-ca-certificates"
    own.mkdir()
    store.mkdir()
    options = f"--localcertsdir {own} --etccertsdir {store} --certsconf /dev/null --hooksdir /nonexistent"
    update.write_text(f"#!/bin/sh\nexec {need('update-ca-certificates')} {options}\n")
    update.chmod(0o755)
    (own / "foreign.crt").write_text(foreign.ca_file.read_text())
    (own / "secret-management-service-2.crt").write_text(old.ca_file.read_text())
    subprocess.run([update], check=True)
    vm = LOCAL | {"__fedcloud_client_ca_dir": str(own), "__fedcloud_client_ca_store": str(store)}

    def trusts(authority: Authority) -> bool:
        verify = [need("openssl"), "verify", "-no-CAfile", "-no-CAstore", "-CApath", str(store), str(authority.ca_file)]
        by_hash = subprocess.run(verify, capture_output=True, check=False).returncode == 0
        assert by_hash == (authority.ca_file.read_text() in (store / "ca-certificates.crt").read_text())
        return by_hash

    # The first attempt ends after it has changed the files, because it does not find update-ca-certificates.
    interrupted = {
        "block": [role("trust") | {"environment": {"PATH": "/usr/bin"}}],
        "rescue": [role("read-trusted-cas"), SHOW],
    }
    output = play(
        tmp_path, interrupted, role("trust"), role("read-trusted-cas"), SHOW, fedcloud_client_ca_file=str(new.ca_file), **vm
    )
    assert output.index("trusted: 0") < output.index("trusted: 1")
    assert [trusts(each) for each in (old, new, foreign)] == [False, True, True]
    play(tmp_path, role("trust"), fedcloud_client_ca_file="", **vm)
    assert [trusts(each) for each in (old, new, foreign)] == [False, False, True]


def test_playbook_continues_if_the_vm_is_unreachable(tmp_path: Path) -> None:
    need("ssh")
    down: dict[str, Any] = {"ansible_host": LOOPBACK, "ansible_port": free_ports(1)[0], "ansible_ssh_retries": 0}
    assert "trusted: ?" in play(tmp_path, role("read-trusted-cas"), SHOW, **down)


@pytest.mark.long
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")
def test_python_environment_that_only_root_can_use_counts_as_incomplete(tmp_path: Path) -> None:
    with tempfile.TemporaryDirectory() as home:  # with the mode 0700
        Path(home, "complete").touch()
        play(
            tmp_path,
            role("main", "python_environment"),
            {"assert": {"that": "python_environment_check is changed"}},
            options="--check",
            python_environment_dir=str(tmp_path),
            python_environment_home=home,
            python_environment_requirements=__file__,
            **LOCAL,
        )
