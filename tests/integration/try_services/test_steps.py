"""The playbook try_services reports each step, with real servers and a mock of Check-in."""

from functools import partial

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from testkit.lab.controller import Encrypted
from testkit.local.example_controller import ENTITLEMENT, OPERATOR, VO
from testkit.local.servers import server_binary
from testkit.manual import Page
from testkit.messages import Mentions
from testkit.server_versions import TESTED
from testkit.stand_ins import failover_servers, mirror
from testkit.system_programs import need
from testkit.try_report import steps_in

LOGIN_STEPS = ["Identity provider", "Configuration", "User login", "Secret", "Operator login", "Web login", "Device login"]
UNREADABLE = Encrypted(VaultLib().encrypt("correct horse", VaultSecret(b"lost")).decode())


@pytest.fixture
def dyndns(example, tmp_path):
    """A DynDNS server that accepts each update, and the DNS server of vault.invalid."""
    authority = failover_servers.Authority(tmp_path)
    behave = failover_servers.responding(
        authority.context("localhost"), lambda _: failover_servers.http(200, "nochg 192.0.2.7")
    )
    with (
        failover_servers.TcpServer(behave) as server,
        failover_servers.DnsServer(failover_servers.with_addresses("192.0.2.7")) as dns,
    ):
        example.set(
            endpoint_failover_dyndns_url=f"https://localhost:{server.port}/nic/update",
            endpoint_failover_dyndns_address=server.address,
            endpoint_failover_dyndns_ca_file=authority.ca_file,
            endpoint_failover_dns_servers=[{"name": "ns1", "address": dns.address, "port": dns.port}],
            endpoint_secrets={"vault.invalid": "the-host-secret"},
        )
        yield server


def test_a_right_inventory_passes_all_steps_of_the_runbook_and_no_secret_is_printed(example, provider, dyndns):
    token = provider.token(OPERATOR)

    report = example.run(
        token,
        *("-vvv", "-e", f"vo={VO}", "-e", "dyndns=vault.invalid"),
        sign_in=lambda url: provider.confirm(url, OPERATOR, entitlements=[ENTITLEMENT]),
    )

    documented = steps_in(Page("docs/runbooks/try-services.md").block("Release:"))
    assert (report.code, report.named("passed")) == (0, list(documented)), report.output
    secrets = [token.rpartition(".")[2], provider.client_secret, "the-host-secret", *provider.userinfo]
    assert [secret for secret in secrets if secret in report.output] == []
    assert len(dyndns.requests) == 1


def test_the_proposed_lines_complete_the_example(unfinished, provider):
    token = provider.token(OPERATOR)
    first = unfinished.run(token)
    unfinished.accept(first)

    second = unfinished.run(token)

    assert (first.code, first.named("FAILED")) == (2, ["User login", "Operator login"]), first.output
    assert first.steps["User login"].text == Mentions("azp", "fedcloud-cli", "vault_config_client_ids", "token-portal")
    assert (second.code, second.named("passed")) == (0, ["Release", "Release test", *LOGIN_STEPS[:5]]), second.output
    assert second.steps["Web login"].lines[0].startswith("vault_config_web_client_id:")


@pytest.mark.long
def test_the_signed_release_of_a_mirror_is_verified_and_a_wrong_key_hides_no_other_step(example, provider, dyndns, tmp_path):
    need("gpg")
    published = mirror.publish(tmp_path / "mirror", TESTED, server_binary())
    example.set(vault_server_source="upstream", vault_server_checksum="", **published)
    wrong_key = ("-e", f"vault_server_upstream_fingerprint={'A' * 40}")

    right = example.run(provider.token(OPERATOR))
    wrong = example.run(provider.token(OPERATOR), *wrong_key, "-e", "dyndns=vault.invalid")

    assert (right.code, right.named("passed")) == (0, ["Release", "Release test", *LOGIN_STEPS]), right.output
    assert right.steps["Release"].text == Mentions(TESTED, "upstream", "downloaded and verified")
    assert (wrong.code, wrong.named("FAILED")) == (2, ["Release"]), wrong.output
    assert wrong.steps["Release"].text == Mentions("not signed by the key", "vault_server_upstream_fingerprint")
    assert (wrong.named("passed"), list(wrong.steps)) == (["Identity provider", "Dynamic DNS"], list(right.steps))


