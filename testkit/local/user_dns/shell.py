"""A user's shell for the commands of docs/user-dns.md."""

import os
import subprocess

from testkit.manual import Page
from testkit.system_programs import need

MANUAL = Page("docs/user-dns.md")


class UserShell:
    """A user's shell on a VM. Its directory has a working key and certificate."""

    def __init__(self, user, home, program="bash"):
        self.user, self.home, self.directory, self.program = user, home, home / "tls", program
        self.working = {f"{user.fqdn}.{suffix}": f"the working {suffix}" for suffix in ("key", "crt")}
        self.values = {"https://names.example.org": user.dns.service.url, "web.vm.example.net": user.fqdn}
        self.directory.mkdir()
        for name, text in self.working.items():
            (self.directory / name).write_text(text)
        address = user.dns.service.url.removeprefix("https://")
        (home / ".curlrc").write_text(f'resolve = "{address}:127.0.0.1"\ncacert = "{user.dns.home}/ca.crt"\n')
        self.install("oidc-token", f"echo {user.bearer['Authorization'].split()[1]}")
        need("openssl")
        # Like curl 7.81 of Ubuntu 22.04.
        self.install("curl", f'case " $* " in *" --json "*) echo "--json is unknown" >&2; exit 2; esac\n{need("curl")} "$@"')

    def install(self, program, script):
        (self.home / program).write_text(f"#!/bin/sh\n{script}\n")
        (self.home / program).chmod(0o755)

    def paste(self, commands):
        """Run commands without `-e`. The shell must survive them with the same options and directory."""
        state = '"$(set +o) $(umask) $(trap) $PWD"'
        script = f'before={state}\n{commands}\ncode=$?\n[ "$before" = {state} ] && echo intact >&2\nexit $code\n'
        environment = {"PATH": f"{self.home}:{os.environ['PATH']}", "HOME": str(self.home)}
        done = subprocess.run(
            [self.program], input=script, cwd=self.directory, env=environment, capture_output=True, text=True, check=False
        )
        assert done.stderr.endswith("intact\n"), done.stderr
        return done

    def files(self):
        return {file.name: file.read_text() for file in self.directory.iterdir()}
