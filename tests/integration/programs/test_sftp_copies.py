"""Copies of backups on an SFTP server, which is `rclone serve`: its host key, and the folder that they go to."""

import getpass
import json
import os
import re
import subprocess
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.filter import rclone
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import copies
from tests.integration.servers import LOOPBACK, free_ports, wait_for
from tests.integration.test_unreachable_hosts import play, step  # noqa: F401 - a fixture
from tests.system_programs import need


@pytest.fixture
def server(tmp_path, monkeypatch):
    """Starts the server, and returns the operator's rclone.conf for it. The default file of host keys is empty."""
    need("rclone")
    need("ssh")  # its package also has ssh-keygen and ssh-keyscan
    monkeypatch.delenv("AWS_CA_BUNDLE", raising=False)  # Debian's rclone does not support it
    monkeypatch.setenv("RCLONE_LOW_LEVEL_RETRIES", "1")
    monkeypatch.setattr(rclone, "KNOWN_HOSTS", str(tmp_path / "known_hosts"))
    (tmp_path / "known_hosts").touch()
    (tmp_path / "remote").mkdir()
    (port,), log = free_ports(1), tmp_path / "log"
    subprocess.run(["ssh-keygen", "-q", "-N", "", "-t", "ed25519", "-f", tmp_path / "key"], check=True)
    (tmp_path / "own_hosts").write_text(f"[{LOOPBACK}]:{port} {(tmp_path / 'key.pub').read_text()}")
    password = subprocess.check_output(["rclone", "obscure", "x"], text=True)
    command = f"rclone serve sftp remote --config none --addr {LOOPBACK}:{port} --user egi --pass x --key key"
    with log.open("w") as file, subprocess.Popen(command.split(), cwd=tmp_path, stderr=file) as process:
        try:
            wait_for(lambda: "listening" in log.read_text(), 60)
            yield f"[sftp]\ntype = sftp\nhost = {LOOPBACK}\nport = {port}\nuser = egi\npass = {password}shell_type = none\n"
        finally:
            process.kill()


def copy(directory, copy_to, host="ifca"):
    (directory / "1.backup").write_text("backup")
    settings = SimpleNamespace(copy_to=copy_to, host=host, directory=directory, storage=directory)
    return copies._copy(settings, SimpleNamespace(name="1.backup"), 120)


@pytest.mark.long
@pytest.mark.parametrize(("own_file", "copied"), [(None, False), ("", False), ("own_hosts", True)])
def test_a_copy_goes_only_to_a_server_whose_host_key_is_known(server, tmp_path, own_file, copied):
    line = "" if own_file is None else f"known_hosts_file = {own_file and tmp_path / own_file}\n"
    (tmp_path / "rclone.conf").write_text(rclone.rclone_config(f"{server}{line}\n[disk]\ntype = local")["text"])

    problem = copy(tmp_path, "sftp:")

    assert ("key is unknown" not in problem, (tmp_path / "remote/ifca/1.backup").exists()) == (copied, copied), problem


@pytest.mark.long
@pytest.mark.skipif(os.geteuid() != 0, reason="the role uses runuser")
def test_a_deployment_fails_at_its_end_with_the_command_that_adds_the_host_key(server, tmp_path, play):  # noqa: F811
    config = rclone.rclone_config(server)
    (tmp_path / "rclone.conf").write_text(config["text"])
    check = {"include_role": {"name": "egi.secrets.backup", "tasks_from": "check-host-keys"}}
    check["vars"] = {"__backup_rclone": {"user": getpass.getuser(), "file": f"{tmp_path}/rclone.conf"} | config}
    tasks = [check, {"debug": {"msg": "The next role runs"}}, step("fail-at-end")]
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "two", "gather_facts": False, "tasks": tasks}]))

    code, output = play("play.json")

    assert (code, "The next role runs" in output) == (2, True), output
    subprocess.run(["bash", "-ec", re.search("`(ssh-keyscan .*?)`", output)[1]], check=True)
    assert (play("play.json")[0], copy(tmp_path, "sftp:")) == (0, "")


def test_other_remotes_stay_as_they_are():
    text = "# copies\n[s3]\ntype = s3\nsecret_access_key = type = sftp"

    assert rclone.rclone_config(text) == {"text": text, "sftp": []}


@pytest.mark.long
@pytest.mark.parametrize("copy_to", ["disk:", "disk:.", "disk:./"])
def test_a_remote_without_a_folder_does_not_mean_the_root_directory(tmp_path, monkeypatch, copy_to):
    need("rclone")
    monkeypatch.chdir(tmp_path)
    (tmp_path / "rclone.conf").write_text("[disk]\ntype = local\n")
    host = str(tmp_path.relative_to("/") / "ifca")  # a copy below the root directory would stay in tmp_path too

    assert copy(tmp_path, copy_to, host) == ""
    assert (tmp_path / host / "1.backup").exists()
