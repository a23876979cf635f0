"""The shell recipes of the client's manual work, and stop at their first failure."""

from __future__ import annotations

import shlex

import pytest

from shared.manual import Page
from tests.integration.fedcloud_client.user import COMMAND
from tests.integration.manual.terminal import PRODUCTION, environment, run

MANUAL, GUIDE = Page("docs/client.md"), Page("docs/client-guide.md")


@pytest.fixture
def paste(user):
    programs = {"oidc-token": 'echo "$OIDC_ACCESS_TOKEN"', "fedcloud": f'exec {shlex.join(COMMAND)} "$@"'}
    programs["ssh"] = 'cat "$2"'  # test_applications.py has the real one
    variables = user.variables | environment(user.home, **programs)
    return lambda commands, **more: run(commands, user.home, variables | more)


@pytest.mark.parametrize(
    ("password", "variables", "stored"),
    [("horse\n", {}, "horse"), ("\n", {}, "old"), ("horse\n", {"OIDC_ACCESS_TOKEN": "expired"}, "old")],
)
def test_bao_uses_and_revokes_only_its_own_token(user, paste, password, variables, stored):
    user.store("app/db", {"password": "old"})
    other = user.service.login_with(user.variables["OIDC_ACCESS_TOKEN"])
    (user.home / ".vault-token").write_text(other)
    (user.home / "password.txt").write_text(password)
    login = Page("docs/runbooks/job-login.md").block("with_login()", {PRODUCTION: user.variables["VAULT_ADDR"]})
    recipe = login + MANUAL.block("bao kv put", {"<subject>": user.subject})

    with user.audited() as requests:
        result = paste(recipe, BAO_TOKEN=other, **variables)

    assert (result.returncode == 0, user.stored("app/db")) == (stored == "horse", {"password": stored}), result.stderr
    assert (("update", "auth/token/revoke-self") in requests) == (stored == "horse")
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

    assert paste(GUIDE.block("@.env")).stdout == "horse\n"
    assert paste(GUIDE.block("@id_ed25519")).stdout == "first\nsecond\n"
