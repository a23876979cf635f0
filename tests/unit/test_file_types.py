"""A file that cannot be looked at never counts as missing."""

import ast
import errno
import os
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.filter.files import secrets_of
from ansible_collections.egi.secrets.plugins.module_utils.common import file_types
from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleError, CeremonyError, DeclarationError
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.policies import read_template
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import rehearsal_record
from testkit.paths import ROOT
from testkit.project_files import project_files

METHODS = ("exists", "is_file", "is_dir", "is_symlink")


@pytest.fixture
def closed(tmp_path, monkeypatch):
    """A directory that may not be entered. A mode would not stop root."""
    (tmp_path / "personal.hcl").write_text("")

    def denying(real):
        def call(path, **options):
            if isinstance(path, str | os.PathLike) and tmp_path in Path(path).parents:
                raise OSError(errno.EACCES, "Permission denied", str(path))
            return real(path, **options)

        return call

    for name in ("stat", "lstat"):
        monkeypatch.setattr(os, name, denying(getattr(os, name)))
    return tmp_path


@pytest.mark.parametrize("method", METHODS)
def test_the_answers_are_those_of_path(tmp_path, method):
    (tmp_path / "file").touch()
    for link, target in {"to-file": "file", "to-directory": ".", "broken": "missing", "loop": "loop"}.items():
        (tmp_path / link).symlink_to(target)
    paths = [*tmp_path.iterdir(), *(tmp_path / name for name in (".", "missing", "file/below", "zero\0", "long" * 100))]
    assert list(map(getattr(file_types, method), paths)) == list(map(getattr(Path, method), paths))


@pytest.mark.parametrize("method", METHODS)
def test_an_error_is_raised(closed, method):
    with pytest.raises(PermissionError):
        getattr(file_types, method)(closed / "personal.hcl")


def test_an_own_policy_that_cannot_be_read_is_not_replaced_by_the_built_in_one(closed):
    with pytest.raises(DeclarationError, match=r"personal.hcl cannot be read \(Permission denied\)"):
        read_template(closed, "personal", "personal.hcl")


def test_a_secret_that_cannot_be_read_is_not_empty(closed):
    with pytest.raises(PermissionError):
        secrets_of(["personal"], f"{closed}/%s.hcl")


@pytest.mark.parametrize(
    ("check", "error"), [(bundle.check_directory, BundleError), (rehearsal_record.check, CeremonyError)]
)
def test_a_file_that_cannot_be_written_is_refused_with_the_reason(closed, check, error):
    with pytest.raises(error, match="Permission denied"):
        check(closed / "below/file")


def hides_errors(node):
    """Whether this is `path.exists()` or `Path.exists`. Django's `filter(...).exists()` is a query."""
    match node:
        case ast.Call(func=ast.Attribute(value=ast.Call(func=ast.Attribute(attr="filter" | "exclude")))):
            return False
        case ast.Call(func=ast.Attribute(attr=name), args=[]) | ast.Attribute(value=ast.Name(id="Path"), attr=name):
            return name in METHODS
    return False


def test_no_code_asks_path_whether_a_file_exists():
    """ruff's rules PTH keep out the functions of `os.path`, which hide errors too."""
    found = [
        f"{file.relative_to(ROOT)}:{node.lineno}"
        for file in project_files("plugins/*.py", "roles/*.py")
        if any(f".{method}" in file.read_text() for method in METHODS)
        for node in ast.walk(ast.parse(file.read_text()))
        if hides_errors(node)
    ]
    assert not found, "These hide errors such as 'Permission denied'. Use plugins/module_utils/common/file_types.py."
