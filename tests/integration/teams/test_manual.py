"""The recipes of docs/teams.md work, and change nothing if one of their steps fails."""

import json
import subprocess
import tarfile

import pytest

from testkit.local.recipes.shells import PRODUCTION, SHELL, environment, output_of, run, terminal
from testkit.local.teams import accessors
from testkit.manual import Page, filled_in
from testkit.pgp_homes import PgpHome
from testkit.system_programs import need

pytestmark = pytest.mark.long

PAGE = Page("docs/teams.md")
CLOUD = "teams/data/infra/portals/recipe"
CERTIFY = PAGE.block("team-secrets certify")
ROTATE = PAGE.block("kv patch", {"portals/cloud": "portals/recipe"})


@pytest.fixture
def ada(teams, each_shell):
    return teams.environment(teams.token("ada")) | each_shell


@pytest.fixture
def expired(teams, each_shell):
    return teams.environment("s.expired") | each_shell


@pytest.fixture
def back_up(ada, tmp_path):
    """Export the public key, and return the recipe that archives the directory srv."""
    (tmp_path / "srv").mkdir()
    (tmp_path / "srv/file").write_text("content")
    assert run(PAGE.block("public-key"), tmp_path, ada).returncode == 0
    return PAGE.block("tar -c", {"/srv": "srv"})


def files(directory):
    return {file.name: file.read_bytes() for file in directory.iterdir() if file.is_file()}


def test_a_failed_login_keeps_the_previous_one(teams, expired, tmp_path):
    teams.member("ada").write(CLOUD, {"data": {"password": "old"}})
    login = PAGE.block("auth/team/login", {PRODUCTION: expired["VAULT_ADDR"]})

    def log_in(agent, **more):
        variables = expired | environment(tmp_path, **{"oidc-token": agent}) | more
        return run(f'{login}echo "$? $BAO_TOKEN"', tmp_path, variables).stdout.split()

    *listed, code, token = log_in(f"echo {teams.service.checkin.token('ada@egi.eu')}")

    assert (code, "portals/" in listed) == ("0", True)
    assert log_in("false", BAO_TOKEN=token) == ["2", token]


def test_a_password_is_rotated_but_an_empty_one_changes_nothing(teams, ada, tmp_path):
    teams.member("ada").write(CLOUD, {"data": {"password": "old", "notes": "kept"}})
    before = teams.root.read(CLOUD)

    assert run(ROTATE, tmp_path, ada).returncode != 0
    with terminal(tmp_path, ada) as shell:
        shell.enter(f"{{ echo START=$?\n{ROTATE}}}", until=r"(?s)START=0.*hidden\): \Z")
        assert "must not be empty" in shell.enter("")
        assert teams.root.read(CLOUD) == before
        shell.paste(ROTATE, hidden=" new \\ one")

    after = teams.root.read(CLOUD)
    assert after["data"] == {"password": " new \\ one", "notes": "kept"}
    assert after["metadata"]["custom_metadata"] == {"owner": "ada", "rotate_by": "2027-06-30"}
    teams.root.delete(CLOUD.replace("/data/", "/metadata/"))


def test_an_approver_sees_the_request_or_an_error(teams, tmp_path, each_shell):
    need("jq")
    teams.member("ada").write("teams/data/infra/master/cloud", {"data": {"password": "master"}})
    request = json.loads(teams.ok(teams.token("ada"), "bao read -format=json teams/data/infra/master/cloud"))
    ben = teams.environment(teams.token("ben")) | each_shell
    known, unknown = (
        run(PAGE.block("control-group/request", {"…": accessor}), tmp_path, ben)
        for accessor in (request["wrap_info"]["accessor"], "unknown")
    )

    assert json.loads(known.stdout)["member"] == ["ada"]
    assert unknown.returncode != 0


@pytest.mark.parametrize(
    ("recipe", "name"), [(CERTIFY, "releases.asc"), (PAGE.block("public-key"), "backups.pem")], ids=["certify", "public-key"]
)
def test_a_public_key_is_not_replaced_after_the_login_has_expired(ada, expired, tmp_path, recipe, name):
    assert run(recipe, tmp_path, ada).returncode == 0
    before = files(tmp_path)
    assert b"PUBLIC KEY" in before[name]
    assert (tmp_path / name).stat().st_mode & 0o777 == 0o644

    assert run(recipe, tmp_path, expired).returncode != 0
    assert files(tmp_path) == before


