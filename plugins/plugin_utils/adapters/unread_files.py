"""Finds files of an inventory that Ansible silently ignores."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from ansible import constants

from ansible_collections.egi.secrets.plugins.module_utils import spelling
from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import exists, is_dir, is_file

_DEFAULTS_PLUGIN_RE = re.compile(rb"""(?m)^plugin: *["']?egi\.secrets\.defaults\b""")


def defaults(sources: Iterable[str], lacking: Collection[str] = ()) -> Iterator[str]:
    """Yield a message if the file for the plugin egi.secrets.defaults is not read. The members `lacking` have no URL."""
    paths = [Path(source) for source in sources]
    if any(enables_defaults_plugin(file) for path in paths for file in (path, *path.glob("*.y*ml"))):
        return
    folders = dict.fromkeys(path.parent for path in paths if is_file(path))
    unread = [file for folder in folders for file in filter(enables_defaults_plugin, sorted(folder.glob("*.y*ml")))]
    for file in unread:
        yield (
            f"Ansible has not read {file}, because -i names another file in that folder. Variables such as "
            f"vault_node_fqdn have no default without it. Pass the folder instead: -i {file.parent}"
        )
    if lacking and not unread:
        yield (
            "The inventory has no file defaults.yml, so variables such as vault_node_fqdn have no default. Create it in "
            "the inventory's folder, with this line: plugin: egi.secrets.defaults"
        )


def variables(sources: Iterable[str], groups: Mapping[str, Collection[str]]) -> Iterator[tuple[Path, str]]:
    """Yield each path in group_vars or host_vars that is shadowed by another, or has a misspelt group name, with a message.

    Of `name`, `name.yml`, `name.yaml` and `name.json`, Ansible reads only the first that exists, even an empty folder.
    """
    extensions = ["", *constants.config.get_config_value("YAML_FILENAME_EXTENSIONS")]
    for folder in dict.fromkeys(path if is_dir(path) else path.parent for path in map(Path, sources)):
        for kind, names in (("group_vars", groups), ("host_vars", groups["all"])):
            for name in names:
                existing = [path for ending in extensions if exists(path := folder / kind / f"{name}{ending}")]
                for hidden in existing[1:]:
                    into = f"the folder {existing[0]}" if is_dir(existing[0]) else existing[0]
                    what = "it" if is_dir(existing[0]) else "its variables"
                    advice = f"Move {what} into {into}."
                    yield hidden, f"Ansible ignores {hidden}, because {existing[0].name} is beside it. {advice}"
        for path in sorted(folder.glob("group_vars/*")):
            if path.suffix in extensions and path.stem not in groups and (meant := spelling.meant(path.stem, groups)):
                yield path, f"Ansible ignores {path}, because there is no group {path.stem}. Did you mean {meant[0]}?"


def may_set(path: Path, names: Collection[str]) -> bool:
    """Return whether a file, or a file in a folder, mentions one of these variables, is encrypted, or cannot be read."""
    try:
        texts = [file.read_text(errors="replace") for file in (path, *path.rglob("*")) if is_file(file)]
    except OSError:
        return True
    return any(text.startswith("$ANSIBLE_VAULT") or not set(re.findall(r"\w+", text)).isdisjoint(names) for text in texts)


def enables_defaults_plugin(file: Path) -> bool:
    """Return whether a file is the inventory source for the plugin egi.secrets.defaults."""
    with suppress(OSError):
        return is_file(file) and bool(_DEFAULTS_PLUGIN_RE.search(file.read_bytes()))
    return False
