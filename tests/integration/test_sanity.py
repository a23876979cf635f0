"""The checks of `ansible-test sanity` that `make release` runs."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT


@pytest.mark.long
def test_the_built_collection_passes_without_a_download_of_get_pip(tmp_path):
    def run(*command):
        environment = os.environ | {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
        result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout + result.stderr

    run("ansible-galaxy", "collection", "build", ROOT)

    output = run(ROOT / ".ci/sanity", *tmp_path.glob("egi-secrets-*.tar.gz"))

    assert 'Running sanity test "validate-modules"' in output
    assert "bootstrap script: http" not in output
