"""What operators do: deploy, watch, block, rebuild a zone, and restore a lost host."""

import base64
import json
import re
import time
from pathlib import Path

import pytest

from testkit.csr import request_for
from testkit.lab.alerts import Alerts
from testkit.lab.hosts import Lab, leaks
from testkit.lab.operator_shell import paste_on
from testkit.lab.user_dns import DOMAIN, HOST, SERVERS, URL, Host, User, django, sql, values
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.waiting import wait_for

DEPLOY, RESTORE = "deploy/user_dns.yml", "operate/restore_user_dns.yml"


def problems(lab: Lab) -> list[str]:
    return list(json.loads(lab.ssh(HOST, "user-dns-status", check=False))["problems"])


def test_a_second_run_changes_nothing_and_no_secret_is_printed_or_dumped(lab: Lab, ada: User) -> None:
    host, page = ada.register("quiet"), ada.signed_in()
    assert host.update("192.0.2.1").startswith("good")
    settings = json.loads(lab.ssh(HOST, "cat /etc/dyndns/settings.json"))
    secrets = [*settings["update_keys"].values(), settings["web_client_secret"], settings["acme_eab_key"]]
    secrets += [
        lab.ssh(HOST, "tail -n 1 /etc/dyndns/rclone.conf").split()[-1],
        host.secret,
        ada.token,
        page.cookies["__Host-session"],
    ]
    run = lab.play(DEPLOY, "-vvv", "--diff")
    assert run.changes == []
    dump = lab.ssh(HOST, "pg_restore --file=- $(ls /var/backups/dyndns/*.dump | tail -n 1)")
    assert "quiet" in dump
    assert leaks(run.output + dump + lab.ssh(HOST, "journalctl --no-pager"), secrets) == []
    wait_for(lambda: not problems(lab), 60, "a status without problems")
    django(lab, "django.core.management.call_command('makemigrations', 'user_dns', check=True)")


def test_mistakes_in_the_inventory_change_nothing(lab: Lab) -> None:
    servers = {"primary": lab.addresses["ns-iisas"], "secondaries": [lab.addresses["ns-ifca"]]}
    wrong = {
        "user_dns_domains": [
            {"name": "services.lab.test", **servers},
            {"name": DOMAIN, "entitlements": [], "registered_domain": "ab.test", **servers},
            {"name": f"inner.{DOMAIN}", **servers, "primary": "ns-iisas.lab.test"},
        ],
        "user_dns_blocked_hosts": ["web"],
        "user_dns_copy_to": "/tmp",
    }
    run = lab.run(DEPLOY, "-e", json.dumps(wrong))
    assert (run.returncode, run.recap("changed")) == (2, 0)
    for message in (
        "contains vault.services",
        "contains another one",
        "needs a key",
        "needs an IP",
        "at least one. Leave",
        "full name",
        "a domain above it",
        "<remote>",
    ):
        assert message in run.text


def test_a_failure_of_dns_locks_nothing_and_shows_in_the_status_and_the_alerts(
    lab: Lab, ada: User, undo, tmp_path: Path
) -> None:
    rules = tmp_path / "rules.yml"
    rules.write_text(re.sub(r"for: \d+m", "for: 5s", (ROOT / "files/alerts/secrets.yml").read_text()))
    options = {"monitoring_server_rules_file": str(rules), "monitoring_server_interval": 3}
    lab.play("deploy/monitoring.yml", "--limit", f"{HOST}:monitor", "-e", json.dumps(options))
    host, alerts = ada.register("steady", ip="192.0.2.1"), Alerts(lab)

    def await_alerts(*names: str) -> None:
        wanted = {f"SecretsUserDns{each} {HOST}" for each in names}
        wait_for(lambda: time.sleep(1) or {each for each in alerts.sent() if "UserDns" in each} == wanted, 120, f"{wanted}")

    undo.callback(lab.ssh, "ns-iisas", "systemctl start named")
    lab.ssh("ns-iisas", "systemctl stop named")
    assert host.update("192.0.2.2") == "dnserr"
    refused = [
        ada.nic("update", hostname=host.fqdn),
        ada.nic("register", fqdn=f"new.{DOMAIN}"),
        ada.nic("unregister", fqdn=host.fqdn),
    ]
    assert [each.status_code for each in refused] == [502] * 3
    assert {name: each["ipv4"] for name, each in ada.hosts().items()} == {host.fqdn: "192.0.2.1"}
    lab.ssh(HOST, "systemctl start user-dns-status")
    status = lab.run("operate/show_status.yml").text
    assert f"Dynamic DNS for users: A request to the primary DNS server of {DOMAIN} has failed" in status
    await_alerts("Problem")
    lab.ssh("ns-iisas", "systemctl start named")
    dig = f"dig +short @{lab.addresses['ns-iisas']} {host.fqdn}"
    wait_for(lambda: lab.ssh("ns-iisas", dig, check=False).strip() == "192.0.2.1", 60, "the primary")
    assert host.update("192.0.2.2") == "good 192.0.2.2", "nsupdate.info alone refuses updates for 120 s"

    undo.callback(lab.ssh, "ns-ifca", "systemctl start named")
    lab.ssh("ns-ifca", "systemctl stop named")
    assert host.update("192.0.2.3") == "good 192.0.2.3"
    assert f"The change of {host.fqdn} has not arrived" in lab.ssh(HOST, "journalctl --no-pager --unit dyndns")
    wait_for(lambda: all("The secondary" in each for each in problems(lab) or [""]), 60, "only that problem")
    lab.ssh("ns-ifca", "systemctl start named")
    wait_for(lambda: not problems(lab), 60, "the secondary")

    undo.callback(lab.ssh, HOST, "systemctl start prometheus-node-exporter")
    lab.ssh(HOST, "systemctl stop prometheus-node-exporter")
    await_alerts("Silent")
    lab.ssh(HOST, "systemctl start prometheus-node-exporter user-dns-status")
    await_alerts()


