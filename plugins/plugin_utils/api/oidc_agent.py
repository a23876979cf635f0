"""Gets an operator's access tokens from oidc-agent, with its command `oidc-token`."""

import fcntl
import time
from pathlib import Path

from ...module_utils.common import commands, files
from ...module_utils.common.file_types import exists

TIME_LIMIT = 20.0  # seconds. With a revoked refresh token, the agent waits for a new login for several minutes
PAUSES = (1.0, 3.0)  # seconds before each further attempt
_VALID_FOR = 60  # seconds. A token is used at once, for one login


class Agent:
    """An account in oidc-agent.

    Args:
        account: the name of the account in oidc-agent.
        directory: exists as long as the run. Each task has its own process, so failures are recorded there. Tokens are not.

    Attributes:
        issued: the tokens so far, which must be masked in the output.
    """

    def __init__(self, account: str, directory: Path) -> None:
        self.account = account
        self.issued: set[str] = set()
        self._failure = directory / "oidc-agent-failure"
        self._refusal = directory / "oidc-agent-refusal"

    def token(self) -> str:
        """Return a valid token, or an empty string if the agent fails. After a failure, the run does not ask again."""
        with self._failure.open("a", encoding="utf-8") as failure:
            fcntl.flock(failure, fcntl.LOCK_EX)  # the tasks of several hosts run at the same time
            if self.failure:
                return ""
            try:
                token = self._request()
            except OSError as error:
                failure.write(
                    f"oidc-agent gave no token for the account {self.account} ({error}). Run `oidc-token {self.account}` "
                    "to test it, or set OIDC_ACCESS_TOKEN. See docs/playbooks.md."
                )
                return ""
        self.issued.add(token)
        return token

    @property
    def failure(self) -> str:
        """Why the agent gave no token in this run, with the remedy; otherwise empty."""
        return _recorded(self._failure)

    @property
    def refusal(self) -> str:
        """Why the latest login with a token of the agent failed; otherwise empty."""
        return _recorded(self._refusal)

    def record_login(self, refusal: str = "") -> None:
        """Record the result of a login, so that later tasks can skip what is optional."""
        files.write(self._refusal, refusal, durable=False)

    def _request(self) -> str:
        """Run `oidc-token`. Repeat it after a quick failure, because Check-in may have dropped one refresh."""
        command = ["oidc-token", f"--time={_VALID_FOR}", "--name=egi.secrets", "--", self.account]
        deadline = time.monotonic() + TIME_LIMIT
        done = commands.run(command, TIME_LIMIT)
        for pause in PAUSES:
            # Only the operator can load an account, and each attempt may ask for its password.
            if not done.returncode or "not loaded" in done.stderr or time.monotonic() + pause >= deadline:
                break
            time.sleep(pause)
            done = commands.run(command, TIME_LIMIT)
        if done.returncode or len(done.stdout.split()) != 1:
            raise OSError(" ".join(done.stderr.split()) or f"unexpected output, exit code {done.returncode}")
        return done.stdout.strip()


def _recorded(file: Path) -> str:
    return file.read_text(encoding="utf-8") if exists(file) else ""
