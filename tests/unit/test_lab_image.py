"""Two labs that need the same image. A script replaces mmdebstrap, so that the test decides when a build ends."""

import os
import subprocess

from testkit.paths import ROOT
from testkit.waiting import wait_for

MMDEBSTRAP = """#!/bin/bash
printf first > "${!#}"
echo build >> builds
until [[ -f go ]]; do sleep 0.05; done
printf ' second' >> "${!#}"
"""


def test_a_second_lab_waits_for_the_build_of_the_first(tmp_path):
    (tmp_path / "mmdebstrap").write_text(MMDEBSTRAP)
    (tmp_path / "mmdebstrap").chmod(0o755)
    builds, told, image = tmp_path / "builds", tmp_path / "told", tmp_path / "image.tar"
    command = [ROOT / "playbooks/lab/files/build-host-image", "trixie", image]
    environment = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}

    def started():
        return len(builds.read_text().split()) if builds.exists() else 0

    with told.open("w") as stderr:
        try:
            first = subprocess.Popen(command, cwd=tmp_path, env=environment)
            wait_for(started, 60, "the first build")
            second = subprocess.Popen(command, cwd=tmp_path, env=environment, stderr=stderr)
            wait_for(lambda: "Waiting" in told.read_text() or started() > 1, 60, "the second lab")
        finally:
            (tmp_path / "go").touch()

    assert (first.wait(60), second.wait(60), started()) == (0, 0, 1)
    assert image.read_text() == "first second"
