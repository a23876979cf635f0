"""A team migrates from `pass`, and follows docs/teams.md on Debian 12 and 13. Then a member and the team leave."""

import itertools
import json
import re
from pathlib import Path

import pytest

from testkit.lab.alerts import Alerts
from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, Run, leaks
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.waiting import wait_for

HOSTS = {"vm": "12", "vm-job": "13"}
INVENTORY = ("-i", str(Path(__file__).parents[1] / "inventory/teams.yml"))
NODE = "vault-infn"
PAGE = Page("docs/teams.md")
RPM_SPEC = "Name: hello\nVersion: 1.0\nRelease: 1\nSummary: Hello\nLicense: MIT\nBuildArch: noarch\n%description\n%files\n"
each_host = pytest.mark.parametrize("host", HOSTS)


def play(lab: Lab, playbook: str, *arguments: str) -> Run:
    return lab.play(playbook, *INVENTORY, *arguments, jwt=Checkin(lab).token("alice"))


@pytest.fixture(scope="module", autouse=True)
def deployed(lab: Lab) -> list[Run]:
    runs = [play(lab, "deploy/config.yml")]
    play(lab, "deploy/teams.yml", "--check")  # on new hosts
    return runs + [play(lab, f"deploy/{name}.yml") for name in ("teams", "monitoring")]


def shell(lab: Lab, name: str, command: str, host: str = "vm", *, check: bool = True) -> str:
    """Log in as docs/teams.md describes, and run a command. Return its standard output and standard error."""
    script = f"""
        export BAO_ADDR=https://{NODE}.lab.test:8200 BAO_CACERT=/etc/team-host/ca.crt
        export BAO_TOKEN=$(printf %s {Checkin(lab).token(name)} | bao write -field=token auth/team/login role={name} jwt=-)
        set -e; mkdir -p /srv/{name}; cd /srv/{name}
        {{ {command}
        }} 2>&1 < /dev/null"""
    return lab.ssh(host, "bash", stdin=script, check=check)


def token(lab: Lab, name: str) -> str:
    login = {"jwt": Checkin(lab).token(name), "role": name}
    return str(lab.api(NODE, "POST", "auth/team/login", login).body["auth"]["client_token"])


def stored(lab: Lab, login: str, host: str, version: int = 0) -> str:
    return str(
        lab.api(NODE, "GET", f"teams/data/infra/root/{host}?version={version}", token=login).body["data"]["data"]["password"]
    )


def logs_in(lab: Lab, host: str, password: str) -> bool:
    return lab.ssh(host, "runuser -u debian -- su root -c 'id -u'", stdin=f"{password}\n", check=False).strip() == "0"


def watch_now(lab: Lab) -> None:
    for node in lab.nodes:
        lab.ssh(node, "team-watch --now")


def start(lab: Lab, name: str, command: str, host: str = "vm") -> str:
    """Start a command that waits for an approval, and return the accessor. It writes the files `out`, `said` and `code`."""
    waiting = f"rm -f out said code; setsid --fork bash -c '{command} > out 2> said; echo $? > code' > /dev/null 2>&1"
    output = shell(lab, name, f"{waiting}\n timeout 60 sh -c 'until grep -s approve said; do sleep 0.2; done'", host)
    return output.split()[-1]


def finished(lab: Lab, name: str, host: str = "vm") -> str:
    return shell(lab, name, "timeout 120 sh -c 'until [ -s code ]; do sleep 0.2; done'; grep -qx 0 code; cat out", host)


def test_a_second_run_changes_nothing(lab: Lab) -> None:
    assert {host: lab.ssh(host, "cut -d. -f1 /etc/debian_version").strip() for host in HOSTS} == HOSTS
    assert play(lab, "deploy/config.yml").changes == []
    assert play(lab, "deploy/teams.yml", "--check", "--diff").changes == []
    play(lab, "operate/show_drift.yml")  # it fails if something differs


def test_team_watch_keeps_its_file_owner_and_a_deployment_repairs_a_wrong_one(lab: Lab) -> None:
    foreign = "find /var/lib/team-watch /var/lib/secrets-metrics/teams ! -user team-watch"
    assert lab.ssh(NODE, f"team-watch --now; {foreign}") == ""
    lab.ssh(NODE, "chown root: /var/lib/team-watch/lock /var/lib/team-watch/report.json")
    (change,) = play(lab, "deploy/teams.yml").changes
    assert change.endswith(f"Repair the owner of the user's files: {NODE}")
    assert lab.ssh(NODE, f"systemctl start team-watch && {foreign}") == ""


