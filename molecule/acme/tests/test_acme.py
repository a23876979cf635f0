"""Nodes on Debian 12 and 13 get their certificates by ACME, renew them under load, and change to other sources and back."""

import http.client
import json
import ssl
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from secrets import token_urlsafe

import pytest
from cryptography import x509

from testkit.lab import backups
from testkit.lab.checkin import Checkin
from testkit.lab.faults import Faults
from testkit.lab.hosts import Lab, Run, leaks
from testkit.lab.load import Load
from testkit.lab.observers import Checkers, ask
from testkit.manual import Page, typed
from testkit.waiting import wait_for

ACME = ("-i", str(Path(__file__).parents[1] / "inventory/acme.yml"))
NAMES = ("vault.services.lab.test", "secrets.egi.lab.test")
PORTS = (8200, 443)
TIMER_RUN = 400  # seconds; longer than the renewal timer's interval and the timeout of an ACME order
STATE = "/var/lib/secrets-certificate"
CHALLENGES = "/.well-known/acme-challenge"
RENEW_NOW = typed(Page("docs/acme.md").block("renew --now"))
WEBROOT = "/var/lib/secrets-certificate-http"
DEPLOY, ROTATE, STATUS = "deploy/vault.yml", "operate/rotate_tls.yml", "operate/show_status.yml"


def play(lab: Lab, playbook: str, *arguments: str) -> Run:
    return lab.play(playbook, *ACME, *arguments, jwt=Checkin(lab).token("alice"))


def served(lab: Lab, node: str, port: int = PORTS[0]) -> x509.Certificate:
    return x509.load_pem_x509_certificate(ssl.get_server_certificate((lab.addresses[node], port), timeout=30).encode())


def names_of(lab: Lab, node: str) -> set[str]:
    names = served(lab, node).extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    return set(names.get_values_for_type(x509.DNSName))


def serials(lab: Lab, nodes: Sequence[str] = Lab.nodes) -> set[int]:
    return {served(lab, node, port).serial_number for node in nodes for port in PORTS}


def by_acme(lab: Lab) -> list[str]:
    """Return the nodes that serve a certificate of the scenario's CA."""
    return [node for node in lab.nodes if "Pebble" in served(lab, node).issuer.rfc4514_string()]


def processes(lab: Lab) -> list[str]:
    return [lab.ssh(node, "systemctl show --property MainPID --value openbao") for node in lab.nodes]


def last_error(lab: Lab, node: str) -> str:
    return str(json.loads(lab.ssh(node, "cat /etc/openbao/tls/renewal-result.json"))["error"])


def renew_now(lab: Lab, nodes: Sequence[str], command: str = RENEW_NOW) -> None:
    """Renew the nodes' certificates in parallel, and assert that each node serves a new one."""
    before = serials(lab, nodes)
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: lab.ssh(node, command), nodes))
    assert serials(lab, nodes).isdisjoint(before)


def make_due(lab: Lab, nodes: Sequence[str] = Lab.nodes) -> None:
    """Let the next run of each timer order a certificate."""
    for node in nodes:
        lab.ssh(node, f"flock {STATE}/lock rm -r {STATE}/ordered")


def node_of(lab: Lab, name: str) -> str:
    address = ask(lab.addresses["ns-iisas"], name, 5)
    return next(node for node in lab.nodes if lab.addresses[node] == address)


def fetch(lab: Lab, node: str, name: str, path: str, method: str = "GET") -> tuple[int, str]:
    with closing(http.client.HTTPConnection(lab.addresses[node], 80, timeout=30)) as connection:
        connection.request(method, path, headers={"Host": name})
        response = connection.getresponse()
        return response.status, response.read().decode()


@contextmanager
def ca_down(lab: Lab) -> Iterator[None]:
    """The CA refuses connections. It is not stopped, because it would start with a new root."""
    rules = "table inet ca { chain input { type filter hook input priority 0; tcp dport 14000 reject with tcp reset; }; }"
    lab.ssh("checkin", "nft --file -", stdin=rules + "\n")
    try:
        yield
    finally:
        lab.ssh("checkin", "nft delete table inet ca")


@pytest.fixture(scope="module", autouse=True)
def service(lab: Lab) -> None:
    """The configured service with its checkers."""
    play(lab, "deploy/config.yml")
    play(lab, "deploy/failover.yml")
    wait_for(Checkers(lab).calm, 120, "checkers without problems")


def test_each_node_has_its_own_certificate_with_all_names(lab: Lab) -> None:
    assert by_acme(lab) == list(lab.nodes)
    for node in lab.nodes:
        assert names_of(lab, node) == {f"{node}.lab.test", *NAMES}
    assert len({lab.ssh(node, "secrets-certificate account") for node in lab.nodes}) == len(lab.nodes)


