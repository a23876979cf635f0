"""End a playbook with its result, the hosts that have missed it, and the problems that did not stop it."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import play_hosts, terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action


class Options(BaseOptions):
    result: object = ""  # The result and the next step, as a text or a list of lines. Left out if the run fails.
    then: str = "When a host is back, run egi.secrets.site to give it the changes that it has missed."
    preview: bool = False  # Only print the problems so far, at once, because they can make the next steps fail.


class ActionModule(Action[Options]):
    """The last task of a playbook. Set `run_once`. See roles/reachability/README.md."""

    _requires_connection = False

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars) | {"changed": False}
        options = self.read_options()
        variables, check_mode = task_vars or {}, bool(self._task.check_mode)
        # Also the hosts of other plays, and those that have left the run.
        names = dict.fromkeys([*variables["groups"]["all"], "localhost"])
        problems = play_hosts.recorded_problems(variables["hostvars"][name] for name in names)
        heading = "Without --check, this run would fail at its end:" if check_mode else "This run will fail:"
        if options.preview:
            if problems:
                terminal.say(terminal.as_text([heading, *problems]))
            return result

        hosts = play_hosts.PlayHosts.read(variables)
        succeeded = check_mode or not (problems or hosts.stopped)
        lines = [terminal.as_text(options.result or "")] if succeeded else []
        lines += hosts.report(options.then, check_mode=check_mode)
        lines += [heading, *problems] if problems and check_mode else []
        text = "\n".join(filter(None, lines))
        terminal.conclude(text)
        if problems and not check_mode:
            return result | {"failed": True, "msg": "\n".join(problems)}
        return result | {"msg": text}
