"""A value of the inventory arrives in another program's file with its meaning, or is refused."""

import os
import subprocess

import dns.zone
import pytest
import yaml
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import inventory
from testkit.inventories import Inventory
from testkit.local.plugins import run_plugin
from testkit.paths import ROOT
from testkit.system_programs import need
from testkit.unit.roles import server_templates

TWO_ADDRESSES = [
    "a@example.org, b+x@example.org",
    "a@example.org,b+x@example.org",
    ["a@example.org", "b+x@example.org"],
    '"Doe, A." <a@example.org>, b+x@example.org\n',
]
# cron sees only the files of the test, and ends with this shell.
CRON = """
for folder in etc usr/sbin usr/local/bin var/spool; do mount --bind "$PWD/$folder" "/$folder" || exit; done
mount -t tmpfs -o mode=1777 tmpfs /run || exit
"$1" -f &
timeout 60 sh -c 'until [ -s /run/mail ]; do sleep 0.1; done'
cat /run/mail
"""
CRON_FILES = {
    "etc/passwd": "root:x:0:0::/:/bin/sh\nendpoint-failover:x:999:999::/:/bin/sh\n",
    "etc/pam.d/cron": "".join(f"{kind} required pam_permit.so\n" for kind in ("auth", "account", "session")),
    "usr/local/bin/endpoint-failover": "#!/bin/sh\necho moved\n",
    "usr/sbin/sendmail": '#!/bin/sh\ncat > /dev/null\necho "$@" > /run/mail\n',
    "var/spool/cron/crontabs/.keep": "",
}


@pytest.fixture(autouse=True)
def all_hosts(monkeypatch):
    monkeypatch.setenv("LAB_HOSTS", "all")


def rendered(host, role, template, **variables):
    text = (ROOT / "roles" / role / "templates" / template).read_text()
    return Inventory("lab", ansible_managed="", **variables).templar(host, role).template(trust_as_template(text))


def alertmanager(**variables):
    text = rendered("monitor", "monitoring_server", "alertmanager.yml.j2", monitoring_server_heartbeat_url="", **variables)
    return yaml.safe_load(text)


def cron_accepts(value):
    variables = {"endpoint_failover_mail_to": value}
    return not run_plugin("validate", what=["checker.mail"], task_vars=variables).values.get("failed")


@pytest.mark.long
@pytest.mark.skipif(os.getuid() != 0, reason="needs root, because cron changes its user")
@pytest.mark.parametrize("addresses", TWO_ADDRESSES)
def test_cron_sends_its_mail_to_both_addresses(addresses, tmp_path):
    crontab = rendered("vault-infn", "endpoint_failover", "cron.j2", endpoint_failover_mail_to=addresses)
    for name, content in (CRON_FILES | {"etc/cron.d/endpoint-failover": crontab}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)
    for path in tmp_path.rglob("*"):
        path.chmod(0o755)
    alone = [need("unshare"), "--mount", "--net", "--pid", "--fork", "--kill-child"]

    result = subprocess.run(
        [*alone, "sh", "-c", CRON, "sh", need("cron")], cwd=tmp_path, capture_output=True, text=True, check=False
    )

    assert result.stdout.split()[-1:] == ["a@example.org,b+x@example.org"], result.stderr


@pytest.mark.long
@pytest.mark.parametrize("addresses", TWO_ADDRESSES)
def test_alertmanager_gets_both_addresses_and_its_sender(addresses):
    sender = '"EGI, secrets" <secrets@example.org>'

    settings = alertmanager(monitoring_server_mail_to=addresses, monitoring_server_mail_from=sender)

    assert settings["receivers"][-1]["email_configs"][0]["to"] == "a@example.org, b+x@example.org"
    assert settings["global"]["smtp_from"] == sender


@pytest.mark.parametrize(
    ("value", "cron", "alertmanager"),
    [
        *((each, True, True) for each in ("", [], *TWO_ADDRESSES)),
        ("root", True, False),
        ("o'neil@example.org", False, True),
        ("a@example.org b@example.org", False, False),
        ("a@example.org; b@example.org", False, False),
    ],
)
def test_addresses_that_would_get_no_mail_are_refused(value, cron, alertmanager):
    problems = Inventory("lab", monitoring_server_mail_to=value).preflight_problems("monitor", "monitoring_server")
    assert (cron_accepts(value), "monitoring_server_mail_to" not in " ".join(problems)) == (
        cron,
        alertmanager,
    )


@pytest.mark.long
@pytest.mark.parametrize("size", ["1G", "500M", "100k", "100K", "1000", "1GB", "1g", "100m", "1.5G"])
def test_a_size_is_refused_if_logrotate_refuses_it(size, tmp_path):
    logrotate, settings = need("logrotate"), tmp_path / "logrotate.conf"
    settings.write_text(server_templates(vault_server_audit_max_size=size)["logrotate"])
    settings.chmod(0o644)
    libraries = {"LD_LIBRARY_PATH": ":".join(map(str, logrotate.parents[1].glob("lib/*-linux-gnu")))}

    command = [logrotate, "--debug", f"--state={tmp_path}/state", settings]
    output = subprocess.run(command, env=libraries, capture_output=True, text=True, check=False).stderr

    assert "reading config file" in output, output
    refused = any(inventory.template_problems({"a": {"vault_server_audit_max_size": size}}))
    assert ("unknown unit" in output or "bad size" in output) is refused, output


def test_prometheus_gets_ipv6_addresses_in_brackets():
    addresses = {"monitoring_server_address": "::1", "ansible_host": "2001:db8::1"}

    jobs = yaml.safe_load(rendered("monitor", "monitoring_server", "prometheus.yml.j2", **addresses))["scrape_configs"]

    targets = {target for job in jobs for each in job["static_configs"] for target in each["targets"] if "//" not in target}
    assert targets == {"[::1]:9093", "[2001:db8::1]:9100"}


@pytest.mark.long
@pytest.mark.parametrize(
    ("contact", "user"),
    [
        ("jo.doe@example.org", b"jo.doe"),
        ("hostmaster.example.org", b"hostmaster"),
        ("hostmaster.example.org.", b"hostmaster"),
    ],
)
def test_the_contact_of_a_zone_keeps_its_meaning(contact, user):
    variables = {"dns_server_contact": contact, "dns_zone": "lab.test", "__dns_server_transferred": {"skipped": True}}

    zone = dns.zone.from_text(rendered("ns-iisas", "dns_server", "zone.j2", **variables), "lab.test.", relativize=False)

    assert zone.get_soa().rname.labels == (user, b"example", b"org", b"")
