"""Run the host_files module, using pipelining so that no secret is written to Ansible's temporary files."""

from collections.abc import Mapping
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import pipelining
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import SecretAction


class Options(BaseOptions):
    files: object  # The module validates it.


class ActionModule(SecretAction[Options]):
    """See plugins/modules/host_files.py."""

    @override
    def act(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        files = self.read_options().files
        # The list or its entries may also be JSON strings. Assume that those contain secrets.
        if not isinstance(files, list) or any(not isinstance(file, Mapping) or "secret_content" in file for file in files):
            pipelining.require(self._connection)
        return dict(self._execute_module(task_vars=task_vars))
