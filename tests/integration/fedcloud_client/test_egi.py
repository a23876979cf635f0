"""Our command passes other subcommands on to EGI's published client."""

import json
import subprocess
import sys
import sysconfig

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.version import VERSION
from testkit.local.fedcloud.user import COMMAND, PACKAGE, published

pytestmark = pytest.mark.long

WITH_AGENT = """
import liboidcagent
from egi_secrets_client.fedcloud import cli
liboidcagent.get_access_token = lambda *arguments, **options: "from the agent"
cli()
"""


@pytest.fixture
def run(tmp_path):
    def run(*command, **variables):
        paths = {"PYTHONPATH": f"{PACKAGE}:{published()}", "PYTHONPYCACHEPREFIX": f"{published()}/__pycache__"}
        nowhere = {"HOME": str(tmp_path), "VAULT_ADDR": "localhost:1", "PATH": "/nowhere"}
        result = subprocess.run(command, env=paths | nowhere | variables, capture_output=True, text=True, check=False)
        assert "Traceback" not in result.stderr, result.stderr
        return result

    return run


def test_egis_subcommands_get_the_same_url_and_access_token(run):
    shown = json.loads(run(*COMMAND, "config", "show", "-f", "JSON", OIDC_ACCESS_TOKEN="\ufeffa.b-c\r\n").stdout)
    assert (shown["vault_endpoint"], shown["oidc_access_token"]) == ("https://localhost:1", "a.b-c")


def test_egis_subcommands_find_the_openstack_that_is_installed_with_them(run):
    show = "import atexit, os; atexit.register(lambda: print(os.environ['PATH'])); import egi_secrets_client.__main__"
    assert (
        run(sys.executable, "-c", show, "site", "--help").stdout.split()[-1] == f"/nowhere:{sysconfig.get_path('scripts')}"
    )


def test_egis_subcommands_save_no_account_and_no_token(run, tmp_path):
    own = tmp_path / ".config/fedcloud/config.yaml"
    command = (sys.executable, "-c", WITH_AGENT, "token", "check", "--oidc-agent-account")

    run(*command, "mine", FEDCLOUD_OIDC_ACCESS_TOKEN="eyJ", FEDCLOUD_SITE="OTHER")
    assert not own.exists()

    own.write_text("site: SITE\n")
    result = run(*command, "next", FEDCLOUD_SITE="OTHER")
    assert own.read_text() == "site: SITE\n"
    assert (result.returncode, result.stderr[:7]) == (1, "Error: "), "the agent's token is not valid"


def test_fedcloud_secret_imports_no_slow_library(run):
    imported = run(sys.executable, "-X", "importtime", *COMMAND[1:], "secret", "get", "x", FEDCLOUD_VAULT_TOKEN="t").stderr
    names = {line.split()[-1] for line in imported.splitlines()}
    assert "egi_secrets_client.store.folder" in names
    assert "egi_secrets_client.store.changes" not in names
    assert (
        names & {"fedcloudclient", "urllib.request", "requests", "yaml", "cryptography", "liboidcagent", "email.mime"}
        == set()
    )


def test_a_missing_fedcloudclient_is_reported(run):
    result = run(*COMMAND, "openstack", "server", "list", PYTHONPATH=str(PACKAGE))
    assert (result.returncode, "fedcloudclient is not installed" in result.stderr) == (1, True)
    assert "Python" not in run(*COMMAND, "--help", PYTHONPATH=str(PACKAGE)).stdout


def test_help_has_egis_texts_without_importing_its_subcommands(run):
    quick = run(sys.executable, "-X", "importtime", *COMMAND[1:], "--help")
    assert (quick.stdout, "requests" in quick.stderr) == (run(*COMMAND, "--help", "site").stdout, False)
    assert run(*COMMAND, "--help", "site", PYTHONPATH=str(PACKAGE)).returncode == 0, "the role's test runs this on any VM"


def test_help_and_version_need_no_writable_home(run):
    shown, version = (run(*COMMAND, option, HOME="/dev/null").stdout for option in ("--help", "--version"))
    assert ("openstack" in shown, "Store and read secrets" in shown) == (True, True)
    assert version == f"fedcloud, version 1.4.7\negi-secrets-client, version {VERSION}\n"
