"""Monkey-patches fedcloudclient when its modules are imported. The installed files are not modified.

Releases 1.4.6 and 1.4.7 cannot use the service with an access token, and have other bugs. Each patch wraps one function and
changes only incorrect calls or results, so it has no effect once the bug is fixed upstream.
"""

from __future__ import annotations

import builtins
import sys
from collections.abc import Callable, Mapping, MutableMapping, Sequence
from functools import wraps
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import ModuleType, TracebackType
from typing import IO, Any

# --- corrections -----------------------------------------------------------------------------------------------------------


def fix_user_id(auth: ModuleType) -> None:
    """Make `OIDCToken.get_user_id` return the subject of the access token.

    EGI's client returns None at the first call: it decodes the token, but drops the result. So every `fedcloud secret`
    command with an access token ends in a TypeError.

    Args:
        auth: the module fedcloudclient.auth.
    """
    original = auth.OIDCToken.get_user_id

    @wraps(original)
    def get_user_id(self: object) -> str | None:
        user_id: str | None = original(self)
        return getattr(self, "user_id", None) if user_id is None else user_id

    auth.OIDCToken.get_user_id = get_user_id


def fix_saved_settings(auth: ModuleType) -> None:
    """Save no settings after oidc-agent or mytoken was used.

    The unpatched client saves all settings to ~/.config/fedcloud/config.yaml, including the account of one command, and
    plaintext tokens from the environment. That file takes precedence over the environment, so later commands would act as
    that user.

    Args:
        auth: the module fedcloudclient.auth.
    """
    vars(auth)["save_config"] = lambda *_, **__: None


def fix_encryption(helper: ModuleType) -> None:
    """Make `encrypt_data` return text instead of bytes, which are not valid in JSON.

    EGI's client stores the salt as base64 in bytes. This works for lockers, because the client sends them a form. Elsewhere,
    `put --encrypt-key` ends in a TypeError. The stored text is the same in both cases.

    Args:
        helper: the module fedcloudclient.secret_helper.
    """
    original = helper.encrypt_data

    @wraps(original)
    def encrypt_data(encrypt_key: str, secrets: MutableMapping[str, Any]) -> None:
        original(encrypt_key, secrets)
        for name, value in secrets.items():
            if isinstance(value, bytes):
                secrets[name] = value.decode()

    vars(helper)["encrypt_data"] = encrypt_data


def fix_key_alphabet(helper: ModuleType) -> None:
    """Give Fernet the same key in URL-safe Base64. Python 3.15 warns of a + or a /, and a later release will drop them.

    Args:
        helper: the module fedcloudclient.secret_helper.
    """
    original = helper.generate_derived_key

    @wraps(original)
    def generate_derived_key(salt: bytes, passphrase: str) -> bytes:
        return bytes(original(salt, passphrase)).replace(b"+", b"-").replace(b"/", b"_")

    vars(helper)["generate_derived_key"] = generate_derived_key


def fix_binary_files(helper: ModuleType) -> None:
    """Make `get --binary-file --output-file` write its file.

    EGI's client opens the file in binary mode with an encoding, which Python refuses. So the module gets its own `open`,
    which ignores the encoding in binary mode.

    Args:
        helper: the module fedcloudclient.secret_helper.
    """
    original: Callable[..., IO[Any]] = builtins.open

    @wraps(original)
    def open_(file: object, mode: str = "r", *arguments: object, encoding: object = None, **options: object) -> IO[Any]:
        return original(file, mode, *arguments, encoding=None if "b" in mode else encoding, **options)

    vars(helper)["open"] = open_


def fix_tracebacks(exception: ModuleType) -> None:
    """Print fedcloudclient's own exceptions as a short error message, without a traceback.

    EGI's client does not catch them, so a secret that does not exist gives a long traceback.

    Args:
        exception: the module fedcloudclient.exception.
    """
    original, client_error = sys.excepthook, exception.FedcloudError

    def excepthook(kind: type[BaseException], error: BaseException, trace: TracebackType | None) -> None:
        if issubclass(kind, client_error):
            print(f"Error: {str(error).removeprefix('Error: ')}", file=sys.stderr)
        else:
            original(kind, error, trace)

    sys.excepthook = excepthook


def add_nodes(vault_auth: ModuleType) -> None:
    """Try the nodes of the service when its generic name is unavailable.

    EGI's client has one address, so after a failover it fails until the old DNS record has expired.

    Args:
        vault_auth: the module fedcloudclient.vault_auth.
    """
    from . import nodes  # it imports requests, which is slow

    nodes.use(str(vault_auth.CONF["vault_endpoint"]), sys.modules["fedcloudclient.exception"].ServiceError)


FIXES_BY_MODULE: Mapping[str, Sequence[Callable[[ModuleType], None]]] = {
    "fedcloudclient.exception": (fix_tracebacks,),
    "fedcloudclient.auth": (fix_user_id, fix_saved_settings),
    "fedcloudclient.secret_helper": (fix_encryption, fix_key_alphabet, fix_binary_files),
    "fedcloudclient.vault_auth": (add_nodes,),
}


# --- import hook -----------------------------------------------------------------------------------------------------------


class FixingLoader(SourceFileLoader):
    """Patches a module right after loading it, before other modules can import its functions."""

    def exec_module(self, module: ModuleType) -> None:
        """Load the module and apply its patches. Skip a patch if its target function does not exist in this release."""
        super().exec_module(module)
        for fix in FIXES_BY_MODULE[module.__name__]:
            try:
                fix(module)
            except (AttributeError, KeyError) as error:
                print(f"fedcloudclient_mend: {fix.__name__} does not work with this release: {error}", file=sys.stderr)


def corrected_spec(name: str, path: Sequence[str] | None, target: ModuleType | None) -> ModuleSpec | None:
    """Return the spec of a module in `FIXES_BY_MODULE`, with a `FixingLoader`."""
    spec = PathFinder.find_spec(name, path, target) if name in FIXES_BY_MODULE else None
    if spec is None or not isinstance(spec.loader, SourceFileLoader):
        return None
    spec.loader = FixingLoader(spec.loader.name, spec.loader.path)
    return spec
