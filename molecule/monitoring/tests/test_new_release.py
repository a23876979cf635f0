"""The monitoring host compares the server with its newest release. A file on that host simulates GitHub's response."""

import json
import time

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.upgrades import OLD
from testkit.waiting import wait_for

FOLDER, PORT = "/srv/releases", 8099
SERVE = f"systemd-run --unit releases python3 -m http.server --bind 127.0.0.1 --directory {FOLDER} {PORT}"
ASK_OFTEN = (
    "sed -i '/scrape_interval: 4m/d; /scrape_timeout: 15s/d' /etc/prometheus/prometheus.yml; systemctl restart prometheus"
)


@pytest.mark.long
def test_the_alert_for_a_newer_release_stays_until_the_upgrade(lab: Lab, service, undo) -> None:
    version = lab.api(lab.active(), "GET", "sys/health").body["version"]

    def publish(tag: str) -> None:
        """Write the list of releases. The most recently published one is a backport to an older version."""
        response = json.dumps(
            [{"tag_name": each, "body": f"Compare with v{version}."} for each in ("v2.0.9", tag)], indent=2
        )
        lab.ssh("monitor", f"mkdir -p {FOLDER} && cd {FOLDER} && cat > new && mv new latest", stdin=response)

    def expect(*alerts: str) -> None:
        def sent() -> set[str]:
            time.sleep(1)
            return {each.split()[0] for each in service.alerts.sent() if each.startswith("SecretsRelease")}

        wait_for(lambda: sent() == set(alerts), 240, f"the alerts {alerts}")

    url = {"vault_newest_release_url": f"http://127.0.0.1:{PORT}/latest"}
    publish(f"v{version}")
    lab.ssh("monitor", SERVE)
    undo.callback(lab.ssh, "monitor", "systemctl stop releases")
    undo.callback(service.play, "deploy/monitoring.yml", "--limit", "monitor")
    service.play("deploy/monitoring.yml", "--limit", "monitor", vault_version=OLD, **url)  # as before an upgrade
    lab.ssh("monitor", ASK_OFTEN)
    expect("SecretsReleaseBehind")

    lab.ssh("monitor", f"rm {FOLDER}/latest")
    expect("SecretsReleaseBehind", "SecretsReleaseUnknown")

    publish(f"v{version}")
    expect("SecretsReleaseBehind")

    service.play("operate/upgrade_cluster.yml", **url)
    expect()
