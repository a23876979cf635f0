"""Tests share their helpers only through the package testkit."""

import ast
import functools
import re
import runpy

from testkit.paths import ROOT
from testkit.project_files import project_files

# These scripts run only in the commit whose samples they wrote.
SAMPLES = "tests/samples/"


def files_in(*folders):
    names = [str(file.relative_to(ROOT)) for file in project_files(*(f"{folder}/*.py" for folder in folders))]
    assert names
    return [name for name in names if not name.startswith(SAMPLES)]


@functools.cache
def imports_of(file):
    """Return the modules that a file imports. For `from a import b`, these are `a`, and `a.b` if that is a file."""
    found = set()
    for node in ast.walk(ast.parse((ROOT / file).read_text())):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            package = file.split("/")[: -node.level] if node.level else []
            module = ".".join(filter(None, [*package, node.module]))
            members = [f"{module}.{alias.name}" for alias in node.names]
            found |= {module, *(member for member in members if (ROOT / file_of(member)).exists())}
    return found


def file_of(module):
    return module.replace(".", "/") + ".py"


def imports_that_match(pattern, files):
    return sorted((file, module) for file in files for module in imports_of(file) if re.search(pattern, module))


def test_no_file_imports_a_test_module_or_a_conftest():
    assert imports_that_match(r"(^|\.)(test_\w+|conftest)$", files_in("tests", "molecule")) == []


def test_only_the_tests_import_from_tests_and_nothing_imports_a_scenario():
    others = files_in("testkit", "molecule", "bench", "demo", "docs")

    assert imports_that_match(r"^(tests|molecule|shared)(\.|$)", others) == []


def test_testkit_has_no_tests():
    assert project_files(":(glob)testkit/**/test_*.py", ":(glob)testkit/**/conftest.py") == []


def test_the_scripts_for_hosts_need_no_other_file_of_testkit():
    assert imports_that_match(r"^testkit\b", files_in("testkit/on_hosts")) == []


def test_a_change_of_a_helper_repeats_the_scenarios_that_import_it():
    """`make test-full` skips a scenario that has passed with the same inputs."""
    is_input = runpy.run_path(str(ROOT / ".ci/parts.py"))["is_input"]
    used = files_in("molecule")
    for file in used:  # which grows by the helpers that these files import
        helpers = {file_of(module) for module in imports_of(file) if module.startswith("testkit.")}
        used += [helper for helper in sorted(helpers) if helper not in used and (ROOT / helper).exists()]

    assert [file for file in used if file.startswith("testkit/") and not is_input(file, "cluster")] == []
