"""A command destroys only what it names, refuses empty input, and sends a secret only where the user wants it."""

import json
import shlex

import pytest
from egi_secrets_client.store import encryption

from testkit.local.fedcloud.faults import failing
from testkit.local.fedcloud.undo import pauses
from testkit.local.personas import MEMBER, VO

__all__ = ["pauses"]  # fixture

DB = {"user": "ada", "password": "horse"}


@pytest.fixture
def user(quick_user):
    quick_user.store("db", DB)
    (quick_user.home / "empty").touch()
    (quick_user.home / "line").write_text("\n")
    return quick_user


@pytest.mark.parametrize(
    ("line", "stdin", "expected"),
    [
        ("put db port=1", b"", "drop 'password', 'user'"),
        ("put db password=-", b"new", "drop 'user'"),
        ("put db password=new -e phrase", b"", "drop 'user'"),
        ("put db user=ada password=", b"", "leave 'password' empty"),
        ("put db user=ada password=@empty -e phrase", b"", "leave 'password' empty"),
        ("put db -", b'{"password": null}', "leave 'password' empty"),
        ("patch db password=@line -b", b"", "leave 'password' empty"),
        ("patch db password=", b"", "leave 'password' empty"),
        ("patch db new=", b"", "leave 'new' empty"),
        ("put db user=ada password=horse new=@empty", b"", "leave 'new' empty"),
        ("put db - new= -e phrase", b"user: ada", "leave 'new' empty"),
    ],
)
def test_dropping_a_key_or_blanking_a_value_needs_force_only_once(user, line, stdin, expected):
    result = user.tries(*line.split(), stdin=stdin)
    assert (result.code, expected in result.stderr, "horse" in result.stderr, user.stored("db")) == (1, True, False, DB)

    user.runs(*line.split(), "--force", stdin=stdin)

    assert user.stored("db") != DB
    user.runs(*line.split(), stdin=stdin)


def test_new_values_new_keys_and_a_whole_document_need_no_force(user):
    user.runs("put", "db", "user=ben", "password=new", "note=x")
    assert user.stored("db") == {"user": "ben", "password": "new", "note": "x"}
    user.runs("put", "db", "-", "b=2", stdin=b"a: x\nempty: ''")
    assert user.stored("db") == {"a": "x", "empty": "", "b": "2"}


@pytest.mark.parametrize("argument", ["password=", "key=@empty"])
def test_new_secret_with_an_empty_argument_needs_force(user, argument):
    result = user.tries("put", "new", argument)
    assert (result.code, "--force" in result.stderr, user.stored("new")) == (1, True, None)


@pytest.mark.parametrize("more", [[], ["-e", "phrase"]])
def test_patch_drops_a_nested_key_only_with_force(user, more):
    user.runs("put", "x", "-", *more, stdin=json.dumps({"db": DB}).encode())
    before, new = user.stored("x"), b'{"db": {"password": "new"}}'
    result = user.tries("patch", "x", "-", *more, stdin=new)
    assert (result.code, "drop 'db.user'" in result.stderr, user.stored("x")) == (1, True, before)
    user.runs("patch", "x", "-", "--force", *more, stdin=new)


@pytest.mark.parametrize("values", ["k=plain", "-"])
def test_plain_values_replace_an_encrypted_secret_only_with_force(user, values):
    user.runs("put", "x", "k=v", "-e", "phrase")
    before, result = user.stored("x"), user.tries("put", "x", values, stdin=b"k: plain")
    assert (result.code, "with plain text" in result.stderr, user.stored("x")) == (1, True, before)
    user.runs("put", "x", values, "--force", stdin=b"k: plain")
    assert user.stored("x") == {"k": "plain"}


@pytest.mark.parametrize("fault", [500, 429, "lost", "unreachable"])
def test_failed_read_stops_put(user, monkeypatch, fault):
    monkeypatch.setattr("egi_secrets_client.base.transport.RATE_LIMIT_PAUSES", ())
    with failing(("GET secrets/",), fault):
        assert user.tries("put", "db", "port=1").code == 1
    assert user.stored("db") == DB


