"""`diff`, `token` and --generate."""

import re
import shlex

import hvac
import pytest

from testkit.local.personas import MEMBER, VO


@pytest.fixture
def user(quick_user):
    quick_user.store("a", {"same": "horse", "changed": "horse", "type": 1, "nested": {"x": 1, "y": 2}, "a\nb": None})
    quick_user.store("b", {"same": "horse", "changed": "staple", "type": "1", "nested": {"y": 2, "x": 1}, "new": ""})
    return quick_user


def test_diff_names_the_keys_that_differ(user):
    different, equal = user.tries("diff", "a", "b"), user.tries("diff", "a", "a")

    assert different.out == b"Only in a: a\\nb\nDifferent: changed\nOnly in b: new\nDifferent: type\n"
    assert (different.code, different.stderr, equal.code, equal.out) == (1, "", 0, b"")


def test_diff_compares_the_plain_values_of_two_folders(user):
    user.caches_login(VO, [MEMBER])
    user.runs("put", "diff", "k=horse", "-e", "phrase")
    user.runs("put", "diff", "k=horse", "more=1", "-e", "phrase", "--vo", VO)

    assert user.tries("diff", "diff", "diff", "--to-vo", VO, "-d", "phrase").out.decode() == f"Only in diff of {VO}: more\n"
    assert user.tries("diff", "diff", "diff", "--to-vo", VO).code == 2


@pytest.mark.parametrize("line", ["a missing", "a", "a b --vault-token expired", "a b --locker-token any", "a b --to-vo ''"])
def test_an_error_of_diff_does_not_look_like_a_difference(user, line):
    result = user.tries("diff", *shlex.split(line))
    assert (result.code, result.out, result.stderr[:6]) == (2, b"", "Error:")


def test_generated_passwords_are_safe_in_a_url_and_not_printed(user):
    results = [user.tries(*line.split()) for line in ("put x --generate a --generate b", "patch x --generate c --remove b")]
    old = user.stored("x")
    user.runs("patch", "x", "--generate", "a")

    assert [(result.code, result.out, result.stderr) for result in results] == [(0, b"", "")] * 2
    passwords = {*old.values(), *user.stored("x").values()}
    assert (len(passwords), all(re.fullmatch("[A-Za-z0-9]{32}", each) for each in passwords)) == (3, True)


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("put a --generate changed", "would drop"),
        ("put x --generate k=horse", "only a key"),
        ("put x --generate k --ask k", "only a key"),
        ("put x - --generate PW", "'URL' would keep"),
        ("put -r x - --generate k", "Omit --ask, --generate"),
    ],
)
def test_generate_has_the_guards_of_other_values(user, line, advice):
    result = user.tries(*line.split(), stdin=b"PW=changethis\nURL=u:${PW}")
    assert (result.code > 0, advice in result.stderr, "horse" in result.stderr) == (True, True, False), result.stderr


@pytest.mark.parametrize("login", ["access token", "cached", "vo"])
def test_hvac_reads_with_the_printed_token(user, login):
    if login != "access token":
        user.caches_login(VO, [MEMBER])
    user.store_in_vo("token", {"same": "horse"})
    options, path = (["--vo", VO], f"vos/{VO}/token") if login == "vo" else ([], f"users/{user.subject}/a")

    token = user.runs("token", *options).removesuffix("\n")

    client = hvac.Client(user.variables["VAULT_ADDR"], token, verify=user.variables["SSL_CERT_FILE"])
    assert client.secrets.kv.v1.read_secret(path, mount_point="secrets")["data"]["same"] == "horse"


def test_token_prints_no_revoked_token_and_no_locker(user):
    user.caches_login(VO, [MEMBER])
    token, locker = user.runs("token").strip(), user.locker()
    user.service.server.client().write("auth/token/revoke", {"token": token})

    for options in (
        [],
        ["--vault-token", token],
        ["--vault-token", token, "--vo", VO],
        ["--locker-token", *locker.values()],
    ):
        result = user.tries("token", *options)
        assert (result.code > 0, result.out) == (True, b""), options
