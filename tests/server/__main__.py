"""`make test-server`: runs the tests in subjects.yml against one release of OpenBao, and prints a verdict by subject."""

import argparse
import os
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import newest_release
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.releases import ReleaseError
from testkit.local import binaries
from testkit.paths import ROOT
from testkit.server_versions import version_of
from tests.server.verdict import SUBJECTS

WORKERS = 3  # the tests often wait, but more clusters at once would cause elections on two cores
# An operator's shell may have the address and the credentials of a real service.
NOT_INHERITED = ("VAULT_", "BAO_", "OIDC_", "FEDCLOUD_", "PYTHONPATH")


def choose_binary(options: argparse.Namespace) -> Path:
    """Return the binary to test, and check that it is the requested release."""
    variables, wanted = binaries.settings(Path(options.vars).expanduser() if options.vars else None), options.version
    if wanted == "newest":
        wanted = newest_release.newest(variables["vault_newest_release_url"], "openbao")
    wanted = wanted.removeprefix("v")
    binary = Path(options.binary).expanduser().absolute() if options.binary else binaries.signed(wanted, variables)
    found = version_of(binary)
    if not found:
        raise ReleaseError(f"{binary} is not OpenBao. Set BINARY to the unpacked program bao.")
    if wanted and found != wanted:
        raise ReleaseError(f"{binary} is OpenBao {found}, but VERSION is {wanted}.")
    return binary


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--version", "--binary", "--vars", "--subjects"):
        parser.add_argument(name, default="")
    options = parser.parse_args()
    subjects = options.subjects.replace(",", " ").split() or list(SUBJECTS)
    if not (options.version or options.binary):
        sys.exit("Name the release: make test-server VERSION=2.7.3, VERSION=newest, or BINARY=path/to/bao")
    if not set(subjects) <= set(SUBJECTS):
        sys.exit(f"SUBJECTS must be some of: {' '.join(SUBJECTS)}")
    if not shutil.which("gpg"):
        sys.exit("The tests need gpg. Install the package gnupg.")
    try:
        binary = choose_binary(options)
    except (ReleaseError, newest_release.UnknownError, OSError, subprocess.SubprocessError, yaml.YAMLError) as error:
        sys.exit(f"No test was run: {error}")

    tests = [test for subject in subjects for test in SUBJECTS[subject]]
    workers = min(WORKERS, len({test.partition("::")[0] for test in tests}))
    command = [sys.executable, "-m", "pytest", "--quiet", "-p", "tests.server.verdict", f"--numprocesses={workers}"]
    command += ["--dist=loadfile", "--no-loadscope-reorder", *tests]
    own = {name: value for name, value in os.environ.items() if not name.startswith(NOT_INHERITED)}
    print(f"Testing {binary}", flush=True)
    os.chdir(ROOT)
    os.execve(sys.executable, command, own | {"VAULT_TEST_BINARY": str(binary)})  # noqa: S606 - pytest must get the signals


if __name__ == "__main__":
    main()
