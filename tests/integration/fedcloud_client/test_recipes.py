"""The shell recipes of the client's manual work, and stop at their first failure."""

import json
import re
import shlex
import sys

import pytest

from testkit.local.fedcloud.user import COMMAND
from testkit.local.personas import MEMBER, VO
from testkit.local.recipes.shells import PRODUCTION, SHELL, environment, run, terminal
from testkit.manual import Page
from testkit.paths import ROOT

MANUAL, GUIDE = Page("docs/client.md"), Page("docs/client-guide.md")
FOR_VMS = Page("docs/vm-secrets.md")


@pytest.fixture
def programs(user, each_shell):
    programs = {"oidc-token": 'echo "$OIDC_ACCESS_TOKEN"', "fedcloud": f'exec {shlex.join(COMMAND)} "$@"'}
    programs["ssh"] = 'cat "$2"'  # test_applications.py has the real one
    programs["secrets-for-vm"] = f'exec {sys.executable} {ROOT}/files/delivery/secrets-for-vm "$@"'
    return environment(user.home, **programs) | each_shell


@pytest.fixture
def paste(user, programs):
    return lambda commands, **more: run(commands, user.home, user.variables | programs | more)


@pytest.fixture
def answer(user, programs):
    """Paste commands into a terminal, type an answer at each of their prompts, and return the last output."""

    def answer(commands, *answers):
        with terminal(user.home, user.variables | programs) as shell:
            screen = shell.enter(f"{{ echo START=$?\n{commands}\n}}", until=r"(?s)START=0.*(: |reader\$ )\Z")
            for each in answers:
                screen = shell.enter(each, until=r"(: |reader\$ )\Z")
            return screen

    return answer


def typed_in(session):
    """Return the commands of a block that shows them with their output."""
    return "\n".join(re.findall(r"(?m)^\$ (.*)", session))


@pytest.mark.parametrize(
    ("password", "variables", "stored"),
    [("horse\n", {}, "horse"), ("\n", {}, "old"), ("horse\n", {"OIDC_ACCESS_TOKEN": "expired"}, "old")],
)
def test_bao_uses_and_revokes_only_its_own_token(user, paste, password, variables, stored):
    user.store("app/db", {"password": "old"})
    other = user.service.login_with(user.variables["OIDC_ACCESS_TOKEN"])
    (user.home / ".vault-token").write_text(other)
    (user.home / "password.txt").write_text(password)
    login = (
        Page("docs/runbooks/programs.md")
        .section("Logins for jobs")
        .block("with_login()", {PRODUCTION: user.variables["VAULT_ADDR"]})
    )
    recipe = login + MANUAL.block("bao kv put", {"<subject>": user.subject})

    with user.audited() as requests:
        result = paste(recipe, BAO_TOKEN=other, **variables)

    assert (result.returncode == 0, user.stored("app/db")) == (stored == "horse", {"password": stored}), result.stderr
    assert (("update", "auth/token/revoke-self") in requests) == (stored == "horse")
    assert ("password.txt is empty" in result.stderr) == (password == "\n")
    assert user.look_up(other)["ttl"] > 0


def test_variables_are_exported_and_a_failure_does_not_end_the_shell(user, paste):
    script = MANUAL.block("set -a") + 'echo "$? $(printenv SECRET_K)"'
    assert paste(script).stdout == "1 \n"
    user.store("app/db", {"k": "it's $HOME"})
    assert paste(script).stdout == "0 it's $HOME\n"


def test_the_guide_starts_an_application_and_ssh_with_their_stored_files(user, paste):
    (user.home / "app").write_text('#!/bin/sh\necho "$DB_PASSWORD"\n')
    (user.home / "app").chmod(0o755)
    (user.home / ".env").write_text("DB_PASSWORD=horse\n")
    (user.home / "id_ed25519").write_text("first\nsecond\n")

    assert paste(GUIDE.block("app/env @.env")).stdout == "horse\n"
    assert paste(GUIDE.block("@id_ed25519")).stdout == "first\nsecond\n"


