"""Downloads, verifies and unpacks a server release on the controller.

The checksum, and the signature if there is one, are verified before anything is unpacked. The cache stores each binary under
the checksum of its release, so the next run does not download it again.
"""

import contextlib
import hashlib
import http.client
import io
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import urllib.parse
import urllib.request
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path, PurePosixPath
from typing import IO

from ...module_utils.common import files
from ...module_utils.common.file_types import exists, is_file

MANYLINUX = ("manylinux2014_x86_64", "manylinux_2_17_x86_64")
DOWNLOAD_TIMEOUT = 600  # seconds
_CHUNK = 1 << 20  # bytes
_ARMORED_BLOCK_RE = re.compile(rb"(?ms)^-----BEGIN PGP .*?^-----END PGP [^\n]*")
_ELF_MACHINE_TYPES = {3: "i686", 21: "ppc64le", 22: "s390x", 40: "armv7l", 62: "x86_64", 183: "aarch64", 243: "riscv64"}


class ReleaseError(Exception):
    """The release cannot be downloaded or verified. Nothing was installed."""


@dataclass(frozen=True)
class Signature:
    """A detached OpenPGP signature.

    Attributes:
        url: URL of the signature.
        key_file: public key of the publisher.
        of_url: URL of the signed file, if it is a list of checksums (as from sha256sum) instead of the release itself.
    """

    url: str
    key_file: Path
    of_url: str = ""


@dataclass(frozen=True)
class Release:
    """A release to download.

    Attributes:
        product: name of the product.
        version: its version.
        source: pypi, archive, deb or file.
        location: URL, path, or name of the package on PyPI.
        sha256: checksum of the downloaded file, in lower case.
        binary: name of the program in it.
        signature: its signature, if it must be verified.
    """

    product: str
    version: str
    source: str
    location: str
    sha256: str
    binary: str
    signature: Signature | None = None


@dataclass(frozen=True)
class CachedBinary:
    """A verified binary in the cache, its checksum, whether this run downloaded it, and a warning about its signing key."""

    path: Path
    sha256: str
    fetched: bool
    warning: str = ""


def obtain(release: Release, cache: Path) -> CachedBinary:
    """Return the verified binary of a release, from the cache or after a download.

    Raises:
        ReleaseError: the release cannot be downloaded or verified.
    """
    if len(release.sha256) != hashlib.sha256().digest_size * 2:
        raise ReleaseError(
            f"The checksum of {release.product} {release.version} from {release.source} is not known. Set "
            "vault_server_checksum to the SHA-256 of the release, from a source that you trust."
        )
    private_directory(cache)
    # Cache signed and unsigned downloads separately, so that a cache hit cannot bypass the signature check.
    kind = "signed" if release.signature else "pinned"
    directory = cache / release.product / release.version / f"{release.sha256[:16]}-{kind}"
    binary, checksum_file = directory / release.binary, directory / f"{release.binary}.sha256"
    signers_file = directory / "signers"
    with contextlib.suppress(OSError):  # an incomplete cache is downloaded again
        cached_digest = checksum_file.read_text(encoding="ascii").strip()
        if cached_digest == digest_of(binary) and (exists(signers_file) or not release.signature):
            return CachedBinary(
                binary, cached_digest, fetched=False, warning=_check_signers(release.signature, signers_file)
            )
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix=".fetch.", dir=directory) as scratch:
        artefact = _fetch(release, Path(scratch))
        _verify_checksum(release, artefact)
        if release.signature:
            files.write(signers_file, "\n".join(_verify_signature(release, release.signature, artefact, Path(scratch))))
        warning = _check_signers(release.signature, signers_file)
        unpacked = Path(scratch) / "binary"
        with unpacked.open("wb") as target, _open_binary(release, artefact) as source:
            shutil.copyfileobj(source, target, _CHUNK)
        unpacked.chmod(0o755)
        digest = digest_of(unpacked)
        unpacked.replace(binary)
        written = Path(scratch) / "checksum"
        written.write_text(f"{digest}\n", encoding="ascii")
        written.replace(checksum_file)
    return CachedBinary(binary, digest, fetched=True, warning=warning)


def digest_of(path: Path) -> str:
    """Return the SHA-256 of a file, in hexadecimal."""
    with path.open("rb") as handle:
        return hashlib.file_digest(handle, "sha256").hexdigest()


