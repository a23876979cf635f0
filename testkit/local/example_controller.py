"""A copy of the example on a controller without hosts, DNS records, SSH, PGP keys and TLS files."""

import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.releases import digest_of
from testkit.local.servers import server_binary
from testkit.paths import ROOT
from testkit.server_versions import TESTED
from testkit.try_report import Step, steps_in

PROMPT = "Open this page"
OPERATOR, WEB_SECRET = "alice@egi.eu", "the-secret-of-the-web-client"
VO, ENTITLEMENT = "vo.access.egi.eu", "urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu"
_checksum = cache(digest_of)


@dataclass(frozen=True)
class Report:
    code: int
    output: str
    steps: dict[str, Step]

    def named(self, result: str) -> list[str]:
        return [name for name, step in self.steps.items() if step.result == result]


class Example:
    """No setting of this copy names a real host. `cache` is for the release, and several copies can share it."""

    def __init__(self, folder: Path, cache: Path) -> None:
        self.folder = Path(shutil.copytree(ROOT / "example", folder))
        self.file = self.folder / "inventory/group_vars/all.yml"
        self.variables = yaml.safe_load(self.file.read_text())
        self.environment = {
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "HOME": str(folder.parent),
            "LANG": "C.UTF-8",
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
            "ANSIBLE_SSH_EXECUTABLE": "false",
        }
        self.set(
            service_zone="invalid",
            endpoint_names=[{"name": "vault.invalid"}],
            endpoint_failover_dyndns_url="",
            vault_config_issuer="https://checkin.invalid",
            vault_version=TESTED,
            vault_newest_release_url="",
            vault_cache_dir=str(cache),
            vault_server_source="file",
            vault_server_file=str(server_binary()),
            vault_server_checksum=_checksum(server_binary()),
        )

    def set(self, **variables: Any) -> None:
        self.variables |= variables
        self.file.write_text(yaml.safe_dump(self.variables))

    def accept(self, report: Report) -> None:
        """Put the proposed lines of the failed steps into the inventory."""
        self.set(**yaml.safe_load("\n".join(line for name in report.named("FAILED") for line in report.steps[name].lines)))

    @contextmanager
    def started(self, token: str, *arguments: str) -> Iterator[subprocess.Popen[str]]:
        command = ["ansible-playbook", "-i", "inventory", "egi.secrets.operate.try_services", *arguments]
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        environment = self.environment | {"OIDC_ACCESS_TOKEN": token}
        with subprocess.Popen(command, cwd=self.folder, env=environment, text=True, process_group=0, **pipes) as process:
            try:
                yield process
            finally:
                with suppress(ProcessLookupError):
                    process.send_signal(signal.SIGKILL)

    def run(self, token: str, *arguments: str, sign_in: Callable[[str], object] | None = None) -> Report:
        """Run the playbook. `sign_in` gets the page of a device login."""
        output = ""
        with self.started(token, *arguments) as process:
            for line in process.stdout:
                output += line
                if PROMPT in line:
                    sign_in(line.split()[-1])
            return Report(process.wait(), output, steps_in(output))
