"""Users' shell scripts give fixed exit codes and output. Each script is a mapping from a line to its output."""

import inspect
import subprocess
import sys

import pytest
from egi_secrets_client.commands.group import secret_group

from testkit.local.fedcloud.user import COMMAND, published
from testkit.paths import ROOT
from testkit.system_programs import need

pytestmark = pytest.mark.long

DELIVERY = ROOT / "files/delivery"
CERT, KEY = "-----BEGIN-----\nabc\n-----END-----\n", "k\u00e9y \u9375\n"
FILES = {"cert.pem": CERT.encode(), "key.pem": KEY.encode(), "image": bytes(range(256))}
APP = "key    value\n-----  -------\nadmin  abcdef\nmysql  123456\n"

# Each form of a command that EGI's guide shows (github.com/fedcloud-eu/vault-doc).
GUIDE = {
    "fedcloud secret put app mysql=123456 admin=abcdef": "",
    "fedcloud secret list": "app\n",
    "fedcloud secret get app": APP,
    "fedcloud secret get app mysql": "123456",
    "fedcloud secret get app -f json": '{\n    "admin": "abcdef",\n    "mysql": "123456"\n}',
    "fedcloud secret get app -f yaml > app.yaml; cat app.yaml": "admin: abcdef\nmysql: '123456'\n",
    "fedcloud secret put second @app.yaml; fedcloud secret get second --output-format TEXT": APP,
    "fedcloud secret put tls cert=@cert.pem key=@key.pem; fedcloud secret get tls": (
        f"key    value\n-----  ---------------\ncert   -----BEGIN-----\n       abc\n       -----END-----\nkey    {KEY}"
    ),
    "fedcloud secret get tls cert": CERT,
    "fedcloud secret put image image=@image --binary-file; fedcloud secret get image image -b | cmp - image": "",
    "fedcloud secret put sealed cert=@cert.pem --encrypt-key phrase": "",
    "fedcloud secret get sealed cert --decrypt-key phrase": CERT,
    "fedcloud secret get sealed | grep -o gAAAAA": "gAAAAA\n",
    "fedcloud secret get tls -f json > tls.json; fedcloud secret put tls @tls.json more=@key.pem key=@cert.pem": "",
    "fedcloud secret get tls -f json | fedcloud secret put tls - last=@cert.pem": "",
    "for key in cert key more last; do fedcloud secret get tls $key; done": CERT + CERT + KEY + CERT,
    "fedcloud secret get tls -f json | jq 'del (.more, .last)' > tls.json; fedcloud secret put tls @tls.json": "",
    "fedcloud secret get tls -f json | jq -c keys": '["cert","key"]\n',
    """echo '{"mysql":"123456"}' | fedcloud secret put app -; fedcloud secret get app -f yaml""": "mysql: '123456'\n",
    "echo abcdef | fedcloud secret put app mysql=-; fedcloud secret get app -f json | fedcloud secret put copy -": "",
    "fedcloud secret get copy mysql": "abcdef\n",
    "fedcloud secret delete app; fedcloud secret list": "copy\nimage\nsealed\nsecond\ntls\n",
}
LOCKERS = {
    "fedcloud secret locker create --ttl 24h --num-uses 10 --verbose | grep -E '^(lease|num_uses|policies|renew)'": (
        "policies         ['default']\nlease_duration   86400\nrenewable        False\nnum_uses         10\n"
    ),
    "fedcloud secret locker create > locker; fedcloud secret put mine password=123456 --locker-token $(cat locker)": "",
    "FEDCLOUD_LOCKER_TOKEN=$(cat locker) fedcloud secret get mine -f yaml": "password: '123456'\n",
    "fedcloud secret list --locker-token $(cat locker)": "mine\n",
    "fedcloud secret locker check $(cat locker) | grep -E '^(creation_ttl|num_uses)'": (
        "creation_ttl      86400\nnum_uses          6\n"
    ),
    "fedcloud secret locker revoke $(cat locker)": "",
    "fedcloud secret locker check $(cat locker) || echo $?": "1\n",
}
OPTIONS = {
    """echo '{"a": {"b": [1, 2.5, {}]}, "c": true, "d": null, "e": []}' | fedcloud secret put deep/er -""": "",
    "fedcloud secret list deep": "er\n",
    "fedcloud secret get deep/er | tail -n +3": "a      {'b': [1, 2.5, {}]}\nc      True\nd\ne      []\n",
    "fedcloud secret get -fJSON deep/er | tr -d ' \n'": '{"a":{"b":[1,2.5,{}]},"c":true,"d":null,"e":[]}',
    "fedcloud secret get deep/er --output-format=yaml": "a:\n  b:\n  - 1\n  - 2.5\n  - {}\nc: true\nd: null\ne: []\n",
    "fedcloud secret put odd -e -x c==d -- -e=f; fedcloud secret get -d -x odd -o out; stat -c %a out; cat out": (
        "600\nkey    value\n-----  -------\n-e     f\nc      =d\n"
    ),
    "fedcloud secret put image k=@image -b -e phrasé; fedcloud secret get image k -d phrasé -bo back; cmp back image": "",
    "fedcloud secret put empty k= --force; fedcloud secret get empty -f json": '{\n    "k": ""\n}',
    "fedcloud secret put own k=v; fedcloud secret get own k": "v",
    "touch a; chmod 640 a; ln a b; fedcloud secret get own k -o a; stat -c %a a; cat b": "640\nv",
    "echo 'k: NO' | fedcloud secret put x -; fedcloud secret get x -f yaml": "k: 'NO'\n",
    "fedcloud secret put x/.../y k=v; fedcloud secret list -r x": "x/.../y\n",
    """fedcloud secret put q "k=it's"; eval "$(fedcloud secret get q -f env)"; echo "$SECRET_K" """: "it's\n",
    "fedcloud secret get q -f env | fedcloud secret put r -; fedcloud secret get r SECRET_K": "it's",
    r"""printf "K='\r: b'\n" | fedcloud secret put s -; fedcloud secret get s K""": "\r: b",
    "fedcloud secret delete nowhere": "",
    "FEDCLOUD_OIDC_ACCESS_TOKEN=$OIDC_ACCESS_TOKEN OIDC_ACCESS_TOKEN= secrets-for-vm own | grep -cm1 ^#cloud-": "1\n",
}
# These need a cached login.
UNDO = {
    "fedcloud secret put db user=u pw=p; fedcloud secret patch db port=1 --remove pw; fedcloud secret get db -f env": (
        "SECRET_PORT='1'\nSECRET_USER='u'\n"
    ),
    "fedcloud secret undo db; fedcloud secret get db -f yaml": "pw: p\nuser: u\n",
    "fedcloud secret undo db; fedcloud secret get db port": "1",
    "fedcloud secret copy db two; fedcloud secret list -r; fedcloud secret undo two; fedcloud secret list -r": (
        "db\ntwo\ndb\n"
    ),
    "fedcloud secret delete db; fedcloud secret undo db; fedcloud secret run db -- printenv SECRET_USER": "u\n",
    "echo 'a: {b: 1, c: 2}' | fedcloud secret put n -; echo 'a: {b: 3}' | fedcloud secret patch n - --force": "",
    "fedcloud secret copy db n || echo $?; fedcloud secret get n a": '1\n{"b": 3}',
    "FEDCLOUD_UNDO=0 fedcloud secret patch db pw=off; fedcloud secret undo db || echo $?": "1\n",
    "fedcloud secret whoami | cut -d: -f1": "Service\nSubject\nCredential\nExpires\nFolder\n",
}
FOLDERS = {
    "fedcloud secret put app/a k=1; fedcloud secret put app/b/c k=2; fedcloud secret get -r app -o app.json": "",
    "cat app.json": '{"format": 1, "secrets": {\n  "a": {"k": "1"},\n  "b/c": {"k": "2"}\n}}\n',
    "fedcloud secret put -r new @app.json; fedcloud secret put -r new @app.json; fedcloud secret list -r": (
        "app/a\napp/b/c\nnew/a\nnew/b/c\n"
    ),
    "fedcloud secret put new/a k=3; fedcloud secret copy -r app new || echo $?; fedcloud secret get new/a k": "1\n3",
    "FEDCLOUD_UNDO=required fedcloud secret copy -r app new --force; fedcloud secret get new/a k": "1",
    "fedcloud secret undo new/a; fedcloud secret undo new/b/c; fedcloud secret get -r new": (
        '{"format": 1, "secrets": {\n  "a": {"k": "3"}\n}}\n'
    ),
}
# The exit codes of mistakes: 2 for the command line, and 1 for any other.
MISTAKES = {
    "fedcloud secret get nowhere": 1,
    "fedcloud secret get db nothing": 1,
    "fedcloud secret get db -f xml": 2,
    "fedcloud secret get": 2,
    "fedcloud secret get a b c": 2,
    "fedcloud secret get db --output": 2,
    "fedcloud secret put db": 1,
    "fedcloud secret put db word": 1,
    "fedcloud secret put db k=@nowhere": 1,
    "false | fedcloud secret put db k=-": 1,
    "echo abcdef | fedcloud secret put db other=-": 1,
    'fedcloud secret put db k=v "$UNSET=v"': 1,
    "echo {password:hunter2} | fedcloud secret put db -": 1,
    "FEDCLOUD_LOCKER_TOKEN= fedcloud secret delete db": 1,
    "fedcloud secret locker create --num-uses many": 2,
    "fedcloud secret locker create --ttl soon": 1,
    "fedcloud secret locker check": 2,
    "fedcloud secret list --oidc-access-token ''": 1,
    "fedcloud secret other": 2,
    "fedcloud secret": 2,
    "secrets-for-vm nowhere": 1,
}


