"""The DNS and DynDNS servers of the generic names."""

import json
from base64 import b64encode
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from secrets import token_bytes, token_hex

import dns.exception
import dns.flags
import dns.message
import dns.query
import dns.rcode
import pytest

from testkit.lab.dyndns import DYNDNS, DYNDNS_NAME, update
from testkit.lab.hosts import Lab
from testkit.try_report import steps_in
from testkit.waiting import wait_for

NAME, OTHER = "vault.services.lab.test", "secrets.egi.lab.test"
ZONE, OTHER_ZONE = "services.lab.test", "egi.lab.test"
PRIMARY, SECONDARY = "ns-iisas", "ns-ifca"
WRONG = "not the secret"
TTL = 10
MANAGE = (
    "cd / && runuser -u dyndns -- env PYTHONPATH=/usr/local/lib/dyndns DJANGO_SETTINGS_MODULE=dyndns_settings "
    "/opt/dyndns/current/bin/python"
)


def ask(lab: Lab, host: str, name: str = NAME, kind: str = "A", *, recurse: bool = False) -> dns.message.Message:
    query = dns.message.make_query(name, kind, flags=dns.flags.RD if recurse else 0)
    return dns.query.udp(query, lab.addresses[host], timeout=30)


def at(lab: Lab, host: str, name: str = NAME) -> str:
    """Return the address that a DNS server has for a name. Empty: none."""
    return next((str(record) for each in ask(lab, host, name).answer for record in each), "")


def agreed(lab: Lab, address: str, name: str = NAME) -> bool:
    try:
        return {at(lab, host, name) for host in (PRIMARY, SECONDARY)} == {address}
    except dns.exception.Timeout:  # a server that is starting
        return False


def move(lab: Lab, address: str, name: str = NAME) -> None:
    """Move a name, and wait until both DNS servers have the new address."""
    response = update(lab, address, name=name, user=name)
    assert response.body in (f"good {address}", f"nochg {address}"), response
    wait_for(lambda: agreed(lab, address, name), 5, f"both DNS servers to have {address}")


def nsupdate(lab: Lab, what: str, key: str = "", zone: str = ZONE) -> str:
    """Send an update to the primary with nsupdate. Return its output, which is empty after a success."""
    lines = [f"server {lab.addresses[PRIMARY]}", f"zone {zone}", *([f"key {key}"] if key else []), what, "send"]
    return lab.ssh("ns-ifca", "nsupdate 2>&1; true", stdin="\n".join(lines) + "\n")


def key(lab: Lab, name: str, file: str) -> str:
    return f"hmac-sha512:{name} {lab.secret(f'dns/{file}.key').strip()}"


@pytest.fixture
def unlocked(lab: Lab) -> Callable[[], None]:
    """Return a function that ends the two-minute lock which follows a failed update of the primary."""

    def unlock() -> None:
        code = (
            "import django; django.setup(); from nsupdate.main.models import Domain; Domain.objects.update(available=True)"
        )
        lab.ssh(DYNDNS, f"{MANAGE} -c '{code}'")

    return unlock


# --- updates -----------------------------------------------------------------------------------------------------------


def test_update_reaches_servers_and_resolvers_at_once(lab: Lab) -> None:
    """The primary notifies the secondary of each change, so that the secondary does not wait for its next refresh."""

    def notified() -> int:
        return lab.ssh(SECONDARY, "journalctl --no-pager --output cat").count(f"zone {ZONE}/IN: notify from ")

    for number in range(1, 6):
        before = notified()
        move(lab, f"192.0.2.{number}")
        wait_for(lambda before=before: notified() > before, 30, "a NOTIFY in the journal of the secondary")
    lab.ssh("vm", "systemctl restart unbound")  # clear the resolver's cache
    assert lab.ssh("vm", f"getent ahostsv4 {NAME}").split()[0] == "192.0.2.5"
    response = ask(lab, PRIMARY)
    assert response.answer[0].ttl == TTL
    assert ask(lab, SECONDARY).answer[0].ttl == TTL


def test_bind_is_configured_to_notify_without_delay(lab: Lab) -> None:
    for host in (PRIMARY, SECONDARY):
        settings = lab.ssh(host, "named-checkconf -px")
        for setting in ("notify-delay 0;", "notify-rate 1000;", "serial-query-rate 1000;"):
            assert setting in settings