def test_other_failures_show_in_the_status(lab: Lab, ada: User, undo) -> None:
    host = ada.register("alone")
    undo.callback(lab.ssh, HOST, "systemctl start dyndns-dump")
    undo.callback(wait_for, lambda: ada.nic("hosts").ok, 60, "Check-in")
    undo.callback(lab.ssh, "checkin", "systemctl start checkin lab-store lab-ca")
    lab.ssh("checkin", "systemctl stop lab-ca")
    order = ada.ask(f"/api/hosts/{host.fqdn}/certificate", "POST", json={"csr": request_for(host.fqdn, host.fqdn)})
    assert order.status_code == 502
    lab.ssh("checkin", "systemctl stop checkin lab-store")
    lab.ssh(HOST, "touch --date '4 hours ago' /var/lib/dyndns/copied; systemctl start dyndns-dump")
    assert (ada.nic("hosts").status_code, host.update("192.0.2.1")) == (503, "good 192.0.2.1")
    wait_for(lambda: [each.split()[0] for each in problems(lab)] == ["Check-in", "No"], 60, "only these two problems")
    undo.callback(lab.ssh, HOST, "systemctl start dyndns")
    lab.ssh(HOST, "systemctl stop dyndns")
    assert "does not respond" in problems(lab)[0]


def test_blocking_deletes_dns_records_and_permanently_revokes_secrets_and_sessions(lab: Lab, ada: User, ben: User) -> None:
    bad, good, bens = ada.register("bad", wildcard="1"), ada.register("good"), ben.register("bens")
    page = ben.signed_in()
    assert f"The hosts of {ben.subject}" in lab.ssh(HOST, f"user-dns show {bens.fqdn}")
    run = lab.play(
        DEPLOY,
        "-e",
        json.dumps({"user_dns_blocked_hosts": [bad.fqdn.upper()], "user_dns_blocked_users": [ben.subject.upper()]}),
    )
    assert f"{bad.fqdn} is blocked" in run.text
    assert values(lab, bad.fqdn) == values(lab, f"x.{bad.fqdn}") == values(lab, bens.fqdn) == set()
    assert [each.update("192.0.2.1") for each in (bad, bens, good)] == ["abuse", "abuse", "good 192.0.2.1"]
    refused = [ben.nic("hosts"), bad.challenge("present", "v" * 43), ada.ask(f"/api/hosts/{bad.fqdn}/certificate")]
    refused += [ada.nic(each, fqdn=bad.fqdn, hostname=bad.fqdn) for each in ("unregister", "generate_secret", "update")]
    assert [each.status_code for each in refused] == [403] * 6
    assert "blocked your account" in ben.signed_in().get(URL).text

    lab.play(DEPLOY)
    assert [each.update("192.0.2.1") for each in (bad, bens)] == ["badauth", "badauth"]
    assert "Sign in with" in page.get(URL).text
    assert (
        Host(lab, bens.fqdn, ben.nic("generate_secret", fqdn=bens.fqdn).json()["secret"])
        .update("192.0.2.1")
        .startswith("good")
    )


