"""Finds the directory of the service's inventory among the sources of a run, and the files that Ansible reads from them."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path

from ansible import constants
from ansible.parsing.dataloader import DataLoader

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import exists, is_dir, is_file
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.unread_files import enables_defaults_plugin

_NO_SOURCES = ("group_vars", "host_vars", "vars_plugins")


def directories(sources: Sequence[Path]) -> list[Path]:
    """Return the directories whose git checkout can be that of the inventory, the most likely one first.

    Args:
        sources: the `inventory_file` of a member, and then the arguments of -i. That file is only the first that mentions
            the member, so it can be an operator's private file with SSH settings.
    """
    existing = [source for source in sources if exists(source)]  # -i also accepts a list of hosts
    if not existing:
        return []
    main = max(existing, key=lambda source: _signs_of_the_inventory(_folder(source)))
    hosts_file = main / "hosts.yml" if is_dir(main) else main  # it can be a symbolic link into the checkout
    folders = (_folder(main), hosts_file.resolve().parent, _folder(existing[0]))
    return list(dict.fromkeys(folder.resolve() for folder in folders if is_dir(folder)))


def files(sources: Sequence[Path], groups: Mapping[str, Collection[str]], loader: DataLoader) -> set[Path]:
    """Return the files that Ansible reads: the sources, and the variables of these groups and their hosts."""
    found = [file for source in sources for file in _source_files(source)]
    for folder in {_folder(source) for source in sources if exists(source)}:
        for kind, names in (("group_vars", set(groups)), ("host_vars", set().union(*groups.values()))):
            found += [Path(file) for name in names for file in loader.find_vars_files(str(folder.resolve() / kind), name)]
    return set(found)


def _folder(source: Path) -> Path:
    return source if is_dir(source) else source.parent


def _signs_of_the_inventory(folder: Path) -> tuple[bool, bool]:
    return any(map(enables_defaults_plugin, folder.glob("*.y*ml"))), is_dir(folder / "group_vars")


def _source_files(source: Path) -> Iterator[Path]:
    """Yield the files that Ansible parses for an argument of -i."""
    if is_file(source):
        yield source
    elif is_dir(source):
        endings = tuple(constants.INVENTORY_IGNORE_EXTS)  # type: ignore[attr-defined]  # Ansible sets these on import
        patterns = [r"^\.", *constants.INVENTORY_IGNORE_PATTERNS]  # type: ignore[attr-defined]
        for path in source.iterdir():
            ignored = path.name.endswith(endings) or any(re.search(pattern, path.name) for pattern in patterns)
            if not ignored and path.name not in _NO_SOURCES:
                yield from _source_files(path)