def test_the_guide_stores_and_shows_a_secret(answer):
    session = GUIDE.block("user=ada --ask")

    assert session.partition("get app/db\n")[2] in answer(typed_in(session), "correct-horse", "correct-horse")


def test_the_guide_gives_a_program_its_env_file_in_memory(user, paste):
    (user.home / "app").write_text('#!/bin/sh\ncat "$2"\n')
    (user.home / "app").chmod(0o755)
    (user.home / ".env").write_text("DATA=${HOME}/data\n")

    assert paste(GUIDE.block("DOTENV")).stdout == "DATA=${HOME}/data\n"


def test_the_guide_starts_an_application_with_an_env_file(user, paste):
    (user.home / "app").write_text('#!/bin/sh\necho "$DATABASE_URL"\n')
    (user.home / "app").chmod(0o755)
    (user.home / "app.env").write_text(GUIDE.block("DATABASE_URL="))
    user.store_in_vo("ci/api", {"key": "shared"})
    user.caches_login(VO, [MEMBER])
    recipe = GUIDE.section("4. Share secrets with your team").block("--env-file")

    assert paste(recipe).stdout == ""
    user.store("app/db", {"password": "horse"})
    assert paste(recipe).stdout == "postgres://app:horse@localhost/shop\n"
    in_locker = f"{GUIDE.block('locker create')}{GUIDE.block('FEDCLOUD_LOCKER_TOKEN=')}"
    assert paste(in_locker).stdout == "postgres://app:horse@localhost/shop\n"

    (user.home / ".env").write_text("DB_PASSWORD=shared\nDATABASE_URL=postgres://app:${DB_PASSWORD}@db/shop\n")
    own_path = {"shop/env": f"{user.home.name}/env"}  # all tests share the folder of the VO
    replaced = paste(GUIDE.block("-f references", own_path) + recipe)
    assert replaced.stdout == "postgres://app:shared@db/shop\n", replaced.stderr
    assert "shared" not in (user.home / "app.env").read_text()


def test_a_patch_changes_nothing_if_the_password_is_mistyped(user, answer):
    before = {"user": "ada", "old_password": "old"}
    user.store("app/db", before)
    recipe = MANUAL.block("--remove old_password")

    answer(recipe, "horse", "house")
    assert user.stored("app/db") == before
    answer(recipe, "horse", "horse")
    assert user.stored("app/db") == {"user": "ada", "port": "5432", "password": "horse"}


def test_a_secret_is_encrypted_with_a_typed_passphrase_and_read_with_its_file(user, answer):
    (user.home / ".app-passphrase").write_text("horse\n")

    assert "horse" in answer(MANUAL.block("--ask-passphrase"), *["horse"] * 4)
    assert user.stored("app/db")["password"] != "horse"


def test_a_key_file_is_replaced_only_by_a_key(user, paste):
    file = user.home / "server.key"
    file.write_text("old")
    recipe = MANUAL.block("-o /etc/app/server.key", {"/etc/app": user.home})

    assert (paste(recipe).returncode != 0, file.read_text()) == (True, "old")
    user.store("app/tls", {"key": "new"})
    assert (paste(recipe).returncode, file.read_text()) == (0, "new")


def test_ssh_gets_its_key_as_a_file(user, paste):
    user.store("app/ssh", {"key": "first\nsecond\n"})

    assert paste(MANUAL.block("--file KEY")).stdout == "first\nsecond\n"


def test_an_application_gets_a_binary_file_and_a_text_file(user, paste):
    user.store("app/tls", {"p12": "aG9yc2U=", "password": "abcd1234"})
    (user.home / "app").write_text('#!/bin/sh\ncat "$P12" "$PASS"\n')
    (user.home / "app").chmod(0o755)

    assert paste(MANUAL.block("--decoded-file")).stdout == "horseabcd1234"