def test_names_move_independently(lab: Lab) -> None:
    move(lab, "192.0.2.10")
    move(lab, "192.0.2.20", OTHER)
    assert agreed(lab, "192.0.2.10")
    assert agreed(lab, "192.0.2.20", OTHER)


def test_resolver_keeps_answers_for_the_ttl(lab: Lab) -> None:
    def keeps() -> bool:
        move(lab, "192.0.2.30")
        lab.ssh("vm", "systemctl restart unbound")
        assert lab.ssh("vm", f"dig +short {NAME}").strip() == "192.0.2.30"
        move(lab, "192.0.2.31")
        kept = lab.ssh("vm", f"dig +noall +answer {NAME}").split()
        assert int(kept[1]) <= TTL
        return kept[4] == "192.0.2.30"

    wait_for(keeps, 120, "the old address from the resolver")  # on a busy machine, one attempt can outlast the TTL


# --- access ------------------------------------------------------------------------------------------------------------


def test_requests_without_a_valid_login_are_refused(lab: Lab) -> None:
    move(lab, "192.0.2.40")
    wrong = update(lab, "192.0.2.66", secret=WRONG)
    assert (wrong.status, wrong.body) == (401, "badauth")
    unknown = update(lab, "192.0.2.66", user="nobody.services.lab.test", name="nobody.services.lab.test", secret=WRONG)
    assert (unknown.status, unknown.body) == (401, "badauth")
    # The secret of a name is only valid for that name.
    assert update(lab, "192.0.2.66", user=OTHER).body == "nohost"
    assert update(lab, "192.0.2.66", name="vault").body == "notfqdn"
    assert agreed(lab, "192.0.2.40")


@pytest.mark.parametrize(
    ("variables", "result", "reply"),
    [({}, "passed", "nochg 192.0.2.42"), ({"endpoint_secrets": {NAME: WRONG}}, "FAILED", "badauth")],
)
def test_try_services_reports_whether_the_host_secret_is_accepted(
    lab: Lab, variables: dict[str, object], result: str, reply: str
) -> None:
    move(lab, "192.0.2.42")
    # This scenario has no Check-in, and the controller does not resolve the lab's names.
    settings = variables | {"vault_config_issuer": "", "endpoint_failover_dyndns_address": lab.addresses[DYNDNS]}

    run = lab.run("operate/try_services.yml", "-e", f"dyndns={NAME}", "-e", json.dumps(settings))

    step = steps_in(run.output)["Dynamic DNS"]
    assert (step.result, reply in step.text) == (result, True), run.output
    assert agreed(lab, "192.0.2.42")
    assert [secret for secret in (WRONG, lab.secret(f"dyndns/{NAME}.secret").strip()) if secret in run.output] == []


def test_dyndns_server_exposes_only_the_update_route(lab: Lab) -> None:
    for path in (
        "/",
        "/admin/",
        "/accounts/login/",
        "/account/register/",
        "/host/",
        "/nic/update/",
        "/nic/delete",
        "/static/",
    ):
        assert update(lab, "192.0.2.66", path=path).status == 404, path


@pytest.mark.parametrize(
    ("what", "named", "file"),
    [
        (f"update add {NAME}. 60 A 192.0.2.66", "", ""),
        (f"update add {NAME}. 60 A 192.0.2.66", "transfer", "transfer"),
        (f"update add {NAME}. 60 A 192.0.2.66", OTHER_ZONE, f"update-{OTHER_ZONE}"),
        (f"update add other.{ZONE}. 60 A 192.0.2.66", ZONE, f"update-{ZONE}"),
        (f"update add a.{NAME}. 60 A 192.0.2.66", ZONE, f"update-{ZONE}"),
        (f"update add {NAME}. 60 AAAA 2001:db8::66", ZONE, f"update-{ZONE}"),
        (f"update add {NAME}. 60 TXT x", ZONE, f"update-{ZONE}"),
        (f"update add {NAME}. 60 CNAME x.example.", ZONE, f"update-{ZONE}"),
        (f"update add {ZONE}. 60 A 192.0.2.66", ZONE, f"update-{ZONE}"),
        (f"update add {ZONE}. 60 NS x.example.", ZONE, f"update-{ZONE}"),
        (f"update delete {ZONE}. NS", ZONE, f"update-{ZONE}"),
    ],
)
def test_primary_refuses_unauthorised_updates(lab: Lab, what: str, named: str, file: str) -> None:
    serial = ask(lab, PRIMARY, ZONE, "SOA").answer[0].to_text()
    output = nsupdate(lab, what, key(lab, named, file) if named else "")
    assert "REFUSED" in output or "BADKEY" in output, output
    assert ask(lab, PRIMARY, ZONE, "SOA").answer[0].to_text() == serial


