"""The repository is the collection egi.secrets, which others install from a package or from git."""

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from testkit.manual import Page
from testkit.paths import ROOT
from testkit.project_files import commit_project, project_files

PROGRAMS = Path(sys.executable).parent
COLLECTION = "ansible_collections/egi/secrets"
PLAYBOOKS = [ROOT / "playbooks/site.yml", *ROOT.glob("playbooks/deploy/*.yml"), *ROOT.glob("playbooks/operate/*.yml")]
INVENTORY = ROOT / "inventories/production/hosts.yml"


def run(program: str, *arguments: str | Path, place: Path) -> str:
    """Run a program of Ansible in a folder of collections, without an ansible.cfg."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(place), "HOME": str(place)}
    result = subprocess.run(
        [PROGRAMS / program, *arguments], env=environment, cwd=place, capture_output=True, text=True, check=False
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


@pytest.fixture(scope="module", params=["git", pytest.param("package", marks=pytest.mark.long)])
def installed(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder of collections with this one, as ansible-galaxy installs it."""
    place = tmp_path_factory.mktemp("collections")
    if request.param == "git":
        commit_project(repository := tmp_path_factory.mktemp("repository"))
        source = f"git+file://{repository}"
    else:
        run("ansible-galaxy", "collection", "build", ROOT, place=place)
        source = str(next(place.glob("egi-secrets-*.tar.gz")))
    run("ansible-galaxy", "collection", "install", "--no-deps", "-p", place, source, place=place)
    return place


def test_another_repository_uses_its_playbooks_roles_and_operations(installed: Path) -> None:
    run("ansible-playbook", "--syntax-check", "-i", INVENTORY, ROOT / "tests/example/site.yml", place=installed)


@pytest.mark.long
def test_every_playbook_is_found_by_its_name(installed: Path) -> None:
    files = [file.relative_to(ROOT / "playbooks").with_suffix("") for file in PLAYBOOKS]
    names = [".".join(["egi.secrets", *file.parts]) for file in files]

    assert "egi.secrets.operate.show_status" in names
    run("ansible-playbook", "--syntax-check", "-i", INVENTORY, *names, place=installed)


def test_the_collection_has_neither_the_tests_nor_their_helpers(installed: Path) -> None:
    folders = {folder.name for folder in (installed / COLLECTION).iterdir()}

    assert folders & {"plugins", "molecule", "testkit", "tests"} == {"plugins"}


def test_an_action_without_a_documentation_file_runs(installed: Path) -> None:
    playbook = installed / "show.yml"
    playbook.write_text("- {hosts: localhost, gather_facts: false, tasks: [{egi.secrets.show: {msg: [first, second]}}]}")

    assert not (installed / COLLECTION / "plugins/modules/show.py").exists()
    assert "first\nsecond" in run("ansible-playbook", playbook, place=installed)


def test_ansible_doc_shows_each_module(installed: Path) -> None:
    plugins = {f"egi.secrets.{file.stem}" for file in ROOT.glob("plugins/modules/*.py")}
    listed = json.loads(run("ansible-doc", "--list", "--json", "egi.secrets", place=installed))
    assert {name for name, description in listed.items() if description} == plugins


def test_the_commands_of_the_manual_show_a_plugin_and_list_all(installed: Path) -> None:
    commands = [shlex.split(line, comments=True) for line in Page("docs/plugins.md").block("ansible-doc").splitlines()]
    one, all_of_them = (run(*command, place=installed) for command in commands)

    assert ("OPTIONS" in one, "EXAMPLES" in one, "RETURN VALUES" in one) == (True, True, True)
    assert "egi.secrets.step_down" in all_of_them


def test_development_files_are_not_installed(installed: Path) -> None:
    collection = installed / COLLECTION
    folders = {path.name for path in collection.iterdir() if path.is_dir()}

    assert folders - {"example"} == {"client", "docs", "files", "meta", "playbooks", "plugins", "roles"}
    assert {path.name for path in (collection / "playbooks").iterdir()} == {"deploy", "migrate", "operate", "site.yml"}
    assert not (collection / "requirements.txt").exists(), "ansible-builder would take the developers' packages"


def test_requirements_and_docs_referenced_in_messages_are_installed(installed: Path) -> None:
    collection = installed / COLLECTION
    declared = yaml.safe_load((collection / "meta/execution-environment.yml").read_text())["dependencies"]
    sources = [file for kind in ("py", "yml") for file in collection.glob(f"[pr]*/**/*.{kind}")]
    pages = {page for file in sources for page in re.findall(r"(?<![\w/])docs/[\w/-]+\.md", file.read_text())}

    assert len(pages) > 20
    assert [path for path in [declared["python"], declared["system"], *pages] if not (collection / path).is_file()] == []


def test_every_package_that_a_plugin_imports_is_declared() -> None:
    text = "\n".join(file.read_text() for file in (ROOT / "plugins").rglob("*.py"))
    imported = {a or b for a, b in re.findall(r"^ *(?:import (\w+)[\w.]*(?: +#.*)?$|from (\w+)[\w.]* import )", text, re.M)}
    with_ansible = {"ansible", "ansible_collections", "jinja2", "yaml"}
    packages = {"dns": "dnspython", "hcl": "pyhcl", "urllib3": "requests"}
    needed = {packages.get(name, name) for name in imported - with_ansible - sys.stdlib_module_names}

    assert needed | {"pip"} == set(re.findall(r"^([\w-]+)>=", (ROOT / "meta/requirements.txt").read_text(), re.M))


def collections_in(files: list[Path]) -> set[str]:
    """Return the collections whose plugins these files name."""
    pattern = r"\b(community\.\w+|containers\.podman|ansible\.(?:posix|utils|netcommon))\.\w"
    return {name for file in files for name in re.findall(pattern, file.read_text())}


def test_every_collection_that_the_product_uses_is_declared() -> None:
    patterns = ("playbooks/deploy/parts/*.yml", "roles/**/*.yml", "roles/**/*.j2", "docs/runbooks/*.md")
    files = [*PLAYBOOKS, *(file for pattern in patterns for file in ROOT.glob(pattern))]

    assert collections_in(files) == set(yaml.safe_load((ROOT / "galaxy.yml").read_text())["dependencies"])


def test_requirements_yml_has_the_dependencies_and_what_only_a_checkout_uses() -> None:
    required = {
        each["name"]: each["version"] for each in yaml.safe_load((ROOT / "requirements.yml").read_text())["collections"]
    }
    dependencies = yaml.safe_load((ROOT / "galaxy.yml").read_text())["dependencies"]
    used = collections_in(project_files("playbooks/*.yml", "inventories/*.yml", "molecule/*.yml", "bench/*.py"))

    assert required == dict.fromkeys(used, "*") | dependencies