def test_login_that_may_not_read_can_write_but_not_blank(user):
    with failing(("GET secrets/",), 403):
        assert (user.tries("put", "db", "password=").code, user.stored("db")) == (1, DB)
        user.runs("put", "db", "port=1")
    assert user.stored("db") == {"port": "1"}


def test_put_reads_first_with_a_token_for_a_vo(user):
    token = {"FEDCLOUD_VAULT_TOKEN": user.service.device(user.subject, VO, [MEMBER]), "OIDC_ACCESS_TOKEN": ""}
    codes = [user.tries("put", "--vo", VO, user.subject, value, **token).code for value in ("a=1", "a=2", "b=1")]
    assert codes == [0, 0, 1]


def test_put_spends_no_use_of_a_limited_token_on_a_read(user):
    limited = {"policies": [f"vo-{VO}-write", "default"], "num_uses": 2}  # one for the lookup, and one for the write
    token = user.service.server.client().write("auth/token/create", limited)["auth"]["client_token"]
    user.runs("put", "--vo", VO, user.subject, "k=v", FEDCLOUD_VAULT_TOKEN=token, OIDC_ACCESS_TOKEN="")
    assert user.service.server.client().read(f"secrets/vos/{VO}/{user.subject}") == {"k": "v"}


@pytest.mark.parametrize(
    ("line", "stdin"),
    [
        ("put new k=-", b""),
        ("put db k=- --force", b"\n"),
        ("patch db k=- -b --force", b"\r\n"),
        ("put db - --force", b"\n"),
        ("put db k=v -e '' --force", b""),
        ("patch db k=v -e ''", b""),
        ("put db k=v --passphrase-file '' --force", b""),
        ("put db k=v --passphrase-file line --force", b""),
        ("get db -d ''", b""),
        ("run db -d '' -- false", b""),
        ("get db ''", b""),
        ("get db password -o ''", b""),
        ("list ''", b""),
        ("get -r ''", b""),
        ("delete ''", b""),
        ("copy db ''", b""),
        ("undo ''", b""),
    ],
)
def test_empty_input_is_refused_before_any_request(user, line, stdin):
    with user.audited() as requests:
        result = user.tries(*shlex.split(line), stdin=stdin)
    assert (bool(result.code), result.out, "empty" in result.stderr, requests) == (True, b"", True, []), result.stderr


def test_dash_as_the_output_file_is_standard_output(user):
    assert (user.runs("get", "db", "user", "-o", "-"), (user.home / "-").exists()) == ("ada", False)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_passphrase_from_a_file_is_the_same_as_on_the_command_line(user, encoding):
    (user.home / "phrase").write_bytes("@é x \r\n".encode(encoding))
    user.runs("put", "x", "a=1", "--passphrase-file", "phrase")
    user.runs("patch", "x", "b=2", "-e", "@é x ")
    assert json.loads(user.runs("get", "x", "-f", "json", "--passphrase-file", "phrase")) == {"a": "1", "b": "2"}
    result = user.tries("get", "x", "--passphrase-file", "horse")
    assert (result.code, "horse" in result.stderr) == (1, False)


@pytest.mark.parametrize(("phrase", "encoding"), [("horse\r\n", "utf-16-le"), ("horse", "utf-16-be"), ("кон", "utf-16-le")])
def test_passphrase_in_utf_16_without_a_byte_order_mark_only_decrypts(user, phrase, encoding):
    (user.home / "phrase").write_bytes(phrase.encode(encoding))
    result = user.tries("put", "x", "k=v", "--passphrase-file", "phrase")
    assert (result.code, "Save it as UTF-8" in result.stderr, user.stored("x")) == (1, True, None)

    user.store("x", dict(encryption.encrypted({"k": "v"}, phrase.encode(encoding).decode())))
    assert user.runs("get", "x", "k", "--passphrase-file", "phrase") == "v"