def test_the_tsig_key_of_the_dyndns_server_can_change_a_generic_name(lab: Lab) -> None:
    assert nsupdate(lab, f"update delete {NAME}. A", key(lab, ZONE, f"update-{ZONE}")) == ""
    wait_for(lambda: agreed(lab, ""), 5, "the record to be gone")
    move(lab, "192.0.2.41")


def test_secondaries_refuse_updates(lab: Lab) -> None:
    lines = [f"server {lab.addresses[SECONDARY]}", f"zone {ZONE}", f"key {key(lab, ZONE, f'update-{ZONE}')}",
             f"update add {NAME}. 60 A 192.0.2.66", "send"]  # fmt: skip
    assert "update failed" in lab.ssh(PRIMARY, "nsupdate 2>&1; true", stdin="\n".join(lines) + "\n")


@pytest.mark.parametrize("host", [PRIMARY, SECONDARY])
def test_zone_transfers_need_the_key(lab: Lab, host: str) -> None:
    assert "Transfer failed" in lab.ssh("vm", f"dig @{lab.addresses[host]} {ZONE} AXFR")
    with_key = f"key {key(lab, 'transfer', 'transfer')}".split()
    statement = f'key "transfer" {{ algorithm hmac-sha512; secret "{with_key[-1]}"; }};'
    assert NAME in lab.ssh("vm", f"dig -k /dev/stdin @{lab.addresses[host]} {ZONE} AXFR", stdin=statement)


@pytest.mark.parametrize("host", [PRIMARY, SECONDARY])
def test_dns_servers_refuse_recursion_and_hide_their_version(lab: Lab, host: str) -> None:
    response = ask(lab, host, "example.org", recurse=True)
    assert response.rcode() == dns.rcode.REFUSED
    assert response.answer == []
    for name in ("version.bind", "hostname.bind"):
        output = lab.ssh("vm", f"dig +noall +answer @{lab.addresses[host]} {name} CH TXT")
        assert output == "", output


def test_identical_dns_responses_are_rate_limited(lab: Lab) -> None:
    move(lab, "192.0.2.45")
    count = 200
    flood = "python3 - <<'E'\n" + (
        "import socket, time\n"
        "q = b'\\x12\\x34\\x00\\x00\\x00\\x01\\x00\\x00\\x00\\x00\\x00\\x00' + "
        f"b''.join(bytes([len(p)]) + p for p in b'{NAME}'.split(b'.')) + b'\\x00\\x00\\x01\\x00\\x01'\n"
        "s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM); s.settimeout(5); got = 0\n"
        f"for _ in range({count}): s.sendto(q, ('{lab.addresses[PRIMARY]}', 53))\n"
        "try:\n"
        "  while True: got += not s.recv(512)[2] & 2\n"  # do not count truncated responses, which ask for a retry over TCP
        "except TimeoutError: print(got)\nE"
    )
    answered = int(lab.ssh("vm", flood))
    assert 0 < answered <= count / 4
    assert all(at(lab, PRIMARY) for _ in range(count))  # the controller is exempt, as checkers are


# --- attacks -----------------------------------------------------------------------------------------------------------

# Keeps slow connections open, and replaces those that are closed.
SLOW = """
import socket, ssl, sys, time
host, port, count = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
context = ssl._create_unverified_context()
held = []
while True:
    try:
        while len(held) < count:
            held.append(socket.create_connection((host, port), timeout=2))
            if port == 443:
                held[-1] = context.wrap_socket(held[-1])
    except OSError:
        pass
    for each in held[:]:
        try:
            each.send(b"G")
        except OSError:
            held.remove(each)
    time.sleep(0.5)
"""

# Tries passwords until the HTTP status is not 401, and prints that status.
GUESS = """
import base64, http.client, ssl, sys
address, host, name = sys.argv[1:]
status, number = 401, 0
while status == 401 and number < 1000:
    number += 1
    connection = http.client.HTTPSConnection(address, context=ssl._create_unverified_context())
    guess = base64.b64encode(f"{name}:{number}".encode()).decode()
    connection.request("GET", "/nic/update", headers={"Host": host, "Authorization": f"Basic {guess}"})
    status = connection.getresponse().status
print(status)
"""


