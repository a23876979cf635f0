"""Filters that read files on the controller, or describe files for hosts."""

from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

from ansible.parsing.vault import EncryptedString, is_encrypted

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import is_file
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import program_imports

DOCUMENTATION = """
name: files
short_description: Internal. Read files on the controller, or describe files for hosts
description:
  - Internal to this collection. It can change in any release.
"""

_COLLECTION_ROOT = Path(__file__).resolve().parents[2]


def package_files(package: str, directory: str, names: Iterable[str] = ()) -> list[dict[str, str]]:
    """Return the files of a Python package, for the module host_files.

    Args:
        package: its directory in this collection, such as "plugins/module_utils/programs/backup".
        directory: its directory on the host.
        names: only these files, which may be in subdirectories. Default: all files, without subdirectories.
    """
    source = _COLLECTION_ROOT / package
    chosen = list(names) or sorted(file.name for file in source.glob("*.py"))
    return [{"path": f"{directory}/{name}", "content": (source / name).read_text(encoding="utf-8")} for name in chosen]


def program_files(program: str, directory: str) -> list[dict[str, str]]:
    """Return the directories and files of a program with all that it imports, for the module host_files.

    Args:
        program: its folder in plugins/module_utils/programs.
        directory: on the host. There, the program is the module `secrets_node.programs.<program>`.
    """
    files = program_imports.files_of(program)
    folders = sorted({Path(directory, folder) for file in files for folder in ("secrets_node" / file).parents})
    code = package_files("plugins/module_utils", f"{directory}/secrets_node", map(str, files))
    for entry in code:  # install main.py as __main__.py for `python -m`; Galaxy forbids that name in a collection
        entry["path"] = entry["path"].replace(f"/programs/{program}/main.py", f"/programs/{program}/__main__.py")
    return [*({"path": str(folder), "state": "directory"} for folder in folders), *code]


def failover_secret_files(secrets: Mapping[str, str], directory: str) -> list[dict[str, str]]:
    """Return host_files entries that store each secret in its own file, readable only by the failover checker.

    Args:
        secrets: file name → secret.
        directory: directory of the files.
    """
    return [
        {
            "path": f"{directory}/{name}",
            "secret_content": f"{secret}\n",
            "owner": "endpoint-failover",
            "group": "endpoint-failover",
            "mode": "0600",
        }
        for name, secret in secrets.items()
    ]


def secrets_of(names: Iterable[str], pattern: str) -> dict[str, str]:
    """Read each named secret from its file, which may be encrypted with ansible-vault. A missing file gives an empty value.

    Args:
        names: names of the secrets.
        pattern: path of the files, with %s for the name.
    """
    files = {str(name): Path(pattern % name) for name in names}
    texts = {name: file.read_text(encoding="ascii") if is_file(file) else "" for name, file in files.items()}
    return {
        name: str(EncryptedString(ciphertext=text) if is_encrypted(text) else text).strip() for name, text in texts.items()
    }


class FilterModule:
    """Filters for files."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "failover_secret_files": failover_secret_files,
            "package_files": package_files,
            "program_files": program_files,
            "secrets_of": secrets_of,
        }
