"""A user who runs `fedcloud` on the VM while operators work."""

import threading
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.lab.user_vm import Account

_PAUSE = 0.5  # seconds between two rounds; shorter than a step-down


def install(lab: Lab) -> None:
    """Install the client, with the lab's endpoint and nodes. The generic name must be served."""
    lab.play("deploy/client.yml", "--limit", "vm")


@contextmanager
def never_fails(lab: Lab) -> Iterator[None]:
    """Write a secret and read it back repeatedly during the block, and assert that every command has succeeded."""
    account, login = Account(lab, "vm"), {"FEDCLOUD_OIDC_ACCESS_TOKEN": Checkin(lab).token("ada")}
    for url in account.run("echo ${FEDCLOUD_VAULT_ENDPOINT:?} ${EGI_SECRETS_NODES:?}").replace(",", " ").split():
        assert ".lab.test" in url, f"The client would connect to {url}."
    finished = threading.Event()

    def write_and_read() -> None:
        value = f"v{uuid.uuid4().hex}"
        assert value in account.run(f"fedcloud secret put planned k={value}; fedcloud secret get planned k", login)

    def repeat() -> None:
        while not finished.wait(_PAUSE):
            write_and_read()

    write_and_read()
    with ThreadPoolExecutor(1) as pool:
        user = pool.submit(repeat)
        try:
            yield
        finally:
            finished.set()
    user.result()
