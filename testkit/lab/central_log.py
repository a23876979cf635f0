"""A central host for the audit log, with the settings from the documentation."""

from testkit.lab.hosts import Lab
from testkit.manual import Page

FILE = "/var/log/secrets-audit.log"


def receive_on(lab: Lab, host: str) -> None:
    """Let a host receive the audit log of the nodes."""
    lab.ssh(host, "apt-get update -qq && apt-get install -qq --yes --no-install-recommends rsyslog rsyslog-relp")
    files = {"ca/ca.crt": "ssl/nodes-ca.crt", f"tls/{host}.crt": "ssl/logs.crt", f"tls/{host}.key": "ssl/logs.key"}
    for source, target in files.items():
        lab.ssh(host, f"cat > /etc/{target}", stdin=(lab.state / source).read_text())
    settings = Page("docs/audit.md").block("global(", {"services.fedcloud.eu": "lab.test"})
    lab.ssh(host, "cat > /etc/rsyslog.d/secrets-audit.conf && systemctl restart rsyslog", stdin=settings)