@each_host
def test_password_rotation_does_not_unlock_a_locked_root_account(lab: Lab, host: str) -> None:
    output = lab.ssh(host, "passwd -ql root; team-host run; passwd -S root; passwd -qu root; team-host run")
    assert ("Root is locked" in output, "root L " in output) == (True, True)


def test_root_logs_in_with_the_password_which_is_rotated_after_it_was_read(lab: Lab, deployed: list[Run]) -> None:
    """Both hosts wait for their timers at the same time."""
    read = {}
    for host in HOSTS:
        lab.ssh(host, "systemctl stop team-host.timer team-host.service")
        password = read[host] = shell(lab, "cleo", f"bao kv get -field=password teams/infra/root/{host}")
        assert (logs_in(lab, host, password), logs_in(lab, host, "wrong")) == (True, False), host
        login = lab.ssh(host, "cat /etc/team-host/secret-id")
        assert (lab.secrets_on_host(host, [password]), leaks(deployed[1].output, [password, login])) == ("", []), host
        lab.ssh(host, "systemctl start team-host.timer")

    for host in HOSTS:
        wait_for(lambda host=host: not logs_in(lab, host, read[host]), 480, f"the timers of the node and of {host}")

        lab.ssh(host, "systemctl stop team-host.timer; flock /var/lib/team-host/lock true")
        assert "because a user has read it" in lab.ssh(host, "journalctl -u team-host")
        assert logs_in(lab, host, stored(lab, token(lab, "ada"), host)), host


@each_host
def test_root_logs_in_after_a_kill_at_each_step_of_a_rotation(lab: Lab, host: str) -> None:
    lab.ssh(host, "systemctl stop team-host.timer team-host.service")
    lab.ssh(host, "cat > /root/kill.py", stdin=(ROOT / "testkit/on_hosts/kill_rotation.py").read_text())
    login, behind = token(lab, "ada"), set()
    for step in itertools.count():
        command = (
            f"PYTHONPATH=/usr/local/lib/team-host python3 /root/kill.py {step} --settings /etc/team-host root-password --now"
        )
        if (code := lab.ssh(host, f"{command} > /dev/null; echo $?").strip()) != "137":
            break
        metadata = lab.api(NODE, "GET", f"teams/metadata/infra/root/{host}", token=login).body["data"]
        versions = range(metadata["current_version"], int(metadata["custom_metadata"]["in_use"]) - 1, -1)
        working = next((each for each in versions if logs_in(lab, host, stored(lab, login, host, each))), None)
        assert working, step
        behind.add(versions[0] - working)
        lab.ssh(host, "systemctl reset-failed team-host; systemctl start team-host")
        assert logs_in(lab, host, stored(lab, login, host)), step
    assert (code, step >= 12, behind) == ("0", True, {0, 1})


@each_host
def test_a_host_installs_a_tls_key_that_members_cannot_read(lab: Lab, host: str) -> None:
    path = f"teams/infra/tls/{host}/web"
    make = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=web"
    make += " -keyout key.pem -out certificate.pem"
    for _ in range(2):
        shell(lab, "ada", f"{make}; bao kv put {path} certificate=@certificate.pem key=@key.pem", host)
        lab.ssh(host, "systemctl reset-failed team-host; systemctl start team-host")
        assert lab.ssh(host, "cmp /srv/ada/key.pem /run/scenario-web/key.pem && echo same") == "same\n"
    assert "permission denied" in shell(lab, "ada", f"bao kv get {path}", check=False)
    assert (
        lab.ssh(host, "runuser -u debian -- cat /etc/team-host/tls/web/key.pem /etc/team-host/secret-id", check=False) == ""
    )


