"""Sets OIDC_ACCESS_TOKEN for converge.yml. Molecule cannot set it, because it starts before the identity provider exists."""

import os
import subprocess
from pathlib import Path

from ansible.playbook import Playbook
from ansible.plugins.callback import CallbackBase

LAB_TOKEN = Path(__file__).resolve().parents[3] / "playbooks/lab/files/lab-token"


class CallbackModule(CallbackBase):
    """A callback runs in Ansible's main process, so all tasks inherit its environment."""

    def v2_playbook_on_start(self, playbook: Playbook) -> None:
        """Log in as the operator alice."""
        if Path(str(playbook._file_name)).name == "converge.yml":
            os.environ["OIDC_ACCESS_TOKEN"] = subprocess.check_output([LAB_TOKEN, "alice"], text=True).strip()
