"""The lab of a scenario: its hosts, its operators, the API of its nodes, and its playbooks."""

import http.client
import json
import os
import re
import signal
import socket
import ssl
import subprocess
import sys
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import cached_property
from itertools import combinations
from pathlib import Path
from typing import Any

from testkit.paths import ROOT
from testkit.waiting import wait_for

# The playbooks from site.yml that deploy and configure the nodes. Scenarios without DNS run only these.
NODES = ("deploy/vault.yml", str(ROOT / "playbooks/deploy/config.yml"))
VAULT_PASSWORD = ROOT / "playbooks/lab/files/vault-password"
# One line for each run of a playbook: seconds, exit code, name and test.
TIMES = ROOT / "artefacts/playbook-times.tsv"
RECAP = re.compile(r"^(?P<host>[\w.-]+)\s+: ok=(?P<ok>\d+)\s+changed=(?P<changed>\d+)\s+unreachable=(?P<unreachable>\d+)"
                   r"\s+failed=(?P<failed>\d+)", re.MULTILINE)  # fmt: skip
ANSI = re.compile(r"\x1b\[[0-9;]*m")
# Prints the median time in ms until a closed port of a host refuses a connection.
ROUND_TRIP = """
import socket, statistics, sys, time
def once():
    with socket.socket() as probe:
        began = time.monotonic()
        probe.connect_ex((sys.argv[1], 9))
        return time.monotonic() - began
print(round(1000 * statistics.median(once() for _ in range(15)), 1))
"""


@dataclass(frozen=True)
class Response:
    """Response of a node's API. `status` is 0 if there was none in time."""

    status: int
    body: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Run:
    """Result of a playbook that ended or was killed."""

    returncode: int
    output: str = field(repr=False)

    def recap(self, what: str) -> int:
        """Return a counter from Ansible's PLAY RECAP (ok, changed, unreachable or failed), summed over all hosts."""
        found = list(RECAP.finditer(self.output))
        assert found, f"The run printed no recap:\n{self.output[-3000:]}"
        return sum(int(match[what]) for match in found)

    @property
    def last_message(self) -> str:
        """The last line that the run has printed, without the lines of Ansible itself."""
        lines = [line for line in self.output.splitlines() if line.strip() and not RECAP.search(line)]
        return [line for line in lines if not line.startswith(("PLAY ", "TASK [", "ok: ", "skipping: "))][-1]

    @property
    def changes(self) -> list[str]:
        """The tasks that changed something, each with the host."""
        task, found = "", []
        for line in self.output.splitlines():
            if header := re.match(r"(?:TASK|RUNNING HANDLER) \[(.+?)\] \*", line):
                task = header[1]
            elif host := re.match(r"changed: \[([\w.-]+)", line):
                found.append(f"{task}: {host[1]}")
        return found

    @property
    def text(self) -> str:
        """The output with single spaces, because Ansible wraps long messages."""
        return " ".join(self.output.split())

    @property
    def printed(self) -> list[str]:
        """The output lines under `Lab.brief`, without the progress lines, whose number depends on the machine's speed."""
        return [line for line in self.output.splitlines() if not line.startswith(("... ", "Waiting for "))]

    @property
    def tasks(self) -> int:
        """Number of tasks."""
        return len(re.findall(r"^TASK \[", self.output, re.MULTILINE))