@contextmanager
def attacked(lab: Lab, host: str, port: int, count: int) -> Iterator[None]:
    """Keep slow connections open from the user's VM to a host."""
    lab.ssh("vm", "cat > /run/slow.py", stdin=SLOW)
    lab.ssh("vm", f"systemd-run --quiet --collect --unit=slow python3 /run/slow.py {lab.addresses[host]} {port} {count}")
    try:
        held = f"ss -Htn state established dst {lab.addresses[host]}:{port} | wc -l"
        wait_for(lambda: int(lab.ssh("vm", held)) >= 15, 60, "the slow connections to stand")
        yield
    finally:
        lab.ssh("vm", "systemctl stop slow")


@pytest.mark.parametrize(("host", "port", "count"), [(DYNDNS, 443, 20), (DYNDNS, 443, 500), (PRIMARY, 53, 500)])
def test_updates_work_during_slow_connections(lab: Lab, host: str, port: int, count: int) -> None:
    with attacked(lab, host, port, count):
        for number in range(90, 100):
            assert update(lab, f"192.0.2.{number}").body == f"good 192.0.2.{number}"


def test_password_guessing_is_rate_limited_without_blocking_other_clients(lab: Lab) -> None:
    output = lab.ssh("vm", f"python3 - {lab.addresses[DYNDNS]} {DYNDNS_NAME} {NAME}", stdin=GUESS)
    assert output.strip() == "429"
    move(lab, "192.0.2.42")


def test_nul_byte_is_refused(lab: Lab) -> None:
    assert update(lab, "192.0.2.66", user="vault\0.services.lab.test", secret=WRONG).status == 400
    assert update(lab, "192.0.2.66", name="vault\0.services.lab.test").status == 400


def test_service_starts_without_errors(lab: Lab) -> None:
    lab.ssh(DYNDNS, "systemctl restart dyndns")
    invocation = lab.ssh(DYNDNS, "systemctl show --property=InvocationID --value dyndns").strip()
    move(lab, "192.0.2.43")
    assert "ERROR" not in lab.ssh(DYNDNS, f"journalctl --no-pager _SYSTEMD_INVOCATION_ID={invocation}")


# --- special cases of DynDNS -------------------------------------------------------------------------------------------


def test_update_is_ignored_with_nochg_if_it_matches_a_stale_secondary(lab: Lab, unlocked: Callable[[], None]) -> None:
    """The DynDNS server reads the current address from the secondary, so a stale secondary makes it skip an update."""
    move(lab, "192.0.2.50")
    lab.ssh(SECONDARY, f"nft add table inet trap; nft add chain inet trap out '{{ type filter hook output priority 0; }}'; "
            f"nft add rule inet trap out ip daddr {lab.addresses[PRIMARY]} drop")  # fmt: skip
    try:
        assert update(lab, "192.0.2.51").body == "good 192.0.2.51"
        assert (at(lab, PRIMARY), at(lab, SECONDARY)) == ("192.0.2.51", "192.0.2.50")
        assert update(lab, "192.0.2.50").body == "nochg 192.0.2.50"  # although the primary has a different address
        assert at(lab, PRIMARY) == "192.0.2.51"
    finally:
        lab.ssh(SECONDARY, "nft delete table inet trap")
    wait_for(lambda: agreed(lab, "192.0.2.51"), 40, "the secondary to follow")
    unlocked()


def test_updates_return_dnserr_after_a_primary_outage_until_the_domain_is_unlocked(
    lab: Lab, unlocked: Callable[[], None]
) -> None:
    move(lab, "192.0.2.52")
    lab.ssh(PRIMARY, "systemctl stop named")
    try:
        assert update(lab, "192.0.2.53").body == "dnserr"
    finally:
        lab.ssh(PRIMARY, "systemctl start named")
    wait_for(lambda: agreed(lab, "192.0.2.52"), 30, "the primary to be back")
    assert update(lab, "192.0.2.53").body == "dnserr"
    assert at(lab, PRIMARY) == "192.0.2.52"
    unlocked()
    move(lab, "192.0.2.53")


def test_updates_work_without_the_secondary(lab: Lab, unlocked: Callable[[], None]) -> None:
    move(lab, "192.0.2.54")
    lab.ssh(SECONDARY, "systemctl stop named")
    try:
        assert update(lab, "192.0.2.55").body == "good 192.0.2.55"
        assert at(lab, PRIMARY) == "192.0.2.55"
    finally:
        lab.ssh(SECONDARY, "systemctl start named")
    wait_for(lambda: agreed(lab, "192.0.2.55"), 30, "the secondary to follow")
    unlocked()


