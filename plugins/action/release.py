"""Download a server release to the controller, and verify it."""

import subprocess
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.node.version import numbers
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import newest_release, releases, upstream


class ActionModule(Operation):
    """Download a server release to the controller, and verify it.

    Downloads a release of OpenBao or HashiCorp Vault, verifies its checksum and any declared signature, and unpacks the
    server's binary into a cache. Nothing is unpacked before it is verified. Downloads to `cache_dir` in check mode too,
    because the check of the hosts needs the binary.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        "product": {"type": "str", "choices": ["openbao", "vault"], "required": True},
        "version": {"type": "str", "required": True},
        "binary": {"type": "str", "required": True},  # Name of the binary in the release.
        "source": {"type": "str", "choices": ["upstream", "pypi", "archive", "deb", "file"], "required": True},
        "location": {"type": "str", "required": True},  # Package name, URL, or path of a binary.
        "checksum": {"type": "str", "required": True},  # SHA-256 of the release in hexadecimal. May be empty for `upstream`.
        "signature_url": {"type": "str", "default": ""},  # Detached OpenPGP signature. Empty for none.
        # URL of the signed list of checksums if the release itself is not signed.
        "signed_url": {"type": "str", "default": ""},
        "signing_key_file": {"type": "path"},  # Public key that must have made the signature.
        "key_url": {"type": "str", "default": ""},  # For the source `upstream`: URL of the public key.
        # For the source `upstream`, the fingerprint of the key that must have signed the release.
        "fingerprint": {"type": "str", "default": ""},
        # For the source `upstream`, the CPU architecture as it appears in the file name.
        "architecture": {"type": "str", "default": "amd64"},
        # URL as in `vault_newest_release_url`. The task warns if it reports a newer release.
        "newest_url": {"type": "str", "default": ""},
        # Text that is added to the message if the download or its verification fails.
        "advice": {"type": "str", "default": ""},
        "cache_dir": {"type": "path", "required": True},  # Directory for verified releases. Created with mode 0700.
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Download a server release to the controller, and verify it."""
        if options["newest_url"]:
            self._warn_if_old(options["version"], options["newest_url"], options["product"])
        signature = None
        if options["signature_url"]:
            if not options["signing_key_file"]:
                message = "vault_server_signature_url is set without vault_server_signing_key_file: set both."
                return {"failed": True, "msg": message}
            signature = releases.Signature(
                options["signature_url"], Path(options["signing_key_file"]), options["signed_url"]
            )
        release = releases.Release(
            product=options["product"],
            version=options["version"],
            source=options["source"],
            location=options["location"],
            sha256=options["checksum"].lower(),
            binary=options["binary"],
            signature=signature,
        )
        try:
            if release.source == "upstream":
                publisher = upstream.Publisher(options["key_url"], options["fingerprint"])
                release = upstream.archive(release, publisher, options["architecture"], Path(options["cache_dir"]))
            obtained = releases.obtain(release, Path(options["cache_dir"]))
        except (releases.ReleaseError, OSError, subprocess.SubprocessError) as error:
            return {"failed": True, "msg": f"{error} {options['advice']}".strip()}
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
