"""The SFTP recipe of docs/backup.md against OpenSSH's sshd, and the test upload of a deployment."""

import grp
import json
import os
import shutil
import socket
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.egi.secrets.plugins.filter import rclone as rclone_filter
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import rclone
from testkit.local.playbooks.unreachable_hosts import END_RUN, play
from testkit.local.servers import LOOPBACK
from testkit.manual import Page, filled_in
from testkit.paths import ROOT
from testkit.stand_ins.sshd import ACCOUNT, Sshd, give_away, sshd
from testkit.system_programs import need

__all__ = ["play"]  # fixture

PAGE = Page("docs/backup.md").section("SFTP")
ROLE = ROOT / "roles/backup"
# The real program, with its directories in the test's, and without root.
COMMAND = """#!{python}
import os, sys
from pathlib import Path
sys.path.insert(0, "{collections}")
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import main
main.STATE = Path("{directory}")
settings = main.settings.load(main.STATE)
main.settings.load = lambda: settings
os.setuid({uid})
sys.exit(main.main())
"""


@pytest.fixture(autouse=True)
def real_rclone(request, monkeypatch):
    monkeypatch.setenv("PATH", str(need(getattr(request, "param", "rclone")).parent), prepend=os.pathsep)
    monkeypatch.delenv("AWS_CA_BUNDLE", raising=False)  # Debian's rclone does not support it


@dataclass
class Host:
    """The host that makes the copies. Its files are in `directory`."""

    server: Sshd

    def __post_init__(self):
        self.directory = self.server.directory / "host"
        self.directory.mkdir()
        give_away(self.directory)
        self.known_hosts = self.directory / "ssh_known_hosts"
        self.key = (self.server.directory / "client").read_text()
        shutil.copy(self.server.directory / "ca.pub", self.directory / "storage-ca.pub")

    def paste(self, recipe, values):
        """Run a block of the page in a shell whose umask is that of a hardened host. Return its exit code."""
        command = ["bash", "-c", filled_in(recipe, values | {"~": self.directory})]
        return subprocess.run(command, umask=0o077, check=False).returncode

    def add_keys(self):
        return self.paste(PAGE.block("mktemp"), {"/etc/ssh/ssh_known_hosts": self.known_hosts})

    def trust_host_keys(self):
        assert self.paste(PAGE.block("ssh-keyscan"), {"storage.example.org": f"-p {self.server.port} {LOOPBACK}"}) == 0
        assert self.add_keys() == 0

    def trust_ca(self):
        assert self.paste(PAGE.block("@cert-authority"), {"storage.example.org": f"[{LOOPBACK}]:{self.server.port}"}) == 0
        assert self.add_keys() == 0

    def variables(self):
        own = f"{LOOPBACK}\n  port = {self.server.port}\n  known_hosts_file = {self.known_hosts}"
        return PAGE.block("backup_copy_to", {"storage.example.org": own, "egi-backups": ACCOUNT.pw_name})

    def remote(self, destination="sftp:"):
        """Return the remote of the page, without Ansible."""
        text = yaml.safe_load(self.variables())["backup_rclone_config"]
        config = self.directory / "rclone.conf"
        config.write_text(text[: text.index("{{")] + json.dumps(self.key)[1:-1] + text[text.index("}}") + 2 :])
        return rclone.Remote(config, destination, self.directory / "upload-worked")


@pytest.fixture
def host(request):
    with sshd(certificate=getattr(request, "param", False)) as server:
        yield Host(server)