@pytest.mark.long
def test_without_the_password_of_ansible_vault_only_the_steps_with_secrets_fail(example, provider, dyndns):
    example.set(vault_config_web_client_secret=UNREADABLE, endpoint_secrets={"vault.invalid": UNREADABLE})

    report = example.run(provider.token(OPERATOR), "-e", "dyndns=vault.invalid")

    assert report.named("FAILED") == ["Web login", "Dynamic DNS"], report.output
    assert report.named("passed") == ["Release", "Release test", *LOGIN_STEPS[:5]]
    assert "--ask-vault-pass" in report.steps["Web login"].text
    assert dyndns.requests == []


@pytest.mark.long
def test_without_an_access_token_the_web_client_is_still_tried(example, dyndns):
    report = example.run("", "--check", "-e", "dyndns=vault.invalid", "-e", "vo=other.egi.eu")

    assert report.named("FAILED") == ["User login", "VO login"], report.output
    assert report.named("not tested") == ["Secret", "Operator login", "Dynamic DNS"]
    assert report.steps["VO login"].lines == [Mentions("vault_config_vos:", VO, "group:other.egi.eu:role=member")]
    assert dyndns.requests == []


@pytest.mark.long
@pytest.mark.parametrize(
    ("entitlements", "text", "line"),
    [
        (None, "no claim entitlements", 'vault_config_claim: "eduperson_entitlement"'),
        (["another"], "entitlements does not contain", "vault_config_vos:"),
    ],
)
def test_a_refused_member_is_explained(example, provider, entitlements, text, line):
    report = example.run(
        provider.token(OPERATOR),
        "-e",
        f"vo={VO}",
        sign_in=lambda url: provider.confirm(url, OPERATOR, entitlements=entitlements),
    )

    assert report.named("FAILED") == ["VO login"], report.output
    assert (report.steps["VO login"].text, report.steps["VO login"].lines) == (Mentions(text, ENTITLEMENT), [Mentions(line)])


@pytest.mark.long
def test_the_proposed_form_of_a_nested_claim_works(example, provider):
    def run():
        sign_in = partial(provider.confirm, subject=OPERATOR, realm_access={"roles": [ENTITLEMENT]})
        return example.run(provider.token(OPERATOR), "-e", f"vo={VO}", sign_in=sign_in)

    example.set(vault_config_claim="realm_access.roles")
    first = run()
    example.accept(first)

    assert first.steps["VO login"].lines == ['vault_config_claim: "/realm_access/roles"'], first.output
    assert run().steps["VO login"].result == "passed"


@pytest.mark.long
@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"vault_config_issuer": ""}, ("Identity provider", "The token's claim iss")),
        ({"vault_config_issuer_ca_file": ""}, ("Identity provider", "not trusted")),
        ({"vault_config_issuer_ca_file": "missing.crt"}, ("Logins", "vault_config_issuer_ca_file")),
        ({"vault_config_policies": [{"name": "own", "file": "missing.hcl"}]}, ("Configuration", "missing.hcl")),
    ],
)
def test_a_wrong_setting_fails_only_the_steps_that_use_it(example, provider, dyndns, variables, expected):
    step, text = expected
    example.set(**variables)

    report = example.run(provider.token(OPERATOR), "-e", "dyndns=vault.invalid")

    assert (report.code, report.named("FAILED"), report.steps["Dynamic DNS"].result) == (2, [step], "passed"), report.output
    assert text in report.steps[step].text
