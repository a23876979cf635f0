"""Variables, references and layers in `run`, and the file that `get -f references` writes."""

import os
from pathlib import Path

import pytest

from testkit.local.personas import MEMBER, VO


@pytest.fixture
def member(quick_user):
    quick_user.caches_login(VO, [MEMBER])
    return quick_user


def test_a_program_gets_values_that_are_built_from_secrets_files_and_the_environment(user):
    user.store("dev/db", {"password": "p@ss", "user": "ada", "ca": "certificate"})
    lines = [
        "DB_PASSWORD=secret://${STAGE}/db:password",
        "URL=postgres://${SECRET_USER}:${DB_PASSWORD}@${DB_HOST:-localhost}/shop",
        "OPTIONS=${CA}",
        "BYTES=é${BYTES}",
    ]
    (user.home / "app.env").write_text("\n".join(lines))
    arguments = ("dev/db", "--file", "CA=secret://dev/db:ca", "--env-file", "app.env")
    command = ("sh", "-c", 'echo "$URL $(cat "$OPTIONS") $BYTES"')

    result = user.tries("run", *arguments, "--", *command, STAGE="dev", BYTES=os.fsdecode(b"\xff"))

    assert result.out == "postgres://ada:p@ss@localhost/shop certificate é".encode() + b"\xff\n", result.stderr


@pytest.mark.parametrize("theirs", ["secret://private:k", "${MINE}", "$MINE", "${UNSET}", "\\${MINE:-x}"])
def test_a_writer_of_a_vo_cannot_make_run_read_another_secret_or_variable(member, started, theirs):
    member.store("private", {"k": "private"})
    member.store_in_vo("theirs", {"k": theirs})
    Path("app.env").write_text(f"A=vo://{VO}/theirs:k\nB=${{A}}\nC=${{ARGUMENT:-x}}\nD=${{SECRET_K}}\nE=${{B}}")

    with member.audited() as requests:
        member.runs("run", "--vo", VO, "theirs", "ARGUMENT=theirs:k", "--env-file", "app.env", "--", "true", MINE="private")

    assert started == [dict.fromkeys([*"ABCDE", "ARGUMENT", "SECRET_K"], theirs)]
    assert [path for _, path in requests if path.startswith("secrets/")] == [f"secrets/vos/{VO}/theirs"]


@pytest.mark.parametrize("variable", ["${A}", "${COPY}", "${ARGUMENT}", "${SECRET_K}", "${SECRET_K:-own}", "${SECRET_SET}"])
def test_a_writer_of_a_vo_cannot_choose_a_part_of_a_reference(member, started, variable):
    for path in ("private", "own"):
        member.store(path, {"k": path})
    member.store_in_vo("theirs", {"k": "private", "set": "private"})
    Path("app.env").write_text(f"A=vo://{VO}/theirs:k\nCOPY=${{A}}\nB=secret://{variable}:k")
    arguments = ("--vo", VO, "theirs", "ARGUMENT=theirs:k", "--env-file", "app.env")

    with member.audited() as requests:
        result = member.tries("run", *arguments, "--", "true", SECRET_SET="own")

    assert (result.code, "line 3, key B: A stored value cannot" in result.stderr, started) == (1, True, [])
    assert "private" not in f"{requests}{result.stderr}"


@pytest.mark.parametrize(
    ("value", "advice"),
    [("${OIDC_ACCESS_TOKEN}", "is not set"), ("${SECRET_NONE}", "is not set"), ("$SECRET_K", "Write ${SECRET_K}")],
)
def test_variables_are_those_that_the_command_would_get(quick_user, started, value, advice):
    quick_user.store("x", {"k": "v"})
    Path("app.env").write_text(f"A={value}")

    result = quick_user.tries("run", "x", "--env-file", "app.env", "--", "true")

    assert (result.code, advice in result.stderr, started) == (1, True, []), result.stderr


def test_a_file_can_be_empty_only_if_another_has_entries(quick_user, started):
    Path("app.env").write_text("A=1")
    Path("local.env").write_text("\ufeff\r\n")
    empty = ("--env-file", "local.env", "--env-file", os.devnull)

    assert "local.env: it is empty" in quick_user.tries("run", *empty, "--", "true").stderr
    quick_user.runs("run", "--env-file", "app.env", *empty, "--", "true")
    assert started == [{"A": "1"}]