def test_blocking_a_user_needs_no_restart_and_survives_a_restore(lab: Lab, ada: User, ben: User, undo) -> None:
    def change(state: str) -> None:
        options = {"user_dns_person": ben.subject, "user_dns_person_state": state}
        lab.play(str(ROOT / "molecule/user-dns/change-person.yml"), "-e", json.dumps(options))

    def assert_blocked() -> None:
        refused = [ben.nic("hosts"), bens.challenge("present", "v" * 43), ben.ask(f"/api/hosts/{bens.fqdn}/certificate")]
        assert [each.status_code for each in refused] == [403] * 3
        assert (bens.update("192.0.2.1"), values(lab, bens.fqdn, servers=SERVERS[:1])) == ("abuse", set())
        assert bens.fqdn not in page.get(URL).text

    adas, bens, page = ada.register("free"), ben.register("stolen"), ben.signed_in()
    dump = lab.ssh(HOST, "user-dns-dump --local").split()[-1].rstrip(".")
    undo.callback(lab.ssh, HOST, f"user-dns unblock {ben.subject}")
    change("blocked")
    assert_blocked()
    lab.play(RESTORE, "-e", f"dump={dump}")
    assert_blocked()
    assert adas.update("192.0.2.1") == "good 192.0.2.1"

    change("unblocked")
    assert (ben.nic("hosts").status_code, bens.update("192.0.2.1")) == (200, "badauth")


def test_the_empty_dumps_of_a_new_host_do_not_hide_the_last_good_one(lab: Lab, undo) -> None:
    good, empty = "20990101T000000Z-812-hosts.dump", [f"20990102T{hour:02}0000Z-0-hosts.dump" for hour in range(24)]
    undo.callback(lab.ssh, HOST, "rm /var/backups/dyndns/2099*")
    lab.ssh(HOST, f"cd /var/backups/dyndns && touch {good} {' '.join(empty)}")
    assert lab.ssh(HOST, "user-dns-dump --list").split()[-2:] == [good, empty[-1]]


def test_names_expire_only_in_domains_with_an_expiry(lab: Lab, ada: User) -> None:
    kept, used, unused = ada.register("kept"), ada.register("used", "demo.lab.test"), ada.register("unused", "demo.lab.test")
    assert kept.challenge("present", "v" * 43).ok
    sql(lab, "UPDATE user_dns_entry SET used = now() - interval '31 days'")
    sql(lab, "UPDATE user_dns_entry SET challenges = jsonb_build_object(repeat('v', 43), 0) WHERE challenges != '{}'")
    assert used.update(f"{lab.subnet}.1").startswith("nochg")
    lab.ssh(HOST, "systemctl start user-dns-repair")
    assert set(ada.hosts()) == {kept.fqdn, used.fqdn}
    assert values(lab, unused.fqdn) == values(lab, f"_acme-challenge.{kept.fqdn}", "TXT") == set()


def test_a_dns_change_that_is_missing_in_the_database_is_undone(lab: Lab, ada: User, undo) -> None:
    """This happens if the disk is full, or if the service is killed between the DNS update and the commit."""
    host = ada.register("halfway", ip="192.0.2.1")
    undo.callback(sql, lab, "ALTER TABLE user_dns_entry DROP CONSTRAINT refuses")
    sql(lab, "ALTER TABLE user_dns_entry ADD CONSTRAINT refuses CHECK (ipv4 != '192.0.2.2')")
    assert not host.update("192.0.2.2").startswith("good")
    lab.ssh(HOST, "user-dns repair")
    assert values(lab, host.fqdn, servers=SERVERS[:1]) == {ada.hosts()[host.fqdn]["ipv4"]} == {"192.0.2.1"}


def test_lost_zones_are_rebuilt_from_the_database(lab: Lab, ada: User) -> None:
    host = ada.register("again", ip="2001:db8::1", wildcard="1")
    for server in SERVERS:
        lab.ssh(server, f"systemctl stop named; rm -f /var/lib/bind/{DOMAIN}.* /var/cache/bind/{DOMAIN}.*")
    lab.play("deploy/dns.yml")
    assert host.fqdn in lab.ssh(HOST, "user-dns repair; journalctl --no-pager --unit user-dns-repair")
    wait_for(lambda: not problems(lab), 30, "the secondary")
    assert values(lab, host.fqdn, "AAAA") == values(lab, f"x.{host.fqdn}", "AAAA") == {"2001:db8::1"}

    shown = paste_on(
        lab, HOST, Page("docs/runbooks/user-dns.md").block("user-dns repair", {"web.vm.example.net": host.fqdn})
    )
    assert ('"problems": []' in shown, "The hosts of " in shown, f"  {host.fqdn} " in shown) == (True, True, True), shown


