"""Pinned packages are installed as they are pinned, also when an index has newer releases of them."""

import hashlib
import os
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path

import pytest

from testkit.paths import ROOT

pytestmark = pytest.mark.long


class Index:
    """A package index in a folder, and a requirements file that pins some of its releases.

    Args:
        folder: an empty folder for both.
    """

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.requirements = folder / "requirements.txt"
        self.requirements.touch()
        self.environment = {
            name: value for name, value in os.environ.items() if not name.startswith(("PIP_", "PYTHON", "MAKE"))
        }
        self.environment |= {"PIP_CONFIG_FILE": os.devnull, "PIP_INDEX_URL": (folder / "simple").as_uri()}

    def release(self, name: str, version: str, *, requires: str = "", code: str = "", pinned: bool = True) -> None:
        """Publish a wheel with one module, which has the name of the package."""
        information = f"{name}-{version}.dist-info"
        metadata = f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\nProvides-Extra: more\n"
        wheel = self._page(name) / f"{name}-{version}-py3-none-any.whl"
        with zipfile.ZipFile(wheel, "w") as archive:
            archive.writestr(f"{name}.py", code or f"version = {version!r}\n")
            archive.writestr(f"{information}/METADATA", metadata + (f"Requires-Dist: {requires}\n" if requires else ""))
            archive.writestr(f"{information}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
            archive.writestr(f"{information}/RECORD", "")
        self._publish(name, version, wheel, pinned=pinned)

    def source_release(self, name: str, version: str, files: dict[str, str]) -> None:
        """Publish a package as source alone."""
        archive = self._page(name) / f"{name}-{version}.tar.gz"
        unpacked = self.folder / f"{name}-{version}"
        unpacked.mkdir()
        for path, content in ({"PKG-INFO": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n"} | files).items():
            (unpacked / path).write_text(content)
        with tarfile.open(archive, "w:gz") as target:
            target.add(unpacked, unpacked.name)
        self._publish(name, version, archive, pinned=True, python="&lt;3.12")

    def _page(self, name: str) -> Path:
        page = self.folder / "simple" / name
        page.mkdir(parents=True, exist_ok=True)
        return page

    def _publish(self, name: str, version: str, file: Path, *, pinned: bool, python: str = "") -> None:
        digest = hashlib.sha256(file.read_bytes()).hexdigest()
        with (file.parent / "index.html").open("a") as page:
            page.write(f'<a href="{file.name}#sha256={digest}" data-requires-python="{python}">{file.name}</a>\n')
        if pinned:
            with self.requirements.open("a") as requirements:
                requirements.write(f"{name}=={version} \\\n    --hash=sha256:{digest}\n")


@pytest.fixture
def index(tmp_path: Path) -> Index:
    return Index(tmp_path)


def test_a_new_release_of_a_dependency_does_not_break_the_controllers_installation(index: Index, tmp_path: Path) -> None:
    index.release("application", "1.0", requires="library[more]>=1")
    index.release("library", "1.0")
    index.release("library", "2.0", pinned=False)
    venv = tmp_path / "venv"
    variables = [f"VENV={venv}", f"CACHE={tmp_path}", f"PYTHON={sys.executable}", f"requirements={index.requirements}"]

    make = ["make", *variables, f"{venv}/ready"]
    subprocess.run(make, cwd=ROOT, env=index.environment, check=True)

    asks = [f"{venv}/bin/python", "-c", "import library; print(library.version)"]
    assert subprocess.run(asks, capture_output=True, check=True).stdout == b"1.0\n"


def test_source_packages_for_hosts_are_built_with_pinned_tools_even_if_they_exclude_our_python(index, tmp_path) -> None:
    builds = """
import setuptools, zipfile
def build_wheel(folder, settings=None, metadata=None):
    name = "service-1.0-py3-none-any.whl"
    metadata = "Metadata-Version: 2.1\\nName: service\\nVersion: 1.0\\nRequires-Python: <3.12\\n"
    with zipfile.ZipFile(f"{folder}/{name}", "w") as wheel:
        wheel.writestr("service.py", f"built_by = {setuptools.version!r}")
        wheel.writestr("service-1.0.dist-info/METADATA", metadata)
        wheel.writestr("service-1.0.dist-info/WHEEL", "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n")
        wheel.writestr("service-1.0.dist-info/RECORD", "")
    return name
"""
    project = '[build-system]\nrequires = ["setuptools"]\nbuild-backend = "builds"\nbackend-path = ["."]\n'
    index.release("setuptools", "1.0")
    index.release("setuptools", "2.0", pinned=False)
    index.source_release("service", "1.0", {"pyproject.toml": project, "builds.py": builds})
    tarball = tmp_path / "packages.tar"

    fetch = ROOT / "roles/python_environment/files/fetch-packages"
    host = ["3.11", "x86_64", "36"]
    subprocess.run([fetch, sys.executable, index.requirements, tarball, *host, "service"], env=index.environment, check=True)

    with tarfile.open(tarball) as packages:
        wheel = packages.extractfile("./service-1.0-py3-none-any.whl")
        assert wheel
        with zipfile.ZipFile(wheel) as built:
            assert built.read("service.py") == b"built_by = '1.0'"
