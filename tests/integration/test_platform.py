"""The check of a host's platform, in a real run."""

from testkit.local.playbooks.brief_output import ansible_playbook, write_playbook


def test_an_unreachable_host_is_neither_failed_nor_skipped(tmp_path):
    """From ansible-core 2.23 on, an action that returns `skipped` causes a warning."""
    ssh = tmp_path / "ssh"
    ssh.write_text("#!/bin/sh\necho 'ssh: No route to host' >&2\nexit 255\n")
    ssh.chmod(0o755)
    away = {"ansible_connection": "ssh", "ansible_ssh_executable": str(ssh), "ansible_ssh_retries": 0}
    tasks = [
        {"egi.secrets.platform": {}, "vars": away, "register": "result", "any_errors_fatal": True},
        {"ansible.builtin.assert": {"that": ["result is not skipped", "'No route to host' in result.msg"]}},
    ]

    result = ansible_playbook(write_playbook(tmp_path, tasks))

    assert result.returncode == 0, result.stdout
