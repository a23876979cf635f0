"""Tests the installed fedcloudclient for known bugs, without contacting a server.

Prints a JSON object with the client's version and its bugs (`faults`), and exits with 1 if there are any. --without-mends
tests the unpatched client.
"""

from __future__ import annotations

import base64
import json
import os
import sys
import tempfile
from importlib import import_module  # import fedcloudclient lazily, so that `main` can change its settings first
from importlib.metadata import version
from pathlib import Path
from typing import Any

SUBJECT = "subject@egi.eu"


def segment(part: dict[str, str]) -> str:
    """Encode the header or payload of a JSON Web Token (RFC 7515, section 2)."""
    return base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=")


def has_no_user_id() -> bool:
    """Return whether the client does not find the subject of an access token."""
    token = import_module("fedcloudclient.auth").OIDCToken()
    token.access_token = f"{segment({'alg': 'none', 'typ': 'JWT'})}.{segment({'sub': SUBJECT})}."
    return bool(token.get_user_id() != SUBJECT)


def cannot_send_encrypted_secrets() -> bool:
    """Return whether the client's encrypted secrets cannot be serialised as JSON."""
    secrets: dict[str, Any] = {"name": "value"}
    import_module("fedcloudclient.secret").encrypt_data("passphrase", secrets)
    return not all(isinstance(value, str) for value in secrets.values())


def cannot_write_binary_files() -> bool:
    """Return whether a binary secret cannot be written to a file."""
    with tempfile.TemporaryDirectory() as directory:
        file = Path(directory, "file")
        try:
            import_module("fedcloudclient.secret").print_value(str(file), True, base64.b64encode(b"\x00\xff").decode())
        except Exception:  # the exception depends on the release
            return True
        return file.read_bytes() != b"\x00\xff"


def saves_tokens() -> bool:
    """Return whether the client saves tokens or an account in the user's configuration file."""
    auth, conf = import_module("fedcloudclient.auth"), import_module("fedcloudclient.conf")
    if not hasattr(auth, "save_config"):
        return False
    with tempfile.TemporaryDirectory() as directory:
        file = Path(directory, "config.yaml")
        auth.save_config(str(file), {**conf.DEFAULT_SETTINGS, "locker_token": "token", "oidc_agent_account": "account"})
        return file.exists()


FAULTS = {
    "the user of an access token is not found": has_no_user_id,
    "an encrypted secret cannot be sent": cannot_send_encrypted_secrets,
    "a binary secret cannot be written to a file": cannot_write_binary_files,
    "tokens are saved in the user's configuration": saves_tokens,
}


def main() -> int:
    """Print the bugs that were found, and return the exit code."""
    if "--without-mends" in sys.argv[1:]:
        sys.meta_path[:] = [finder for finder in sys.meta_path if type(finder).__name__ != "FixingFinder"]
    for name in [name for name in os.environ if name.startswith("FEDCLOUD_")]:
        del os.environ[name]  # the user's settings must not change the result
    os.environ |= {"FEDCLOUD_CONFIG_FILE": os.devnull, "FEDCLOUD_LOG_FILE": os.devnull}
    faults = [fault for fault, is_present in FAULTS.items() if is_present()]
    print(json.dumps({"version": version("fedcloudclient"), "faults": faults}))
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