def test_a_file_a_commit_and_an_apt_repository_are_signed(ada, tmp_path):
    (tmp_path / "release.tar.gz").write_text("content")
    (tmp_path / "sign").write_text(PAGE.block("--clearsign"))
    prepare = "git init -q && git config user.name Ada && git config user.email ada@example.org && git add sign\n"
    as_reprepro = "sh sign release.tar.gz InRelease Release.gpg\n"
    output_of(CERTIFY + prepare + PAGE.block("git commit -S") + as_reprepro, tmp_path, ada)

    verify = """gpg --import releases.asc
        gpg --verify release.tar.gz.asc
        git -c gpg.program=gpg verify-commit HEAD
        gpg --verify InRelease
        gpg --verify Release.gpg release.tar.gz"""
    keyring = PgpHome.create()
    try:
        result = run(verify, tmp_path, ada | {"GNUPGHOME": str(keyring.path)})
    finally:
        keyring.destroy()
    assert result.stderr.count('Good signature from "Infra releases') == 4, result.stderr


def test_a_certificate_of_a_host_is_replaced_only_with_its_key(teams, ada, tmp_path):
    recipe, path = PAGE.block("@fullchain.pem", {"web1.example.org": "web1"}), "teams/data/infra/tls/web1/www"
    (tmp_path / "fullchain.pem").write_text("chain")
    before = teams.root.read(path)

    assert run(recipe, tmp_path, ada).returncode != 0
    assert teams.root.read(path) == before

    (tmp_path / "privkey.pem").write_text("key")
    output_of(recipe, tmp_path, ada)
    assert teams.root.read(path)["data"] == {"certificate": "chain", "key": "key"}
    teams.root.delete(path.replace("/data/", "/metadata/"))


def test_a_member_reads_a_password_and_the_root_password_of_a_host(teams, ada, tmp_path):
    command, password = PAGE.block("$ bao kv get", {"portals/cloud": "portals/recipe"}).splitlines()
    of_root = PAGE.block("infra/root/", {"web1.example.org": "recipe"})

    for path, recipe in ((CLOUD, command.removeprefix("$ ")), ("teams/data/infra/root/recipe", of_root)):
        teams.root.write(path, {"data": {"password": password}})
        assert output_of(recipe, tmp_path, ada) == password
        teams.root.delete(path.replace("/data/", "/metadata/"))


def test_a_master_credential_is_released_after_an_approval(teams, ada, tmp_path):
    teams.member("ada").write("teams/data/infra/master/cloud", {"data": {"password": "master"}})
    release, approve = (
        session.splitlines()[0].removeprefix("$ ")
        for session in (PAGE.block("$ team-secrets release"), PAGE.block("$ team-secrets approve"))
    )

    pipe = subprocess.PIPE
    with subprocess.Popen([ada[SHELL], "-c", release], env=ada, stdout=pipe, stderr=pipe, text=True) as asking:
        approve = filled_in(approve, {"8Kq3vXw0cT5nYb2LmR7sJd1e": accessors(asking)})
        output_of(approve, tmp_path, teams.environment(teams.token("ben")), "yes\n")
        assert asking.stdout.read().strip() == "master"


def test_the_last_backup_stays_if_tar_fails(back_up, expired, tmp_path):
    assert run(back_up, tmp_path, expired).returncode == 0
    before = files(tmp_path)
    (tmp_path / "srv").rename(tmp_path / "unmounted")

    assert run(back_up, tmp_path, expired).returncode != 0
    assert files(tmp_path) == before


def test_a_backup_is_decrypted_and_the_archive_stays_if_that_fails_later(teams, back_up, ada, expired, tmp_path):
    decrypt = PAGE.block("team-secrets decrypt")
    assert run(back_up, tmp_path, expired).returncode == 0

    with subprocess.Popen([ada[SHELL], "-c", decrypt], cwd=tmp_path, env=ada, stderr=subprocess.PIPE, text=True) as asking:
        teams.ok(teams.token("ben"), f"echo yes | team-secrets approve {accessors(asking)}")

    assert asking.returncode == 0
    with tarfile.open(tmp_path / "srv.tar") as archive:
        assert archive.extractfile("srv/file").read() == b"content"
    assert (tmp_path / "srv.tar").stat().st_mode & 0o777 == 0o600
    before = files(tmp_path)
    assert run(decrypt, tmp_path, expired).returncode != 0
    assert files(tmp_path) == before
