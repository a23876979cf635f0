"""Decrypts the shares for which the operator's keyrings have a secret key."""

from ...module_utils.errors import PgpError
from ..api.transport import Secret
from .bundle import shares_of
from .pgp import Keyrings
from .shares import KeySet, Share

MISSING_KEY_HINT = "No keyring has a share-holder's secret key. Insert the smart card, or set vault_cluster_gnupg_homes."


class OperatorShares:
    """The shares of one key set that the available keyrings can decrypt. Each is decrypted once, when it is needed."""

    def __init__(self, keys: KeySet, homes: list[str], keyrings: Keyrings | None = None) -> None:
        self._keys = keys
        self._homes = homes
        self._keyrings = keyrings
        self._decrypted: dict[int, Secret] = {}
        self._errors: dict[int, str] = {}

    @property
    def operators(self) -> list[str]:
        """The share-holders whose secret key is available."""
        return list(dict.fromkeys(share.operator for share in self._available_shares()))

    @property
    def count(self) -> int:
        """Number of shares that can be submitted, at most the threshold."""
        return len(self.selected)

    @property
    def selected(self) -> list[Share]:
        """The shares to submit. Not more than the threshold, because each one may ask for a PIN."""
        return self._available_shares()[: self._keys.threshold]

    def decrypt(self) -> list[Secret]:
        """Decrypt the selected shares, in order.

        Raises:
            PgpError: gpg failed.
        """
        return [self._decrypt(share) for share in self.selected]

    def decrypt_possible(self) -> list[Secret]:
        """Decrypt up to `threshold` shares. Skip those that gpg cannot decrypt, and collect the reasons in `errors`."""
        decrypted: list[Secret] = []
        for share in self._available_shares():
            if len(decrypted) < self._keys.threshold and share.index not in self._errors:
                try:
                    decrypted.append(self._decrypt(share))
                except PgpError as error:
                    self._errors[share.index] = str(error)
        return decrypted

    @property
    def errors(self) -> list[str]:
        """Why `decrypt_possible` skipped shares, for example because a key's smart card is not inserted."""
        return list(self._errors.values())

    def for_keys(self, keys: KeySet) -> OperatorShares:
        """Return the shares of another key set, with the same keyrings."""
        return OperatorShares(keys, self._homes, self._open_keyrings())

    def _decrypt(self, share: Share) -> Secret:
        if share.index not in self._decrypted:
            what = f"share {share.index} of {share.operator}"
            self._decrypted[share.index] = self._open_keyrings().decrypt(share.ciphertext, share.fingerprint, what)
        return self._decrypted[share.index]

    def _available_shares(self) -> list[Share]:
        return shares_of(self._keys, self._open_keyrings().homes)

    def _open_keyrings(self) -> Keyrings:
        if self._keyrings is None:
            self._keyrings = Keyrings.open(self._homes)
        return self._keyrings
