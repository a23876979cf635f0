"""Configures the cluster and deploys the checkers, which the other tests need."""

import json

import pytest

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, leaks
from testkit.lab.upgrades import assert_lab_release
from testkit.waiting import wait_for

PROGRAM = "runuser -u endpoint-failover -- endpoint-failover"
# Places where a secret must not be visible.
PLACES = {
    "journal": "journalctl --no-pager --output=cat",
    "arguments of processes": "ps -eo args",
    "environments of processes": "cat /proc/*/environ 2> /dev/null | tr '\\0' '\\n'",
    "temporary files": "cat /tmp/* /var/tmp/* /root/.ansible/tmp/*/* /home/debian/.ansible/tmp/*/* 2> /dev/null",
}
NAMES = ("vault.services.lab.test", "secrets.egi.lab.test")


@pytest.fixture(scope="module")
def deployed(lab: Lab) -> None:
    jwt = Checkin(lab).token("alice")
    if lab.bundle()["root_token"]["revoked_at"] is None:
        lab.play("deploy/config.yml", jwt=jwt)
    run = lab.play("deploy/failover.yml", "-vvv", "--diff", jwt=jwt)
    assert leaks(run.output, [*secrets_of(lab), jwt]) == []


on_deployed = pytest.mark.usefixtures("deployed")


def status(lab: Lab, node: str) -> dict[str, object]:
    found: dict[str, object] = json.loads(lab.ssh(node, f"{PROGRAM} status --json"))
    return found


def secrets_of(lab: Lab) -> list[str]:
    on_hosts = [lab.ssh(node, "cat /etc/endpoint-failover/secret-id").strip() for node in lab.nodes]
    tokens = [json.loads(lab.ssh(node, "cat /var/lib/endpoint-failover/token.json"))["value"] for node in lab.nodes]
    dyndns = [lab.secret(path).strip() for path in sorted((lab.state / "dyndns").glob("*.secret"))]
    dns = [lab.secret(path).strip() for path in sorted((lab.state / "dns").glob("*.key"))]
    return [*on_hosts, *tokens, *dyndns, *dns]


def test_the_nodes_run_the_release_of_the_lab(lab: Lab) -> None:
    """Also after the scenario `upgrade`, which has installed an older release on these hosts."""
    assert_lab_release(lab)


@pytest.mark.long
def test_deployment_without_a_login_reports_checkers_that_lack_credentials(lab: Lab) -> None:
    # Hide the checker's credentials, which exist if the scenario `upgrade` has run on these hosts.
    move = "cd /etc/endpoint-failover && mv {} {}"
    lab.ssh("vault-iisas", move.format("secret-id", "secret-id.kept"), check=False)
    try:
        run = lab.play("deploy/failover.yml")
    finally:
        lab.ssh("vault-iisas", move.format("secret-id.kept", "secret-id"), check=False)
    assert "cannot log in to the cluster yet, so it moves no names" in run.text
    assert "OIDC_ACCESS_TOKEN is not set" in run.text


@on_deployed
def test_each_generic_name_points_to_its_first_healthy_candidate_site(lab: Lab) -> None:
    def at_candidates() -> bool:
        names = [status(lab, node)["names"] for node in lab.nodes]
        return all(each[name]["at"] in ("infn", "ifca") for each in names for name in NAMES)  # type: ignore[index]

    wait_for(at_candidates, 60, "each name to be at a candidate")


@on_deployed
@pytest.mark.long
def test_a_repeated_run_changes_nothing_and_shows_no_secret(lab: Lab, jwt: str) -> None:
    secrets = secrets_of(lab)
    runs = [lab.play(f"deploy/{part}.yml", "-vvv", "--diff", jwt=jwt) for part in ("dns", "dyndns", "failover")]
    assert [run.recap("changed") for run in runs] == [0, 0, 0]
    assert leaks("".join(run.output for run in runs), [*secrets, jwt]) == []
    for host in (*lab.nodes, "ns-iisas", "ns-ifca", "dyndns-iisas"):
        for place, command in PLACES.items():
            assert leaks(lab.ssh(host, command, check=False), secrets) == [], f"{host}: {place}"


@on_deployed
@pytest.mark.long
def test_a_removed_secret_id_is_replaced_and_revoked(lab: Lab, jwt: str) -> None:
    before = lab.ssh("vault-ifca", "cat /etc/endpoint-failover/secret-id.accessor").strip()
    lab.ssh("vault-ifca", "rm /etc/endpoint-failover/secret-id")
    assert lab.play("deploy/failover.yml", jwt=jwt).recap("changed") > 0
    after = lab.ssh("vault-ifca", "cat /etc/endpoint-failover/secret-id.accessor").strip()
    operator = lab.api(lab.active(), "POST", "auth/jwt/login", {"jwt": jwt, "role": "configurator"}).body["auth"][
        "client_token"
    ]
    accessors = lab.api(lab.active(), "LIST", "auth/approle/role/checker/secret-id", token=operator).body["data"]["keys"]
    assert before not in accessors
    assert after in accessors
    assert len(accessors) == len(lab.nodes)


@on_deployed
@pytest.mark.long
def test_invalid_settings_are_refused_before_anything_changes(lab: Lab) -> None:
    """tests/unit/module_utils/programs/endpoint_failover/test_settings.py covers the other invalid settings."""
    run = lab.run("deploy/failover.yml", "-e", '{"endpoint_failover_check": {"fall": 1}}')
    assert run.returncode != 0
    assert "check.fall is 1, and must be at least 2" in run.text, run.text[-2000:]
    assert run.recap("changed") == 0


@on_deployed
def test_status_reports_ok_in_text_and_nagios_formats(lab: Lab) -> None:
    wait_for(lambda: "Nothing needs doing." in lab.ssh("vault-infn", f"{PROGRAM} status"), 90, "nothing to need doing")
    nagios = lab.ssh("vault-infn", f"{PROGRAM} status --nagios")
    assert nagios.startswith("OK: vault.services.lab.test at ")
    assert "names_serving=2" in nagios


@on_deployed
def test_the_dyndns_server_accepts_a_test_update(lab: Lab) -> None:
    output = lab.ssh("vault-infn", "endpoint-failover try-dyndns --update")
    assert [name for name in NAMES if f"has accepted an update of {name}" in output] == list(NAMES)