class Lab:
    """The lab that LAB_NAME and LAB_SUBNET select."""

    nodes = ("vault-iisas", "vault-infn", "vault-ifca")

    def __init__(self) -> None:
        self.name = os.environ.get("LAB_NAME", "lab")
        self.subnet = os.environ.get("LAB_SUBNET", "10.213.20" if self.name == "scenario" else "10.213.10")
        self.resource = f"egi-secrets-{self.name}"
        self.state = ROOT / ".lab" / self.name
        self.inventory = ROOT / "inventories/lab"
        self.callback = "ansible.builtin.default"  # it prints each task, which `Run.changes` and `Run.tasks` need
        self.launcher: list[str] = []  # the command that starts ansible-playbook
        others = {"ns-iisas": 20, "ns-ifca": 21, "dyndns-iisas": 22, "checkin": 30, "vm": 40, "vm-job": 41, "monitor": 50}
        spare = {"vault-cesnet": 14, "vault-lip": 15}
        hosts = dict(zip(self.nodes, range(11, 14), strict=True)) | spare | others | {"names-iisas": 23, "vm-old": 42}
        self.addresses = {host: f"{self.subnet}.{last}" for host, last in hosts.items()}

    # --- playbooks -----------------------------------------------------------------------------------------------------

    def start(
        self,
        playbook: str,
        *arguments: str,
        operator: str = "alice",
        jwt: str = "",
        variables: Mapping[str, str] | None = None,
        password: bool = True,
    ) -> subprocess.Popen[str]:
        """Start a playbook with an operator's keyring, their access token if any, and the password of ansible-vault."""
        environment = os.environ | {
            "ANSIBLE_VAULT_PASSWORD_FILE": str(VAULT_PASSWORD),
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "ANSIBLE_STDOUT_CALLBACK": self.callback,
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_FORCE_COLOR": "0",
            "PYTHONUNBUFFERED": "1",
            "GNUPGHOME": str(self.state / "gpg" / operator),
            "OIDC_ACCESS_TOKEN": jwt,
            "VAULT_TOKEN": "",
            **(variables or {}),
        }
        if not password:
            del environment["ANSIBLE_VAULT_PASSWORD_FILE"]
        command: list[str | Path] = [Path(sys.executable).with_name("ansible-playbook"), "-i", self.inventory]
        return subprocess.Popen(
            [*self.launcher, *command, ROOT / "playbooks" / playbook, *arguments],
            cwd=ROOT,
            env=environment,
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )

    def run(self, playbook: str, *arguments: str, operator: str = "alice", jwt: str = "", password: bool = True) -> Run:
        """Run a playbook, which may fail. Append its duration to TIMES."""
        began = time.monotonic()
        process = self.start(playbook, *arguments, operator=operator, jwt=jwt, password=password)
        output, _ = process.communicate()
        record_time(Path(playbook).stem, began, process.returncode)
        return Run(process.returncode, ANSI.sub("", output))

    def play(self, playbook: str, *arguments: str, operator: str = "alice", jwt: str = "", password: bool = True) -> Run:
        """Run a playbook that must succeed."""
        run = self.run(playbook, *arguments, operator=operator, jwt=jwt, password=password)
        assert run.returncode == 0, f"{playbook} failed:\n{run.output[-6000:]}"
        return run

    @contextmanager
    def own_inventory(self, directory: Path) -> Iterator[None]:
        """Let playbooks use a copy of the lab's inventory in an empty directory, which `name_hosts` changes."""
        for source in self.inventory.iterdir():
            if source.name not in ("hosts.yml", "lab-spare.yml"):
                (directory / source.name).symlink_to(source)
        before, self.inventory = self.inventory, directory
        self.name_hosts(vault=self.nodes)
        try:
            yield
        finally:
            self.inventory = before

    def name_hosts(self, variables: Mapping[str, object] | None = None, **groups: Sequence[str]) -> None:
        """Write hosts.yml with the given groups and host variables. Call this only inside `with own_inventory(...)`."""
        assert not self.inventory.is_relative_to(ROOT / "inventories")
        named = {"spare": (), "backup": (), "monitoring": ()} | groups
        hosts = {group: {"hosts": {host: (variables or {}).get(host) for host in named[group]}} for group in named}
        (self.inventory / "hosts.yml").write_text(json.dumps(hosts))

    @contextmanager
    def brief(self) -> Iterator[None]:
        """Use the output callback that operators see, instead of Ansible's default one."""
        before, self.callback = self.callback, "egi.secrets.brief"
        try:
            yield
        finally:
            self.callback = before

    def kill_at(
        self, playbook: str, wanted: Callable[[str, int], bool], *arguments: str, operator: str = "alice", jwt: str = ""
    ) -> Run:
        """Run a playbook. Kill it and its child processes when a task starts.

        Args:
            playbook: a path below playbooks/.
            wanted: returns whether to kill at a task, given its header and its number from 0. Skipped tasks count.
            arguments: further arguments of ansible-playbook.
            operator: whose keyring is used.
            jwt: their access token.

        Returns:
            The result. Its return code is negative if it was killed.
        """
        # Without this setting, Ansible prints a task's header only with its first result.
        headers = {"ANSIBLE_DISPLAY_SKIPPED_HOSTS": "true", "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default"}
        process = self.start(playbook, *arguments, operator=operator, jwt=jwt, variables=headers)
        assert process.stdout
        lines, task = [], 0
        for line in process.stdout:
            lines.append(line)
            if line.startswith(("TASK [", "RUNNING HANDLER [")):
                if wanted(line, task):
                    kill_tree(process.pid)
                    break
                task += 1
        lines += process.stdout.readlines()
        return Run(process.wait(), ANSI.sub("", "".join(lines)))

    def stand_up(self, *arguments: str) -> list[Run]:
        """Deploy the service on new hosts in three runs: alice, bob, alice again."""
        return [
            self.play("deploy/vault.yml", *arguments, operator="alice"),
            self.play("operate/unseal.yml", *arguments, operator="bob", password=False),
            self.play("operate/unseal.yml", *arguments, operator="alice"),
        ]

    # --- hosts ---------------------------------------------------------------------------------------------------------

    def ssh_command(self, node: str) -> list[str]:
        """Return the command that logs in to a host as root."""
        return [
            "ssh", "-i", f"{self.state}/ssh/id_ed25519", "-o", f"UserKnownHostsFile={self.state}/ssh/known_hosts",
            "-o", "KexAlgorithms=^curve25519-sha256",  # the default more than doubles the time of a connection
            "-o", "StrictHostKeyChecking=yes", "-o", "ConnectTimeout=20", f"root@{self.addresses[node]}",
        ]  # fmt: skip

    def ssh(self, node: str, command: str, *, check: bool = True, stdin: str = "") -> str:
        """Run a shell command on a host as root. Return its standard output."""
        done = subprocess.run([*self.ssh_command(node), command], capture_output=True, text=True, check=False, input=stdin)
        if check:
            assert done.returncode == 0, f"{node}: {command}\n{done.stdout}{done.stderr}"
        return done.stdout

    def podman(self, *arguments: str, check: bool = True, stdin: str | None = None) -> str:
        """Run podman with the lab's settings."""
        sudo = [] if os.geteuid() == 0 else ["sudo", "-E"]
        done = subprocess.run(
            [*sudo, "podman", *arguments], capture_output=True, text=True, check=False, input=stdin,
            env=os.environ | {"CONTAINERS_CONF": str(self.state / "containers.conf")},
        )  # fmt: skip
        if check:
            assert done.returncode == 0, f"podman {' '.join(arguments)}\n{done.stdout}{done.stderr}"
        return done.stdout

    def reboot(self, node: str) -> None:
        """Stop a host without a shutdown, and start it again."""
        container = f"{self.resource}-{node}"
        self.podman("kill", container)
        self.podman("start", container)
        up = "systemctl is-active multi-user.target"
        wait_for(lambda: self.ssh(node, up, check=False).strip() == "active", 180, f"{node} to boot")

    def lose(self, node: str) -> None:
        """Remove a host and its disk."""
        self.podman("rm", "--force", "--time", "0", f"{self.resource}-{node}")

    def install(self, hosts: str) -> None:
        """Create the hosts that an Ansible pattern selects, without any installation."""
        for control in (self.state / "cp").iterdir():  # an open SSH connection would still go to the old host
            subprocess.run(["ssh", "-O", "stop", "-o", f"ControlPath={control}", "lab"], capture_output=True, check=False)
        environment = os.environ | {"LAB_HOSTS": hosts, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
        options = "-i", self.inventory, "-e", json.dumps({"__lab_has_keys": True, "__lab_runs": True})
        done = subprocess.run(
            [Path(sys.executable).with_name("ansible-playbook"), *options, ROOT / "playbooks/lab/create.yml"],
            cwd=ROOT, env=environment, capture_output=True, text=True, check=False,
        )  # fmt: skip
        assert done.returncode == 0, done.stdout[-3000:]

    @contextmanager
    def pointing(self, name: str, host: str) -> Iterator[None]:
        """Point a name at a host during a `with` block, as a change in DNS does.

        The change does not reach a host with lab_name_on_loopback, which has its own copy of the hosts file.
        """
        file = self.state / "hosts"  # the hosts mount it, so it must not be replaced
        before = file.read_text()
        others = [line for line in before.splitlines() if name not in line.split()]
        file.write_text("\n".join([*others, f"{self.addresses[host]} {name}\n"]))
        try:
            yield
        finally:
            file.write_text(before)

    def journal(self, node: str, lines: int = 40) -> str:
        """Return the end of the server's journal."""
        return self.ssh(node, f"journalctl --no-pager -u openbao -n {lines}", check=False)

    # --- links between the sites ---------------------------------------------------------------------------------------

    def delay(self, on: bool) -> bool:
        """Switch delay and loss between the sites on or off. Return whether that was a change."""
        sudo = [] if os.geteuid() == 0 else ["sudo"]
        done = subprocess.run(
            [*sudo, ROOT / "playbooks/lab/files/delay-sites", "on" if on else "off", self.resource, self.state],
            capture_output=True, text=True, check=False,
        )  # fmt: skip
        assert done.returncode == 0, done.stderr
        return bool(done.stdout)

    @contextmanager
    def delayed(self, on: bool = True) -> Iterator[dict[str, float]]:
        """Switch the delay on or off during a `with` block. Yield the round-trip times."""
        changed = self.delay(on)
        try:
            yield self.round_trips()
        finally:
            if changed:
                self.delay(not on)

    def round_trips(self) -> dict[str, float]:
        """Measure the round trip of each pair of nodes, in ms."""
        return {
            f"{one} to {other}": float(self.ssh(one, f"python3 - {self.addresses[other]}", stdin=ROUND_TRIP))
            for one, other in combinations(self.nodes, 2)
        }

    # --- the API -------------------------------------------------------------------------------------------------------

    @cached_property
    def trust(self) -> ssl.SSLContext:
        """TLS settings of clients, which trust only the lab's CA."""
        return ssl.create_default_context(cafile=self.state / "ca/ca.crt")

    def connect(self, node: str) -> http.client.HTTPSConnection:
        """Return a connection to a node's API over verified TLS. Raises OSError after 5 s."""
        raw = socket.create_connection((self.addresses[node], 8200), timeout=5)
        raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # otherwise each request takes 40 ms longer
        # Without a context, each connection loads all CAs of the system, which takes 0.1 s.
        connection = http.client.HTTPSConnection(f"{node}.lab.test", 8200, timeout=5, context=self.trust)
        connection.sock = self.trust.wrap_socket(raw, server_hostname=f"{node}.lab.test")
        return connection

    def api(self, node: str, method: str, path: str, body: object = None, *, token: str = "", wrap: str = "") -> Response:
        """Send a request to a node's API over verified TLS.

        Args:
            node: inventory name.
            method: GET, LIST, PUT, POST or DELETE.
            path: below /v1/.
            body: sent as JSON.
            token: token of the request.
            wrap: lifetime of a wrapped response. Empty: the response is not wrapped.
        """
        try:
            connection = self.connect(node)
            headers = {"X-Vault-Token": token} if token else {}
            if wrap:
                headers["X-Vault-Wrap-TTL"] = wrap
            connection.request(method, f"/v1/{path}", json.dumps(body) if body is not None else None, headers)
            response = connection.getresponse()
            text = response.read()
        except OSError, http.client.HTTPException:
            return Response(0)
        try:
            return Response(response.status, json.loads(text) if text else {})
        except ValueError:
            return Response(response.status, {"text": text.decode(errors="replace")})

    def active(self, members: Collection[str] = ()) -> str:
        """Wait until one node is active, and return it. The default of `members` is `nodes`."""
        found: list[str] = []

        def one_is_active() -> bool:
            found[:] = [node for node in members or self.nodes if self.api(node, "GET", "sys/health").status == 200]
            return len(found) == 1

        wait_for(one_is_active, 20, "one active node")
        return found[0]

    # --- keys ----------------------------------------------------------------------------------------------------------

    def secret(self, path: str | Path) -> str:
        """Return the text of a file in the lab's directory, decrypted if it is encrypted with ansible-vault."""
        from ansible.parsing.vault import VaultLib, VaultSecret, is_encrypted  # noqa: PLC0415  # slow, and seldom needed

        content = (self.state / path).read_bytes()
        if is_encrypted(content):
            password = VaultSecret((self.state / "vault-password").read_bytes().strip())
            content = VaultLib([("default", password)]).decrypt(content)
        return content.decode()

    def keyrings(self, operators: Sequence[str] = ("alice", "bob")) -> list[str]:
        """Return the GnuPG homes of these operators."""
        return [str(self.state / "gpg" / name) for name in operators]

    def with_keyrings(self, operators: Sequence[str] = ("alice", "bob")) -> str:
        """Return the value for `-e` that lets one run use the keyrings of these operators."""
        return json.dumps({"vault_cluster_gnupg_homes": self.keyrings(operators)})

    def bundle(self) -> dict[str, Any]:
        """Return the controller's copy of the unseal bundle."""
        return json.loads((self.state / "unseal-bundle.json").read_text())  # type: ignore[no-any-return]

    def decrypt(self, message: str, operator: str) -> str:
        """Decrypt a base64 PGP message with a lab operator's keyring."""
        binary = subprocess.run(["base64", "-d"], input=message.encode(), capture_output=True, check=True).stdout
        done = subprocess.run(
            ["gpg", "--homedir", self.state / "gpg" / operator, "--batch", "--quiet", "--decrypt"],
            input=binary, capture_output=True, check=True,
        )  # fmt: skip
        return done.stdout.decode().strip()

    def root_token(self) -> str:
        """Decrypt the first root token, as alice."""
        return self.decrypt(self.bundle()["root_token"]["message"], "alice")

    def clear_shares(self) -> list[str]:
        """Decrypt all shares with their holders' keyrings, also those of a rekey in progress and the previous ones."""
        bundle = self.bundle()
        sets = [bundle, bundle.get("pending"), bundle.get("previous")]
        shares = [share for each in sets if each for share in each["shares"]]
        return [self.decrypt(share["message"], share["operator"]) for share in shares]

    # --- search for secrets -------------------------------------------------------------------------------------------

    def secrets_on_host(self, node: str, secrets: Sequence[str]) -> str:
        """Return the files of a host that contain one of these secrets, and the number of such lines in its journal."""
        disks = "/etc /var /root /home /tmp /run /opt /usr/local /srv"
        patterns = "/dev/shm/patterns"  # read from standard input, because the process list shows command lines
        search = (
            f"cat > {patterns}; grep -rlaF -f {patterns} {patterns} {disks}; "
            f"journalctl --no-pager | grep -cF -f {patterns} | grep -v '^0$'; rm {patterns}"
        )
        host = f"{self.resource}-{node}"
        found = self.podman("exec", "-i", host, "sh", "-c", search, stdin="\n".join(secrets) + "\n")
        assert found.startswith(f"{patterns}\n"), f"The search on {node} did not find its own patterns: {found}"
        return found.removeprefix(f"{patterns}\n")

    def secrets_on_controller(self, secrets: Sequence[str]) -> list[str]:
        """Return the files of this lab, and of Ansible on the controller, that contain one of these secrets."""
        places = [self.state, ROOT / ".cache/ansible", Path.home() / ".ansible"]
        found = []
        for path in (Path(folder, name) for place in places for folder, _, names in os.walk(place) for name in names):
            with suppress(FileNotFoundError):  # a temporary file of tests that run at the same time
                if path.is_file() and not path.is_symlink() and leaks(path.read_bytes().decode(errors="replace"), secrets):
                    found.append(str(path))
        return found

    # --- reset ---------------------------------------------------------------------------------------------------------

    def restore_configured_nodes(self) -> None:
        """Replace the nodes by those of the snapshot, and unseal them. The lab must have been created from that snapshot."""
        for node in self.nodes:
            self.lose(node)
        script = ROOT / "molecule/shared/snapshot"
        subprocess.run([script, "configured", *self.nodes], env=os.environ | {"LAB_NAME": self.name}, check=True)
        self.install(":".join(self.nodes))
        self.play("operate/unseal.yml", "-e", self.with_keyrings())

    def wipe(self, *, hosts: bool = False) -> None:
        """Remove the cluster: its data and all copies of the bundle.

        Args:
            hosts: also remove everything that was installed on the nodes.
        """
        places = "/var/lib/openbao/* /etc/openbao/unseal-bundle.json"
        after = "true"
        if hosts:
            places = (
                "/var/lib/openbao /var/log/openbao /etc/openbao /opt/openbao /etc/systemd/system/openbao.service "
                "/etc/systemd/system/nftables.service.d /etc/logrotate.d/openbao /etc/profile.d/openbao.sh "
                "/etc/apt/apt.conf.d/20openbao /usr/local/bin/bao /etc/systemd/system/openbao.service.d"
            )
            after = "systemctl daemon-reload; nft delete table inet openbao_peers; userdel openbao"
        for node in self.nodes:
            self.ssh(
                node,
                f"systemctl disable --now openbao; systemctl reset-failed openbao; rm -rf {places}; {after}",
                check=False,
            )
        (self.state / "unseal-bundle.json").unlink(missing_ok=True)


def record_time(name: str, began: float, code: int = 0) -> None:
    """Append the duration of a playbook or a command to TIMES. `began` is from `time.monotonic`."""
    seconds, test = round(time.monotonic() - began, 1), os.environ.get("PYTEST_CURRENT_TEST", "")
    TIMES.parent.mkdir(exist_ok=True)
    with TIMES.open("a") as file:
        print(seconds, code, name, test, sep="\t", file=file)


def with_hosts_file(file: Path) -> list[str]:
    """Return the start of a command line with which only that command sees a file as /etc/hosts."""
    private = ["unshare", "--mount", *(["--map-current-user", "--keep-caps"] if os.geteuid() else [])]
    return [*private, "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', str(file)]


def at_task(name: str) -> Callable[[str, int], bool]:
    """Return a condition for `Lab.kill_at`: the first task that has these words in its name."""
    return lambda header, _: name in header


def descendants(pid: int) -> list[int]:
    """Return the ids of all descendants of a process."""
    parents: dict[int, list[int]] = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            words = stat.read_text().rpartition(")")[2].split()
        except OSError:
            continue
        parents.setdefault(int(words[1]), []).append(int(stat.parent.name))
    found, todo = [], [pid]
    while todo:
        children = parents.get(todo.pop(), [])
        found += children
        todo += children
    return found


def kill_tree(pid: int) -> None:
    """Kill a process and all its descendants at the same moment, as a power cut does."""
    stopped: set[int] = set()
    # Stop them first. Otherwise, those that are still alive start others.
    while fresh := {pid, *descendants(pid)} - stopped:
        for victim in fresh:
            _send(victim, signal.SIGSTOP)
        stopped |= fresh
    for victim in stopped:
        _send(victim, signal.SIGKILL)


def _send(pid: int, number: signal.Signals) -> None:
    with suppress(ProcessLookupError):
        os.kill(pid, number)


def leaks(text: str, secrets: Sequence[str]) -> list[str]:
    """Return a label with the index of each secret found in `text`, so that a failing test prints no secret."""
    return [f"secret number {number}" for number, secret in enumerate(secrets) if secret in text]
