"""Find secrets of the lab outside the files where they belong."""

import base64
import json
import shlex
import tempfile
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from testkit.lab.hosts import Lab
from testkit.on_hosts import scan_for_secrets as scanner
from testkit.paths import ROOT

CONTROLLER = "controller"
HOST_PLACES = ["/etc", "/var", "/root", "/home", "/tmp", "/run", "/usr/local", "/srv", "/dev/shm"]
# Shared directories on the controller.
COMMON_PLACES = sorted({tempfile.gettempdir(), "/tmp", "/var/tmp", "/var/log", "/dev/shm"})
# The scan skips pytest's temporary directories, including those of other scenarios.
TESTS_OWN = (f"{tempfile.gettempdir()}/pytest-of-",)
PROGRAM = Path(scanner.__file__)


@dataclass(frozen=True)
class Secret:
    """A secret.

    Attributes:
        label: name in reports, which never contain the value.
        value: the secret in clear text.
        homes: path prefixes where it may be stored. The form `host:prefix` allows it on one host only.
    """

    label: str
    value: str
    homes: tuple[str, ...] = ()


def lab_secrets(lab: Lab, tokens: Iterable[str] = ()) -> list[Secret]:
    """Return the current secrets of the lab.

    Args:
        lab: the lab.
        tokens: access tokens of the runs.
    """
    state = str(lab.state)
    found = [Secret(f"access token {number}", token) for number, token in enumerate(tokens) if token]
    if (lab.state / "unseal-bundle.json").exists():
        for number, share in enumerate(lab.clear_shares()):
            found.append(Secret(f"share {number}", share))
            found.append(Secret(f"share {number}, base64", base64.b64encode(bytes.fromhex(share)).decode()))
            found += [Secret(f"share {number}, encoded in a text", each) for each in encoded(share)]
        if "root_token" in lab.bundle():
            found.append(Secret("root token", lab.root_token()))
            found += [Secret("root token, encoded in a text", each) for each in encoded(lab.root_token())]
    for path in (*lab.state.glob("tls/*.key"), *lab.state.glob("ca/*.key")):
        served = [f"{path.stem}:{place}" for place in ("/etc/openbao/tls/", "/etc/checkin/", "/etc/dyndns/")]
        homes = (str(path), *(served if path.parent.name == "tls" else []))
        lines = [line for line in lab.secret(path).splitlines() if line and not line.startswith("-----")]
        found += [
            Secret(f"{path.name}, line {number}", line, homes) for number, line in enumerate(lines, 1) if len(line) > 20
        ]
    named = (f"{state}/dns/", f"{state}/dyndns/", "/etc/bind/", "/etc/endpoint-failover/", "/var/lib/nsupdate/")
    for path in (*lab.state.glob("dns/*.key"), *lab.state.glob("dyndns/*.secret")):
        found.append(Secret(path.name, lab.secret(path).strip(), named))
    web = lab.state / "checkin/web-client-secret"
    if web.exists():
        found.append(Secret("web client secret", web.read_text().strip(), (f"{state}/checkin/", "/etc/checkin/")))
    return found


def encoded(value: str) -> list[str]:
    """Return the three forms that a value can have inside a text in base64."""
    found = []
    for before in range(3):
        whole = base64.b64encode(b"\0" * before + value.encode()).decode().rstrip("=")
        # The first and last characters also depend on the text around it.
        found.append(whole[4 if before else 0 : len(whole) - 1])
    return found


# The checkers keep their tokens here, readable only for their account.
TOKEN_HOMES = ("/var/lib/endpoint-failover/",)


def misplaced(found: Iterable[tuple[int, str]], secrets: Sequence[Secret], host: str) -> list[str]:
    """Return a message for each secret in a wrong place.

    Args:
        found: results of the scanner.
        secrets: its secrets, in the same order.
        host: the host.
    """
    messages = []
    for number, path in found:
        any_token = number == scanner.ANY_TOKEN
        label, homes = ("a token", TOKEN_HOMES) if any_token else (secrets[number].label, secrets[number].homes)
        if not (path.startswith(homes) or f"{host}:{path}".startswith(homes)):
            messages.append(f"{host}:{path} holds {label}")
    return messages


def find_leaks(lab: Lab, secrets: Sequence[Secret], since: float, hosts: Sequence[str] = Lab.nodes) -> list[str]:
    """Search the controller and hosts for secrets in wrong places. Return a message for each.

    Args:
        lab: the lab.
        secrets: the secrets.
        since: seconds since the epoch. Older files are not read.
        hosts: inventory names.
    """
    request = {"secrets": [base64.b64encode(each.value.encode()).decode() for each in secrets], "since": since}
    mine = [str(lab.state), str(ROOT / ".cache/ansible"), str(Path.home() / ".ansible")]
    values = [each.value.encode() for each in secrets]
    # Skip the checkout: `make test-full` puts it in /var/tmp, and it contains the labs of tests that run in parallel.
    outside = scanner.scan(COMMON_PLACES, values, since, (*TESTS_OWN, str(ROOT)))
    # Ignore unknown tokens in shared directories. They belong to other processes, because the playbooks under test have
    # their TMPDIR inside the lab.
    here = scanner.scan(mine, values, since) + [each for each in outside if each[0] != scanner.ANY_TOKEN]
    found = misplaced(here, secrets, CONTROLLER)
    command = f"python3 -I -c {shlex.quote(PROGRAM.read_text())}"
    for host in hosts:
        output = lab.ssh(host, command, stdin=json.dumps({**request, "places": HOST_PLACES, "journal": True}))
        found += misplaced([(int(number), str(path)) for number, path in json.loads(output)], secrets, host)
    return found


def empty_audit_logs(lab: Lab, hosts: Sequence[str]) -> None:
    """Empty the audit logs after a search. They grow fast under load, and each later search would read all of them again."""
    for host in hosts:
        lab.ssh(host, "truncate --no-create --size 0 /var/log/openbao/audit.log")


def now() -> float:
    """Return the current time for `since`, minus 1 s because file times are not exact."""
    return time.time() - 1