def test_single_value_is_printed_as_ciphertext_only_to_a_terminal(user):
    user.runs("put", "x", "k=v", "-e", "phrase")
    (user.home / "key.pem").write_text("good")

    results = [user.tries("get", "x", "k", *more) for more in ([], ["-o", "key.pem"])]

    assert ([(each.code, each.out) for each in results], (user.home / "key.pem").read_text()) == ([(1, b"")] * 2, "good")
    assert user.stored("x")["k"] in user.sees("get", "x", "k")
    assert user.values("x") == user.stored("x")


@pytest.mark.parametrize(
    "line",
    [
        "put password=horse user=ada",
        "put password=horse/battery user=ada",
        "delete password=horse",
        "copy db password=horse",
        "copy -r . password=horse",
        "undo password=horse",
    ],
)
def test_password_in_place_of_the_path_is_not_sent(user, line):
    user.caches_login()
    with user.audited() as requests:
        result = user.tries(*line.split())
    assert (result.code, "horse" in f"{requests}{result.stderr}") == (2, False), result.stderr


@pytest.mark.parametrize(("path", "advice"), [("a=b", "./PATH"), (f"secrets/vos/{VO}/db", f"--vo {VO} db")])
def test_suspicious_path_is_accepted_only_if_the_secret_exists(user, path, advice):
    result = user.tries("put", path, "k=v")
    assert (result.code, advice in result.stderr, user.stored(path)) == (2, True, None)

    user.store(path, {"k": "old"})
    user.caches_login()
    for command, *more in (["put", "k=new"], ["patch", "k=newer"], ["delete"], ["undo"]):
        user.runs(command, path, *more)
    assert user.runs("get", path, "k") == "newer"


@pytest.mark.parametrize("command", ["put", "patch"])
def test_exported_folder_is_not_stored_as_one_secret(user, command):
    result = user.tries(command, "db", "-", "--force", stdin=user.tries("get", "-r").out)
    assert (result.code, "--recursive" in result.stderr, user.stored("db")) == (1, True, DB)


def test_delete_refuses_a_folder_and_can_be_repeated(user):
    user.store("app/db", DB)
    codes = [user.tries("delete", path).code for path in ("app", "db/", "app/db", "app/db")]
    assert (codes, user.runs("list", "-r")) == ([1, 2, 0, 0], "db\n")


@pytest.mark.parametrize("command", ["put", "patch"])
@pytest.mark.parametrize("document", [b"pin: 4815", b'{"card": {"pin": [1, 48.15]}}'])
def test_long_number_needs_permission_until_it_is_stored(user, command, document):
    result = user.tries(command, "db", "-", "--force", stdin=document)
    assert (result.code, "'pin'" in result.stderr, "15" in result.stderr, user.stored("db")) == (1, True, False, DB)
    user.runs(command, "db", "-", "--allow-numbers", stdin=document)
    user.runs(command, "db", "-", stdin=document)
    assert user.tries(command, "db", "-", stdin=document.replace(b"15", b"16")).code == 1


def test_ordinary_numbers_and_copies_keep_their_types(user):
    values = {"PGPORT": 5432, "db": {"ports": [8080]}, "retries": 999, "text": "4815", "on": True, "lat": 48.15}
    values |= dict.fromkeys(["expires_in", "expires_at", "expiry_date", "uid", "runAsGroup", "max-size", "TIMEOUT_MS"], 3600)
    values |= {"ping_interval": 3600, "mapping_size": 4096, "passive_port": 5000}
    user.runs("put", "x", "-", stdin=json.dumps(values).encode())
    user.runs("put", "sealed", "-", "-e", "phrase", stdin=b"pin: 4815")
    user.store("app/a", {"pin": 4815})
    user.runs("copy", "app/a", "b")
    user.runs("copy", "-r", "app", "c")
    assert (user.stored("x"), user.stored("b"), user.stored("c/a")) == (values, {"pin": 4815}, {"pin": 4815})


