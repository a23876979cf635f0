"""Checks that each key of a secret can become a file and a systemd credential."""

from __future__ import annotations

import re
import sys

from ..base.messages import ProblemError, escaped, shortened

MAX_FILE_NAME = 255  # bytes
MAX_CREDENTIALS_BYTES = 1 << 20  # systemd's limit for all credentials of a service, including their names


def check_keys(sizes: dict[str, dict[str, int]], *, for_systemd: bool, only_tokens: bool) -> None:
    """Refuse keys that cannot become files on the VM. Warn about keys that only systemd or run-with-secrets would reject.

    Args:
        sizes: for the name of each secret, the size of each value in bytes.
        for_systemd: also refuse the keys that systemd cannot pass on.
        only_tokens: the tokens may be for run-with-secrets, which writes the secret's name in front of each key.
    """
    lost, unsupported, total = [], [], 0
    credentials: dict[str, str] = {}
    for name, keys in sizes.items():
        files: dict[str, str] = {}
        for key, size in keys.items():
            file, label = key.replace("/", "_"), f"the key {shortened(key)!r} of {name}"
            joined = f"{name}_{file}"
            total += len(joined) + size
            if (file in ("", ".", "..") and not only_tokens) or "\0" in file or len(file.encode()) > MAX_FILE_NAME:
                lost.append(f"{label} cannot be the name of a file. Rename it")
            elif file in files:
                lost.append(f"{label} and the key {files[file]!r} would be the same file, {escaped(file)}. Rename one")
            elif joined in credentials:
                unsupported.append(
                    f"{label} and {credentials[joined]} would both be called {escaped(joined)}. Choose another NAME="
                )
            elif not re.fullmatch("[ -9;-~]{1,255}", joined):
                unsupported.append(f"systemd refuses {label}: the limit is 255 ASCII characters, without ':'. Rename it")
            if file in ("", ".", "..") and only_tokens:
                print(f"Warning: open-secrets cannot write {label}. Only run-with-secrets can", file=sys.stderr)
            files[file], credentials[joined] = key, label
    if total > MAX_CREDENTIALS_BYTES:
        size, name, key = max((size, name, key) for name, keys in sizes.items() for key, size in keys.items())
        unsupported.append(
            f"systemd allows 1 MiB, but the secrets have {total} bytes. The key {shortened(key)!r} of {name} has {size}"
        )
    if lost or (unsupported and for_systemd):
        raise ProblemError("\nError: ".join(lost + unsupported * for_systemd))
    for problem in unsupported:
        print(f"Warning, for systemd credentials and run-with-secrets: {problem}", file=sys.stderr)
