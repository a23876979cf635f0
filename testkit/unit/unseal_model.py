"""A model of the server's sys/unseal, and of the operators' keyrings."""

import base64
from dataclasses import dataclass, field, replace
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import PgpError, RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Health, SealStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import unseal
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle, RootToken
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.pgp import Keyrings
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import KeySet, Previous, Share
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.unseal_result import UnsealResult
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.unseal_waits import Timeouts


@dataclass
class UnsealModel:
    """A model of sys/unseal in OpenBao 2.7.2: it ignores duplicates, and removes all shares if a complete set is wrong."""

    key: set[str]
    threshold: int
    received: list[str] = field(default_factory=list)
    sealed: bool = True
    requests: list[str] = field(default_factory=list)

    def status(self) -> SealStatus:
        return SealStatus(True, self.sealed, self.threshold, len(self.key), len(self.received), "", "", "2.7.2")

    def submit_share(self, share: Secret, timeout: float) -> SealStatus:
        assert timeout > 0
        self.requests.append(share.reveal())
        if not self.sealed:
            return self.status()
        if share.reveal() not in self.received:
            self.received.append(share.reveal())
        if len(self.received) >= self.threshold:
            complete, self.received = set(self.received), []
            if not complete <= self.key:
                reasons = ["unable to retrieve stored keys: invalid key: cipher: message authentication failed"]
                raise RefusedError("n1", 400, reasons, "n1 did not accept a share.")
            self.sealed = False
        return self.status()

    def reset_unseal(self) -> SealStatus:
        self.requests.append("reset")
        self.received = []
        return self.status()


class Keyring:
    """Keyrings with the keys of some operators. `without_card`: their smart cards are not inserted."""

    def __init__(self, *operators: str, without_card: tuple[str, ...] = ()) -> None:
        self.homes = {f"FPR-{name}": "" for name in operators}
        self.without_card = without_card
        self.decrypted: list[str] = []

    def decrypt(self, message: bytes, fingerprint: str, what: str) -> Secret:
        if fingerprint.removeprefix("FPR-") in self.without_card:
            raise PgpError(f"gpg could not decrypt {what}. Insert the smart card.")
        self.decrypted.append(fingerprint)
        return Secret(f"{message.decode()}{fingerprint}")


class Member(UnsealModel):
    """A model of a sealed member, which never becomes active."""

    def __init__(self, name: str, keys: KeySet) -> None:
        shares = {base64.b64decode(share.message).decode() + share.fingerprint for share in keys.shares}
        super().__init__(shares, keys.threshold)
        self.node = Node(name, f"https://{name}:8200")
        self.nonces = iter(range(1000))
        self.nonce = ""

    def status(self) -> SealStatus:
        return replace(super().status(), nonce=self.nonce if self.received else "")

    def submit_share(self, share: Secret, timeout: float) -> SealStatus:
        if not self.received:
            self.nonce = f"{next(self.nonces):x}"
        return super().submit_share(share, timeout)

    def is_joining(self) -> bool:
        return False

    def health(self) -> Health:
        return Health("sealed" if self.sealed else "standby", 0, "")

    def seal_status(self) -> SealStatus:
        return self.status()


def set_of(mark: str, *operators: str) -> KeySet:
    message = base64.b64encode(mark.encode()).decode()
    return KeySet(2, tuple(Share(i, name, f"FPR-{name}", message) for i, name in enumerate(operators, start=1)))


OLD, NEW = set_of("old ", "alice1", "bob1", "carol"), set_of("new ", "alice2", "bob2", "carol")


def unsealed_by(monkeypatch: pytest.MonkeyPatch, members: list[Member], keyring: Keyring) -> UnsealResult:
    """Unseal the members with a rekeyed bundle, in which node n3 is marked as possibly needing the old shares."""
    previous = Previous(OLD.threshold, OLD.shares, "2026-11-22T23:00:00Z", 7, ("n3",))
    root = RootToken("alice", "FPR-alice", "gQ==", None)
    bundle = Bundle("test", "2026-11-22T23:00:00Z", 2, NEW.shares, root, serial=1, previous=previous)
    monkeypatch.setattr(Keyrings, "open", lambda _: keyring)
    apis: list[Any] = list(members)
    return unseal.run(apis, bundle, [""], timeouts=Timeouts(0, 0, 0), check_mode=False)