def architecture_of(binary: Path) -> str:
    """Return the machine type of a program as `uname -m` names it, from its header (elf(5)). Empty if that is not known."""
    with binary.open("rb") as handle:
        header = handle.read(20)
    if not header.startswith(b"\x7fELF"):
        return ""
    return _ELF_MACHINE_TYPES.get(int.from_bytes(header[18:20], "big" if header[5:6] == b"\x02" else "little"), "")


def private_directory(path: Path) -> None:
    """Create the cache. Raise ReleaseError if it belongs to another user."""
    path.mkdir(mode=0o700, parents=True, exist_ok=True)
    if path.stat().st_uid != os.geteuid():
        raise ReleaseError(f"The release cache {path} belongs to another user. Set another vault_server_cache_dir.")
    path.chmod(0o700)


def _fetch(release: Release, scratch: Path) -> Path:
    if release.source == "pypi":
        return _download_from_pypi(release, scratch)
    if release.source == "file":
        path = Path(release.location).expanduser().absolute()
        if not is_file(path):
            raise ReleaseError(f"vault_server_file ({path}) does not exist. Copy the binary there, or correct the variable.")
        return path
    name = Path(urllib.parse.urlparse(release.location).path).name or "artefact"
    return download(release.location, scratch / name)


def _download_from_pypi(release: Release, scratch: Path) -> Path:
    """Download the wheel with pip, which uses the operator's package index, proxy and CA."""
    command = [sys.executable, "-P", "-m", "pip", "download", "--quiet", "--disable-pip-version-check", "--no-deps"]
    command += ["--only-binary=:all:", "--dest", str(scratch)]
    command += [f"--platform={platform}" for platform in MANYLINUX]
    command.append(f"{release.location}=={release.version}")
    done = subprocess.run(command, capture_output=True, text=True, timeout=DOWNLOAD_TIMEOUT, check=False)
    wheels = sorted(scratch.glob("*.whl"))
    if done.returncode != 0 or not wheels:
        advice = _ca_advice(done.stderr, "PIP_CERT")
        raise ReleaseError(f"pip cannot download {release.location} {release.version}: {done.stderr.strip()[-600:]}{advice}")
    return wheels[0]


def download(url: str, target: Path) -> Path:
    """Save a file, and return its path. Raise ReleaseError if that fails."""
    scheme = urllib.parse.urlparse(url).scheme
    if scheme not in ("https", "file"):
        raise ReleaseError(f"{url}: use an https URL, or a file URL for a release on this controller.")
    try:
        with urllib.request.urlopen(url, timeout=60) as response, target.open("wb") as handle:  # noqa: S310 - checked above
            shutil.copyfileobj(response, handle, _CHUNK)
            if handle.tell() < int(response.headers.get("Content-Length", 0)):  # urllib checks only a chunked response
                raise http.client.IncompleteRead(b"")
    except (http.client.IncompleteRead, ConnectionResetError) as error:
        raise ReleaseError(f"The download of {url} was interrupted. Run the playbook again.") from error
    except OSError as error:
        raise ReleaseError(f"{url} cannot be downloaded: {error}.{_ca_advice(str(error), 'SSL_CERT_FILE')}") from error
    return target


def _ca_advice(error: str, variable: str) -> str:
    """Return a hint to set the CA file in `variable` if the TLS error is an unknown CA. Return "" for other errors."""
    if not re.search("unable to get (local )?issuer certificate|self.signed certificate", error):
        return ""
    return f" This controller does not know the server's CA. If it is your mirror's own, run: export {variable}=<CA file>"


def _verify_checksum(release: Release, artefact: Path) -> None:
    found = digest_of(artefact)
    if found != release.sha256:
        raise ReleaseError(
            f"{release.product} {release.version} from {release.source} has a wrong checksum: sha256 is {found}, expected "
            f"{release.sha256}. Nothing was installed. Find out why before you change the expected checksum."
        )


