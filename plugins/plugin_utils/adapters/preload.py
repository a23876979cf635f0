"""Loads common plugins in Ansible's main process, so that each task does not load them again.

Ansible forks a worker for each task and host. A worker inherits what the main process has loaded, and loses what it loads.
"""

import gc
import importlib
import os
from contextlib import suppress
from pathlib import Path

_LOOKUPS = ("ansible.builtin.template", "ansible.builtin.file", "egi.secrets.pem", "egi.secrets.version")
_GC_THRESHOLD = 100_000  # new objects between two garbage collections. Most workers end before they have created so many


def load_common_plugins() -> None:
    """Load the plugins that most tasks use. If a later Ansible fails here, it is only slower."""
    # Otherwise each worker's garbage collector would examine all inherited objects, and so copy their memory.
    os.register_at_fork(after_in_child=gc.freeze)
    gc.set_threshold(_GC_THRESHOLD)
    with suppress(Exception):
        for file in sorted(Path(__file__).parents[2].glob("filter/*.py")):
            importlib.import_module(f"ansible_collections.egi.secrets.plugins.filter.{file.stem}")
        loaders = importlib.import_module("ansible.plugins.loader")
        loaders.filter_loader.get("ansible.builtin.default")  # this loads all filters of that collection
        loaders.test_loader.get("ansible.builtin.defined")
        for name in _LOOKUPS:
            loaders.lookup_loader.get(name, class_only=True)
        loaders.become_loader.get("ansible.builtin.sudo", class_only=True)