@pytest.mark.parametrize(
    "key",
    [
        "passport",
        "secret_size",
        "PIN_uid",
        "one_time_code",
        "format",
        "user_code",
        "id",
        "pinsSize",
        "pin2_size",
        "passes_ttl",
    ],
)
def test_key_that_only_resembles_an_ordinary_one_needs_permission(user, key):
    result = user.tries("put", "x", "-", stdin=json.dumps({key: 4815}).encode())
    assert (result.code, "--allow-numbers" in result.stderr, user.stored("x")) == (1, True, None)


def test_import_has_the_rule_of_put_for_numbers(user):
    document = b'{"format": 1, "secrets": {"a": {"uid": 1000}, "b": {"pin": 4815}}}'
    for more in ([], ["--force"], ["--dry-run"]):
        result = user.tries("put", "-r", "app", "-", *more, stdin=document)
        assert (result.code, "'pin'" in result.stderr, "4815" in result.stderr, user.stored("app/a")) == (
            1,
            True,
            False,
            None,
        )
    user.runs("put", "-r", "app", "-", "--allow-numbers", stdin=document)
    user.runs("put", "-r", "app", "-", stdin=document)
    assert user.stored("app/b") == {"pin": 4815}


@pytest.mark.parametrize(
    "change",
    [
        "patch a PW=horse N=2",
        "patch a PW=horse -e phrase",
        "put a PW=horse URL=pg://u:changethis@h N=2 M=1",
        "patch a PW=horse URL=pg://u:changethis@other",
    ],
)
def test_a_change_names_the_keys_that_still_contain_the_old_value(quick_user, change):
    passphrase = ["-e", "phrase"] * ("-e" in change)
    quick_user.runs("put", "a", "-", *passphrase, stdin=b"PW=changethis\nURL=pg://u:${PW}@h\nN=1\nM=1")

    result = quick_user.tries(*change.split())

    assert (result.code, result.stderr.count("\n"), "changethis" in result.stderr) == (0, 1, False), result.stderr
    assert "The old value of 'PW' is still in 'URL'." in result.stderr
    assert quick_user.runs("get", "a", "PW", *["-d", "phrase"] * bool(passphrase)) == "horse"
    assert quick_user.tries("patch", "a", "PW=staple", "URL=pg://u:staple@h", *passphrase).stderr == ""
    assert quick_user.tries("patch", "a", "PW=staple2", "URL=pg://u:staple2@h", *passphrase).stderr == ""
    assert "still in 'NEW'." in quick_user.tries("patch", "a", "PW=new", "URL=none", "NEW=u:staple2", *passphrase).stderr


@pytest.mark.parametrize("command", ["put", "patch"])
@pytest.mark.parametrize("vo", [[], ["--vo", VO]])
def test_a_file_of_references_does_not_replace_the_secret(quick_user, command, vo):
    quick_user.caches_login(VO, [MEMBER])
    path = f"{quick_user.subject}/env"
    quick_user.runs("put", path, "PW=horse", *vo)
    edited = quick_user.runs("get", path, "-f", "references", *vo).encode() + b"NEW=1\n"

    for file in (edited, b"PW='secret://a:PW'"):  # 2.2.0 wrote the quotes
        result = quick_user.tries(command, path, "-", *vo, stdin=file)
        assert (result.code, "line 1, key PW: The value is a reference" in result.stderr) == (1, True), result.stderr

    assert quick_user.runs("get", path, "PW", *vo) == "horse"
    quick_user.runs(command, path, "-", "--force", *vo, stdin=edited)
    for form in ("json", "yaml"):
        quick_user.runs(command, path, "-", *vo, stdin=quick_user.runs("get", path, "-f", form, *vo).encode())
    assert quick_user.runs("get", path, "PW", *vo).endswith(f"/{path}:PW")