def test_a_deletion_is_undone(user, paste):
    user.store("app/db", {"password": "horse"})
    user.caches_login()

    result = paste(typed_in(MANUAL.block("undo app/db")))

    assert "Restored app/db as it was before your change of" in result.stdout + result.stderr
    assert user.stored("app/db") == {"password": "horse"}


def test_the_example_of_an_export_is_imported(user):
    example = MANUAL.block('{"format": 1')
    (user.home / "app.json").write_text(example)

    user.runs("put", "--recursive", "app", "@app.json")

    assert {path: user.stored(f"app/{path}") for path in ("db", "web/tls")} == json.loads(example)["secrets"]


def test_a_secret_goes_into_a_new_locker_and_not_into_the_folder(user, answer):
    recipe = MANUAL.block("locker create") + "FEDCLOUD_LOCKER_TOKEN=$locker fedcloud secret get job password"

    assert "horse" in answer(recipe, "horse", "horse")
    assert user.stored("job") is None


def test_whoami_shows_the_access_to_the_folder_of_a_vo(user, paste):
    user.caches_login(VO, [MEMBER])
    session = MANUAL.block("whoami --vo")

    assert paste(typed_in(session)).stdout.splitlines()[-2:] == session.splitlines()[-2:]


def test_usage_names_the_largest_secrets(user, paste):
    user.store("app/tls", {"key": "x" * 800})

    result = paste(typed_in(Page("docs/budgets.md").block("secret usage")))

    assert re.search(r"(?s)Your folder stores about .*The largest:\n +\S+ kB  app/tls", result.stdout), result.stderr


def test_user_data_is_replaced_only_if_the_secret_exists(user, paste):
    recipe, file = GUIDE.block("secrets-for-vm"), user.home / "user-data"
    (user.home / "app.env").write_text("DB_PASSWORD=secret://app/db:password\n")
    assert (paste(recipe).returncode != 0, file.exists()) == (True, False)
    user.store("app/db", {"password": "horse"})
    assert paste(recipe).returncode == 0
    before = file.read_text()
    assert "open-secrets" in before

    assert (paste(recipe, OIDC_ACCESS_TOKEN="expired").returncode != 0, file.read_text()) == (True, before)


def test_a_vm_gets_new_tokens_only_after_the_password_has_changed(user, answer):
    user.store("app/db", {"password": "old"})
    recipe, received = FOR_VMS.block("secret patch"), user.home / "received"
    environment(user.home, ssh="cat > received")

    answer(recipe, "horse", "house")
    assert not received.exists()
    answer(recipe, "horse", "horse")
    assert (user.stored("app/db"), "db" in received.read_text()) == ({"password": "horse"}, True)


def test_the_shell_completes_the_commands(paste, each_shell):
    line = MANUAL.block("bash_source")
    for_zsh = f"autoload compinit; compinit -u -D\n{line.replace('bash_source', 'zsh_source')}echo $_comps[fedcloud]"
    commands = {"bash": f"{line}complete -p fedcloud", "zsh": for_zsh}

    assert "_fedcloud_completion" in paste(commands[each_shell[SHELL]]).stdout


def test_diff_prints_what_the_manual_shows(user, paste):
    user.store("staging/db", {"user": "ada", "password": "horse", "debug": "1"})
    user.store("prod/db", {"user": "ada", "password": "staple"})
    session = MANUAL.block("secret diff")

    assert paste(typed_in(session)).stdout == session.partition("\n")[2]


def test_another_tool_starts_only_with_the_login(user, paste):
    environment(user.home, terraform=f"bao read -field=k secrets/users/{user.subject}/x")
    user.store("x", {"k": "v"})
    recipe = MANUAL.block("secret token", {PRODUCTION: user.variables["VAULT_ADDR"]})

    assert paste(f'{recipe}echo "$VAULT_TOKEN"').stdout == "v\n"
    assert paste(recipe, OIDC_ACCESS_TOKEN="expired").stderr.count("Error") == 1
