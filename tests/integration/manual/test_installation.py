"""The manual's installation and upgrade, with the real programs, in a new home, and without Galaxy."""

import os
import shutil
import socket

import pytest
import yaml

from testkit.clones import git
from testkit.local.checkouts import Repository
from testkit.local.recipes.shells import output_of, run
from testkit.manual import Page, filled_in
from testkit.messages import Mentions
from testkit.paths import ROOT

pytestmark = pytest.mark.long

GUIDE, PLAYBOOKS, UPGRADING = Page("docs/guide.md"), Page("docs/playbooks.md"), Page("docs/upgrading.md")
GALAXY_YML = yaml.safe_load((ROOT / "galaxy.yml").read_text())
OLD_COMMIT, OLD_VERSION = "c72d7fc6", "2.0.0"  # the last release that runs with Python 3.11
GET_PYTHON = PLAYBOOKS.block("micromamba create")
VALIDATE = "ansible-playbook -i inventory egi.secrets.operate.validate_inventory"


@pytest.fixture
def without_galaxy(tmp_path):
    """Return a function that adapts a recipe as playbooks.md says. It installs from a repository with both releases."""
    origin = tmp_path / "origin.git"
    git(tmp_path, "clone", "--quiet", "--bare", "--shared", "--no-tags", ROOT, origin)
    git(origin, "tag", f"v{OLD_VERSION}", OLD_COMMIT)
    git(origin, "tag", "--force", f"v{GALAXY_YML['version']}", git(ROOT, "rev-parse", "HEAD"))
    values = {"<URL of this repository>": origin.as_uri(), "collection install": "collection install --no-deps"}
    return lambda recipe: filled_in(recipe, values) + PLAYBOOKS.section("Install without Ansible Galaxy").block()


@pytest.fixture
def home(tmp_path):
    """Return a home whose only additional programs are micromamba, and a substitute that starts no oidc-agent."""
    micromamba = shutil.which("micromamba") or pytest.skip("needs micromamba")
    programs = tmp_path / "home/bin"
    programs.mkdir(parents=True)
    (programs / "micromamba").symlink_to(micromamba)
    (programs / "oidc-agent-service").symlink_to("/bin/true")
    yield programs.parent
    shutil.rmtree(programs.parent)  # about 1 GB


@pytest.fixture
def variables(home):
    """Return the operator's environment. It keeps this machine's settings for downloads, such as proxies and CAs."""
    ours = ("ANSIBLE_", "CONDA_PREFIX", "MAMBA_", "OIDC_", "PYTHON", "VAULT_", "VIRTUAL_ENV", "XDG_")
    with socket.socket() as galaxy:
        galaxy.bind(("127.0.0.1", 0))  # refuses connections
        yield {name: value for name, value in os.environ.items() if not name.startswith(ours)} | {
            "HOME": str(home),
            "PATH": f"{home}/bin:/usr/bin:/bin",
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_GALAXY_SERVER": f"http://127.0.0.1:{galaxy.getsockname()[1]}",
            "ANSIBLE_SSH_EXECUTABLE": "false",
            "PIP_COMPILE": "false",  # saves minutes
        }


@pytest.fixture
def service(tmp_path, people):
    """Return a folder with an inventory that is complete except for tls/ca.crt. Its hosts do not exist."""
    repository = Repository(tmp_path / "service", people)
    repository.set(vault_newest_release_url="")
    return repository.folder


def assert_that_the_release_works(commands, service, variables, authority):
    """Run `commands`, and then use the collection in the same shell."""
    shutil.copy(authority.ca_file, service / "tls/ca.crt")
    modules = "ansible-doc community.general.ini_file ansible.posix.authorized_key"
    uses = f"cd {service} && python --version && ansible-galaxy collection list egi.secrets && {modules} && {VALIDATE}"

    output = " ".join(output_of(f"{commands}\necho USES\n{uses} 2>&1", service.parent, variables).split("USES")[1].split())

    expected = ["Python 3.15.", f"egi.secrets {GALAXY_YML['version']}", "ini_file", "authorized_key", "No mistake was found"]
    assert [text for text in expected if text not in output] == [], output[-2000:]
    assert "WARNING" not in output


def test_a_new_operator_installs_the_collection_and_uses_it_in_a_new_terminal(
    home, variables, without_galaxy, service, authority
):
    output_of(GET_PYTHON + without_galaxy(GUIDE.block("-m venv")) + GUIDE.block("git init"), home, variables)
    assert (home / "my-secrets/inventory/hosts.yml").exists()
    (home / ".bashrc").write_text(PLAYBOOKS.block("GPG_TTY"))

    incomplete = run(f"bash -ic '{VALIDATE}'", service, variables)

    assert " ".join(incomplete.stdout.split()) == Mentions("tls/ca.crt", "Save the certificates there"), incomplete.stderr
    assert_that_the_release_works(". ~/.bashrc", service, variables, authority)


def test_an_operator_upgrades_from_a_release_with_an_older_python(home, variables, without_galaxy, service, authority):
    old_readme = Page("README.md", git(ROOT, "show", f"{OLD_COMMIT}:README.md"))
    old_python = GET_PYTHON.replace("3.15", "3.11")
    old_recipe = next(block for block in old_readme.blocks() if "-m venv" in block)
    installed = output_of(f"{old_python}{without_galaxy(old_recipe)}python --version", home, variables)
    assert (f"egi.secrets:{OLD_VERSION} was installed" in installed, "\nPython 3.11." in installed) == (True, True)

    upgrade = GET_PYTHON + UPGRADING.block("-m venv") + without_galaxy(UPGRADING.block("ansible-galaxy"))

    assert_that_the_release_works(f". ~/ansible/bin/activate\n{upgrade}", service, variables, authority)
