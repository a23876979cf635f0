"""Commands on hosts never import Python modules from the working directory, and service commands do not run as root."""

import os
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from testkit.paths import ROOT

INTERPRETER = r"egi_secrets_python|ansible_playbook_python|sys\.executable|__dyndns_server_manage|\bpython[\d.]*"
# With -m, -c and standard input, Python searches the working directory first. -P and -I prevent that.
CALL = re.compile(rf"(?:{INTERPRETER})((?: -[A-Za-z]+)*?) (?:-([A-Za-z]*)[mc]|-|<+\w*)(?= |$)")


def unsafe_calls(text: str) -> list[str]:
    """Return the calls of Python in shell, YAML or Python text that import from the working directory."""
    text = re.sub(r"(?m)^\s*(#.*|- )|\| quote", " ", text)
    words = " ".join(re.sub(r"""["',\[\]{}+\\]""", " ", text).split())
    return [call[0] for call in CALL.finditer(words) if not {"P", "I"} & set(call[1] + (call[2] or ""))]


def unsafe_files(files: Iterable[Path]) -> dict[str, list[str]]:
    return {str(file.relative_to(ROOT)): calls for file in files if (calls := unsafe_calls(file.read_text()))}


@pytest.mark.parametrize(
    ("text", "safe"),
    [
        ("exec {{ ansible_facts.egi_secrets_python | quote }} -m backup", False),
        ("ExecStart=/usr/bin/python3 -B -m backup", False),
        ("* * * * * root python3.11 -Bc 'import json'", False),
        ('argv:\n  - "{{ ansible_facts.egi_secrets_python }}"\n  - -c\n  - import json', False),
        ('argv: ["{{ ansible_facts.egi_secrets_python }}", "-", name]', False),
        ("python3 <<END", False),
        ('"$python" \\\n  -m pip', False),
        ("python3 -m backup -P", False),
        ("python3 -BP -m backup", True),
        ("python3 -Ic 'import json'", True),
        ("python3 /usr/local/lib/program.py", True),
    ],
)
def test_an_unsafe_call_is_recognised(text: str, safe: bool) -> None:
    assert (unsafe_calls(text) == []) is safe


def test_nothing_imports_python_from_the_working_directory() -> None:
    files = [
        file
        for folder in ("roles", "playbooks", "plugins", "files", "client")
        for file in (ROOT / folder).rglob("*")
        if file.is_file() and file.suffix in ("", ".j2", ".yml", ".py", ".sh") and ROOT / "playbooks/lab" not in file.parents
    ]
    assert unsafe_files(files) == {
        # This is only advice for users, and is never executed.
        "plugins/module_utils/errors.py": ["sys.executable -m"],
        "plugins/module_utils/programs/node_check/main.py": ["python3 -m"],
    }


def test_gunicorn_starts_in_a_root_owned_directory() -> None:
    """Gunicorn adds its working directory to sys.path, even with -P."""
    units = [text for file in ROOT.glob("roles/*/templates/*.j2") if "bin/gunicorn" in (text := file.read_text())]
    assert {"\nWorkingDirectory=/usr/local/lib/" in unit for unit in units} == {True}


class Host:
    """Renders a launcher. Its Python, and each command that would change this machine, only prints its arguments."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        (directory / "bin").mkdir()
        for name in ("runuser", "systemctl", "python", "pg_dump"):
            self.script(f"bin/{name}", f'#!/bin/sh\necho {name} "$@"\nexit 7\n')
        self.script("bin/id", '#!/bin/sh\nif [ "$1" = -u ]; then echo "$AS_UID"; else echo "uid-$AS_UID"; fi\n')

    def script(self, name: str, text: str) -> Path:
        file = self.directory / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)
        return file

    def run(self, launcher: str, *arguments: str, uid: int, **variables: object) -> str:
        source, loader = ROOT / "roles" / launcher, DataLoader()
        role_variables = {
            **loader.load_from_file(str(source.parents[1] / "vars/main.yml"), trusted_as_template=True),
            "ansible_managed": "Ansible",
            "ansible_facts": {"egi_secrets_python": str(self.directory / "bin/python")},
            **variables,
        }
        text = Templar(loader, variables=role_variables).template(trust_as_template(source.read_text()))
        text = re.sub(r"/usr/sbin/(?=runuser)|/opt/dyndns/current/bin/", "", text)
        text = text.replace("/etc/dyndns/dump.conf", os.devnull)
        self.script("command", text.replace("/var/backups/dyndns", str(self.directory)))
        environment = {"PATH": f"{self.directory}/bin:{os.environ['PATH']}", "AS_UID": str(uid), "PYTHONPATH": ":/own"}
        result = subprocess.run(
            ["./command", *arguments], cwd=self.directory, env=environment, capture_output=True, text=True, check=False
        )
        return (result.stdout or result.stderr).strip()


@pytest.fixture
def host(tmp_path: Path) -> Host:
    return Host(tmp_path)


AS_ROOT = [
    ("dyndns_server/files/dyndns-dump", "", "runuser -u dyndns -- ./command"),
]
USERS_DNS = [
    ("user_dns/files/user-dns-status", "", "runuser -u dyndns -- ./command"),
    ("user_dns/files/user-dns", "repair", "runuser -u dyndns -- ./command repair"),
    ("user_dns/files/user-dns-dump", "--local", "runuser -u dyndns -- ./command --local"),
]


@pytest.mark.parametrize(("launcher", "command_line", "expected"), AS_ROOT + USERS_DNS)
def test_root_does_not_run_the_command_of_a_service_itself(
    host: Host, launcher: str, command_line: str, expected: str
) -> None:
    assert host.run(launcher, *command_line.split(), uid=0).startswith(expected)


@pytest.mark.parametrize(("launcher", "command_line"), [each[:2] for each in AS_ROOT])
def test_the_user_of_the_service_runs_the_command(host: Host, launcher: str, command_line: str) -> None:
    assert host.run(launcher, *command_line.split(), uid=999).startswith(("python ", "pg_dump "))
