"""The repository is the collection egi.secrets, which others install from git."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(sys.executable).parent


@pytest.fixture(scope="module")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder of collections with this one, as ansible-galaxy installs it."""
    place = tmp_path_factory.mktemp("collections")
    command = [
        str(PROGRAMS / "ansible-galaxy"),
        "collection",
        "install",
        "--no-deps",
        "-p",
        str(place),
        f"git+file://{ROOT}",
    ]
    subprocess.run(command, env={**os.environ, "HOME": str(place)}, cwd=place, check=True)
    return place


def run(program: str, *arguments: str | Path, place: Path) -> str:
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(place), "HOME": str(place)}
    environment.pop("ANSIBLE_CONFIG", None)
    done = subprocess.run(
        [PROGRAMS / program, *arguments], env=environment, cwd=place, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_another_repository_uses_its_playbooks_roles_and_operations(installed: Path) -> None:
    inventory = ROOT / "inventories/production"
    run("ansible-playbook", "--syntax-check", "-i", inventory, ROOT / "tests/example/site.yml", place=installed)


def test_ansible_doc_shows_each_plugin(installed: Path) -> None:
    plugins = {
        f"egi.secrets.{file.stem}" for folder in ("action", "modules") for file in (ROOT / "plugins" / folder).glob("*.py")
    }
    listed = json.loads(run("ansible-doc", "--list", "--json", "egi.secrets", place=installed))
    assert {name for name, description in listed.items() if description} == plugins


def test_nothing_is_installed_that_a_user_has_no_use_for(installed: Path) -> None:
    folders = {path.name for path in (installed / "ansible_collections/egi/secrets").iterdir() if path.is_dir()}
    assert folders == {"docs", "files", "meta", "playbooks", "plugins", "roles"}
