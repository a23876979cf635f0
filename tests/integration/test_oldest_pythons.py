"""Runs the unit tests of the hosts' code, and of the client, with their oldest Pythons and without Ansible."""

import os
import subprocess

import pytest

from testkit.paths import ROOT
from testkit.project_files import project_files
from testkit.system_programs import need_python

HOSTS = "tests/unit/module_utils"
# These tests also call the controller's code or tools, so they run only with its Python.
WITH_CONTROLLER = (
    "health/",
    "node/test_audit_log.py",
    "programs/backup/test_five_years.py",
    "programs/endpoint_failover/test_aliases.py",
    "test_values.py",
)
CLIENT_WITH_CONTROLLER = ("test_client_layers.py", "test_client_nodes.py")
# The heartbeat runs all health checks on a node.
HEARTBEAT = f"{HOSTS}/health/test_heartbeat.py"
SIMULATIONS = ("budgets/test_budgets.py", "programs/endpoint_failover/simulation/")  # too slow to run twice in CI
IMPORT_ALL = "import importlib, sys; [importlib.import_module(name) for name in sys.argv[1:]]"


def run(version, *arguments):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    environment["PYTHONPATH"] = str(ROOT / "collections")
    command = [need_python(version), *arguments]
    result = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    if result.returncode:
        pytest.fail(f"With Python {version}:\n{result.stdout}{result.stderr}", pytrace=False)


def run_tests(version, *arguments):
    run(version, "-m", "pytest", "--quiet", "-p", "no:cacheprovider", "-m", "not long", *arguments)


def test_python_3_11_imports_all_code_of_the_hosts():
    files = [file.relative_to(ROOT) for file in project_files("plugins/module_utils/*.py") if not file.stem.startswith("__")]
    names = [".".join(("ansible_collections.egi.secrets", *file.with_suffix("").parts)) for file in files]

    run("3.11", "-c", IMPORT_ALL, *names)


def test_the_unit_tests_of_the_hosts_pass_with_python_3_11():
    files = [str(file.relative_to(ROOT)) for file in project_files(f":(glob){HOSTS}/**/test_*.py")]
    chosen = [file for file in files if not file.removeprefix(f"{HOSTS}/").startswith((*WITH_CONTROLLER, *SIMULATIONS))]

    run_tests("3.11", *chosen, HEARTBEAT, "--deselect", f"{HEARTBEAT}::test_hold_without_an_end")


@pytest.mark.long
def test_the_simulations_pass_with_python_3_11():
    run_tests("3.11", *(f"{HOSTS}/{name}" for name in SIMULATIONS))


@pytest.mark.long
def test_the_unit_tests_of_the_client_pass_with_python_3_9():
    files = project_files("tests/unit/test_client_*.py")

    run_tests("3.9", *(file for file in files if file.name not in CLIENT_WITH_CONTROLLER))
