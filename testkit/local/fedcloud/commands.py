"""Commands and secrets that several tests of `fedcloud secret` use."""

import json

from testkit.local.personas import VO

# Each place in which a command takes a path.
COMMANDS_WITH_PATH = [
    *("get {}", "get -r {}", "list {}", "list -r {}", f"whoami --vo {VO} {{}}", "run {} -- true", "run A={}:k -- true"),
    *("put {} k=new", "put -r {} @export --force", "patch {} k=new", "delete {}", "delete -r {} --force"),
    *("copy {} new", "copy db {} --force", f"copy -r {{}} shared --to-vo {VO}", "copy -r app {} --force"),
    *("diff {} db", "diff db {}"),
    *("undo {}", "undo --list {}", "undo -r {}", "secrets-for-vm {}", "secrets-for-vm name={}"),
]
OLD, NEW = {"k": "old"}, {"k": "new"}
APP = {"db": OLD, "web/tls": {"key": "a\r\nb\n"}}


def imports(user, secrets, *options, **variables):
    document = json.dumps({"format": 1, "secrets": secrets}).encode()
    return user.tries("put", "-r", "app", "-", *options, stdin=document, **variables)


def exported(user, *arguments):
    return json.loads(user.runs("get", "-r", *arguments))["secrets"]


def environment_of_run(user, *arguments, **variables):
    lines = user.runs("run", *arguments, "--", "env", "-0", **variables).rstrip("\0").split("\0")
    return dict(line.split("=", 1) for line in lines)
