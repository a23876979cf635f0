"""Skips a test if this machine lacks what it needs. With REQUIRE_PROGRAMS=1, as in CI, the test fails instead."""

import os
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple, NoReturn

import pytest

from testkit.paths import ROOT

CACHE = ROOT / ".cache"


class Source(NamedTuple):
    """Where a program comes from. test_other_machines.py compares this with the Makefile."""

    package: str
    target: str = "test-programs"  # the make target that installs the package
    folder: str = ""  # in CACHE, if the package is installed into the checkout
    file: str = ""  # in that folder, if the program is another version of one on the PATH


# Each Debian has these, or the README asks for them.
PRESENT = {"git", "make", "setsid", "sha256sum", "unshare", "update-ca-certificates"}
SOURCES = {
    "actionlint": Source("actionlint", folder="actionlint/bin"),
    "chromedriver": Source("chromium-driver", "test-full"),
    "clevis": Source("clevis", "test-full"),
    "cron": Source("cron", folder="cron/usr/sbin"),
    "curl": Source("curl"),
    "gpg": Source("gnupg"),
    "initdb": Source("postgresql", "test-full", "postgresql/bin"),
    "ip": Source("iproute2"),
    "jq": Source("jq"),
    "logrotate": Source("logrotate", folder="cron/usr/sbin"),
    "mtail": Source("mtail", folder="monitoring/usr/bin"),
    "new-rclone": Source("rclone", folder="rclone/bin", file="rclone"),
    "nft": Source("nftables"),
    "oidc-agent": Source("oidc-agent-cli", f"{CACHE}/keycloak/ready"),
    "openssl": Source("openssl"),
    "promtool": Source("prometheus", folder="monitoring/usr/bin"),
    "rclone": Source("rclone"),
    "shellcheck": Source("shellcheck"),
    "ssh": Source("openssh-client"),
    "sshd": Source("openssh-server", folder="sshd/usr/sbin"),
    "tofu": Source("opentofu", "test-full", "opentofu/bin"),
    "vault": Source("vault", folder="vault/bin"),
    "weed": Source("seaweedfs", folder="seaweedfs/bin"),
    "zsh": Source("zsh"),
}


def need(program: str) -> Path:
    """Return the path of a system program."""
    source = SOURCES.get(program)
    assert source or program in PRESENT, f"Add {program} to testkit/system_programs.py, and its package to the Makefile."
    cached = shutil.which(source.file or program, path=CACHE / source.folder) if source and source.folder else None
    return Path(cached or shutil.which(program) or _missing(f"the program {program}"))


def need_python(version: str) -> Path:
    """Return an older Python, in the environment that make creates for the unit tests."""
    environment = CACHE / f"tests-{version}"
    return environment / "bin/python" if (environment / "ready").exists() else _missing(f"Python {version}")


def need_packages(name: str) -> Path:
    """Return a directory into which make has installed Python packages. A fixture must not install any."""
    folder = CACHE / name
    return folder if (folder / "ready").exists() else _missing(f"the packages of `make {folder}/ready`")


def need_user_namespaces(*options: str) -> None:
    """Skip the test without user namespaces. Ubuntu 24.04 and most containers deny them to unprivileged users.

    Args:
        options: further options of unshare that must work. A container can allow namespaces, but not a new /proc.
    """
    probe = [str(need("unshare")), "--user", "--map-root-user", "--mount", "--net", *options, "true"]
    if subprocess.run(probe, capture_output=True, check=False).returncode:
        _missing(f"user namespaces ({' '.join(['unshare --user', *options])})")


def _missing(what: str) -> NoReturn:
    if os.environ.get("REQUIRE_PROGRAMS") == "1":
        pytest.fail(f"This test needs {what}. See `make test-programs` in CONTRIBUTING.md.", pytrace=False)
    pytest.skip(f"needs {what}")
