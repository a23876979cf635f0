"""Values survive a round trip through `fedcloud secret`, and invalid input is refused before anything changes."""

import json
import stat
import subprocess

import pytest
import yaml
from hypothesis import example, given
from hypothesis import strategies as st

from testkit.local.fedcloud.user import User
from testkit.local.fedcloud.values import EXAMPLES, TEXTS, TRAPS
from testkit.local.personas import running

KEYS = TEXTS | st.sampled_from(["path", "ttl", "lease", "data", "list", "help"])
LEAVES = TEXTS | st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False, allow_infinity=False)
VALUES = st.recursive(
    LEAVES, lambda inner: st.lists(inner, max_size=3) | st.dictionaries(KEYS, inner, max_size=3), max_leaves=5
)


@pytest.fixture(params=["folder", "locker"])
def place(request, user):
    """The variables that select the user's folder, or a locker."""
    if request.param == "locker":
        return user.locker("--num-uses", "0")
    return {"FEDCLOUD_VAULT_TOKEN": user.service.login_with(user.variables["OIDC_ACCESS_TOKEN"]), "OIDC_ACCESS_TOKEN": ""}


@pytest.fixture
def call(quick_user, place):
    """Runs a command that must succeed, and returns its output as bytes."""

    def run(*arguments, stdin=b""):
        result = quick_user.tries(*arguments, stdin=stdin, **place)
        assert result.code == 0, result.stderr
        return result.out

    return run


@EXAMPLES
@given(text=TEXTS, encrypted=st.booleans())
@example(text="".join(TRAPS), encrypted=False)
def test_any_text_survives_each_input_method(call, user, text, encrypted):
    (user.home / "text").write_bytes(text.encode())
    (user.home / "f.json").write_bytes(json.dumps({"json": text}, ensure_ascii=False).encode("utf-16"))
    (user.home / "f.yaml").write_text(yaml.safe_dump({"yaml": text}))
    escaped = text.replace("\\", "\\\\").replace('"', '\\"').replace("\r", "\\r")
    (user.home / ".env").write_text(f'env="{escaped}"\n')
    env = [] if "\0" in text else ["@.env"]  # a zero byte is taken for a wrong encoding
    word = [] if text[:1] == "@" or text == "-" or set(text) == {"="} else [f"word={text}"]
    piped = "stdin=-" if text.strip("\r\n") else "stdin=@text"  # an empty pipe is an error
    keys = ["file", "stdin", "json", "yaml", *["env"] * len(env), *["word"] * len(word)]
    into, out = (["-e", f"-{text}"], ["-d", f"-{text}"]) if encrypted else ([], [])

    call("put", "x", "file=@text", piped, "--force", *into, "@f.json", "@f.yaml", *env, *word, stdin=text.encode())

    assert json.loads(call("get", "x", "-f", "json", *out)) == dict.fromkeys(keys, text)
    assert yaml.safe_load(call("get", "x", "-f", "yaml", *out)) == dict.fromkeys(keys, text)
    assert call("get", "x", "file", *out) == text.encode()
    call("get", "x", "stdin", "-o", "out", *out)
    assert (user.home / "out").read_bytes() == text.encode()
    table = call("get", "x", *out).decode()
    assert all(line in table for line in text.replace("\r", "\n").split("\n"))


@EXAMPLES
@given(data=st.binary().filter(lambda data: data.strip(b"\r\n")), encrypted=st.booleans())
def test_any_bytes_survive_a_round_trip(call, user, data, encrypted):
    (user.home / "data").write_bytes(data)
    into, out = (["-e", "p"], ["-d", "p"]) if encrypted else ([], [])

    call("put", "x", "file=@data", "stdin=-", "--force", "-b", *into, stdin=data)

    call("get", "x", "stdin", "-bo", "out", *out)
    assert (call("get", "x", "file", "-b", *out), (user.home / "out").read_bytes()) == (data, data)


@EXAMPLES
@given(values=st.dictionaries(KEYS, VALUES, min_size=1, max_size=4))
@example(values={"db": {"password": "x", "port": "5432"}})
@example(values={"ttl": "never", "lease": [], "path": "other", "a=b": 1e16, "k" * 2000: 1e-7})
def test_any_secret_survives_an_export_and_an_import(call, values):
    call("put", "x", "-", "--force", "--allow-numbers", stdin=json.dumps(values).encode())
    for form in ("json", "yaml"):
        call("put", "x", "-", "--allow-numbers", stdin=call("get", "x", "-f", form))
        assert json.dumps(json.loads(call("get", "x", "-f", "json")), sort_keys=True) == json.dumps(values, sort_keys=True)


@EXAMPLES
@given(text=TEXTS.filter(lambda text: "\0" not in text) | st.text("'\"\\\r\n #:$`a"))
@example(text="it's")
@example(text="a: b")
@example(text="'\"'\"'\\''\r\n# c\r")
@pytest.mark.parametrize("place", ["folder"], indirect=True)
def test_any_text_survives_an_export_and_an_import_as_env(call, user, text):
    call("put", "x", "-", "--force", stdin=json.dumps({"k": text}).encode())
    call("get", "x", "-f", "env", "-o", "x.env")
    for source in ("@x.env", "-"):
        call("put", "y", source, "--force", stdin=(user.home / "x.env").read_bytes())
        assert json.loads(call("get", "y", "-f", "json")) == {"SECRET_K": text}
    assert subprocess.check_output(["/bin/sh", "-c", '. ./x.env; printf %s "$SECRET_K"']) == text.encode()


