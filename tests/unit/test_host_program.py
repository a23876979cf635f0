"""The role host_program: the files of each program, and the launcher with the settings of each role."""

import os
import subprocess
import sys
from pathlib import Path

import dns
import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from testkit.installed_programs import install_program
from testkit.paths import ROOT

ROLE = ROOT / "roles/host_program"
PROGRAMS = sorted(file.parent.name for file in ROOT.glob("plugins/module_utils/programs/*/main.py"))


def script(file, text):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)
    file.chmod(0o755)
    return file


def output(command, **options):
    result = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    return (result.stdout or result.stderr).strip()


@pytest.mark.parametrize("program", PROGRAMS)
def test_an_installed_program_includes_all_modules_that_it_imports(tmp_path, program):
    install_program(program, tmp_path / "library")
    (tmp_path / "library/dns").symlink_to(Path(dns.__file__).parent)
    folder = ROOT / "plugins/module_utils/programs" / program
    modules = {".".join(file.relative_to(folder).with_suffix("").parts) for file in folder.rglob("[a-z]*.py")}
    modules -= {"main", "wake"}  # the first is installed as __main__; only the module host_report uses the second
    imports = "; ".join(f"import secrets_node.programs.{program}.{module}" for module in ["__main__", *modules])

    assert output([sys.executable, "-BSE", "-c", imports], cwd=tmp_path / "library") == ""


def test_only_the_code_of_other_releases_is_deleted(tmp_path):
    for name in ("new/a.py", "new/a.py.py", "old/a.py", "old/__pycache__/a.pyc", "settings.json"):
        script(tmp_path / name, "")
    command = [ROLE / "files/compile", sys.executable, tmp_path, tmp_path / "new/a.py"]

    assert [output(command).count("removed") for _ in range(2)] == [2, 0]
    compiled = f"a.{sys.implementation.cache_tag}.pyc"
    assert {path.name for path in tmp_path.rglob("*")} == {"new", "a.py", "__pycache__", compiled, "settings.json"}


@pytest.fixture
def launch(tmp_path):
    """Return a function that runs a role's launcher through a symlink.

    Python, runuser and systemctl are replaced by stubs that print their arguments.
    """

    def run(role, *arguments, uid=0, python="python", **environment):
        for name in ("runuser", "systemctl", "python"):
            script(tmp_path / "bin" / name, f'#!/bin/sh\nIFS="|"\necho "{name}|$*"\n')
        script(tmp_path / "bin/id", f"#!/bin/sh\necho {uid}\n")
        loader = DataLoader()
        role_variables = loader.load_from_file(str(ROOT / "roles" / role / "vars/main.yml"), trusted_as_template=True)
        role_variables |= {"ansible_managed": "", "ansible_facts": {"egi_secrets_python": python}}
        templar = Templar(loader, variables=role_variables | {"__host_program_spec": role_variables[f"__{role}_program"]})
        settings = templar.template(trust_as_template((ROLE / "templates/launcher.conf.j2").read_text()))
        script(tmp_path / "lib/command/launcher.conf", settings)
        text = (ROLE / "files/launcher").read_text().replace("/usr/local", str(tmp_path)).replace("/usr/sbin/", "")
        (tmp_path / "link").symlink_to(script(tmp_path / "bin/command", text))
        return output(
            ["./link", *arguments], cwd=tmp_path, env={"PATH": f"{tmp_path}/bin:{os.environ['PATH']}", **environment}
        )

    return run


@pytest.mark.parametrize(
    ("role", "command_line", "expected"),
    [
        ("team_secrets", "", "runuser -u team-watch -g team-watch -G adm -- ./link"),
        ("backup", "keys a --create", "runuser -u secrets-backup -- ./link keys a --create"),
        ("backup", "run", "systemctl start secrets-backup.service"),
        ("auto_unseal", "serve", "runuser -u _tang -- ./link serve"),
        ("auto_unseal", "hold", "python"),
        ("migration", "watch file 0", "systemctl start secrets-migration-uses.service"),
        ("migration", "key", "python"),
        ("team_host", "run", "python"),
    ],
)
def test_the_launcher_selects_the_user_when_root_runs_a_command(launch, role, command_line, expected):
    assert launch(role, *command_line.split()).startswith(expected.replace(" ", "|"))


def test_arguments_are_passed_unchanged_when_the_service_user_runs_the_command(launch):
    assert launch("team_secrets", "a b", "*", "", uid=999).endswith("programs.teams|--settings|/etc/team-watch|watch|a b|*|")


def test_a_file_with_the_name_of_the_program_is_not_run(launch, tmp_path):
    script(tmp_path / "secrets_node.py", "print('of the working directory')")
    script(tmp_path / "lib/command/secrets_node/programs/backup.py", "print('ours')")

    assert launch("backup", "run", uid=999, python=sys.executable, PYTHONPATH=".", PYTHONHOME="/missing") == "ours"
