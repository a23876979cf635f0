"""The subcommands of EGI's fedcloudclient, with the same service, login and CAs as `secret`."""

from __future__ import annotations

import os
import re
import ssl
import sys
import sysconfig
from importlib import import_module
from importlib.util import find_spec

import fedcloudclient_mend

from . import settings
from .secrets_for_vm import DEFAULT_SERVICE

SUBCOMMANDS = ("config", "endpoint", "openstack", "openstack-int", "select", "site", "token")
MISSING = "EGI's other subcommands need Python 3.11 or later, and are not installed. `fedcloud secret` works"


def main(words: list[str]) -> None:
    """Run a subcommand of EGI's client, or say why there is none."""
    sys.modules.pop("fedcloudclient.cli", None)  # see egi_secrets_client.pth
    if not find_spec("fedcloudclient"):
        _without_egi(words)
        return
    _prepare()  # the client reads its settings when it is imported
    fedcloudclient_mend.install()
    import_module("fedcloudclient.cli").cli(prog_name="fedcloud")


def _without_egi(words: list[str]) -> None:
    python = f"This is Python {sys.version_info[0]}.{sys.version_info[1]}"
    if words in (["--help"], ["--version"]):
        print(f"Usage: fedcloud secret COMMAND\n\n{python}. {MISSING}.")
    elif words and words[0] in SUBCOMMANDS:
        sys.exit(f"Error: {python}. {MISSING}. For `fedcloud {words[0]}`, run: pipx install --force --python python3.11 …")
    else:
        print("Error: Unknown or missing subcommand. Run: fedcloud secret --help", file=sys.stderr)
        sys.exit(2)


def _prepare() -> None:
    given = os.environ
    address = given.get("VAULT_ADDR", "").strip() or DEFAULT_SERVICE
    defaults = {
        "FEDCLOUD_VAULT_ENDPOINT": address if "://" in address else f"https://{address}",
        "FEDCLOUD_OIDC_ACCESS_TOKEN": given.get("OIDC_ACCESS_TOKEN"),
        "FEDCLOUD_LOG_LEVEL": settings.DEFAULTS["log_level"],
        "REQUESTS_CA_BUNDLE": given.get("CURL_CA_BUNDLE") or ssl.get_default_verify_paths().cafile,
    }
    given.update({name: value for name, value in defaults.items() if value and name not in given})
    # With a line end from its file, the client would print the token in an error message.
    tokens = [f"FEDCLOUD_{name.upper()}" for name in settings.TOKENS]
    given.update({name: re.sub("[^!-~]", "", given[name]) for name in tokens if name in given})
    # `openstack` is installed beside this package, where no shell looks. The user's own one comes first.
    given["PATH"] = os.pathsep.join([given.get("PATH") or os.defpath, sysconfig.get_path("scripts")])
    if sys.flags.isolated:  # then `openstack` must ignore it too
        given.pop("PYTHONPATH", None)
    os.umask(0o077)  # for the client's log and settings