@pytest.fixture
def shell(user):
    """Return a function that runs a line in the user's home, and returns its exit code and output."""
    commands = {"fedcloud": " ".join(COMMAND), "secrets-for-vm": f"{sys.executable} {DELIVERY}/secrets-for-vm"}
    for name, command in commands.items():
        (user.home / name).write_text(f'#!/bin/sh\nexec {command} "$@"')
        (user.home / name).chmod(0o755)
    for name, content in FILES.items():
        (user.home / name).write_bytes(content)

    def shell(line):
        environment = user.variables | {"PATH": f"{user.home}:{user.variables['PATH']}"}
        result = subprocess.run(["sh", "-ec", line], cwd=user.home, env=environment, stdout=subprocess.PIPE, check=False)
        return result.returncode, result.stdout.decode()

    return shell


@pytest.mark.parametrize(
    "script", [GUIDE, LOCKERS, OPTIONS, UNDO, FOLDERS], ids=["guide", "lockers", "options", "undo", "folders"]
)
def test_script(user, shell, script):
    if script is GUIDE:
        need("jq")
    if script in (UNDO, FOLDERS):
        user.caches_login()
    assert {line: shell(line) for line in script} == {line: (0, output) for line, output in script.items()}


def flags_of(command, name="secret"):
    flags = {f"{name} {flag}" for option in command.params for flag in option.opts if flag.startswith("-")}
    return flags.union(*(flags_of(each, f"{name} {word}") for word, each in getattr(command, "commands", {}).items()))


def test_every_flag_of_egis_published_client_exists(user):
    script = f"{inspect.getsource(flags_of)}\nfrom fedcloudclient.secret import secret\nprint(*flags_of(secret), sep='\\n')"
    variables = user.variables | {"PYTHONPATH": str(published())}
    theirs = set(subprocess.check_output([sys.executable, "-c", script], env=variables, text=True).splitlines())
    assert ("secret put -e" in theirs, theirs - flags_of(secret_group())) == (True, set())


def test_a_mistake_prints_no_result_and_changes_nothing(user, shell):
    user.store("db", {"k": "v"})
    assert {line: shell(line) for line in MISTAKES} == {line: (code, "") for line, code in MISTAKES.items()}
    assert user.stored("db") == {"k": "v"}