def _verify_signature(release: Release, signature: Signature, artefact: Path, scratch: Path) -> list[str]:
    """Verify the signature, and return the fingerprints of the keys or subkeys that made it."""
    signed = artefact
    if signature.of_url:
        signed = download(signature.of_url, scratch / "checksums")
    detached = download(signature.url, scratch / "signature")
    if not is_file(signature.key_file):
        raise ReleaseError(
            f"vault_server_signing_key_file ({signature.key_file.absolute()}) does not exist. Save the publisher's public "
            "key there."
        )
    with keyring(signature.key_file.read_bytes(), str(signature.key_file)) as publisher:
        status = publisher.verify(detached, signed)
    if signature.of_url and not _contains_checksum(signed, release.sha256):
        raise ReleaseError(
            f"{signature.of_url} is signed, but does not list sha256 {release.sha256}. Nothing was installed."
        )
    return re.findall(r"(?m)^\[GNUPG:\] VALIDSIG (\w+) ", status)


def _check_signers(signature: Signature | None, signers_file: Path) -> str:
    """Raise ReleaseError if a signing key is revoked. Return a warning if one has expired, or is not in the key file.

    `gpg --verify` succeeds for revoked and expired keys, and reports only the expiry if both apply. So this reads the key
    file, which also works for a cached release.
    """
    if not (signature and is_file(signature.key_file)):
        return ""
    signers = signers_file.read_text(encoding="ascii").split()
    with keyring(signature.key_file.read_bytes(), str(signature.key_file)) as publisher:
        validities = publisher.validities()
    by_validity = {validities.get(signer): signer for signer in signers}
    if "r" in by_validity:
        raise ReleaseError(
            f"The key {by_validity['r']} that made the signature {signature.url} is revoked. Nothing was installed. Get a "
            "new signature and key from the publisher, and set vault_server_signature_url and "
            f"vault_server_signing_key_file. Then delete {signers_file.parent}."
        )
    if "e" in by_validity:
        return (
            f"The key {by_validity['e']} that made the signature {signature.url} has expired. The release is accepted, "
            f"because it has the pinned checksum. Save the publisher's current key as {signature.key_file}."
        )
    if None in by_validity:
        return (
            f"{signature.key_file} does not contain the key {by_validity[None]} that made the signature {signature.url}. "
            "The cached release is accepted, because it has the pinned checksum, but a new download would be refused. "
            "Add the publisher's current copy of that key to the file."
        )
    return ""