def test_repair_writes_more_of_the_largest_hosts_than_fit_into_one_dns_message(lab: Lab) -> None:
    create = f"""
import time
from user_dns.hosts import Entry, Host, User, config, locked_domain, rules, transaction
with transaction.atomic():
    owner, domain = User.objects.create(username="large"), locked_domain(config().zones["{DOMAIN}"])
    for name in (f"{{number:x>63}}" for number in range(70)):
        Entry.objects.create(
            host=Host.objects.create(name=name, domain=domain, created_by=owner), shape=rules.shape(name), wildcard=True,
            ipv4="192.0.2.1", ipv6="2001:db8::1", challenges={{str(digit) * 43: time.time() for digit in range(10)}},
        )
"""
    names = [f"{number:x>63}.{DOMAIN}" for number in range(70)]
    try:
        django(lab, create)
        lab.ssh(HOST, "user-dns repair")
        assert [values(lab, f"www.{name}") for name in names] == [{"192.0.2.1"}] * 70
        assert len(values(lab, f"_acme-challenge.{names[-1]}", "TXT")) == 10
    finally:
        django(lab, "from user_dns.hosts import User; User.objects.filter(username='large').delete()")
        lab.ssh(HOST, "user-dns repair --remove-unknown")
    assert values(lab, names[0]) == set()


@pytest.fixture
def damaged(lab: Lab, tmp_path: Path) -> Path:
    """A truncated dump on the controller."""
    text = lab.ssh(HOST, "f=$(ls /var/backups/dyndns/*.dump | tail -n 1); head -c -300 $f | base64")
    (tmp_path / "damaged.dump").write_bytes(base64.b64decode(text))
    return tmp_path / "damaged.dump"


def test_a_damaged_or_missing_dump_changes_nothing(lab: Lab, ada: User, damaged: Path) -> None:
    host = ada.register("safe")
    for dump, message in ((damaged, "is not a complete dump"), ("other.dump", "was not found")):
        run = lab.run(RESTORE, "-e", f"dump={dump}")
        assert run.returncode == 2
        assert message in run.text
    assert host.update("192.0.2.1") == "good 192.0.2.1"


def test_a_lost_server_is_restored_from_a_dump_and_keeps_newer_dns_records(lab: Lab, ada: User, ben: User) -> None:
    still, moved = ada.register("still", ip="192.0.2.1", comment="Košice"), ada.register("moved", ip="192.0.2.2")
    route = f"/api/hosts/{still.fqdn}/certificate"
    certificate = ada.ask(route, "POST", json={"csr": request_for(still.fqdn, still.fqdn)}).text
    lab.ssh(HOST, "systemctl start dyndns-dump; systemctl stop dyndns-dump.timer")
    assert moved.update("192.0.2.3").startswith("good")
    late = ada.register("late", ip="192.0.2.4")

    lab.lose(HOST)
    assert values(lab, still.fqdn) == {"192.0.2.1"}
    assert f"The Dynamic DNS for users on {HOST} could not be read" in lab.run("operate/show_status.yml").text
    lab.install(HOST)
    assert "3 names without an owner" in lab.play(DEPLOY).text
    assert "is taken" in ben.nic("register", fqdn=still.fqdn).text, "although the database is empty"
    dump = re.findall(r"\d+T\d+Z-2-hosts\.dump", lab.run(RESTORE).text)[-1]
    assert "1 names without an owner: late" in lab.play(RESTORE, "-e", f"dump={dump}").text

    assert {name: (each["ipv4"], each["comment"]) for name, each in ada.hosts().items()} == {
        still.fqdn: ("192.0.2.1", "Košice"),
        moved.fqdn: ("192.0.2.3", ""),
    }
    assert (values(lab, moved.fqdn), values(lab, late.fqdn)) == ({"192.0.2.3"}, {"192.0.2.4"})
    assert (still.update("192.0.2.5"), ada.ask(route).text) == ("good 192.0.2.5", certificate)
    assert still.fqdn in ada.signed_in().get(URL).text
    lab.ssh(HOST, "user-dns repair --remove-unknown")
    ada.register("late")
    wait_for(lambda: not problems(lab), 60, "a status without problems")


@pytest.mark.parametrize("dump", ["20261226T171500Z-1-hosts.dump", "20261229T052000Z-1-hosts.dump"])
def test_the_dump_of_each_version_can_be_restored(lab: Lab, eve: User, dump: str) -> None:
    sample = ROOT / "tests/samples/user-dns"
    expected = json.loads((sample / "host.json").read_text())
    fqdn = expected["host"]["fqdn"]
    lab.play(RESTORE, "-e", f"dump={sample / dump}")
    assert expected["host"].items() <= eve.hosts()[fqdn].items()
    assert eve.ask(f"/api/hosts/{fqdn}/certificate").text == expected["certificate"]
    assert Host(lab, fqdn, expected["secret"]).update("192.0.2.2") == "good 192.0.2.2"
    assert values(lab, f"any.{fqdn}", "AAAA") == {expected["host"]["ipv6"]}
