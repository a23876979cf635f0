"""The script .ci/minimal-debian cleans up. Stubs replace the programs that need root, the network or the git history."""

import os
import subprocess
from pathlib import Path

import pytest

from testkit.paths import ROOT
from testkit.waiting import wait_for

STUBS = {
    "sudo": 'exec "$@"',
    "git": "",
    "micromamba": "",
    "mmdebstrap": 'mkdir -p "${@: -1}/usr/bin"; echo "${@: -1}" > "$STUBS/root"',
    # `run` has the exit status $RESULT. Without one, it runs until `rm`, and records whether its root still exists.
    "podman": """
        cd "$STUBS"
        [[ $* != *" rm "* ]] || { touch stopped; exit; }
        [[ -z $RESULT ]] || exit "$RESULT"
        touch started
        until [[ -e stopped ]]; do sleep 0.1; done
        [[ ! -d $(< root) ]] || touch had-its-root
    """,
}


@pytest.fixture
def start(tmp_path):
    for name, script in STUBS.items():
        (tmp_path / name).write_text(f"#!/bin/bash\n{script}\n")
        (tmp_path / name).chmod(0o755)
    environment = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}", "STUBS": str(tmp_path)}
    yield lambda result="": subprocess.Popen([ROOT / ".ci/minimal-debian"], env=environment | {"RESULT": result})
    (tmp_path / "stopped").touch()


def work_directory(tmp_path):
    return Path((tmp_path / "root").read_text().strip()).parent


def test_sigterm_stops_the_container_before_its_root_is_deleted(start, tmp_path):
    script = start()
    wait_for((tmp_path / "started").exists, 60)

    script.terminate()

    assert script.wait(60) != 0
    assert (tmp_path / "had-its-root").exists()
    assert not work_directory(tmp_path).exists()


@pytest.mark.parametrize("result", [0, 3])
def test_the_exit_status_is_that_of_the_commands(start, tmp_path, result):
    assert start(str(result)).wait(60) == result
    assert not work_directory(tmp_path).exists()