def test_flagged_hosts_are_reported_and_cleared(lab: Lab) -> None:
    """The periodic jobs of nsupdate.info delete the records of flagged hosts. We do not install these jobs."""
    move(lab, "192.0.2.56")
    for _ in range(25):
        assert update(lab, "192.0.2.56").body == "nochg 192.0.2.56"
    timers = lab.ssh(
        DYNDNS, "systemctl list-timers --all --no-legend; cat /etc/cron*/* /var/spool/cron/crontabs/* 2>/dev/null; true"
    )
    assert "dyndns-dump" in timers
    assert [job for job in ("flag-abuse", "stale-check", "nsupdate.info") if job in timers] == []
    lab.ssh(DYNDNS, "systemctl start dyndns-dump.service")
    assert agreed(lab, "192.0.2.56")

    lab.ssh(DYNDNS, f"{MANAGE} -m django faults --flag-abuse 20")  # the daily job that nsupdate.info recommends
    wait_for(lambda: agreed(lab, ""), 5, "that job to delete the record")
    assert update(lab, "192.0.2.56").body == "abuse"

    reported = lab.play("deploy/dyndns.yml")
    assert f"{NAME} is blocked (abuse" in reported.text
    cleared = lab.play("deploy/dyndns.yml", "-e", "dyndns_server_clear_flags=true")
    assert cleared.recap("changed") == 1
    move(lab, "192.0.2.56")


# --- loss of a server --------------------------------------------------------------------------------------------------


def test_new_primary_copies_the_zones_from_the_secondary(lab: Lab) -> None:
    move(lab, "192.0.2.60")
    move(lab, "192.0.2.61", OTHER)
    serial = ask(lab, SECONDARY, ZONE, "SOA").answer[0].to_text()
    lab.ssh(PRIMARY, "systemctl stop named; rm -rf /var/lib/bind/* /etc/bind/operator.key /etc/bind/named.conf")
    lab.play("deploy/dns.yml")
    assert agreed(lab, "192.0.2.60")
    assert agreed(lab, "192.0.2.61", OTHER)
    assert ask(lab, PRIMARY, ZONE, "SOA").answer[0].to_text() == serial
    move(lab, "192.0.2.62")


def test_deploying_an_empty_primary_is_refused_without_the_secondary(lab: Lab) -> None:
    move(lab, "192.0.2.63")
    lab.ssh(PRIMARY, "systemctl stop named; mv /var/lib/bind /var/lib/bind.away; install -d -o bind -g bind /var/lib/bind")
    try:
        run = lab.run("deploy/dns.yml", "--limit", PRIMARY)
        assert (run.returncode != 0, run.recap("changed")) == (True, 0)
        assert "could have it with all its records, but was not reached" in run.text
    finally:
        lab.ssh(PRIMARY, "rm -rf /var/lib/bind; mv /var/lib/bind.away /var/lib/bind; systemctl start named")
    wait_for(lambda: agreed(lab, "192.0.2.63"), 10, "the primary to be back")


def test_role_keeps_dynamic_records(lab: Lab) -> None:
    """Expecting exactly one change also checks that the earlier deployment of the new primary was complete."""
    move(lab, "192.0.2.65")
    record = json.dumps({"dns_server_zones": [
        {"name": ZONE, "names": [NAME], "records": [{"name": "status", "type": "TXT", "value": ["hello"]}]},
        {"name": OTHER_ZONE, "names": [OTHER]},
    ]})  # fmt: skip
    assert lab.play("deploy/dns.yml", "-e", record).recap("changed") == 1
    wait_for(lambda: "hello" in str(ask(lab, SECONDARY, f"status.{ZONE}", "TXT").answer), 5, "the declared record")
    assert lab.play("deploy/dns.yml", "-e", record).recap("changed") == 0
    assert agreed(lab, "192.0.2.65")


def test_new_secondary_copies_the_zones(lab: Lab) -> None:
    move(lab, "192.0.2.64")
    lab.ssh(SECONDARY, "systemctl stop named; rm -rf /var/cache/bind/* /etc/bind/named.conf")
    lab.play("deploy/dns.yml")
    wait_for(lambda: agreed(lab, "192.0.2.64"), 10, "the secondary to follow")


