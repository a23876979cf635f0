"""Tells our server from other servers on this host. Needs only the standard library.

Our own server is recognised by its configuration file, which a deployment writes first and never removes. So the unit and
data of an interrupted deployment, or of a retired host, are not mistaken for another server's.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from ..common.file_types import is_file
from ..products import PRODUCTS, Product
from . import version

# Identifies our server.hcl, from its second line. The first line depends on Ansible's settings.
_OUR_CONFIGURATION_MARKER = "It restarts the servers one after the other."

_NAMES = ("vault", "openbao", "bao")
_CONFIG_DIRS = ("etc/{}", "etc/{}.d", "usr/local/etc/{}", "usr/local/etc/{}.d", "opt/{}", "opt/{}/config")
_DATA_DIRS = ("var/lib/{}", "opt/{}", "srv/{}", "{}")
_UNIT_DIRS = ("etc/systemd/system", "usr/local/lib/systemd/system", "usr/lib/systemd/system", "lib/systemd/system")
_DATA_FILES = ("vault.db", "raft/raft.db", "core/_keyring")  # the last one is of the storage backend `file`

# Matches a storage block in HCL or JSON, which only the configuration of a server has.
_STORAGE_BLOCK_RE = re.compile(r'^[^#\n]*\b(storage|backend)"?\s*(["{:]|\w+\s*\{)', re.MULTILINE)
_SERVER_EXEC_START_RE = re.compile(r"^\s*ExecStart\s*=.*\b(vault|bao)[\s\\]+server\b", re.MULTILINE)


@dataclass(frozen=True)
class Found:
    """Paths that belong to another server.

    Attributes:
        refused: paths that prevent the installation.
        beside: paths on a host that already has our server. They are not changed, and must not block deployments.
    """

    refused: list[str]
    beside: list[str]


def find(product: Product, data_dir: str, *, data_is_ours: bool = False, root: Path = Path("/")) -> Found:
    """Return the configurations, units and data directories of other servers.

    Args:
        product: the product to install.
        data_dir: its data directory.
        data_is_ours: the operator says that our server wrote `data_dir`, before the host was reinstalled.
        root: the root of the filesystem.
    """
    ours = {file for candidate in PRODUCTS.values() for file in _our_files(candidate, root)}
    overwritten = {file for file in _files(product, root) if _text(file).strip()} - ours
    installed = bool(_our_files(product, root))
    own_data = root / data_dir.lstrip("/")

    configurations = [
        file for folder in _candidate_dirs(root, _CONFIG_DIRS) for kind in ("*.hcl", "*.json") for file in folder.glob(kind)
    ]
    units = [
        file for folder in _UNIT_DIRS for kind in ("*.service", "*.service.d/*.conf") for file in (root / folder).glob(kind)
    ]
    bases = [own_data, *_candidate_dirs(root, _DATA_DIRS)]
    folders = [folder for base in bases for folder in (base, *base.glob("*/"))]

    others = {file for file in configurations if _STORAGE_BLOCK_RE.search(_text(file))}
    others |= {file for file in units if _SERVER_EXEC_START_RE.search(_text(file))}
    others |= {folder for folder in folders if any(is_file(folder / name) for name in _DATA_FILES)}
    others -= ours
    if installed or data_is_ours:
        others = {path for path in others if not path.is_relative_to(own_data)}
    if installed:
        return Found(_unique_paths(overwritten), _unique_paths(others - overwritten))
    return Found(_unique_paths(others | overwritten), [])


def deployed_version(root: Path = Path("/")) -> str:
    """Return the version of this collection that has deployed the host, or an empty string for a new host.

    The version is recorded together with our configuration. Only release 1.0.0 wrote the configuration alone.
    """
    installed = any(_our_files(product, root) for product in PRODUCTS.values())
    return version.deployed(root) or ("1.0.0" if installed else "")


def has_unseal_bundle(root: Path = Path("/")) -> bool:
    """Return whether this host has the unseal bundle of a cluster. Raises OSError if that cannot be read."""
    return any(is_file(_files(product, root)[0].with_name("unseal-bundle.json")) for product in PRODUCTS.values())


def _files(product: Product, root: Path) -> tuple[Path, Path]:
    """Return the paths of the configuration and the unit."""
    return root / product.paths["config_dir"].lstrip("/") / product.config_file, root / _UNIT_DIRS[0] / product.unit


def _our_files(product: Product, root: Path) -> list[Path]:
    """Return the configuration file and the unit file if this collection wrote them, even if they were edited since."""
    configuration, unit = _files(product, root)
    marks = {configuration: _OUR_CONFIGURATION_MARKER, unit: f" -t {product.paths['started_dir']} "}
    return [file for file, marker in marks.items() if marker in _text(file)]


def _candidate_dirs(root: Path, patterns: Iterable[str]) -> list[Path]:
    return [root / pattern.format(name) for pattern in patterns for name in _NAMES]


def _text(file: Path) -> str:
    return file.read_text(errors="replace") if is_file(file) else ""


def _unique_paths(paths: Iterable[Path]) -> list[str]:
    """Return each path once: /lib is often a link to /usr/lib."""
    return sorted({path.resolve(): str(path) for path in sorted(paths)}.values())