def test_numbers_of_json_keep_their_digits(call):
    numbers = {"a": "1.10", "b": "1e5", "c": "-0", "d": "9" * 40}
    call(
        "put",
        "x",
        "-",
        "--allow-numbers",
        stdin=json.dumps(numbers).replace(': "', ": ").replace('", ', ", ").replace('"}', "}").encode(),
    )
    call("put", "x", "-", "--allow-numbers", stdin=call("get", "x", "-f", "yaml"))

    assert {key: call("get", "x", key).decode() for key in numbers} == numbers
    assert b'"a": 1.10,' in call("get", "x", "-f", "json")


@pytest.mark.parametrize("path", ["a b/é", "a#b", "./a?list=true", "a%20b", "./a"])
def test_a_path_can_contain_special_characters(call, path):
    call("put", path, "k=v")
    assert (call("get", path, "k"), call("list", "-r").decode()) == (b"v", path.removeprefix("./") + "\n")


@pytest.mark.parametrize(
    ("arguments", "stdin", "code", "advice"),
    [
        (["password=@Tr0ub4dor"], b"", 1, "KEY=-"),
        (["@Tr0ub4dor"], b"", 1, "argument 1"),
        (["password=my", "Tr0ub4dor"], b"", 1, "Argument 2"),
        (["password=my", "-Tr0ub4dor"], b"", 2, "No such option"),
        ([b"password=Tr0ub4dor\xff"], b"", 1, "not valid UTF-8"),
        (["-"], b"password: *Tr0ub4dor", 1, "line 1"),
        (["-"], b"a: b\npassword: !Tr0ub4dor", 1, "line 2"),
        (["-", "-e", "phrase"], b"{password:Tr0ub4dor}", 1, "The shell may have removed"),
        (["password=@/dev/stdin"], b"", 1, "is empty"),
        (["-", "other=1"], b"", 1, "is empty"),
        (["a=-", "b=-"], b"Tr0ub4dor", 1, "only once"),
        (["a=-"], b"Tr0ub4dor\xff", 1, "Add -b"),
        (["old=-"], b"Tr0ub4dor" * 130_000, 1, "too large"),
        (["-", "-e", "Tr0ub4dor"], b'{"fedcloud_salt": "x"}', 1, "encrypted already"),
    ],
    ids=lambda each: repr(each)[:30],
)
def test_bad_input_changes_nothing_and_is_in_no_message_or_log(user, arguments, stdin, code, advice):
    user.service.server.client().write(f"secrets/users/{user.subject}/x", {"old": "value"})

    result = user.tries("put", "x", *arguments, stdin=stdin)

    logs = "".join(file.read_text() for file in user.home.rglob("*.log"))
    assert (result.code, advice in result.stderr, result.stderr.count("\n")) == (code, True, 1), result.stderr
    assert ("Tr0ub4dor" in result.stderr + logs, advice in logs, user.stored("x")) == (False, code == 1, {"old": "value"})


def test_an_output_file_is_replaced_completely_or_not_at_all(user):
    old = user.home / "old.txt"
    old.write_text("old")
    old.chmod(0o644)
    user.runs("put", "x", "-", stdin=b"pin: '1234'\ntext: no base64!")

    for wrong in (["x", "other"], ["nowhere"], ["x", "text", "-b"], ["x", "-d", "passphrase"]):
        assert (user.tries("get", *wrong, "-o", "old.txt").code, old.read_text()) == (1, "old")
    with old.open() as opened_before:
        user.runs("get", "x", "pin", "-o", "old.txt")
        assert (old.read_text(), stat.S_IMODE(old.stat().st_mode), opened_before.read()) == ("1234", 0o600, "old")
    assert sorted(path.name for path in user.home.iterdir()) == [".config", "old.txt"]
    assert user.runs("get", "x", "pin", "-o", "/dev/stdout") == "1234"


def test_a_command_spends_one_use_of_a_locker_and_an_invalid_command_spends_none(user):
    locker = user.locker("--num-uses", "20")
    nodes = {"EGI_SECRETS_NODES": "{0}={0}".format(user.variables["VAULT_ADDR"])}
    commands = ["put a k=v", "get a", "list", "list -r", "run a K=a:k -- true", "delete a", "delete none", "locker check"]
    for command in commands:
        user.runs(*command.split(), **locker, **nodes)
    for mistake in ("get a -o none/file", "get a -f xml", "put a k", "run a -- no-such-program", "get ../auth/token"):
        assert user.tries(*mistake.split(), **locker).code

    assert user.look_up(locker["FEDCLOUD_LOCKER_TOKEN"])["num_uses"] == 20 - len(commands)


def test_the_recursive_list_prints_legacy_paths_that_get_and_delete_accept(user):
    for path in ("a", "a/b/c", "d"):
        user.runs("put", path, "k=v")
    user.service.server.client().write(f"secrets/{user.subject}/a/old", {"k": "older"})
    older = f"../../{user.subject}/a/old"

    assert user.runs("list", "--recursive").split() == ["a", "a/b/c", "d", older]
    assert user.runs("list", "-r", "a").split() == ["a/b/c", older]
    assert (user.runs("get", older, "k"), user.tries("delete", older).stderr) == ("older", "")
    assert older not in user.runs("list", "-r")


@pytest.mark.long
def test_the_recursive_list_works_without_legacy_folders(tmp_path):
    with running(tmp_path) as service:
        user = User(service, tmp_path, "ada@egi.eu")
        assert user.tries("list", "-r").stderr == "Error: No secrets found\n"
        user.runs("put", "a/b", "k=v")
        result = user.tries("list", "-r")
    assert (result.code, result.out, result.stderr) == (0, b"a/b\n", "")
