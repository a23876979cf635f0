"""The same scripts give the same exit codes, output and files with 1.1.0, 1.2.0 and this checkout, except as listed."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from typing import NamedTuple

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.version import VERSION
from tests.integration.fedcloud_client.user import COMMAND, User, published
from tests.integration.plugins import REPOSITORY

pytestmark = pytest.mark.long

RELEASES = {"1.1.0": "44462a64", "1.2.0": "cd0d1bbc"}
# 1.1.0 was EGI's client with corrections. Its installation did this through .pth files.
OLD = """
import sys
sys.argv[0] = "fedcloud"
import egi_secrets_client, fedcloudclient_mend
egi_secrets_client.prepare()
fedcloudclient_mend.install()
from fedcloudclient.cli import cli
cli()
"""
FILES = {
    "cert.pem": b"-----BEGIN-----\nabc\n-----END-----\n",
    "key.pem": "k\u00e9y \u9375\n".encode(),
    "image": bytes(range(256)),
}
# Each form of a command that EGI's guide shows (github.com/fedcloud-eu/vault-doc), then other options, and mistakes.
SCRIPT = """
fedcloud secret list
fedcloud secret put app mysql=123456 admin=abcdef
fedcloud secret list
fedcloud secret get app
fedcloud secret get app mysql
fedcloud secret get app -f json
fedcloud secret get app -f yaml > app.yaml; cat app.yaml
fedcloud secret put second @app.yaml; fedcloud secret get second --output-format TEXT
fedcloud secret put tls cert=@cert.pem key=@key.pem; fedcloud secret get tls
fedcloud secret get tls cert > back; cmp back cert.pem
fedcloud secret put image image=@image --binary-file; fedcloud secret get image image -b > back; cmp back image
fedcloud secret put sealed cert=@cert.pem --encrypt-key phrase; fedcloud secret get sealed cert --decrypt-key phrase
fedcloud secret get sealed cert | cut -c1-6
fedcloud secret get tls -f json > tls.json; fedcloud secret put tls @tls.json more=@key.pem key=@cert.pem
fedcloud secret get tls -f json | fedcloud secret put tls - last=@cert.pem; fedcloud secret get tls -f yaml
echo '{"mysql":"123456"}' | fedcloud secret put app -; fedcloud secret get app
echo abcdef | fedcloud secret put app admin=-; fedcloud secret get app -f json | fedcloud secret put copy -
fedcloud secret get copy admin
fedcloud secret delete app; fedcloud secret list
fedcloud secret locker create --ttl 24h --num-uses 10 --verbose
L=$(fedcloud secret locker create); echo $L > locker; fedcloud secret put mine password=123456 --locker-token $L
FEDCLOUD_LOCKER_TOKEN=$(cat locker) fedcloud secret get mine
fedcloud secret list --locker-token $(cat locker)
fedcloud secret locker check $(cat locker)
fedcloud secret locker revoke $(cat locker)
fedcloud secret locker check $(cat locker)
echo '{"a": {"b": [1, 2.5, {}]}, "c": true, "d": null, "e": []}' | fedcloud secret put /deep//er/ -
fedcloud secret list deep
fedcloud secret get deep/er; fedcloud secret get -fJSON deep/er; fedcloud secret get deep/er --output-format=yaml
fedcloud secret put a=b -e -x c==d -- -e=f; fedcloud secret get -d -x a=b -o out; cat out
fedcloud secret get image image -bo binary; cmp binary image
fedcloud secret get nowhere
fedcloud secret get tls nothing
fedcloud secret get sealed -d wrong
fedcloud secret get tls -f xml
fedcloud secret get
fedcloud secret get a b c
fedcloud secret get tls --output
fedcloud secret put app
fedcloud secret put app word
fedcloud secret put app k=@nowhere
fedcloud secret delete nowhere
fedcloud secret locker create --num-uses many
fedcloud secret locker create --ttl soon
fedcloud secret locker check
fedcloud secret list --oidc-access-token ''
fedcloud secret other
fedcloud secret
fedcloud secret put empty k=v; fedcloud secret put empty k=; fedcloud secret get empty -f json
FEDCLOUD_LOCKER_TOKEN= fedcloud secret put empty k=own --locker-token ''; fedcloud secret get empty k
false | FEDCLOUD_LOCKER_TOKEN= fedcloud secret put new k=-; fedcloud secret get new -f json
secrets-for-vm --tokens tls | cut -d: -f1
secrets-for-vm nowhere
"""


class Result(NamedTuple):
    """What a line has done. `files` has the mode and the content of each file that it has changed, or None if deleted."""

    code: int = 0
    out: str = ""
    files: dict[str, tuple[int, bytes] | None] = {}  # noqa: RUF012 - never changed


def written(**files):
    return Result(files=files)


GET, REFUSED, EGI = "fedcloud secret get empty k", Result(1), "fedcloud, version 1.4.7\n"
# The intended differences: a line, and its results with 1.1.0, 1.2.0 and this checkout.
DIFFERENCES = {
    # An output file keeps the permissions of its owner and its group, and its hard links. Others lose theirs.
    f"touch a; chmod 640 a; {GET} -o a": [written(a=(mode, b"own")) for mode in (0o640, 0o600, 0o640)],
    f"touch b; chmod 644 b; {GET} -o b": [written(b=(mode, b"own")) for mode in (0o644, 0o600, 0o640)],
    f"umask 77; touch c; ln c d; {GET} -o c": [
        written(c=(0o600, b"own"), d=(0o600, text)) for text in (b"own", b"", b"own")
    ],
    # What destroyed a secret or a value is refused.
    "FEDCLOUD_LOCKER_TOKEN= fedcloud secret put copy k=v": [Result(), Result(), REFUSED],
    "false | fedcloud secret put copy k=-": [Result(), Result(), REFUSED],
    "FEDCLOUD_LOCKER_TOKEN= fedcloud secret delete copy": [Result(), Result(), REFUSED],
    "fedcloud secret get sealed -f json | fedcloud secret put sealed - b=3": [Result(), Result(), REFUSED],
    "echo {password:hunter2} | fedcloud secret put x -": [Result(), Result(), REFUSED],
    "echo 'A=`x #y`' | fedcloud secret put x -": [REFUSED, Result(), REFUSED],
    # The types of 1.2.0 stay.
    "echo 'k: False' | fedcloud secret put x -; fedcloud secret get x -f yaml": [
        Result(out=f"k: {value}\n") for value in ("false", "'False'", "'False'")
    ],
    # secrets-for-vm finds the login of `fedcloud`.
    "FEDCLOUD_OIDC_ACCESS_TOKEN=$OIDC_ACCESS_TOKEN OIDC_ACCESS_TOKEN= secrets-for-vm tls > /dev/null": [
        REFUSED,
        REFUSED,
        Result(),
    ],
    # A second line has our own version.
    "fedcloud --version": [Result(out=EGI), Result(out=EGI), Result(out=f"{EGI}egi-secrets-client, version {VERSION}\n")],
}
# What differs for each token, and the widths of the table that follow from it.
RANDOM = r"(?m)^((client_token|accessor|id|entity_id|ttl|\w+_time) +).*|^(-+  )-+$"


@pytest.fixture(scope="module")
def clients(tmp_path_factory):
    """A directory with the commands `fedcloud` and `secrets-for-vm` for each of the three clients."""
    made = {name: tmp_path_factory.mktemp("client") for name in (*RELEASES, "checkout")}
    parts = ["files/client", "roles/fedcloud_client/files", "files/delivery"]
    for name, place in made.items():
        source = place if name in RELEASES else REPOSITORY
        if name in RELEASES:
            archive = subprocess.check_output(["git", "archive", RELEASES[name], *parts], cwd=REPOSITORY)
            subprocess.run(["tar", "--extract"], input=archive, cwd=place, check=True)
        commands = {"fedcloud": " ".join(COMMAND), "secrets-for-vm": f"{sys.executable} {source / parts[2]}/secrets-for-vm"}
        if name == "1.1.0":
            (place / "secrets_for_vm.py").symlink_to("files/delivery/secrets-for-vm")
            (place / "old.py").write_text(OLD)
            commands["fedcloud"] = f"{sys.executable} {place}/old.py"
        paths = (
            f"PYTHONPYCACHEPREFIX={published()}/__pycache__ PYTHONPATH={published()}:{source / parts[0]}:{source / parts[1]}"
        )
        for command, line in commands.items():
            (place / command).write_text(f'#!/bin/sh\n{paths} {line} "$@"')
            (place / command).chmod(0o755)
    return made


def files_in(home):
    """Return mode and content of each file. The log has reworded messages, and the file `locker` a random token."""
    found = [each for each in home.rglob("*") if each.is_file() and each.name not in ("fedcloud.log", "locker")]
    return {str(each.relative_to(home)): (each.stat().st_mode & 0o777, each.read_bytes()) for each in found}


def shell(user, client, line, **variables):
    for name, content in FILES.items():
        (user.home / name).write_bytes(content)
    given, before = user.variables | variables | {"PATH": f"{client}:{user.variables['PATH']}"}, files_in(user.home)
    done = subprocess.run(
        ["sh", "-ec", line], cwd=user.home, env=given, capture_output=True, text=True, check=False, umask=0o022
    )
    after = files_in(user.home)
    changed = {name: after.get(name) for name in before | after if before.get(name) != after.get(name)}
    return Result(done.returncode, re.sub(RANDOM, r"\1\3", done.stdout), changed)


def test_scripts_give_the_same_results_except_for_the_intended_differences(client_service, clients, tmp_path_factory):
    users = {name: User(client_service, tmp_path_factory.mktemp("home"), f"{name}@egi.eu") for name in clients}
    results = []
    for line in [*SCRIPT.strip().splitlines(), *DIFFERENCES]:
        tokens = {name: client_service.checkin.token(user.subject) for name, user in users.items()}  # they last five minutes
        results.append((line, [shell(users[name], clients[name], line, OIDC_ACCESS_TOKEN=tokens[name]) for name in clients]))

    assert {line: each for line, each in results if each != [each[0]] * 3} == DIFFERENCES
    assert [line for line, each in results[1:25] if each[2].code] == []


@pytest.mark.parametrize(("writer", "reader"), [pair for old in RELEASES for pair in ((old, "checkout"), ("checkout", old))])
@pytest.mark.parametrize("in_locker", [False, True], ids=["folder", "locker"])
def test_both_read_each_others_secrets(user, clients, writer, reader, in_locker):
    create = "fedcloud secret locker create"
    place = {"FEDCLOUD_LOCKER_TOKEN": shell(user, clients[writer], create)[1].strip()} if in_locker else {}
    put = "fedcloud secret put a/clear k=@key.pem; fedcloud secret put a/sealed k=@image -b -e phrasé"
    if writer == "checkout" and not in_locker:
        put += "; fedcloud secret patch a/sealed more=1 -e phrasé"
    get = "fedcloud secret get a/sealed k -b -d phrasé | cmp - image; fedcloud secret get a/clear -f json"

    assert shell(user, clients[writer], put, **place)[0] == 0
    code, output, _ = shell(user, clients[reader], get, **place)

    assert (code, json.loads(output)) == (0, {"k": FILES["key.pem"].decode()})
