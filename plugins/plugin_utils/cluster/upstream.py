"""Finds the archive of a version among OpenBao's releases, and its checksum in the list that OpenBao has signed.

Source of the file names: scripts/release/archive.sh and checksums.sh in https://github.com/openbao/openbao
"""

import re
import tempfile
from dataclasses import dataclass, replace
from pathlib import Path

from ...module_utils.common import files
from ...module_utils.common.file_types import exists
from .releases import Release, ReleaseError, download, keyring, private_directory


@dataclass(frozen=True)
class Publisher:
    """The URL of a public key, and the fingerprint of its primary key. Only the fingerprint is trusted."""

    key_url: str
    fingerprint: str


def archive(release: Release, publisher: Publisher, architecture: str, cache: Path) -> Release:
    """Resolve an upstream release to one with `source="archive"`, a download URL, and a checksum from the signed list.

    Args:
        release: its location is the URL of the folder with a folder v<version> for each release. Its checksum may be empty.
        publisher: who must have signed it.
        architecture: such as amd64.
        cache: keeps the verified checksum, so that later runs need no internet.

    Raises:
        ReleaseError: it cannot be downloaded or verified.
    """
    fingerprint = publisher.fingerprint.replace(" ", "").upper()
    if release.product != "openbao":
        raise ReleaseError(
            "vault_server_source is upstream, which has only OpenBao. For HashiCorp Vault, set it to archive."
        )
    if not re.fullmatch("[0-9A-F]{40}", fingerprint):
        raise ReleaseError("vault_server_upstream_fingerprint must be a whole fingerprint, with 40 hexadecimal digits.")
    folder = f"{release.location.rstrip('/')}/v{release.version}"
    name = f"openbao_{release.version}_linux_{architecture}.tar.gz"
    private_directory(cache)
    checksum_file = cache / f"{name}.signed-by-{fingerprint}"
    if not exists(checksum_file):
        # The file name includes the version, so a mirror cannot substitute an older release that is also validly signed.
        line = re.search(
            rf"(?m)^([0-9a-f]{{64}}) [ *]{re.escape(name)}$",
            _download_verified_checksums(folder, publisher.key_url, fingerprint),
        )
        if not line:
            raise ReleaseError(f"{folder}/checksums.txt does not list {name}. Nothing was installed.")
        files.write(checksum_file, line[1])
    sha256 = checksum_file.read_text(encoding="ascii")
    if release.sha256 not in ("", sha256):
        raise ReleaseError(f"vault_server_checksum is not {sha256}, which is signed for {name}. Correct or remove it.")
    return replace(release, source="archive", location=f"{folder}/{name}", sha256=sha256)


def _download_verified_checksums(folder: str, key_url: str, fingerprint: str) -> str:
    with tempfile.TemporaryDirectory() as directory:
        scratch = Path(directory)
        checksums = download(f"{folder}/checksums.txt", scratch / "checksums")
        signature = download(f"{folder}/checksums.txt.gpgsig", scratch / "signature")
        with keyring(download(key_url, scratch / "key").read_bytes(), key_url) as publisher:
            status = publisher.verify(signature, checksums)
        # The VALIDSIG line ends with the primary key's fingerprint (see GnuPG's doc/DETAILS). gpg prints it even for a
        # revoked or expired key, so check for those separately.
        valid = re.search(rf"(?m)^\[GNUPG:\] VALIDSIG .* {fingerprint}$", status)
        if not valid or re.search(r"(?m)^\[GNUPG:\] (EXPSIG|EXPKEYSIG|REVKEYSIG) ", status):
            raise ReleaseError(
                f"{folder}/checksums.txt is not signed by the key {fingerprint}, or that key is revoked or has expired. "
                "Nothing was installed. Find out why before you change vault_server_upstream_fingerprint."
            )
        return checksums.read_text(encoding="utf-8", errors="replace")