@pytest.fixture
def deploy(host, play, tmp_path):
    """Runs the role's tasks that validate, write and test the settings of the copy. The private key is encrypted."""
    tasks = {task["name"]: task for task in yaml.safe_load((ROLE / "tasks/deploy.yml").read_text())}
    files = tasks["Write the cluster's CA, the other hosts' keys and the settings"]["vars"]["__backup_keys_and_settings"]
    (config,) = (file | {"group": grp.getgrgid(os.getgid()).gr_name} for file in files if "rclone" in file["path"])
    test = tasks["Test the copy to S3 or SFTP"]
    test["include_role"] = {"name": "egi.secrets.backup", "tasks_from": test.pop("ansible.builtin.include_tasks")}
    steps = [yaml.safe_load((ROLE / "tasks/preflight.yml").read_text())[0], {"egi.secrets.host_files": {"files": [config]}}]
    steps += [test, {"debug": {"msg": "The next role runs"}}, END_RUN]
    own = {"__backup_config_dir": str(host.directory), "__backup_user": ACCOUNT.pw_name}
    own |= {"backup_address": LOOPBACK, "backup_source_addresses": [LOOPBACK]}
    (tmp_path / "inventory/group_vars").mkdir()
    shutil.copy(ROLE / "defaults/main.yml", tmp_path / "inventory/group_vars/all.yml")
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    plays = [{"hosts": "two", "gather_facts": False, "vars": own, "environment": environment, "tasks": steps}]
    (tmp_path / "play.json").write_text(json.dumps(plays))

    settings = {"host": "two", "copy_to": yaml.safe_load(host.variables())["backup_copy_to"]}
    settings |= dict.fromkeys(("binary", "bundles", "storage"), "unused")
    settings |= dict.fromkeys(("interval", "limit", "hourly", "daily", "monthly"), 1)
    (host.directory / "settings.json").write_text(json.dumps(settings))
    places = {"python": sys.executable, "collections": ROOT / "collections", "directory": host.directory}
    (tmp_path / "secrets-backup").write_text(COMMAND.format(**places, uid=ACCOUNT.pw_uid))
    (tmp_path / "secrets-backup").chmod(0o755)

    (tmp_path / "password").write_text("made for the test")
    encrypted = VaultLib().encrypt(host.key, VaultSecret(b"made for the test")).decode()
    (tmp_path / "inventory/host_vars").mkdir()

    def run(variables, *arguments):
        key = "backup_sftp_key: !vault |\n" + "".join(f"  {line}\n" for line in encrypted.splitlines())
        (tmp_path / "inventory/host_vars/two.yml").write_text(variables + key)
        return play("play.json", "--vault-password-file=password", "-v", "--diff", *arguments)

    return run


@pytest.mark.long
@pytest.mark.parametrize(("host", "trust"), [(False, Host.trust_host_keys), (True, Host.trust_ca)], indirect=["host"])
@pytest.mark.parametrize("real_rclone", ["rclone", "new-rclone"], indirect=True)
def test_the_recipe_makes_a_copy(host, deploy, trust):
    host.known_hosts.write_text("# created by root with umask 077, and without a final line break")
    host.known_hosts.chmod(0o600)
    trust(host)

    code, output = deploy(host.variables())

    assert (code, [str(Path(name).parent) for name in host.server.uploads()]) == (0, ["egi-secrets-backups/two"]), output
    assert "counts as write-only" in output.partition("Show the result of the test")[2]
    assert host.known_hosts.stat().st_mode & 0o777 == 0o644


@pytest.mark.long
def test_a_key_with_line_breaks_fails_the_run_at_its_end_and_is_not_shown(host, deploy):
    host.trust_host_keys()
    variables = host.variables().replace("(backup_sftp_key | to_json)[1:-1]", r"backup_sftp_key | replace('\n', '\\n')")

    code, output = deploy(variables)

    assert (code, "The next role runs" in output) == (2, True), output
    assert "two cannot copy to sftp:egi-secrets-backups: could not parse line: ***." in output
    assert [line for line in host.key.splitlines() if line in output] == []


@pytest.mark.long
def test_check_mode_uploads_nothing(host, deploy):
    host.trust_host_keys()
    host.remote()
    give_away(host.directory)

    code, output = deploy(host.variables(), "--check")

    assert (code, host.server.uploads()) == (0, []), output


def test_the_known_hosts_stay_if_the_server_has_sent_no_keys(host):
    host.trust_host_keys()
    before = host.known_hosts.read_text()

    assert host.paste(PAGE.block("ssh-keyscan"), {"storage.example.org": f"-t rsa -p {host.server.port} {LOOPBACK}"}) != 0
    assert host.add_keys() != 0
    assert [file.read_text() for file in host.directory.glob("ssh_known_hosts*")] == [before]


