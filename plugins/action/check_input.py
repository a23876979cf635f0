"""Check the options and the variables of a run, before anything changes."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, override

from ansible import context
from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import is_dir, is_file
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import (
    ansible_options,
    known_variables,
    preload,
    terminal,
    typed_input,
    unread_files,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.known_variables import OWN, KnownVariables
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.typed_input import Finding

# Every playbook accepts the options that take over the lock, and that admit a removed operator again.
_COMMON_OPTIONS = {"take_over": "str", "returning_operator": "str"}
# The groups whose variables are validated. In a shared inventory, other hosts may use names such as backup_interval for
# unrelated roles.
_VALIDATED_GROUPS = (
    "vault",
    "spare",
    "old_vault",
    "backup",
    "dns",
    "dyndns",
    "user_dns",
    "monitoring",
    "team_hosts",
    "clients",
)
_ADDRESSES = frozenset({"vault_node_fqdn", "vault_api_address"})  # without both, no playbook can reach a member
_YAML_SUFFIXES = ("", ".yml", ".yaml", ".json")

# Every playbook begins with this action, and Ansible imports it in the main process.
preload.load_common_plugins()


class Options(BaseOptions):
    options: dict[str, Any] = {}
    applies_inventory: bool = False


class ActionModule(Action[Options]):
    """The manual names this action, so plugins/modules/check_input.py documents it."""

    _requires_connection = False

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        args = self.read_options()
        self.variables = task_vars or {}
        declared = known_variables.load()
        options = args.options | _COMMON_OPTIONS
        found = dict.fromkeys(
            [
                *ansible_options.old_release(),
                *ansible_options.settings(),
                *self._unread_files(declared),
                *self._name_findings(options, declared),
                *self._repeated_keys(declared),
            ]
        )
        problems = [each.message for each in found if each.fatal or (each.ignored and args.applies_inventory)]
        warned = [each.message for each in found if each.message not in problems]
        for message in warned:
            terminal.warn(message)
        if problems:
            return result | {"failed": True, "msg": "\n".join([*problems, "Nothing was changed."])}
        return result | {"changed": False, "warned": warned}

    def _unread_files(self, declared: KnownVariables) -> Iterator[Finding]:
        """Find inventory files that Ansible ignores. In a shared inventory, they may belong to other roles."""
        sources = self.variables.get("ansible_inventory_sources") or ()
        members = self.variables["groups"].get("vault", ())
        lacking = []
        with suppress(AnsibleError):  # a file cannot be decrypted
            lacking = [host for host in members[:1] if _ADDRESSES.isdisjoint(self.variables["hostvars"].raw_get(host))]
        for message in unread_files.defaults(sources, lacking):
            yield Finding(message, fatal=False, ignored=True)
        for path, message in unread_files.variables(sources, self.variables["groups"]):
            yield Finding(message, fatal=False, ignored=unread_files.may_set(path, declared.specs))

    def _name_findings(self, options: Mapping[str, Any], declared: KnownVariables) -> Iterator[Finding]:
        """Find unknown option and variable names, and values that cannot be parsed."""
        extra, hostvars = self._task.get_variable_manager().extra_vars, self.variables["hostvars"]
        raw = {}
        for host in self.variables["groups"]["all"]:
            with suppress(AnsibleError):  # skip hosts whose variables cannot be decrypted; this run may not need them
                raw[host] = {name: value for name, value in hostvars.raw_get(host).items() if name != "hostvars"}
        own = typed_input.used_in_templates(raw)
        for variables in (extra, *raw.values()):
            listed = self._templar.template(variables.get(OWN) or [])
            own |= set(map(str, listed if isinstance(listed, list) else str(listed).split(",")))
        arguments = context.CLIARGS.get("extra_vars", ())
        yield from typed_input.leftover_words(arguments, options)
        yield from typed_input.unknown_options(extra, options, declared, own, arguments)

        specs = {name: spec for name, spec in declared.specs.items() if known_variables.is_validated(name, spec)}
        specs |= {name: {"type": kind} for name, kind in options.items() if name in extra and isinstance(kind, str)}
        for name, choices in options.items():
            if isinstance(choices, list) and (value := self._templar.template(self.variables[name])) not in choices:
                listed = " or ".join(f"-e {name}={each}" for each in choices)
                yield Finding(f"{name} is '{value}'. Set {listed}.", fatal=True)
        meanings: dict[str, list[str]] = {}
        ours = {host for group in _VALIDATED_GROUPS for host in self.variables["groups"].get(group, ())}
        for host in sorted(raw.keys() & {*ours, *self.variables["ansible_play_hosts_all"]}):
            variables = raw[host]
            yield from typed_input.unknown_variables(variables, declared, [*own, *extra, *options], meanings)
            for name in sorted(specs.keys() & variables.keys()):
                if variables[name] != declared.defaults.get(name, ...):
                    with suppress(AnsibleError):  # template errors are reported later, by the role that uses the variable
                        wrong = known_variables.problems(name, hostvars[host][name], specs[name])
                        yield from [Finding(message, fatal=True) for message in wrong]

    def _repeated_keys(self, declared: KnownVariables) -> Iterator[Finding]:
        """Find duplicate keys in an inventory file or in an -e option."""
        paths = set()
        for argument in context.CLIARGS.get("extra_vars", ()):
            if argument.startswith("@"):
                paths.add(Path(argument[1:]))
            elif argument.startswith("{"):
                yield from typed_input.repeated_keys("an -e", argument, declared.specs)
        for source in map(Path, self.variables.get("ansible_inventory_sources") or ()):
            folder = source if is_dir(source) else source.parent
            paths |= {*source.glob("*"), source, *folder.glob("group_vars/**/*"), *folder.glob("host_vars/**/*")}
        for path in sorted(paths):
            if path.suffix in _YAML_SUFFIXES and not path.name.startswith(".") and is_file(path):
                with suppress(AnsibleError, OSError, UnicodeError):  # encrypted, or not an Ansible file
                    text = self._loader.get_text_file_contents(str(path.absolute()))
                    yield from typed_input.repeated_keys(str(path), text, declared.specs)
