"""The settings of EGI's client: its configuration file overrides the variables FEDCLOUD_*, which override the defaults."""

from __future__ import annotations

import os
import re
from contextlib import suppress
from functools import cache
from pathlib import Path

from .messages import inform, warn
from .private_files import private_file

# Support users without a home directory: Path.home() would raise, and without the leading "/" an unexpanded "~" would be
# relative to the working directory.
CONFIG = Path("/", os.path.expanduser("~/.config/fedcloud"))  # noqa: PTH111
TOKEN_SETTINGS = ("oidc_access_token", "vault_token", "locker_token", "mytoken")
DEFAULT_SETTINGS = {
    "vault_mount_point": "/secrets/",
    "vault_locker_mount_point": "/v1/cubbyhole/",
    "vault_salt": "fedcloud_salt",
    "oidc_agent_account": "egi",
    "min_access_token_time": "30",
    "mytoken_server": "https://mytoken.data.kit.edu",
    "log_file": str(CONFIG / "logs/fedcloud.log"),
    "log_level": "WARNING",
    "log_config_file": str(CONFIG / "logging.conf"),
}


def from_environment() -> dict[str, str]:
    """Return the settings from the environment variables."""
    fallback = {"oidc_access_token": os.environ["OIDC_ACCESS_TOKEN"]} if "OIDC_ACCESS_TOKEN" in os.environ else {}
    prefixed = {name: value for name, value in os.environ.items() if name.startswith("FEDCLOUD_")}
    return fallback | {name.removeprefix("FEDCLOUD_").lower(): value for name, value in prefixed.items()}


def _config_file() -> Path:
    return Path(from_environment().get("config_file", CONFIG / "config.yaml"))


@cache
def _load_config_file() -> dict[str, object] | None:
    """Return the settings in the configuration file, or None if it cannot be read or parsed."""
    if not os.path.isfile(_config_file()):  # noqa: PTH113 - also in a home that cannot be entered
        return {}
    try:
        import yaml
    except ImportError:
        return _load_config_without_yaml()
    with suppress(OSError, ValueError, TypeError, yaml.YAMLError):
        return dict(yaml.safe_load(_config_file().read_bytes()) or {})
    warn(f"{_config_file()} is ignored, because it cannot be read as YAML. Correct or delete it")
    return None


def _load_config_without_yaml() -> dict[str, object] | None:
    """Parse only the simple `name: value` lines that EGI's client writes.

    This is the fallback for a standalone secrets-for-vm on a machine without PyYAML.
    """
    with suppress(OSError, ValueError):
        text = _config_file().read_text(encoding="utf-8-sig")
        lines = re.findall(r"""(?m)^(\w+): +(['"]?)([^\s'"]*)\2(?: +#.*| *)$""", text)
        return {name: None if word in ("null", "~") else word for name, _, word in lines}
    return None


def setting(name: str) -> str:
    """Return a setting. Empty if it is not set."""
    value = {**DEFAULT_SETTINGS, **from_environment(), **(_load_config_file() or {})}.get(name)
    return "" if value is None else str(value)


def places_of(name: str) -> dict[str, str]:
    """Return each place where a setting is set, with its value there, in the order of precedence."""
    saved = _load_config_file() or {}
    variables = [f"FEDCLOUD_{name.upper()}", *["OIDC_ACCESS_TOKEN"] * (name == "oidc_access_token")]
    in_file = {"config.yaml": setting(name)} if name in saved else {}
    return in_file | {variable: os.environ[variable] for variable in variables if variable in os.environ}


def remember_account(account: str) -> None:
    """Make an account of oidc-agent the default for later commands, as EGI's client does."""
    name, saved = "oidc_agent_account", _load_config_file()
    if saved is None or account == setting(name) or (name in from_environment() and name not in saved):
        return
    if _config_file() != CONFIG / "config.yaml":  # never modify a custom configuration file
        return
    import yaml

    with suppress(OSError):  # saving the account is optional
        CONFIG.mkdir(0o700, parents=True, exist_ok=True)
        with private_file(str(_config_file())) as file:
            file.write(yaml.safe_dump({**saved, name: account}).encode())
        inform(
            f"Saved `{name}: {account}` in {_config_file()}. Later commands use this account, even if a variable names "
            "another one. To undo this, delete that line"
        )