def test_a_second_run_changes_nothing_and_shows_no_secret(lab: Lab) -> None:
    play(lab, DEPLOY, "--check")
    run = play(lab, DEPLOY, "-vv", "--diff")
    assert run.changes == []
    node = "vault-infn"
    binding = lab.ssh(node, "sed -n 's/^eab-hmac-key = //p' /etc/secrets-certificate/binding.ini").strip()
    key = lab.ssh(node, "sed -n 3p /etc/openbao/tls/server.key").strip()
    assert leaks(run.output, [binding, key]) == []
    assert lab.secrets_on_controller([key]) == []
    assert lab.secrets_on_host(node, [binding]).split() == ["/etc/secrets-certificate/binding.ini"]
    assert lab.ssh(node, "find /etc/secrets-certificate/binding.ini /var/lib/secrets-certificate -prune -perm /077") == ""


def test_port_80_serves_only_challenges_and_forwards_only_generic_names(lab: Lab) -> None:
    token = f"{CHALLENGES}/{token_urlsafe(32)}"
    lab.ssh("vault-iisas", f"echo proof > {WEBROOT}{token} && chmod 644 {WEBROOT}{token}")
    for node in ("vault-infn", "vault-ifca"):
        assert fetch(lab, node, NAMES[0], token) == (200, "proof\n")
        assert fetch(lab, node, f"{node}.lab.test", token)[0] == 404
        assert fetch(lab, node, NAMES[0], token, "PUT")[0] == 403
        assert [fetch(lab, node, NAMES[0], path)[0] for path in ("/", "/v1/sys/health", f"{CHALLENGES}/")] == [404] * 3
        assert "root" not in lab.ssh(node, "ps -o user= -C nginx").split()


def test_timers_renew_after_the_ca_was_down_and_no_request_fails(lab: Lab) -> None:
    running = processes(lab)
    with Load(lab, rate=2, timeout=30, keep="acme-renewals.json") as load:
        old = serials(lab)
        with ca_down(lab):
            make_due(lab)
            wait_for(lambda: all(last_error(lab, node) for node in lab.nodes), TIMER_RUN, "the timers to fail")
            assert "issued no certificate" in last_error(lab, "vault-ifca")
            assert serials(lab) == old
        wait_for(lambda: serials(lab).isdisjoint(old), TIMER_RUN, "the timers to renew")
        renew_now(lab, lab.nodes)
    seen = load.assert_sound()
    assert seen.errors == {}, seen
    assert processes(lab) == running


def test_revocation_and_renewal_work_despite_a_system_wide_certbot_config(lab: Lab) -> None:
    def accounts() -> set[str]:
        return {lab.ssh(node, "secrets-certificate account") for node in lab.nodes}

    before, of_site = accounts(), r"printf '\nauthenticator = standalone\n' >> /etc/letsencrypt/cli.ini"
    revoke = Page("docs/acme.md").block("secrets-certificate revoke\n").strip()
    renew_now(lab, lab.nodes, f"{of_site} && {revoke} && secrets-certificate renew")
    assert accounts().isdisjoint(before)


def test_nodes_renew_during_a_failover(lab: Lab) -> None:
    """The server behind the generic name hangs, so the name moves while the other nodes order certificates."""
    failing = node_of(lab, NAMES[0])
    others = [node for node in lab.nodes if node != failing]
    with Load(lab, rate=2, nodes=others, keep="acme-failover.json") as load, Faults(lab).hung(failing):
        renew_now(lab, others)
        wait_for(lambda: node_of(lab, NAMES[0]) != failing, 60, "the name to move")
    load.assert_sound()


def test_nodes_renew_while_a_site_is_cut_off(lab: Lab) -> None:
    """A node forwards a challenge request to the other members, and the first of them does not respond."""
    named = {node_of(lab, name) for name in NAMES}
    lost = next(node for node in ("vault-iisas", *lab.nodes) if node not in named)
    with Faults(lab).cut_from_sites(lost):
        renew_now(lab, [node for node in lab.nodes if node != lost])


def test_the_timer_orders_an_extra_name_when_it_points_at_the_node(lab: Lab, tmp_path: Path) -> None:
    """At first, the name points at a spare host. The deployment in the next test removes the name again."""
    node, name, running, old = "vault-ifca", "vault-lip.lab.test", processes(lab), serials(lab)
    (tmp_path / "names.yml").write_text(json.dumps({"vault": {"hosts": {node: {"vault_node_extra_names": [name]}}}}))
    run = play(lab, DEPLOY, "-i", str(tmp_path / "names.yml"))
    assert f"{node}: The certificate does not name {name}" in run.text
    assert serials(lab) == old

    with lab.pointing(name, node):
        wait_for(lambda: name in names_of(lab, node), TIMER_RUN, "the timer to order the extra name")
    assert processes(lab) == running


def test_the_status_shows_a_failed_renewal_and_a_deployment_continues(lab: Lab) -> None:
    node = "vault-iisas"
    with ca_down(lab):
        lab.ssh(node, "! secrets-certificate renew --now")
        deployed = play(lab, DEPLOY)
        status = lab.run(STATUS, *ACME)
    assert f"{node} keeps its old certificate, and its timer tries again" in deployed.text
    assert f"{node} cannot renew its certificate. https://checkin.lab.test:14000/dir issued no certificate" in status.text
    wait_for(lambda: not last_error(lab, node), TIMER_RUN, "the timer to try again")


