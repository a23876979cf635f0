"""Builds the cloud-init user data, which contains the single-use tokens, the open-secrets program and its systemd unit."""

from __future__ import annotations

import base64
import json
import os
import re
import zlib
from email.message import Message
from textwrap import indent

from ..base.service import Service
from .environment import ENV_KEY, ENV_NAME
from .program import PROGRAM
from .wrapping import Secret

UNIT = """\
[Unit]
Description=Secrets from the EGI secret management service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/open-secrets
StandardOutput=journal+console

[Install]
WantedBy=multi-user.target
"""

# This script runs before the user's own cloud-init commands, and blocks until the secrets have arrived.
WAIT = """\
#!/bin/sh
systemctl enable -q egi-secrets.service
timeout 300 systemctl start egi-secrets.service && exit
echo "The secrets have not arrived. Run: journalctl -u egi-secrets" >&2
exit 1
"""


def tokens(service: Service, secrets: list[Secret]) -> str:
    """Return the single-use tokens as JSON for open-secrets, run-with-secrets and --wait, which relies on this order."""
    created = {
        secret.name: {"token": secret.token, "until": f"{secret.until:%Y-%m-%dT%H:%M:%SZ}", "service": service.url}
        | ({"path": secret.path} if secret.option else {})  # each token for variables has another one
        for secret in secrets
    }
    return json.dumps(created, indent=2)


def vm_files(service: Service, ca: str | None, secrets: list[Secret], units: list[str]) -> list[tuple[str, str, str]]:
    """Return (path, mode, content) for each file that the VM needs to fetch the secrets and pass them to `units`."""
    paths = {secret.name: secret.option or secret.path for secret in secrets}
    settings = {"service": service.url, "nodes": service.nodes, "ca": ca, "secrets": paths, "services": units}
    needs = "[Unit]\nRequires=egi-secrets.service\nAfter=egi-secrets.service\n\n[Service]\n"
    needs += f"EnvironmentFile=/etc/egi-secrets/{ENV_NAME}/{ENV_KEY}\n" * (ENV_NAME in paths)
    # These lines come last, because open-secrets replaces them for an old systemd.
    needs += "".join(f"LoadCredential={name}:/etc/egi-secrets/{name}\n" for name in paths if name != ENV_NAME)
    return [
        ("/etc/egi-secrets.json", "0600", json.dumps(settings, indent=2)),
        ("/etc/egi-secrets.tokens", "0600", tokens(service, secrets)),
        ("/usr/local/sbin/open-secrets", "0755", PROGRAM),
        ("/etc/systemd/system/egi-secrets.service", "0644", UNIT),
        *((f"/etc/systemd/system/{unit}.d/egi-secrets.conf", "0644", needs) for unit in units),
    ]


def cloud_config(files: list[tuple[str, str, str]], units: list[str]) -> str:
    """Return a cloud-config that writes the files, starts egi-secrets.service, and restarts `units`."""
    written = "".join(
        f'  - path: {path}\n    permissions: "{mode}"\n    content: |\n{indent(content.rstrip(), " " * 6)}\n'
        for path, mode, content in files
    )
    restarts = "".join(f"  - systemctl restart --no-block {unit}\n" for unit in units)
    return (
        "#cloud-config\n"
        # Append to the files and commands of other cloud-configs in the same user data. cloud-init does not apply
        # this to those of the image or the vendor data, which only `combine` keeps.
        "merge_how: list(append)+dict(no_replace,recurse_list)+str()\n"
        f"write_files:\n{written}"
        "runcmd:\n"
        "  - systemctl daemon-reload\n"
        "  - systemctl enable --now --no-block egi-secrets.service\n"
        f"{restarts}"
    )


def write_file_command(path: str, mode: str, content: str) -> str:
    """Return the shell command that writes a file."""
    return f"install -D -m {mode} /dev/stdin {path} << 'EOF'\n{content.rstrip()}\nEOF\n"


def minified(program: str) -> str:
    """Return the VM's program without comments, blank lines and optional spaces. Its strings must be in double quotes."""
    bare = re.sub(r'(?s:\n *""".*?""")|\s+# .*', "", program).replace("    ", "\t")
    # Move each single-line block onto the line of its `if`, `for` or other header.
    bare = re.sub(r"(?m)^(\t*)(\S.*:)\n\1\t(.*[^:\n])\n(?!\1\t)", r"\1\2\3\n", bare)
    return re.sub(r'("(?:\\.|[^"\\])*")| ?([-+*/|<>=!,:]+) |(\n)\n+', r"\1\2\3", bare)


def packed(commands: str) -> str:
    """Return a compressed, self-extracting version of a shell script, with the embedded open-secrets program minified."""
    bare = minified(PROGRAM)
    if ".d/egi-secrets.conf <<" not in commands:  # no systemd service uses the secrets, so drop the exit handler
        bare = re.sub(r"@atexit.*\n.*\n(\t.*\n)+", "", bare)
    data = base64.b85encode(zlib.compress(commands.replace(PROGRAM, bare).encode(), 9)).decode()
    unpack = "import base64,zlib;print(zlib.decompress(base64.b85decode(input())).decode())"
    return f"r=$(echo '{data}' | /usr/bin/python3 -Ic '{unpack}')\neval \"$r\"\n"


def combine(own: str, files: list[tuple[str, str, str]], units: list[str], *, compress: bool) -> str:
    """Return a MIME archive with the user's `own` user data, if any, and a boothook and scripts that deliver the secrets.

    We add no cloud-config, because its lists would replace those of the image and of the vendor data. cloud-init runs
    boothooks before all modules. It runs scripts in name order, and continues if one fails.

    With `compress`, the tokens stay uncompressed, because --wait reads them. Keep the added parts small: they share the size
    limit with `own`.
    """
    import gzip  # these are slow to import
    from email.mime.application import MIMEApplication
    from email.mime.multipart import MIMEMultipart
    from email.mime.text import MIMEText
    from email.policy import HTTP

    commands = {path: write_file_command(path, mode, text) for path, mode, text in files}
    # Boothooks run at every boot, so a marker file limits this one to the first.
    boothook = '#cloud-boothook\n#!/bin/sh\nset -e\ntest -e "$0.done" && exit\n'
    boothook += commands.pop("/etc/egi-secrets.tokens")
    rest = "".join(commands.values())
    rest += 'touch "$0.done"\nsystemctl daemon-reload\nsystemctl start --no-block egi-secrets.service\n'
    boothook += packed(rest) if compress else rest
    # A service of the image may have started before the boothook.
    start = f"#!/bin/sh\nsystemctl daemon-reload\nsystemctl restart --no-block {' '.join(units)}\n"
    parts = {"egi-secrets": boothook, "00-egi-secrets": WAIT} | ({"zz-egi-secrets": start} if units else {})
    archive = MIMEMultipart(boundary=os.urandom(6).hex(), policy=HTTP.clone(linesep="\n"))
    forms: list[Message] = [MIMEText(own, policy=archive.policy)]
    if compress and own.isascii():  # cloud-init corrupts non-ASCII characters in a compressed part
        forms.append(MIMEApplication(gzip.compress(own.encode()), "x-gzip", policy=archive.policy))
    if own:
        archive.attach(min(forms, key=lambda form: len(form.as_string())))
    for name, text in parts.items():  # cloud-init finds out the type of each from its first line
        part = Message(policy=archive.policy)  # without headers, it is text/plain in ASCII
        part.set_payload(text)
        part.add_header("Content-Disposition", "attachment", filename=name)
        archive.attach(part)
    return archive.as_string()
