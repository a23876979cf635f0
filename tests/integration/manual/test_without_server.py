"""Recipes that need no server work, and stop at their first failure."""

import base64
import json
import re
import shutil
import sys
from textwrap import indent

import pytest
import yaml

from testkit.clones import commit, git
from testkit.local.recipes.shells import ansible_environment, environment, output_of, run
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.system_programs import need

GUIDE = Page("docs/guide.md")
STATUS = Page("docs/runbooks/show-status.md").block("output=json")
RELEASE = {"<URL of this repository>": "file:///collection"}


@pytest.fixture
def keyring():
    home = PgpHome.create()
    yield home
    home.destroy()


@pytest.mark.parametrize(
    ("recipe", "programs"),
    [
        (GUIDE.block("-m venv", RELEASE), ["python3.15", "pip", "ansible-galaxy", "pip"]),
        (Page("docs/upgrading.md").block("-m venv"), ["python3.15", "mv", "python3.15"]),
        (Page("docs/upgrading.md").block("ansible-galaxy", RELEASE), ["pip", "ansible-galaxy", "pip"]),
        (Page("docs/runbooks/pull-request.md").block("git switch main"), ["git", "git", "ansible-playbook"]),
        (
            Page("docs/runbooks/remove-user.md").section("A subject changes").block("secret logout"),
            ["fedcloud"] * 5 + ["rm"],
        ),
        (Page("docs/monitoring.md").block("--ask-vault-pass &&"), ["ansible-playbook"] * 2),
        (Page("docs/migration.md").block("vault policy write"), ["vault"] * 2),
        (Page("docs/runbooks/damaged-node.md").section("Start it again").block(), ["chown", "systemctl", "systemctl"]),
        (Page("docs/teams.md").block("git commit -S"), ["team-gpg", "git", "git", "git"]),
        (GUIDE.block("git add"), ["git", "git"]),
        (Page("docs/client.md").block("shared --ask"), ["fedcloud", "fedcloud", "secrets-for-vm"]),
        (Page("docs/client-guide.md").block("login --vo"), ["fedcloud", "fedcloud"]),
    ],
    ids=[
        "install",
        "new-python",
        "upgrade",
        "apply",
        "new-account",
        "test-alarm",
        "migration-token",
        "start-again",
        "sign",
        "commit",
        "vo-to-vm",
        "vo",
    ],
)
def test_no_command_runs_after_one_has_failed(tmp_path, each_shell, recipe, programs):
    """Each program only records its name, and the call with the number $FAILS fails."""
    script = 'basename "$0" >> calls; [ "$(wc -l < calls)" != "$FAILS" ]'
    variables = environment(tmp_path, **dict.fromkeys(programs, script)) | each_shell
    (tmp_path / "ansible/bin").mkdir(parents=True)
    (tmp_path / "ansible/bin/activate").touch()

    for failing in range(1, len(programs) + 2):
        (tmp_path / "calls").write_text("")
        code = run(recipe, tmp_path, variables | {"FAILS": str(failing)}).returncode

        assert (tmp_path / "calls").read_text().split() == programs[:failing]
        assert (code == 0) == (failing > len(programs))


def test_the_survey_starts_only_with_a_token(tmp_path):
    recipe = Page("docs/migration.md").block("migrate.survey")
    variables = environment(tmp_path, **{"ansible-playbook": 'echo "with $OLD_VAULT_TOKEN"'})

    assert [run(recipe, tmp_path, variables, typed).stdout for typed in ("", "horse\n")] == ["", "with horse\n"]


def test_the_team_commands_are_linked_only_after_they_are_installed(tmp_path, each_shell):
    recipe, link = Page("docs/teams.md").block("install -D"), tmp_path / ".local/bin/team-gpg"
    link.parent.mkdir(parents=True)

    assert run(recipe, tmp_path, environment(tmp_path) | each_shell).returncode != 0
    assert not link.is_symlink()

    for release in ("first", "second"):
        (tmp_path / "team-secrets").write_text(f"#!/bin/sh\necho {release}\n")
        assert run(f"{recipe}{link}", tmp_path, environment(tmp_path) | each_shell).stdout == f"{release}\n"


def test_the_claims_of_an_access_token_are_shown(tmp_path):
    claims = {"sub": "ada???>>>@egi.eu"}  # its encoding has the characters that differ from plain base64
    token = f"header.{base64.urlsafe_b64encode(json.dumps(claims).encode()).decode().rstrip('=')}.signature"
    recipe = Page("docs/other-providers.md").block("b64decode")

    assert json.loads(output_of(recipe, tmp_path, environment(tmp_path) | {"OIDC_ACCESS_TOKEN": token})) == claims


def test_operators_compare_their_commit_and_their_release(tmp_path):
    git(tmp_path, "init")
    (tmp_path / "hosts.yml").touch()
    commit(tmp_path, "Describe the service")

    output = output_of(Page("docs/key-ceremony.md").block("git rev-parse"), tmp_path, ansible_environment(tmp_path))

    assert re.match("[0-9a-f]{40}\n", output)
    assert yaml.safe_load((ROOT / "galaxy.yml").read_text())["version"] in output


