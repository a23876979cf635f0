"""A mirror with the layout of OpenBao's releases, signed with a temporary key."""

import hashlib
import re
import subprocess
import tarfile
import tempfile
from pathlib import Path


def publish(folder: Path, version: str, binary: Path) -> dict[str, str]:
    """Write a release, and return the variables that select the mirror. As upstream, it signs with a subkey."""
    archive = folder / f"v{version}/openbao_{version}_linux_amd64.tar.gz"
    archive.parent.mkdir(parents=True)
    with tarfile.open(archive, "w:gz", compresslevel=1) as packed:
        packed.add(binary.resolve(), "bao")
    checksums = archive.with_name("checksums.txt")
    digest = hashlib.sha256(archive.read_bytes()).hexdigest()
    checksums.write_text(f"{'0' * 64}  {archive.name}.sbom.json\n{digest}  {archive.name}\n")
    with tempfile.TemporaryDirectory(dir="/tmp") as home:  # the agent's socket needs a short path

        def gpg(*arguments: str | Path) -> str:
            command = ["gpg", "--homedir", home, "--batch", "--passphrase", "", *arguments]
            return subprocess.run(command, capture_output=True, text=True, check=True).stdout

        gpg("--quick-generate-key", "mirror@lab.test", "ed25519", "cert")
        fingerprint = re.findall("[0-9A-F]{40}", gpg("--list-keys"))[0]
        gpg("--quick-add-key", fingerprint, "ed25519", "sign")
        gpg("--output", f"{checksums}.gpgsig", "--detach-sign", checksums)
        (folder / "key.asc").write_text(gpg("--armor", "--export"))
        subprocess.run(["gpgconf", "--homedir", home, "--kill", "all"], check=True)
    given = {"url": folder.as_uri(), "key_url": (folder / "key.asc").as_uri(), "fingerprint": fingerprint}
    return {f"vault_server_upstream_{name}": value for name, value in given.items()}