@dataclass(frozen=True)
class Keyring:
    """A GnuPG home that has only the publisher's keys, and none of the operator's."""

    home: str

    def gpg(self, *arguments: str | Path, stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        """Run gpg, which may fail. Raise ReleaseError if it is not installed."""
        options = ["--homedir", self.home, "--batch", "--no-autostart", "--trust-model", "always"]
        try:
            return subprocess.run(["gpg", *options, *arguments], input=stdin, capture_output=True, timeout=60, check=False)
        except FileNotFoundError as error:
            raise ReleaseError(
                "gpg is not installed on this controller. Install gnupg to verify the signature of the release."
            ) from error

    def validities(self) -> dict[str, str]:
        """Return fingerprint → validity of each key and subkey: `r` if it is revoked, and `e` if it has expired."""
        lines = self.gpg("--with-colons", "--list-keys").stdout.splitlines()
        # doc/DETAILS of GnuPG: field 2 of a key is its validity, and field 10 of the next `fpr` record is its fingerprint.
        records = [line.decode().split(":") for line in lines if line.startswith((b"pub:", b"sub:", b"fpr:"))]
        return {after[9]: key[1] for key, after in pairwise(records) if after[0] == "fpr"}

    def verify(self, detached: Path, signed: Path) -> str:
        """Verify a signature, and return gpg's status lines. Raise ReleaseError if it is not valid."""
        done = self.gpg("--status-fd", "1", "--verify", detached, signed)
        if done.returncode != 0:
            output = done.stderr.decode(errors="replace").strip()[-600:]
            raise ReleaseError(f"The signature is not valid. Nothing was installed. Output of gpg: {output}")
        return done.stdout.decode(errors="replace")


@contextlib.contextmanager
def keyring(keys: bytes, origin: str) -> Iterator[Keyring]:
    """Import keys and revocation certificates into a temporary keyring.

    Args:
        keys: content of a key file, binary or ASCII-armored.
        origin: its path or URL, for messages.

    Raises:
        ReleaseError: it contains no key.
    """
    with tempfile.TemporaryDirectory() as home:
        imported = Keyring(home)
        imported.gpg("--import", stdin=keys)
        # gpg applies a revocation certificate only if it gets that certificate alone, and already has the key.
        for block in _ARMORED_BLOCK_RE.findall(keys):
            imported.gpg("--import", stdin=block)
        if not imported.validities():
            raise ReleaseError(
                f"{origin} contains no OpenPGP public key. Nothing was installed. Check that it is the publisher's key, "
                "and not a web page."
            )
        yield imported


def _contains_checksum(checksums: Path, sha256: str) -> bool:
    lines = checksums.read_text(encoding="utf-8", errors="replace").splitlines()
    return any(line.split()[:1] == [sha256] for line in lines)


@contextlib.contextmanager
def _open_binary(release: Release, artefact: Path) -> Iterator[IO[bytes]]:
    """Open the binary in a downloaded release."""
    try:
        if release.source == "file":
            with artefact.open("rb") as handle:
                yield handle
        elif release.source == "deb":
            with _deb_data(artefact) as data:
                yield _member_of_tar(data, release.binary)
        elif zipfile.is_zipfile(artefact):  # also a wheel
            with zipfile.ZipFile(artefact) as archive, archive.open(_zip_member(archive, release.binary)) as handle:
                yield handle
        else:
            with tarfile.open(artefact) as archive_tar:
                yield _member_of_tar(archive_tar, release.binary)
    except (tarfile.TarError, zipfile.BadZipFile, EOFError) as error:
        raise ReleaseError(f"{release.location} cannot be unpacked: {error}") from error


def _zip_member(archive: zipfile.ZipFile, binary: str) -> str:
    _reject_path_traversal(archive.namelist())
    names = [name for name in archive.namelist() if name == binary or name.endswith(f"/bin/{binary}")]
    return _require_single_match(names, binary)


def _member_of_tar(archive: tarfile.TarFile, binary: str) -> IO[bytes]:
    _reject_path_traversal(archive.getnames())
    names = [file.name for file in archive if file.isfile() and file.name.rpartition("/")[2] == binary and _is_program(file)]
    handle = archive.extractfile(_require_single_match(names, binary))
    if handle is None:
        raise ReleaseError(f"{binary} in the archive is not a regular file.")
    return handle


def _reject_path_traversal(names: list[str]) -> None:
    """Reject path traversal in an archive. Such paths are never extracted here, but no genuine release has one."""
    for name in names:
        if name.startswith("/") or ".." in PurePosixPath(name).parts:
            raise ReleaseError(
                f"The release has the file {name!r}, which is outside its folder. Nothing was installed. Ask its publisher."
            )


def _is_program(member: tarfile.TarInfo) -> bool:
    """Return whether an archive member is an executable, and not the shell completion script of the same name."""
    return bool(member.mode & 0o111) and "/completions/" not in f"/{member.name}"


def _require_single_match(names: list[str], binary: str) -> str:
    if len(names) != 1:
        raise ReleaseError(
            f"The release has {len(names)} files that could be the program {binary}, but must have exactly one."
        )
    return names[0]


@contextlib.contextmanager
def _deb_data(artefact: Path) -> Iterator[tarfile.TarFile]:
    """Open data.tar of a Debian package, which is an ar archive; see deb(5). The controller may have no dpkg."""
    with artefact.open("rb") as package:
        if package.read(8) != b"!<arch>\n":
            raise ReleaseError(f"{artefact.name} is not a Debian package.")
        while header := package.read(60):
            name, size = header[:16].decode("ascii").strip().rstrip("/"), int(header[48:58])
            if name.startswith("data.tar"):
                data = package.read(size)
                if name.endswith(".zst"):
                    data = _unzstd(data)
                with tarfile.open(fileobj=io.BytesIO(data)) as archive:
                    yield archive
                return
            package.seek(size + size % 2, os.SEEK_CUR)
    raise ReleaseError(f"{artefact.name} has no data.tar.")


def _unzstd(data: bytes) -> bytes:
    try:
        done = subprocess.run(["zstd", "--decompress", "--stdout"], input=data, capture_output=True, check=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise ReleaseError(
            "The package is compressed with zstd. Install zstd on this controller, or use the source archive."
        ) from error
    return done.stdout