def test_settings_of_an_interrupted_run_are_applied_by_the_next(lab: Lab) -> None:
    move(lab, "192.0.2.74")
    other = ("-e", '{"dyndns_server_port": 8443, "dyndns_server_ttl": 20}')
    killed = lab.kill_at("deploy/dyndns.yml", lambda header, _: "Start PostgreSQL" in header, *other)
    assert killed.returncode < 0
    try:
        lab.play("deploy/dyndns.yml", *other)
        assert ":8443" in lab.ssh(DYNDNS, "ss -Hltn")
        assert ask(lab, PRIMARY).answer[0].ttl == 20  # the existing record has the new TTL too
    finally:
        lab.play("deploy/dyndns.yml")


def test_updates_work_after_the_database_is_restored_from_a_dump(lab: Lab) -> None:
    lab.ssh(DYNDNS, "systemctl start dyndns-dump.service")
    as_postgres = "cd / && runuser -u postgres --"
    lab.ssh(
        DYNDNS,
        f"systemctl stop dyndns; {as_postgres} dropdb dyndns && {as_postgres} createdb -O dyndns dyndns",
    )
    assert "Restored from" in lab.ssh(DYNDNS, "dyndns-restore")
    wait_for(lambda: lab.ssh(DYNDNS, "systemctl is-active dyndns", check=False).strip() == "active", 20, "the service")
    move(lab, "192.0.2.70")
    modes = lab.ssh(DYNDNS, "stat -c '%a %U' /var/backups/dyndns /var/backups/dyndns/*.dump").split("\n")
    assert modes[0] == "700 dyndns"
    assert set(filter(None, modes[1:])) == {"600 dyndns"}


def test_invalid_dump_changes_nothing(lab: Lab) -> None:
    lab.ssh(DYNDNS, "dyndns-restore /etc/hostname", check=False)
    wait_for(lambda: lab.ssh(DYNDNS, "systemctl is-active dyndns", check=False).strip() == "active", 20, "the service")
    move(lab, "192.0.2.71")


def test_a_new_host_secret_invalidates_the_old_one(lab: Lab) -> None:
    """Expecting exactly one change also checks that the interrupted run and the restore have left no drift."""
    file = lab.state / f"dyndns/{NAME}.secret"
    old = lab.secret(file).strip()
    file.write_text(token_hex(12))
    assert lab.play("deploy/dyndns.yml").recap("changed") == 1
    assert update(lab, "192.0.2.72", secret=old).body == "badauth"
    move(lab, "192.0.2.72")


def test_a_tsig_key_that_the_primary_does_not_have_yet_is_reported(lab: Lab) -> None:
    (lab.state / f"dns/update-{ZONE}.key").write_text(b64encode(token_bytes(32)).decode())
    run = lab.play("deploy/dyndns.yml")
    assert f"the names in {ZONE} cannot move" in run.text
    assert f"the names in {OTHER_ZONE}" not in run.text

    lab.play("deploy/dns.yml")
    assert "cannot move" not in lab.play("deploy/dyndns.yml").text
    move(lab, "192.0.2.73")


def test_unit_of_an_interrupted_run_is_applied_by_the_next(lab: Lab) -> None:
    drop_in = "/etc/systemd/system/named.service.d/hardening.conf"
    lab.ssh(PRIMARY, f"echo '# older' >> {drop_in}; systemctl daemon-reload; systemctl restart named")
    which = "systemctl show --property=MainPID --value named"
    older = lab.ssh(PRIMARY, which)
    killed = lab.kill_at("deploy/dns.yml", lambda header, _: "Write the configuration" in header)
    assert killed.returncode < 0
    lab.ssh(PRIMARY, "systemctl daemon-reload")  # as any package may do before the next run
    lab.play("deploy/dns.yml")
    assert lab.ssh(PRIMARY, which) != older
    assert lab.play("deploy/dns.yml").recap("changed") == 0


@pytest.mark.parametrize("host", [PRIMARY, SECONDARY, DYNDNS])
def test_updates_work_after_any_host_reboots(lab: Lab, host: str) -> None:
    move(lab, "192.0.2.80")
    lab.reboot(host)

    def moves() -> bool:
        try:
            return update(lab, "192.0.2.81").body in ("good 192.0.2.81", "nochg 192.0.2.81") and agreed(lab, "192.0.2.81")
        except OSError, dns.exception.DNSException:
            return False

    wait_for(moves, 150, "names to be moved again")