@each_host
def test_the_signature_of_a_200_mb_file_verifies_with_plain_gpg_on_debian_12_and_13(lab: Lab, host: str) -> None:
    certificate = shell(lab, "ada", "team-secrets certify infra/releases 'Releases <r@example.org>' 2> /dev/null", host)
    make = "head -c 200M /dev/zero > release.tar"
    signature = shell(
        lab, "ben", f"{make}; team-gpg -u team:infra/releases --detach-sign --armor -o - release.tar; rm release.tar", host
    )
    for other in HOSTS:
        lab.ssh(
            other,
            "rm -rf /srv/user; install -d -m 700 /srv/user; gpg --homedir /srv/user --no-autostart --import",
            stdin=certificate,
        )
        verify = (
            f"cd /srv/user; cat > release.tar.asc; {make}; gpg --homedir . --verify release.tar.asc 2>&1; rm release.tar"
        )
        assert 'Good signature from "Releases <r@example.org>"' in lab.ssh(other, verify, stdin=signature)


@each_host
def test_an_rpm_package_and_a_debian_upload_are_signed(lab: Lab, host: str) -> None:
    lab.ssh(host, "apt-get install -qq --yes --no-install-recommends rpm devscripts > /dev/null")
    lab.ssh(host, "mkdir -p /srv/ada; cat > /srv/ada/hello.spec", stdin=RPM_SPEC)
    build = "rpmbuild -bb --define '_rpmdir .' hello.spec && mv noarch/*.rpm ."
    shell(lab, "ada", f"{build}; printf 'Format: 1.8\\nSource: hello\\n' > hello_1.0_source.changes", host)

    for recipe in (PAGE.block("team-secrets certify"), PAGE.block("rpmsign"), PAGE.block("debsign")):
        shell(lab, "ada", f"set +e\n{recipe}", host)

    rpm = "rpmkeys --import releases.asc && rpmkeys --checksig hello-1.0-1.noarch.rpm"
    gpg = "export GNUPGHOME=$(mktemp -d); gpg --import releases.asc; gpg --verify hello_1.0_source.changes"
    assert "signatures OK" in shell(lab, "ada", rpm, host)
    assert 'Good signature from "Infra releases' in shell(lab, "ada", gpg, host)


def test_a_secret_is_released_only_after_another_approver_agrees(lab: Lab) -> None:
    noted = "bao kv metadata put -custom-metadata=owner=ada -custom-metadata=rotate_by=2099-01-01 teams/infra/master/cloud"
    shell(lab, "ada", f"printf master-key | bao kv put teams/infra/master/cloud password=-; {noted}")
    accessor = start(lab, "ada", "team-secrets release teams/infra/master/cloud --field password")
    assert "This is your own request" in shell(lab, "ada", f"echo yes | team-secrets approve {accessor}", check=False)
    assert "You are not an approver" in shell(lab, "cleo", f"echo yes | team-secrets approve {accessor}", check=False)
    assert lab.ssh("vm", "cat /srv/ada/out; ls /srv/ada/code", check=False) == ""
    shown = shell(lab, "ben", f"echo yes | team-secrets approve {accessor}", "vm-job")
    assert f"ada ({Checkin(lab).people['ada']}) asks to read teams/infra/master/cloud" in shown
    assert finished(lab, "ada") == "master-key\n"


@each_host
def test_a_backup_is_encrypted_without_a_login_and_decrypted_after_an_approval(lab: Lab, host: str) -> None:
    key = shell(lab, "ada", "team-secrets public-key infra/backups")
    lab.ssh(host, "cat > /srv/key.pem; head -c 100M /dev/zero | team-secrets encrypt /srv/key.pem > /srv/backup", stdin=key)
    accessor = start(lab, "cleo", "{ team-secrets decrypt < /srv/backup | sha256sum; }", host)
    shell(lab, "ben", f"echo yes | team-secrets approve {accessor}")
    assert finished(lab, "cleo", host) == lab.ssh(host, "rm /srv/backup; head -c 100M /dev/zero | sha256sum")


