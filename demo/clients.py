"""Writes the commands, access tokens and environment variables with which a shell uses the demo."""

import shlex
import sys
from pathlib import Path

from demo.places import ENV, HOME, ROOT, STATE
from testkit.stand_ins.checkin import PORTAL, Checkin

MEMBER = ["urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu"]
ADA, BEN = "ada@egi.eu", "ben@egi.eu"

ENVIRONMENT = """\
# Points this shell at the demo, and drops its logins for other services.
unset OIDC_SOCK OIDC_REMOTE_SOCK $(env | sed -nE 's/^((VAULT|BAO|FEDCLOUD)_[A-Z0-9_]*)=.*/\\1/p')
{exports}
export OIDC_ACCESS_TOKEN="$(cat {state}/tokens/ada)"
export PATH={state}/bin:"$PATH" no_proxy="localhost${{no_proxy:+,$no_proxy}}" NO_PROXY="localhost${{NO_PROXY:+,$NO_PROXY}}"
PS1="(demo) ${{PS1-}}"
"""
# Wrapper script for each client command. It refuses to run without the demo's environment, because the command would then
# contact EGI's service. It also overrides HOME, to hide the user's real settings and tokens.
COMMAND = """\
#!/bin/sh
[ "${{EGI_SECRETS_NODES-}}" = {nodes} ] || {{ echo "This shell does not point at the demo. Run: ." {env} >&2; exit 2; }}
HOME={home} exec {command} "$@"
"""


def _quoted(*words: object) -> str:
    return shlex.join(map(str, words))


def write_tokens(checkin: Checkin, until: int) -> None:
    """Write access tokens that expire at `until`, in seconds since 1970. Like EGI's, they have no entitlements."""
    tokens = {
        "ada": checkin.token(ADA, exp=until),
        "ben": checkin.token(BEN, exp=until),
        "ada-portal": checkin.token(ADA, exp=until, azp=PORTAL),
    }
    (STATE / "tokens").mkdir()
    for name, token in tokens.items():
        (STATE / "tokens" / name).write_text(token)


def confirm_codes(checkin: Checkin) -> None:
    """Confirm each pending `fedcloud secret login` as ada, because the mock Check-in has no login page."""
    for code, claims in list(checkin.devices.items()):
        if not claims:
            checkin.confirm(f"?user_code={code}", ADA, entitlements=MEMBER)


def write_commands(addresses: list[str], ca_file: Path, binary: Path) -> None:
    """Write the file ENV and the wrapper scripts. Clients use the first address, and fall back to the others."""
    nodes = f"{addresses[0]}={','.join(addresses[1:])}"
    variables = {
        **dict.fromkeys(("VAULT_ADDR", "FEDCLOUD_VAULT_ENDPOINT"), addresses[0]),
        "EGI_SECRETS_NODES": nodes,
        **dict.fromkeys(("VAULT_CACERT", "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"), str(ca_file)),
        # Override the path, because the user's own configuration file would take precedence over the demo's address.
        "FEDCLOUD_CONFIG_FILE": "/dev/null",
    }
    exports = "\n".join(f"export {name}={_quoted(value)}" for name, value in variables.items())
    ENV.write_text(ENVIRONMENT.format(exports=exports, state=_quoted(STATE)))
    python = [sys.executable, "-I"]
    client = f"import sys; sys.path[0:0] = [{str(ROOT / 'client')!r}]; import egi_secrets_client.__main__"
    commands = {
        "fedcloud": _quoted(*python, "-c", client),
        "secrets-for-vm": _quoted(*python, ROOT / "files/delivery/secrets-for-vm"),
        "run-with-secrets": _quoted(*python, ROOT / "files/delivery/run-with-secrets"),
        "bao": _quoted(binary),
    }
    (STATE / "bin").mkdir()
    for name, command in commands.items():
        file = STATE / "bin" / name
        file.write_text(COMMAND.format(nodes=_quoted(nodes), env=_quoted(ENV), home=_quoted(HOME), command=command))
        file.chmod(0o700)