def test_prometheus_accepts_the_scrape_jobs(tmp_path):
    page = Page("docs/prometheus.md")
    (tmp_path / "prometheus.yml").write_text(page.block("honor_labels") + indent(page.block("secrets-release"), "  "))

    assert "SUCCESS" in output_of(f"{need('promtool')} check config prometheus.yml", tmp_path, environment(tmp_path))
    jobs = {job["job_name"] for job in yaml.safe_load((tmp_path / "prometheus.yml").read_text())["scrape_configs"]}
    rules = (ROOT / "files/alerts/secrets.yml").read_text()
    assert len(jobs) == 3
    assert [job for job in jobs if not re.search(f'["|]{job}["|]', rules)] == []


def test_the_address_of_checkin_is_added_to_the_other_hosts(tmp_path):
    (tmp_path / "hosts").write_text("127.0.0.1 localhost\n")
    recipe = Page("docs/runbooks/logins-fail.md").block("tee --append", {"<address>": "192.0.2.1", "/etc/hosts": "hosts"})

    output_of(recipe, tmp_path, environment(tmp_path, sudo='exec "$@"'))

    assert (tmp_path / "hosts").read_text() == "127.0.0.1 localhost\n192.0.2.1 aai.egi.eu\n"


def test_the_faults_of_the_failover_page_are_simulated(tmp_path):
    page = Page("docs/failover.md")
    (tmp_path / "faults.json").write_text(page.block('"what": "link"'))
    module = "ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.main"
    program = f'PYTHONPATH={ROOT}/collections exec {sys.executable} -m {module} "$@"'
    variables = environment(tmp_path, sudo='exec "$@"', **{"endpoint-failover": program})

    output_of(page.block("simulate --seed"), tmp_path, variables)

    assert "<svg" in (tmp_path / "faults.svg").read_text()


def test_the_keys_of_the_operators_are_shown_with_their_fingerprints(tmp_path, keyring):
    keyring.make_key("jo")
    (tmp_path / "pgp").mkdir()
    (tmp_path / "pgp/jo.asc").write_bytes(keyring.gpg("--export", "--armor"))
    recipe = Page("example/pgp/README.md").block("--show-keys")

    assert keyring.fingerprints()[0] in output_of(recipe, tmp_path, environment(tmp_path) | {"GNUPGHOME": str(keyring.path)})


def test_a_root_token_is_not_used_to_discard_itself(tmp_path):
    recipe = Page("docs/runbooks/generate-root.md").section("Steps").block("operate.discard_root")
    variables = environment(tmp_path, **{"ansible-playbook": 'echo "${VAULT_TOKEN-none}"'}) | {"VAULT_TOKEN": "root"}

    assert output_of(recipe, tmp_path, variables) == "none\n"


def test_a_repository_is_created_only_in_the_copy_of_the_example(tmp_path):
    recipe = GUIDE.block("git init")

    assert run(recipe, tmp_path, environment(tmp_path)).returncode != 0
    assert not list(tmp_path.rglob(".git"))

    shutil.copytree(ROOT / "example", tmp_path / ".ansible/collections/ansible_collections/egi/secrets/example")
    assert run(recipe, tmp_path, environment(tmp_path)).returncode == 0
    assert list(tmp_path.rglob(".git")) == [tmp_path / "my-secrets/.git"]
    assert (tmp_path / "my-secrets/inventory/hosts.yml").exists()


@pytest.mark.parametrize("failing", ["", "vault", "secrets-migration-fence"])
def test_the_data_of_the_old_vault_is_moved_only_after_it_has_stopped(tmp_path, failing):
    old = {path: tmp_path / path[1:] for path in ("/etc/vault.d", "/opt/vault", "/usr/lib/systemd/system/vault.service")}
    fence = {"/etc/secrets-migration-fence.nft": tmp_path / "fence"}
    for path in (old | fence).values():
        path.mkdir(parents=True)
    recipe = Page("docs/migration.md").block("/root/old-vault", old | fence | {"/root/old-vault": tmp_path / "kept"})

    result = run(recipe, tmp_path, environment(tmp_path, systemctl=f'[ "$*" != "disable --now {failing}" ]'))

    assert (result.returncode != 0) == bool(failing)
    assert [path.exists() for path in old.values()] == [bool(failing)] * 3


def test_the_old_vault_is_left_alone_if_one_of_its_paths_is_missing(tmp_path):
    old = {path: tmp_path / path[1:] for path in ("/etc/vault.d", "/opt/vault", "/usr/lib/systemd/system/vault.service")}
    old["/etc/vault.d"].mkdir(parents=True)
    others = {"/etc/secrets-migration-fence.nft": "fence", "/root/old-vault": "kept"}
    recipe = Page("docs/migration.md").block("/root/old-vault", old | others)

    result = run(recipe, tmp_path, environment(tmp_path, systemctl="touch stopped"))

    assert (result.returncode != 0, "/opt/vault" in result.stderr) == (True, True)
    assert (old["/etc/vault.d"].exists(), sorted(each.name for each in tmp_path.iterdir())) == (True, ["bin", "etc"])