@pytest.mark.parametrize(
    ("host", "spoil", "error"),
    [
        (False, lambda _: "", "key is unknown"),
        (False, lambda keys: "".join(line for line in keys.splitlines(True) if "ed25519" in line), "key mismatch"),
        (False, lambda keys: f"{keys}malformed\n", "ssh_known_hosts:3:"),
        (True, lambda keys: keys, "no authorities for hostname"),
    ],
    indirect=["host"],
)
def test_a_server_that_is_not_trusted_gets_nothing_and_the_page_explains_the_error(host, spoil, error):
    host.trust_host_keys()
    host.known_hosts.write_text(spoil(host.known_hosts.read_text()))

    with pytest.raises(rclone.RcloneError, match=error):
        host.remote().test()

    assert host.server.uploads() == []
    assert f"`{error.replace('3', '<number>')}`" in Page("docs/backup.md").section("If the upload fails").text


def test_the_upload_is_tested_until_it_has_worked_with_these_settings(host):
    remote = host.remote()
    for _ in range(2):
        with pytest.raises(rclone.RcloneError, match="ssh_known_hosts: no such file or directory"):
            remote.test()
    host.trust_host_keys()
    assert remote.test().startswith(f"Uploaded sftp:{host.server.uploads()[0]}. The storage refuses to read it back")

    host.known_hosts.write_text("")
    assert remote.test() == "", "a later failure is for the status"
    with pytest.raises(rclone.RcloneError, match="key is unknown"):
        host.remote("sftp:other").test()
    remote.config.write_text(remote.config.read_text() + "set_modtime = false\n")
    with pytest.raises(rclone.RcloneError, match="key is unknown"):
        remote.test()


def test_a_server_that_hangs_ends_the_test(tmp_path, monkeypatch):
    monkeypatch.setattr(rclone, "TEST_TIME_LIMIT", 1)
    with socket.create_server((LOOPBACK, 0)) as silent:
        config = f"[s3]\ntype = s3\nprovider = Other\nendpoint = http://{LOOPBACK}:{silent.getsockname()[1]}\n"
        (tmp_path / "rclone.conf").write_text(f"{config}access_key_id = egi\nsecret_access_key = x\n")

        with pytest.raises(rclone.RcloneError, match="did not finish within 1 s"):
            rclone.Remote(tmp_path / "rclone.conf", "s3:backups", tmp_path / "record").test()


@pytest.mark.parametrize(
    "line",
    ["hunter2", "pass hunter2", "= hunter2", '"hunter2 = 1', "set_modtime = hunter2", 'idle_timeout = a"b\\hunter2hunter2'],
)
def test_an_error_quotes_no_line_of_the_configuration(host, line):
    remote = host.remote()
    remote.config.write_text(f"{remote.config.read_text()}{line}\n")

    with pytest.raises(rclone.RcloneError, match=r"\*\*\*") as error:
        remote.test()

    assert "hunter2" not in str(error.value)


@pytest.mark.parametrize(
    ("line", "added"), [("", True), ("known_hosts_file =\n", True), ("known_hosts_file = /own\n", False)]
)
def test_each_sftp_remote_checks_the_host_key(line, added):
    sftp, other = f"[sftp]\ntype = sftp\n{line}", "[s3]\ntype = s3\nsecret_access_key = type = sftp"

    assert (
        rclone_filter.rclone_config(sftp + other) == sftp + added * "known_hosts_file = /etc/ssh/ssh_known_hosts\n" + other
    )


@pytest.mark.parametrize("destination", ["disk:", "disk:.", "disk:./"])
def test_a_remote_without_a_folder_does_not_mean_the_root_directory(tmp_path, monkeypatch, destination):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "rclone.conf").write_text("[disk]\ntype = local\n")
    folder = f"{tmp_path.relative_to('/')}/ifca/"  # a copy below the root directory would stay in tmp_path too

    rclone.Remote(tmp_path / "rclone.conf", destination, tmp_path / "record").test(folder)

    assert len(list((tmp_path / folder).iterdir())) == 1
