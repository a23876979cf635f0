"""An unprivileged account on a VM of the lab."""

import re
import shlex
from collections.abc import Mapping
from dataclasses import dataclass, field

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.waiting import wait_for


@dataclass(frozen=True)
class Done:
    """Exit code and output of a shell, with standard error."""

    code: int
    output: str = field(repr=False)


class Account:
    """An unprivileged Unix account.

    Args:
        lab: the lab.
        host: inventory name of the VM.
        name: the account's name. The account is created if it does not exist.
    """

    def __init__(self, lab: Lab, host: str, name: str = "ada") -> None:
        self.lab = lab
        self.host = host
        self.name = name
        lab.ssh(host, f"id {name} > /dev/null 2>&1 || useradd --create-home --shell /bin/bash {name}")

    def try_run(self, script: str, variables: Mapping[str, str] | None = None, *, login: bool = True) -> Done:
        """Run a shell script in the account's home, up to the first command that fails.

        Args:
            script: shell commands.
            variables: exported first. They are sent on standard input, because a process list shows command lines.
            login: use a login shell, as with SSH. Otherwise use the environment of cron.
        """
        exports = "".join(f"export {name}={shlex.quote(value)}\n" for name, value in (variables or {}).items())
        whole = f"cd ~ || exit\nexec 2>&1\n{exports}(\nset -e\n{script}\n) < /dev/null\nprintf '\\n%s' $?\n"
        how = (
            f"runuser --login {self.name} --command 'sh -s'"
            if login
            else f"env -i HOME=/home/{self.name} PATH=/usr/bin:/bin /usr/sbin/runuser -u {self.name} -- sh"
        )
        output, _, code = self.lab.ssh(self.host, how, stdin=whole, check=False).rpartition("\n")
        assert code.isdecimal(), f"{self.host}: the shell of {self.name} ended without an exit code."
        return Done(int(code), output)

    def run(self, script: str, variables: Mapping[str, str] | None = None, *, login: bool = True) -> str:
        """Run a script that must succeed, and return its output; see `try_run`."""
        done = self.try_run(script, variables, login=login)
        assert done.code == 0, f"{self.name} at {self.host}: exit code {done.code}\n{script}\n{done.output[-2000:]}"
        return done.output

    def try_device_login(self, command: str, person: str, variables: Mapping[str, str] | None = None) -> Done:
        """Run a command that shows a device code, and confirm the code at Check-in as a user.

        Returns:
            The command's standard output if it succeeds, otherwise its standard error.
        """
        waiting = f"timeout 120 {command} > out 2> err; echo $? > part; mv part code"
        start = f"umask 077; rm -rf .device; mkdir .device; cd .device; setsid --fork sh -c {shlex.quote(waiting)}"
        self.run(f"{start} > /dev/null 2>&1", variables)

        def read(name: str) -> str:
            return self.try_run(f"cat .device/{name} 2> /dev/null").output

        try:
            wait_for(lambda: "user_code=" in read("err") or bool(read("code")), 60, "a device code")
            if url := re.search(r"https://\S+user_code=\S+", read("err")):
                Checkin(self.lab).confirm_device(url[0], person)
            wait_for(lambda: bool(read("code")), 60, "the end of the login")
            code = int(read("code"))
            return Done(code, read("err" if code else "out").strip())
        finally:
            self.run("rm -r .device")

    def log_in_for_vo(self, person: str, role: str, variables: Mapping[str, str] | None = None) -> str:
        """Log a member of a VO in, as on a VM without a browser. Return the value for VAULT_TOKEN."""
        done = self.try_device_login(f"secrets-for-vm --login {role}", person, variables)
        assert done.code == 0, done.output
        return done.output
