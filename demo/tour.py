"""The steps that `make demo` shows. Afterwards, this process keeps running as the mock Check-in."""

import atexit
import os
import secrets
import signal
import subprocess
import sys
import time

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.releases import ReleaseError
from demo import clients
from demo.places import ENV, HOME, PORTS, STATE, USAGE
from demo.service import DemoCluster, address_of, obtain_server
from testkit.authority import Authority
from testkit.local.servers import free_ports
from testkit.stand_ins.checkin import checkin

LIFETIME = 23 * 3600  # seconds; the certificates last a day
HOW_TO_USE = """\
The demo runs at {address}, for 23 hours. Test data only. In a new shell:
    . .demo/env
    fedcloud secret get app/db
    fedcloud secret run --no-prefix app/db -- printenv password
    curl -fsSL --max-redirs 0 $VAULT_ADDR/v1/auth/jwt/login -d "{{\\"jwt\\": \\"$OIDC_ACCESS_TOKEN\\"}}"
    make demo-down
Left out: key ceremony, DNS failover, backups, audit log, storage quotas, web UI. See docs/lab.md#the-demo.
"""


def run(command: str, locker: str = "") -> subprocess.CompletedProcess[str]:
    """Run a shell command in the demo's environment, with the locker token in `$locker`."""
    return subprocess.run(
        ["/bin/sh", "-c", f'. "$0"; {command}', ENV],
        env=os.environ | {"locker": locker},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )


def show(command: str, *, locker: str = "", prints: str = "", code: int = 0) -> None:
    """Print a command and its output. Exit unless the output contains `prints`, and the exit code is `code`."""
    print(f"   $ {command}")
    done = run(command, locker)
    for line in done.stdout.splitlines():
        print(f"   {line}")
    if done.returncode != code or prints not in done.stdout:
        sys.exit(
            f"The last command ended with the exit code {done.returncode}. Expected: {code}, and the output {prints!r}."
        )


def new_locker(command: str) -> str:
    """Print a command that creates a locker, and return the locker."""
    print(f"   $ locker=$({command})")
    done = run(command)
    if done.returncode:
        sys.exit(done.stdout)
    return done.stdout.strip()


def use(service: DemoCluster) -> None:
    """Show the main features: store a secret, pass it on in a locker, and read it after killing the active node."""
    password = secrets.token_hex(6)
    print("3. Ada stores a secret")
    show(f"fedcloud secret put app/db password={password}")

    print("4. She hands it over in a locker, which can be filled once and opened once")
    locker = new_locker("fedcloud secret locker create --num-uses 2")
    with_locker = "FEDCLOUD_LOCKER_TOKEN=$locker fedcloud secret"
    show(f"{with_locker} put db password={password}", locker=locker)
    show(f"{with_locker} get db password", locker=locker, prints=password)
    print("   The locker is now used up, so a thief who finds its token is refused:")
    show(f"{with_locker} get db password", locker=locker, prints="locker", code=1)

    killed = service.active()
    print(f"5. Kill the active node, {killed.name}")
    killed.kill()
    show("fedcloud secret get app/db password", prints=password)

    print(f"6. Start {killed.name} again, and unseal it")
    service.restart(killed)


def main() -> None:
    """Run the demo until it is killed, or its time is over."""
    atexit.register(os.killpg, 0, signal.SIGKILL)  # the servers end with this process, also after an error
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    os.umask(0o077)
    HOME.mkdir()
    try:
        version, binary = obtain_server()
    except ReleaseError as error:
        sys.exit(str(error))
    until, authority = int(time.time()) + LIFETIME, Authority(STATE, "demo CA")
    (checkin_port,) = free_ports(1)
    with checkin(authority, checkin_port) as provider:
        print(f"1. Start three OpenBao {version} servers on loopback, and a stand-in for Check-in")
        service = DemoCluster(authority, binary)
        print("2. Configure them with the role and the policies of production")
        service.configure(provider)
        addresses = [address_of(server) for server in service.servers]
        clients.write_tokens(provider, until)
        clients.write_commands(addresses, authority.ca_file, binary)
        use(service)

        usage = HOW_TO_USE.format(address=addresses[0])
        print(f"\n{usage}", end="")
        PORTS.write_text(" ".join(map(str, [checkin_port, *(server.port for server in service.servers)])))
        USAGE.write_text(usage)
        os.dup2(sys.stderr.fileno(), sys.stdout.fileno())  # `make demo` returns when its pipe is closed
        while time.time() < until:
            clients.confirm_codes(provider)
            time.sleep(0.5)


if __name__ == "__main__":
    main()