def test_an_old_site_prints_its_keys_only_if_it_has_recorded_the_reset(tmp_path):
    (tmp_path / "unseal-bundle.json").write_text('"bundle_id": "abc"')
    places = {"/var/lib/secrets-backup": tmp_path / "missing", "/etc/openbao": tmp_path}

    result = run(Page("docs/runbooks/restore-cluster.md").block("restore-missed", places), tmp_path, environment(tmp_path))

    assert (result.returncode != 0, result.stdout) == (True, "")


@pytest.mark.parametrize("scanned", ["", "# storage.example.org:22 SSH-2.0-OpenSSH_10.0"], ids=["nothing", "banner"])
def test_both_steps_say_that_an_sftp_server_has_sent_no_keys(tmp_path, scanned):
    need("ssh")
    page, variables = Page("docs/backup.md").section("SFTP"), environment(tmp_path, **{"ssh-keyscan": f"echo '{scanned}'"})

    for recipe in (page.block("ssh-keyscan"), page.block("mktemp", {"/etc/ssh/ssh_known_hosts": "known_hosts"})):
        result = run(recipe, tmp_path, variables)
        assert (result.returncode != 0, "no keys" in result.stderr) == (True, True)
    assert not list(tmp_path.glob("known_hosts*"))


@pytest.mark.parametrize("problems", [[], ["vault-ifca is sealed"]])
def test_a_script_prints_the_problems_and_succeeds_only_without_any(tmp_path, problems):
    need("jq")
    status = json.dumps({"todo": [{"what": each} for each in problems]})
    playbook = f"echo '{status}' > status.json; exit {2 if problems else 0}"

    result = run(STATUS, tmp_path, environment(tmp_path, **{"ansible-playbook": playbook}))

    assert (result.stdout.splitlines(), result.returncode != 0) == (problems, bool(problems))


@pytest.mark.long
def test_a_script_does_not_get_the_previous_status_if_the_inventory_is_missing(tmp_path):
    need("jq")
    (tmp_path / "status.json").write_text('{"todo": [{"what": "of yesterday"}]}')

    result = run(STATUS, tmp_path, ansible_environment(tmp_path), "password\n")

    assert (result.returncode != 0, result.stdout) == (True, "")


def test_the_search_for_logged_numbers_fails_only_if_a_log_cannot_be_read(tmp_path):
    need("jq")
    recipe = Page("docs/audit.md").block("paths(numbers)", {"/var/log/openbao": tmp_path})

    assert run(recipe, tmp_path, environment(tmp_path)).returncode != 0
    (tmp_path / "audit.log").write_text('{"request": {"path": "sys/health"}}\n')
    assert run(recipe, tmp_path, environment(tmp_path)).returncode == 0


def test_a_mistyped_fingerprint_does_not_replace_the_public_key(tmp_path, keyring):
    page, variables = Page("example/pgp/README.md"), environment(tmp_path) | {"GNUPGHOME": str(keyring.path)}
    (keyring.path / "gpg.conf").write_text("batch\npinentry-mode loopback\npassphrase-file /dev/null\n")
    (tmp_path / "pgp").mkdir()

    def export(fingerprint):
        return run(page.block("--export", {"<fingerprint>": fingerprint, "<name>": "jo"}), tmp_path, variables).returncode

    assert run(page.block("--quick-generate-key"), tmp_path, variables).returncode == 0
    assert export(*keyring.fingerprints()) == 0
    assert export("0" * 40) != 0
    assert b"cv25519" in keyring.gpg("--show-keys", str(tmp_path / "pgp/jo.asc"))


def test_a_new_controller_can_decrypt_with_a_smart_card(tmp_path, keyring):
    """As with a card, the agent has the private key, and the keyring lacks the public one."""
    fingerprint = keyring.make_key("jo")
    message = keyring.gpg("--encrypt", "--recipient", fingerprint, stdin=b"share")
    (tmp_path / "origin/pgp").mkdir(parents=True)
    keyring.export(tmp_path / "origin/pgp/jo.asc", fingerprint)
    keyring.gpg("--expert", "--delete-keys", fingerprint)
    variables = environment(tmp_path) | {"GNUPGHOME": str(keyring.path)}
    run("git init && git add . && git -c user.name=Jo -c user.email=jo@test commit -m key", tmp_path / "origin", variables)
    recipe = (
        Page("docs/runbooks/without-ansible.md")
        .section("Replace a lost controller")
        .block("git clone", {"<URL of your repository>": "origin"})
    )
    assert keyring.fingerprints() == []

    assert run(recipe, tmp_path, variables).returncode == 0
    assert keyring.gpg("--decrypt", stdin=message) == b"share"