def test_a_pass_store_is_imported_and_its_rotation_deadline_shows_in_status_and_alerts(lab: Lab) -> None:
    lab.ssh("vm", "apt-get install --yes --no-install-recommends pass gnupg")
    output = shell(
        lab,
        "ada",
        """gpg --batch --passphrase '' --quick-gen-key ada@example.org future-default; pass init ada@example.org
        pass generate sponsor/portal > /dev/null
        team-secrets import-pass ~/.password-store teams/infra/portals --owner ada --rotate-by $(date -I -d '3 days')""",
    )
    assert "Compared: all 1 secrets match the store." in output
    password = shell(lab, "cleo", "bao kv get -field=password teams/infra/portals/sponsor/portal")
    assert (password, lab.secrets_on_host("vm", [password])) == (lab.ssh("vm", "pass sponsor/portal").strip(), "")
    watch_now(lab)
    status = lab.run("operate/show_status.yml", *INVENTORY).text
    assert ("ada must rotate teams/infra/portals/sponsor/portal by" in status, "does not watch" in status) == (
        True,
        False,
    ), status
    wait_for(lambda: "SecretsTeamSecretDue" in Alerts(lab).sent(), 240, "the alert")


def test_two_operators_restore_a_secret_that_was_deleted_with_all_its_versions(lab: Lab) -> None:
    path = "teams/infra/portals/lost"
    shell(lab, "ada", f"printf from-the-backup | bao kv put {path} password=-")
    play(lab, "deploy/backup.yml")  # it takes the first backup
    shell(lab, "ada", f"bao kv metadata delete {path}")
    lost, jwt = ("operate/restore_secrets.yml", *INVENTORY, "-e", f"folder={path}"), Checkin(lab).token("alice")
    output = "".join(lab.play(*lost, jwt=jwt, operator=operator).text for operator in ("bob", "alice"))
    assert (f"1 secret of {path} restored" in output, "from-the-backup" in output) == (True, False), output
    assert shell(lab, "ben", f"bao kv get -field=password {path}") == "from-the-backup"


def test_removing_a_team_member_ends_their_access_and_raises_an_alert(lab: Lab) -> None:
    login, subject = token(lab, "cleo"), Checkin(lab).people["cleo"]
    assert not {"SecretsTeamRightsChanged", "SecretsTokenProblem"} & {each.split()[0] for each in Alerts(lab).sent()}

    run = play(lab, "deploy/config.yml", "-e", json.dumps({"scenario_members": ["ada", "ben"]}))

    assert (f"-e person={subject}" in run.text, lab.api(NODE, "LIST", "teams/metadata/infra/", token=login).status) == (
        True,
        403,
    )
    audit = play(lab, "operate/ask_audit.yml", "-e", f"rotate=true path=teams person={subject}")
    assert set(re.findall(r"teams/data/infra/(\S+)", audit.text)) == {"portals/sponsor/portal", "root/vm", "root/vm-job"}
    assert "team_keys/decrypt/infra.backups" in audit.text
    wait_for(lambda: "SecretsTeamRightsChanged" in Alerts(lab).sent(), 240, "the alert, although the playbook held the lock")


def test_removing_all_teams_keeps_their_mount_but_removes_access_and_team_watch(lab: Lab) -> None:
    login = token(lab, "ada")
    runs = [lab.play(f"deploy/{name}.yml", jwt=Checkin(lab).token("alice")) for name in ("config", "teams")]
    assert ("mount:teams" in runs[0].text, lab.api(NODE, "LIST", "teams/metadata/infra/", token=login).status) == (True, 403)
    left = "ls -d /etc/team-watch /var/lib/secrets-metrics/teams /etc/systemd/system/{,*/}team-watch*"
    assert [lab.ssh(node, left, check=False) for node in lab.nodes] == [""] * 3


def test_removing_team_host_keeps_the_tls_keys_unless_wipe_is_set(lab: Lab) -> None:
    remove = ("operate/remove_part.yml", "-e", "part=team_host host=vm")
    keys = "/etc/team-host/tls/web/key.pem"
    left = f"ls -d /usr/local/*/team-host /etc/systemd/system/{{,*/}}team-host* /etc/team-host/secret-id {keys}"
    installed = lab.ssh("vm", left)

    assert "still declares team_host" in lab.run(*remove, *INVENTORY).text
    lab.play(*remove, "--check")
    assert lab.ssh("vm", left) == installed
    lab.play(*remove)
    assert lab.ssh("vm", left, check=False).split() == [keys]
    lab.play(*remove, "-e", "wipe=true")
    assert lab.ssh("vm", "ls -d /etc/team-host /var/lib/team-host", check=False) == ""
