"""Download a server release to the controller, and verify it."""

import subprocess
from pathlib import Path
from typing import Any, Literal, override

from ansible_collections.egi.secrets.plugins.module_utils.node.version import numbers
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ProductOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import newest_release, releases, upstream


class Options(ProductOptions):
    version: str
    binary: str  # Name of the binary in the release.
    source: Literal["upstream", "pypi", "archive", "deb", "file"]
    location: str  # Package name, URL, or path of a binary.
    checksum: str  # SHA-256 of the release in hexadecimal. May be empty for `upstream`.
    signature_url: str = ""  # Detached OpenPGP signature. Empty for none.
    signed_url: str = ""  # URL of the signed list of checksums if the release itself is not signed.
    signing_key_file: PathStr | None = None  # Public key that must have made the signature.
    key_url: str = ""  # For the source `upstream`: URL of the public key.
    fingerprint: str = ""  # For the source `upstream`, the fingerprint of the key that must have signed the release.
    architecture: str = "amd64"  # For the source `upstream`, the CPU architecture as it appears in the file name.
    newest_url: str = ""  # URL as in `vault_newest_release_url`. The task warns if it reports a newer release.
    advice: str = ""  # Text that is added to the message if the download or its verification fails.
    cache_dir: PathStr  # Directory for verified releases. Created with mode 0700.


class ActionModule(Operation[Options]):
    """Download a server release to the controller, and verify it.

    Downloads a release of OpenBao or HashiCorp Vault, verifies its checksum and any declared signature, and unpacks the
    server's binary into a cache. Nothing is unpacked before it is verified. Downloads to `cache_dir` in check mode too,
    because the check of the hosts needs the binary.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        if options.newest_url:
            self._warn_if_old(options.version, options.newest_url, options.product)
        signature = None
        if options.signature_url:
            if not options.signing_key_file:
                message = "vault_server_signature_url is set without vault_server_signing_key_file: set both."
                return {"failed": True, "msg": message}
            signature = releases.Signature(options.signature_url, Path(options.signing_key_file), options.signed_url)
        release = releases.Release(
            product=options.product,
            version=options.version,
            source=options.source,
            location=options.location,
            sha256=options.checksum.lower(),
            binary=options.binary,
            signature=signature,
        )
        try:
            if release.source == "upstream":
                publisher = upstream.Publisher(options.key_url, options.fingerprint)
                release = upstream.archive(release, publisher, options.architecture, Path(options.cache_dir))
            obtained = releases.obtain(release, Path(options.cache_dir))
        except (releases.ReleaseError, OSError, subprocess.SubprocessError) as error:
            return {"failed": True, "msg": f"{error} {options.advice}".strip()}
        if obtained.warning:
            self.warn(obtained.warning)
        return {
            "changed": False,
            "path": str(obtained.path),
            "sha256": obtained.sha256,
            "fetched": obtained.fetched,
            "architecture": releases.architecture_of(obtained.path),
        }

    def _warn_if_old(self, version: str, url: str, product: str) -> None:
        try:
            newest = newest_release.newest(url, product)
        except newest_release.UnknownError as error:
            self.warn(str(error))
            return
        if numbers(version) < numbers(newest):
            self.warn(
                f"vault_version is {version}, but {newest} is released, and only the newest release gets security fixes. "
                f"For a new service, stop now with Ctrl-C, and write `vault_version: {newest}` in the inventory "
                "(inventory/group_vars/all.yml in the example). Otherwise the status reports a problem until you upgrade."
            )
