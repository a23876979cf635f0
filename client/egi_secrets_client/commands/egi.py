"""Runs the subcommands of EGI's fedcloudclient, with the same service URL, credentials and CAs as `fedcloud secret`."""

from __future__ import annotations

import os
import re
import ssl
import sys
import sysconfig
from collections.abc import Iterator
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path

import click
import fedcloudclient_mend

from ..base.addresses import DEFAULT_SERVICE
from ..base.messages import ProblemError, inform
from ..base.settings import DEFAULT_SETTINGS, TOKEN_SETTINGS, setting
from ..base.version import VERSION
from .group import secret_group

DESCRIPTION = "The command-line client of the EGI Cloud."
# Each subcommand of EGI's client, and the module that defines it.
EGI_SUBCOMMANDS = {
    **{name: name for name in ("endpoint", "openstack", "select")},
    **{"config": "conf", "openstack-int": "openstack", "site": "sites", "token": "checkin"},
}
EGI_CLIENT, EGI_CLIENT_MIN_PYTHON = "fedcloudclient==1.4.7", (3, 11)  # as the extra `egi` in pyproject.toml


def main(arguments: list[str]) -> None:
    """Run a subcommand of EGI's client, or explain why it is unavailable.

    Also handles --help, --version and shell completion.
    """
    sys.modules.pop("fedcloudclient.cli", None)  # remove the alias to our module that egi_secrets_client.pth installs
    is_installed, completion = bool(find_spec("fedcloudclient")), os.environ.get("_FEDCLOUD_COMPLETE", "")
    # Handle shell completion without EGI's client where possible. Importing it takes a second, which would delay every shell
    # startup and Tab press.
    completes_ours = completion.endswith("_source") or (
        completion and os.environ.get("COMP_WORDS", "").split()[1:2] == ["secret"]
    )
    if arguments[:1] == ["--version"]:
        if is_installed:  # scripts expect this line first
            print(f"fedcloud, version {import_module('importlib.metadata').version('fedcloudclient')}")
        print(f"egi-secrets-client, version {VERSION}")
    elif is_installed and arguments == ["--help"]:
        group = click.Group(commands=[secret_group(), *_described_subcommands()], help=DESCRIPTION)
        click.version_option()(group)(prog_name="fedcloud")
    elif is_installed and not completes_ours:
        _prepare_environment()  # must come first, because EGI's client reads its settings at import
        fedcloudclient_mend.install()
        group = import_module("fedcloudclient.cli").cli
        group.add_command(secret_group())
        group.help = DESCRIPTION
        group(prog_name="fedcloud")
    elif completion or arguments[:1] == ["--help"]:
        click.Group(commands=[secret_group()], epilog=_missing_client_message())(prog_name="fedcloud")
    elif arguments and arguments[0] in EGI_SUBCOMMANDS:
        sys.exit(f"Error: {_missing_client_message()}")
    else:
        inform("Error: Unknown or missing subcommand. Run: fedcloud secret --help")
        sys.exit(2)


def _described_subcommands() -> Iterator[click.Command]:
    """Yield EGI's subcommands with only their summaries. Reading their source is far faster than importing it."""
    folder = Path(import_module("fedcloudclient").__path__[0])
    for name, module in EGI_SUBCOMMANDS.items():
        source = (folder / f"{module}.py").read_text(encoding="utf-8")
        docstring = re.search(rf'(?ms)^def {name.replace("-", "_")}\(.*?"""\s*([^\n]*)', source)
        yield click.Command(name, help=docstring[1] if docstring else None)


def _missing_client_message() -> str:
    if sys.version_info >= EGI_CLIENT_MIN_PYTHON:
        return (
            "EGI's other subcommands are missing, because the package fedcloudclient is not installed here. "
            f"To add them, run: pipx inject egi-secrets-client {EGI_CLIENT}"
        )
    return (
        f"EGI's other subcommands need Python 3.11 or later, and this is {sys.version_info[0]}.{sys.version_info[1]}. "
        "To get them, run: pipx reinstall --python python3.11 egi-secrets-client && "
        f"pipx inject egi-secrets-client {EGI_CLIENT}"
    )


def _prepare_environment() -> None:
    """Set up the environment variables, umask and log file for EGI's client."""
    environment = os.environ
    address = environment.get("VAULT_ADDR", "").strip() or DEFAULT_SERVICE
    defaults = {
        "FEDCLOUD_VAULT_ENDPOINT": address if "://" in address else f"https://{address}",
        "FEDCLOUD_OIDC_ACCESS_TOKEN": environment.get("OIDC_ACCESS_TOKEN"),
        "FEDCLOUD_LOG_LEVEL": DEFAULT_SETTINGS["log_level"],
        "REQUESTS_CA_BUNDLE": environment.get("CURL_CA_BUNDLE") or ssl.get_default_verify_paths().cafile,
    }
    environment.update({name: value for name, value in defaults.items() if value and name not in environment})
    # Strip newlines from tokens. Otherwise EGI's client would fail with an error message that contains the token.
    tokens = [f"FEDCLOUD_{name.upper()}" for name in TOKEN_SETTINGS]
    environment.update({name: re.sub("[^!-~]", "", environment[name]) for name in tokens if name in environment})
    # `openstack` is installed beside this package, which is not on the PATH. A copy on the user's PATH takes precedence.
    environment["PATH"] = os.pathsep.join([environment.get("PATH") or os.defpath, sysconfig.get_path("scripts")])
    if sys.flags.isolated:  # Python ignores PYTHONPATH here, so `openstack` must ignore it too
        environment.pop("PYTHONPATH", None)
    os.umask(0o077)  # keep the log and configuration files of EGI's client private
    try:
        log = Path(setting("log_file"))
        log.parent.mkdir(parents=True, exist_ok=True)
        log.open("a").close()
    except ProblemError as error:
        sys.exit(f"Error: {error}")
    except OSError:  # disable an unwritable log (as in a read-only home), which would crash EGI's client
        import_module("fedcloudclient.conf").CONF["log_file"] = environment["FEDCLOUD_LOG_FILE"] = os.devnull
