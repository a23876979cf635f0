"""The settings of EGI's client: its configuration file overrides the variables FEDCLOUD_*, which override the defaults."""

from __future__ import annotations

import os
import re
from functools import cache
from pathlib import Path

from .messages import ProblemError
from .text import decode

# Support users without a home directory: Path.home() would raise, and without the leading "/" an unexpanded "~" would be
# relative to the working directory.
CONFIG = Path("/", os.path.expanduser("~/.config/fedcloud"))  # noqa: PTH111
CONFIG_NAME = "config.yaml"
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


@cache
def _load_config_file(name: str | None) -> dict[str, object]:
    """Return the settings in the configuration file that FEDCLOUD_CONFIG_FILE names, or else in the default one."""
    file = CONFIG / CONFIG_NAME if name is None else Path(name)
    if name is None and not os.path.isfile(file):  # noqa: PTH113 - also in a home that cannot be entered
        return {}
    try:
        return _parse_config(decode(file.read_bytes()))
    except OSError as error:
        raise ProblemError(f"The settings in {file} cannot be read: {error.strerror}") from None
    except (ValueError, TypeError):  # their messages can contain a token
        raise ProblemError(f"{file} must have lines of the form `name: value`, in UTF-8. Correct or delete it") from None


def _parse_config(text: str) -> dict[str, object]:
    try:
        import yaml
    except ImportError:  # the single file secrets-for-vm needs only Python. EGI's client writes only such lines.
        lines = [line for line in text.splitlines() if not re.fullmatch(r"\s*(#.*)?|---|\{\}", line)]
        pairs = re.findall(r"""(?m)^(\w+): +(['"]?)([^\s'"\[{]*)\2(?: +#.*| *)$""", "\n".join(lines))
        if len(pairs) < len(lines):
            raise ValueError from None
        return {name: None if word in ("null", "~") else word for name, _, word in pairs}
    try:
        return dict(yaml.safe_load(text) or {})
    except yaml.YAMLError:
        raise ValueError from None


def _saved_settings() -> dict[str, object]:
    return _load_config_file(os.environ.get("FEDCLOUD_CONFIG_FILE"))


def setting(name: str) -> str:
    """Return a setting. Empty if it is not set."""
    value = {**DEFAULT_SETTINGS, **from_environment(), **_saved_settings()}.get(name)
    return "" if value is None else str(value)


def places_of(name: str) -> dict[str, str]:
    """Return each place where a setting is set, with its value there, in the order of precedence."""
    variables = [f"FEDCLOUD_{name.upper()}", *["OIDC_ACCESS_TOKEN"] * (name == "oidc_access_token")]
    in_file = {} if _saved_settings().get(name) is None else {CONFIG_NAME: setting(name)}
    return in_file | {variable: os.environ[variable] for variable in variables if variable in os.environ}
