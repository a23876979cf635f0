"""One `pipx install` gives a user both commands, and they work with a real server, outside the checkout."""

import re
import subprocess
import sys
import tomllib

import pytest
from egi_secrets_client.commands.egi import EGI_CLIENT

from testkit.manual import Page, typed
from testkit.paths import ROOT

PYTHON_3_9 = ROOT / ".cache/python-3.9/bin/python"
PIPX_OF_DEBIAN_12 = ("pipx==1.1.0", "packaging==23.0")
SITE = "{gocdb: LAB, endpoint: 'https://localhost:1/v3', vos: [{name: vo.test, auth: {project_id: one}}]}"


def test_laptops_and_vms_get_the_same_packages():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    wanted = project["dependencies"] + project["optional-dependencies"]["egi"]
    assert (wanted[-1].startswith(f"{EGI_CLIENT};"), "fedcloudclient" in str(project["dependencies"])) == (True, False)
    pinned = "".join(file.read_text() for file in (ROOT / "roles/fedcloud_client/files").glob("requirements*.in"))
    assert {each.partition(";")[0] for each in wanted} == set(re.findall(r"(?m)^\w\S*", pinned)) - {"pip"}


@pytest.fixture
def run(user):
    def run(*command, code=0, **options):
        result = subprocess.run(command, cwd=user.home, capture_output=True, text=True, check=False, **options)
        assert result.returncode == code, result.stdout + result.stderr
        return result.stdout + result.stderr

    return run


@pytest.fixture
def install(user, run, monkeypatch):
    """Installs with a release of pipx, uses both commands, and returns the user's variables."""

    def install(pipx, *arguments):
        for name in ("HOME", "BIN_DIR", "MAN_DIR"):
            monkeypatch.setenv(f"PIPX_{name}", str(user.home / name))
        run(sys.executable, "-m", "venv", "--without-pip", "tool")
        run(sys.executable, "-m", "pip", "--python", "tool/bin/python", "install", *pipx)
        run("tool/bin/pipx", "install", *arguments)
        variables = user.variables | {"OIDC_ACCESS_TOKEN": user.service.checkin.token(user.subject) + "\r\n"}
        del variables["PYTHONPATH"]
        run("BIN_DIR/fedcloud", "secret", "put", "app", "-", "-e", "phrase", input="pin: 012345", env=variables)
        assert run("BIN_DIR/fedcloud", "secret", "get", "app", "pin", "-d", "phrase", env=variables) == "012345"
        assert "egi-secrets" in run("BIN_DIR/secrets-for-vm", "app", "--allow-encrypted", env=variables)
        return variables

    monkeypatch.delenv("PYTHONPATH", raising=False)
    return install


@pytest.mark.long
def test_installation_from_a_git_url_says_how_to_add_egis_other_subcommands(user, run, install):
    url = {"<URL of this repository>": f"file://{ROOT}"}
    (command,) = {  # the pages agree
        Page("docs/client.md").block("pipx install", url).strip(),
        typed(Page("docs/client-guide.md").block("pipx install", url)).splitlines()[0],
    }
    variables = install(["pipx"], *command.removeprefix("pipx install").split()) | {"PATH": "/nowhere"}
    add = Page("docs/client.md").block("pipx inject")
    assert add in run("BIN_DIR/fedcloud", "openstack", code=1, env=variables)
    run(*f"tool/bin/{add}".split())
    site = user.home / ".config/fedcloud/site-config/lab.yaml"  # without it, the client reads its sites from GitHub
    site.parent.mkdir(parents=True)
    site.write_text(SITE)

    output = run("BIN_DIR/fedcloud", "openstack", "--site", "LAB", "--vo", "vo.test", "--", "--version", env=variables)

    assert re.search(r"openstack \d+\.", output), output
    assert "--generate" in run("BIN_DIR/fedcloud", "secret", "put", "--help", env=variables), "not EGI's script"


@pytest.mark.long
@pytest.mark.skipif(not PYTHON_3_9.exists(), reason=f"needs micromamba, and then: make {PYTHON_3_9.parents[1]}")
@pytest.mark.parametrize("source", ["built package", "clone"])
def test_pipx_of_debian_12_installs_the_client_for_python_3_9(user, run, install, source, monkeypatch):
    monkeypatch.setenv("PIPX_DEFAULT_PYTHON", str(PYTHON_3_9))
    run("git", "clone", "--quiet", ROOT, "clone")
    if source == "built package":
        run(sys.executable, "-m", "pip", "wheel", "--no-deps", "./clone")
        source = next(user.home.glob("*.whl")).name

    variables = install(PIPX_OF_DEBIAN_12, f"./{source}")

    user.caches_login()
    user.store("one/db", {"k": "v"})
    run("BIN_DIR/fedcloud", "secret", "copy", "-r", "one", "two", env=variables)
    assert "1 deleted" in run("BIN_DIR/fedcloud", "secret", "undo", "-r", "two", env=variables, input="")
    in_memory = ["run", "--file", "K=one/db:k", "--", "sh", "-c", 'cat "$K"']  # conda's Python has no os.memfd_create
    assert run("BIN_DIR/fedcloud", "secret", *in_memory, env=variables) == "v"
    assert "need Python 3.11" in run("BIN_DIR/fedcloud", "openstack", "server", "list", code=1, env=variables)