def test_an_argument_can_be_a_reference(member, started):
    member.store("both", {"k": "mine"})
    member.store_in_vo("both", {"k": "shared"})

    member.runs("run", f"A=vo://{VO}/both:k", "B=secret://both:k", "C=both:k", "--", "true")

    assert started == [{"A": "shared", "B": "mine", "C": "mine"}]


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("get x:k", "get PATH KEY"),
        ("get secret://x:k", "Give the path alone"),
        (f"run vo://{VO}/x:k -- true", "NAME=REFERENCE"),
        (f"secrets-for-vm vo://{VO}/x", "add --vo VO\n"),
        ("run A=secret://x -- true", "secret://PATH:KEY"),
        ("run A=secret://x:k --locker-token any -- true", "does not work in a locker"),
        ("get x -f references --locker-token any", "-f references does not work in a locker"),
        ("get ../x -f references", "`..`"),
        ("get x none -f references", "none not found"),
        ("get x -f references", "'my-key' of x is not a valid name"),
        ("get x -f env --no-prefix", "'my-key' of x is not a valid name"),
        ("get -r -f references", "Omit KEY, -f"),
    ],
)
def test_a_wrong_form_gets_advice(quick_user, started, line, advice):
    quick_user.store("x", {"k": "v", "my-key": "v"})
    result = quick_user.tries(*line.split())
    assert (result.code > 0, advice in result.stderr, result.out, started) == (True, True, b"", []), result.stderr


@pytest.mark.parametrize("path", ["shop/env", "it's ${HOME}: #1", "it's"])
@pytest.mark.parametrize(("options", "start"), [((), "secret://"), (("--vo", VO), f"vo://{VO}/")])
def test_a_generated_file_gives_the_stored_variables(member, started, path, options, start):
    member.runs("put", path, "A=horse", "b_2=${A}", "-e", "phrase", *options)

    member.runs("get", path, "-f", "references", "-o", "app.env", *options)
    member.runs("run", "--env-file", "app.env", "-d", "phrase", "--", "true")

    assert started == [{"A": "horse", "b_2": "${A}"}]
    assert "'" in path or Path("app.env").read_text() == f"A={start}{path}:A\nb_2={start}{path}:b_2\n"


@pytest.mark.parametrize("name", ["db", "a+b"])
def test_a_variable_can_be_inserted_into_a_generated_file(quick_user, started, name):
    quick_user.store(f"staging/{name}", {"A": "staging"})
    quick_user.store(f"prod/{name}", {"A": "prod"})
    Path("app.env").write_text(quick_user.runs("get", f"staging/{name}", "-f", "references").replace("staging", "${STAGE}"))
    Path("old.env").write_text("A='secret://${STAGE}/db:A'\n")  # as 2.2.0 wrote it

    quick_user.runs("run", "--env-file", "app.env", "--", "true", STAGE="prod")

    assert started == [{"A": "prod"}]
    assert "single quotes, so remove" in quick_user.tries("run", "--env-file", "old.env", "--", "true", STAGE="prod").stderr


def test_all_missing_secrets_and_keys_are_named_at_once(quick_user, started):
    quick_user.store("x", {"k": "v"})
    Path("app.env").write_text("A=secret://a:k\nB=secret://b:k\nC=secret://x:c\nD=secret://x:d\nE=secret://x:k")

    assert quick_user.tries("run", "--env-file", "app.env", "--", "true").stderr == (
        "Error: a: there is no such secret. b: there is no such secret. c not found in x. d not found in x\n"
    )


def test_a_file_overrides_a_key_of_a_secret_without_a_prefix(quick_user, started):
    quick_user.store("env", {"A": "stored", "B": "stored"})
    Path("local.env").write_text("A=local")

    quick_user.runs("run", "--no-prefix", "env", "--env-file", "local.env", "--", "true")

    assert started == [{"A": "local", "B": "stored"}]
    assert "Both" in quick_user.tries("run", "--no-prefix", "A=env:B", "--env-file", "local.env", "--", "true").stderr


def test_a_later_secret_overrides_an_earlier_one_only_without_a_prefix(quick_user, started):
    quick_user.store("base", {"A": "base\0", "my-key.1": "base"})
    quick_user.store("local", {"A": "local"})

    quick_user.runs("run", "--no-prefix", "base", "local", "--", "true")

    assert started == [{"A": "local", "my-key.1": "base"}]
    for line in ("base local", "--no-prefix A=local:A base", "--no-prefix base A=local:A"):
        assert "would both be" in quick_user.tries("run", *line.split(), "--", "true").stderr


@pytest.mark.parametrize("theirs", ["secret://private/bank:password", "secret://it's:k", f"vo://{VO}/other:k"])
def test_a_writer_cannot_put_a_reference_into_a_members_env_file(member, theirs):
    member.store_in_vo("theirs", {"k": theirs})

    result = member.tries("get", "--vo", VO, "theirs", "-f", "env", "-o", "f")

    assert (result.code, "-f json" in result.stderr, Path("f").exists()) == (1, True, False), result.stderr
