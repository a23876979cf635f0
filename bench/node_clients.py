"""Measures for bench/failover.py how long the clients on the lab's VM take to fall back to another node."""

import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass

import yaml

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.lab.user_vm import Account

VM = "vm"
SECRET = "bench/db"  # noqa: S105 - a path
PATIENCE = 120  # seconds
REMOVE = (
    "systemctl stop egi-secrets; rm -rf /etc/egi-secrets* /usr/local/sbin/open-secrets "
    "/etc/systemd/system/egi-secrets.service; systemctl daemon-reload"
)


@dataclass(frozen=True)
class Served:
    """The result of a client.

    Args:
        after: seconds from the failure to the end of its first successful run.
        failed: number of runs that failed before.
    """

    after: float
    failed: int


class NodeClients:
    """Runs `fedcloud`, `secrets-for-vm` and the unit `egi-secrets` at the same time, as the role has installed them.

    Attributes:
        idle: client → result without a failure, which is the time that the programs and SSH need by themselves.
        rounds: client → result, for each failure.
    """

    def __init__(self, lab: Lab) -> None:
        self.lab, self.account = lab, Account(lab, VM)
        self.idle: dict[str, Served] = {}
        self.rounds: list[dict[str, Served]] = []
        self._login: dict[str, str] = {}
        self._tokens = ""

    @contextmanager
    def installed(self) -> Iterator[None]:
        """Store a secret and measure without a failure. Remove the unit at the end."""
        assert self.account.try_run('test -n "$EGI_SECRETS_NODES"').code == 0, "Run egi.secrets.deploy.client first."
        self._log_in()
        self.account.run(f"fedcloud secret put {SECRET} password=bench", self._login)
        try:
            self.prepare()
            self.idle = self._run_all(time.monotonic())
            self._open_tokens()
            yield
        finally:
            self.lab.ssh(VM, REMOVE, check=False)

    def prepare(self) -> None:
        """Generate new user data, and install its files on the VM as cloud-init would. Call this before each failure."""
        self._log_in()
        self.lab.ssh(VM, REMOVE, check=False)
        data = self.account.run(f"secrets-for-vm --as-yaml {SECRET} 2> /dev/null", self._login)
        for file in yaml.safe_load(data)["write_files"]:
            self.lab.ssh(VM, f"install -m {file['permissions']} /dev/stdin {file['path']}", stdin=file["content"])
        self.lab.ssh(VM, "systemctl daemon-reload")

    @contextmanager
    def during(self, fault: Callable[[str], AbstractContextManager[float]], node: str) -> Iterator[float]:
        """Inject a fault, and start the clients as soon as it takes effect. Repair it only after they have finished."""
        with fault(node) as struck, ThreadPoolExecutor(1) as pool:
            running = pool.submit(self._run_all, struck)
            yield struck
            self.rounds.append(running.result())
        self._open_tokens()
        print("   ".join(f"{client}: {one.after:.1f} s" for client, one in self.rounds[-1].items()), flush=True)

    def _log_in(self) -> None:
        self._login = {"OIDC_ACCESS_TOKEN": Checkin(self.lab).token("ada")}

    def _open_tokens(self) -> None:
        """Unwrap the tokens, because a token that expires unused would cause an alert."""
        self.lab.ssh(VM, "/usr/local/sbin/open-secrets -", stdin=self._tokens)

    def _fedcloud(self) -> bool:
        return self.account.try_run(f"fedcloud secret put {SECRET}-written k=v", self._login).code == 0

    def _secrets_for_vm(self) -> bool:
        done = self.account.try_run(f"secrets-for-vm --tokens {SECRET} 2> /dev/null", self._login)
        self._tokens = done.output
        return done.code == 0

    def _unit(self) -> bool:
        start = f"timeout {PATIENCE} systemctl start egi-secrets && cat /etc/egi-secrets/db/password"
        return self.lab.ssh(VM, start, check=False) == "bench"

    def _run_all(self, since: float) -> dict[str, Served]:
        clients = {"fedcloud": self._fedcloud, "secrets-for-vm": self._secrets_for_vm, "unit on the VM": self._unit}

        def until_served(client: str) -> Served:
            failed = 0
            while not clients[client]():
                failed += 1
                assert time.monotonic() - since < PATIENCE, f"{client} was not served within {PATIENCE} s."
            return Served(round(time.monotonic() - since, 2), failed)

        with ThreadPoolExecutor(len(clients)) as pool:
            return dict(zip(clients, pool.map(until_served, clients), strict=True))