def test_rsyslog_is_restarted_once_for_a_new_certificate(lab: Lab) -> None:
    node, started = "vault-infn", "systemctl show --property MainPID --value rsyslog"
    play(lab, "deploy/monitoring.yml", "--limit", node, "-e", "monitoring_audit_host=checkin.lab.test")
    before = lab.ssh(node, started)
    make_due(lab, [node])  # tests that the timer's unit may restart rsyslog
    wait_for(lambda: lab.ssh(node, started) not in (before, "0\n"), TIMER_RUN, "a restart of rsyslog")
    after = lab.ssh(node, started)
    lab.ssh(node, "systemctl start secrets-certificate")
    assert lab.ssh(node, started) == after
    lab.ssh(node, "systemctl disable --now rsyslog")


def test_rotate_tls_installs_the_ca_on_the_vm_and_keeps_the_acme_certificates(lab: Lab) -> None:
    """The next test depends on this one, because each run of rotate_tls performs only one step of a CA change."""
    run = play(lab, ROTATE)
    assert [each for each in run.changes if not each.endswith(": vm")] == []
    assert "Pebble" in lab.ssh(
        "vm", "for file in /usr/local/share/ca-certificates/*; do openssl x509 -noout -subject -in $file; done"
    )
    assert by_acme(lab) == list(lab.nodes)


def test_switching_from_acme_to_certificate_files_and_back_needs_no_restart(lab: Lab, tmp_path: Path) -> None:
    """When the cluster returns to ACME, one site uses its own ACME client."""
    running, own, jwt = processes(lab), "vault-iisas", Checkin(lab).token("alice")
    mixed = {
        "vault_server_tls_source": "node",
        "node_certificate_file": "/root/own.crt",
        "node_certificate_key_file": "/root/own.key",
    }
    (tmp_path / "own.yml").write_text(json.dumps({"vault": {"hosts": {own: mixed}}}))
    with Load(lab, rate=1, timeout=30, keep="acme-sources.json") as load:
        lab.play(ROTATE, jwt=jwt)  # the lab's default inventory uses certificate files
        assert by_acme(lab) == []
        for node in lab.nodes:
            left = "ls -d /etc/systemd/system/secrets-certificate* /etc/secrets-certificate /etc/openbao/tls/renewal*"
            assert lab.ssh(node, f"{left}; ss -Hlt 'sport = :80'") == ""

        lab.play("lab/certificates.yml", "-e", f"only={own}")
        for kind in ("crt", "key"):
            lab.ssh(own, f"umask 077; cat > /root/own.{kind}", stdin=lab.secret(f"tls/{own}.{kind}"))
        play(lab, DEPLOY, "-i", str(tmp_path / "own.yml"))
        assert by_acme(lab) == ["vault-infn", "vault-ifca"]
        assert served(lab, own) == x509.load_pem_x509_certificate(lab.secret(f"tls/{own}.crt").encode())
    seen = load.assert_sound()
    assert seen.errors == {}, seen
    assert processes(lab) == running


@pytest.mark.long
def test_a_replaced_site_gets_a_certificate(lab: Lab) -> None:
    node = "vault-iisas"
    lab.lose(node)
    lab.install(node)
    play(lab, "operate/replace_site.yml", "-e", lab.with_keyrings(), "-e", f"remove={node}")
    assert lab.api(node, "GET", "sys/health").status == 429
    assert by_acme(lab) == list(lab.nodes)


@pytest.mark.long
def test_a_restore_on_new_hosts_gets_certificates(lab: Lab, tmp_path: Path) -> None:
    play(lab, "deploy/backup.yml")
    backups.take(lab, "vault-infn")
    backup = max(backups.verified(lab), key=lambda each: each["taken"])
    lab.podman("cp", f"{lab.resource}-{backup['host']}:/var/backups/secrets/{backup['name']}", str(tmp_path / "backup"))
    for node in lab.nodes:
        lab.lose(node)
    lab.install(":".join(lab.nodes))
    play(lab, "operate/restore_cluster.yml", "-e", lab.with_keyrings(), "-e", f"backup={tmp_path / 'backup'}")
    assert by_acme(lab) == list(lab.nodes)
    assert sorted(lab.api(node, "GET", "sys/health").status for node in lab.nodes) == [200, 429, 429]


@pytest.mark.long
def test_with_auto_unseal_all_hosts_reboot_and_renew_unattended(lab: Lab) -> None:
    turned_on = json.dumps({"auto_unseal_enabled": True, "auto_unseal_risk_accepted": True})
    play(lab, "operate/rekey.yml", "-e", lab.with_keyrings(), "-e", turned_on)
    faults = Faults(lab)

    for command in ("kill", "start"):
        lab.podman(command, *map(faults.container, lab.nodes))
    for node in lab.nodes:
        faults.announce(node)

    faults.await_all_serving(300)
    old = serials(lab)
    make_due(lab)
    wait_for(lambda: serials(lab).isdisjoint(old), TIMER_RUN, "the timers to renew")
    faults.await_all_serving()
