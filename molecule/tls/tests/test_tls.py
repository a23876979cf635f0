"""Renew certificates and replace the CA under load."""

import datetime as dt
import json
import re
import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, Run, at_task
from testkit.lab.load import Load, assert_served
from testkit.odd_keys import unreadable_key

ROTATE = "operate/rotate_tls.yml"
NAME = "vault.services.lab.test"
PORTS = (8200, 443)
# Connects with the CAs of the user's VM: from one file, like the EGI client, and from the directory of OpenSSL.
AS_A_USER = f"""python3 -c '
import ssl, urllib.request as web
for trust in (ssl.create_default_context(cafile="/etc/ssl/certs/ca-certificates.crt"), ssl.create_default_context()):
    print(web.urlopen("https://{NAME}:8200/v1/sys/health?standbyok=true", context=trust, timeout=10).status)
'"""


def alice(lab: Lab) -> str:
    """Return a new access token, because the playbooks take long."""
    return Checkin(lab).token("alice")


@pytest.fixture(scope="module", autouse=True)
def service(lab: Lab) -> None:
    """The configured service with its checkers. The user's VM has its CA."""
    lab.play("deploy/failover.yml", jwt=alice(lab))
    rotated(lab)


@pytest.fixture(scope="module", autouse=True)
def first_pairs(lab: Lab) -> dict[Path, bytes]:
    """The nodes' certificates and keys before any renewal."""
    files = [lab.state / "tls" / f"{node}.{kind}" for node in lab.nodes for kind in ("crt", "key")]
    return {path: path.read_bytes() for path in files}


def rotated(lab: Lab, *arguments: str) -> Run:
    lab.__dict__.pop("trust", None)  # the inventory's CA file may have changed
    return lab.play(ROTATE, *arguments, jwt=alice(lab))


def refused(lab: Lab, *, jwt: str = "", **variables: object) -> str:
    run = lab.run(ROTATE, "-e", json.dumps(variables), jwt=jwt or alice(lab))
    assert run.returncode != 0, run.output[-3000:]
    assert run.changes == []
    return run.text


def kill_at_task(lab: Lab, task: str) -> None:
    killed = lab.kill_at(ROTATE, at_task(task), jwt=alice(lab))
    assert killed.returncode < 0, f"{task}\n{killed.output[-3000:]}"


def new_certificates(lab: Lab, only: str) -> None:
    lab.play("lab/certificates.yml", "-e", f"only={only}")


def authorities(lab: Lab) -> list[str]:
    """Return the certificates in the inventory's CA file, as PEM."""
    text = (lab.state / "ca/ca.crt").read_text()
    return re.findall(r"-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----\n", text, re.DOTALL)


def certificate(lab: Lab, node: str) -> x509.Certificate:
    """Return the certificate of a node in the inventory."""
    return x509.load_pem_x509_certificate((lab.state / "tls" / f"{node}.crt").read_bytes())


def served(lab: Lab) -> dict[str, set[int]]:
    """Return node → serial numbers of its certificates on all ports."""
    return {
        node: {
            x509.load_pem_x509_certificate(ssl.get_server_certificate((lab.addresses[node], port)).encode()).serial_number
            for port in PORTS
        }
        for node in lab.nodes
    }


def wanted(lab: Lab) -> dict[str, set[int]]:
    return {node: {certificate(lab, node).serial_number} for node in lab.nodes}


def started(lab: Lab) -> list[str]:
    return [lab.ssh(node, "systemctl show --property MainPID --value openbao").strip() for node in lab.nodes]


def sees(lab: Lab) -> dict[str, list[bool]]:
    """Return site → whether it serves each name, according to the checker at INFN."""
    report = json.loads(lab.ssh("vault-infn", "runuser -u endpoint-failover -- endpoint-failover status --json"))
    return {site: [each["serving"] for each in details["names"].values()] for site, details in report["sites"].items()}


@contextmanager
def a_pair_that_the_server_cannot_read(lab: Lab, node: str) -> Iterator[None]:
    """Give a node a valid certificate whose key the server cannot read, because its exponent is too large."""
    files = [lab.state / "tls" / f"{node}.{kind}" for kind in ("crt", "key")]
    kept = [path.read_bytes() for path in files]
    like, key = certificate(lab, node), unreadable_key()
    authority = x509.load_pem_x509_certificate(authorities(lab)[0].encode())
    signer = serialization.load_pem_private_key((lab.state / "ca/ca.key").read_bytes(), None)
    assert isinstance(signer, ec.EllipticCurvePrivateKey)
    builder = (
        x509.CertificateBuilder()
        .subject_name(like.subject)
        .issuer_name(authority.subject)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(dt.datetime.now(dt.UTC))
        .not_valid_after(dt.datetime.now(dt.UTC) + dt.timedelta(days=90))
    )
    for kind in (x509.SubjectAlternativeName, x509.AuthorityKeyIdentifier):
        builder = builder.add_extension(like.extensions.get_extension_for_class(kind).value, critical=False)
    files[0].write_bytes(builder.sign(signer, hashes.SHA256()).public_bytes(serialization.Encoding.PEM))
    files[1].write_bytes(
        key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
    yield
    for path, content in zip(files, kept, strict=True):
        path.write_bytes(content)


def test_run_without_new_files_changes_nothing(lab: Lab) -> None:
    run = lab.play(ROTATE)  # needs no login
    assert run.changes == []
    assert "Nothing is left to do." in run.text


def test_invalid_files_are_refused(lab: Lab) -> None:
    before = served(lab)
    keys = refused(lab, vault_server_tls_key_file=str(lab.state / "tls/vm.key"))
    for node in lab.nodes:
        assert f"{node}: vault_server_tls_key_file ({lab.state}/tls/vm.key) is not the key of" in keys
    assert served(lab) == before


def test_deployment_reports_new_certificates_without_installing_them(lab: Lab) -> None:
    before, files = served(lab), {node: (lab.state / "tls" / f"{node}.crt").read_bytes() for node in lab.nodes}
    new_certificates(lab, "vault")
    run = lab.play("deploy/vault.yml")
    assert served(lab) == before
    for node in lab.nodes:
        assert f"{node} serves a different certificate from the one in the inventory" in run.text
        assert lab.ssh(node, "cat /etc/openbao/tls/server.crt").encode() == files[node]


def test_certificates_are_renewed_while_users_work(lab: Lab) -> None:
    before, processes = served(lab), started(lab)
    new_certificates(lab, "vault")
    with Load(lab, keep="tls-renewal.json") as load:
        run = rotated(lab)
    assert "Renewal under the same CA" in run.text
    assert_served(load.assert_sound())
    assert load.turned_away() == []  # nothing restarts
    assert served(lab) == wanted(lab)
    assert served(lab) != before
    assert started(lab) == processes, "a server was restarted"
    assert lab.ssh("vault-infn", "ls -d /run/openbao-started-tls", check=False) == "", (
        "the backup of the old key was not deleted"
    )


@pytest.mark.long
def test_older_certificates_are_refused(lab: Lab, first_pairs: dict[Path, bytes]) -> None:
    """Depends on the certificate renewal in the previous test."""
    newer = {path: path.read_bytes() for path in first_pairs}
    try:
        for path, content in first_pairs.items():
            path.write_bytes(content)
        text = refused(lab)
    finally:
        for path, content in newer.items():
            path.write_bytes(content)
    for node in lab.nodes:
        assert f"The inventory's certificate of {node}" in text


@pytest.mark.long
def test_a_certificate_that_the_server_cannot_read_is_rolled_back_although_runs_are_killed(lab: Lab) -> None:
    """Each run continues the previous one. The last kill follows a complete rollback, so the last run starts over."""
    before = served(lab)
    with a_pair_that_the_server_cannot_read(lab, "vault-infn"):
        for task in (
            "Restore the previous certificate and key",
            "Remove the backup of the certificate and key",
            "Set the reason for the rollback",
        ):
            kill_at_task(lab, task)
            assert served(lab) == before, task
        run = lab.run(ROTATE, jwt=alice(lab))
    assert run.returncode != 0
    assert "vault-infn did not serve its new certificate, and the old one was restored" in run.text
    assert served(lab) == before
    assert rotated(lab).changes == []


@pytest.mark.long
def test_interrupted_runs_are_completed(lab: Lab) -> None:
    """Each run continues the one before."""
    new_certificates(lab, "vault")
    for task in (
        "Back up the certificate and key in use",
        "Write the TLS files and the private key",
        "Reload the server",
        "Verify the certificate on each port",
        "Remove the backups of the old certificates",
    ):
        kill_at_task(lab, task)
    rotated(lab)
    assert served(lab) == wanted(lab)
    assert rotated(lab).changes == []
    assert lab.ssh("vault-infn", "ls -d /run/openbao-started-tls", check=False) == ""


@pytest.mark.long
def test_no_server_is_restarted_with_an_untested_certificate(lab: Lab) -> None:
    new_certificates(lab, "vault")
    processes = started(lab)
    # The state after a run that was killed between writing the files and the reload.
    for suffix in ("crt", "key"):
        lab.ssh(
            "vault-infn",
            f"cat > /etc/openbao/tls/server.{suffix}",
            stdin=lab.secret(f"tls/vault-infn.{suffix}"),
        )
    run = lab.run("operate/upgrade_cluster.yml", "-e", "vault_server_log_level=debug", jwt=alice(lab))
    assert run.returncode != 0
    assert "Run egi.secrets.operate.rotate_tls first" in run.text
    assert started(lab) == processes
    rotated(lab)
    assert served(lab) == wanted(lab)


def test_the_ca_is_replaced_without_interrupting_users(lab: Lab, tmp_path: Path) -> None:
    """Users that trust both CAs are served all the time, by all nodes and through the generic name."""
    processes = started(lab)
    lab.play("lab/authority.yml", "-e", "trust=both")
    new, old = authorities(lab)
    alone = tmp_path / "new.crt"
    alone.write_text(new)
    only_new = {"vault_server_tls_ca_file": str(alone), "vault_cluster_ca_file": str(alone)}

    # The first run only distributes the new CA. The second run installs the certificates that it has signed.
    new_certificates(lab, "vault")
    before = served(lab)
    assert "does not contain CN=egi-secrets" in refused(lab, **only_new)
    with Load(lab, ca=new + old, keep="tls-ca.json") as load:
        first = rotated(lab)
        assert "Step 1 of 3, trust" in first.text
        assert "the checker on vault-ifca" in first.text
        assert served(lab) == before
        assert lab.ssh("vm", AS_A_USER).split() == ["200", "200"]

        load.mark("certificates")
        second = rotated(lab)
        assert "Step 2 of 3, certificates" in second.text
        assert served(lab) == wanted(lab)
        assert lab.ssh("vm", AS_A_USER).split() == ["200", "200"]
        assert sees(lab) == {site: [True, True] for site in ("iisas", "infn", "ifca")}

        # Check-in and the DynDNS service still have certificates of the old CA.
        login = alice(lab)
        lab.play("lab/authority.yml", "-e", "trust=new")
        text = refused(lab, jwt=login)
        assert "Check-in cannot be verified with the CAs in vault_config_issuer_ca_file" in text
        assert "the DynDNS service cannot be verified with the CAs in endpoint_failover_dyndns_ca_file" in text
        (lab.state / "ca/ca.crt").write_text(new + old)
        lab.play("deploy/config.yml", jwt=alice(lab))  # the server then trusts both CAs of Check-in
        new_certificates(lab, "dyndns:identity_provider")
        lab.play("deploy/dyndns.yml")
        lab.play("lab/checkin.yml")

        load.mark("drop")
        lab.play("lab/authority.yml", "-e", "trust=new")
        third = rotated(lab)
        assert "Step 3 of 3, drop" in third.text
        assert lab.ssh("vm", AS_A_USER).split() == ["200", "200"]
    assert_served(load.assert_sound())
    assert load.turned_away() == []  # nothing restarts
    assert started(lab) == processes

    lab.play("deploy/config.yml", jwt=alice(lab))
    again = rotated(lab)
    assert again.changes == []
    assert "Nothing is left to do." in again.text
    assert sees(lab) == {site: [True, True] for site in ("iisas", "infn", "ifca")}
    assert Checkin(lab).token("ada")


@pytest.mark.long
def test_new_node_joins_with_the_new_ca(lab: Lab) -> None:
    node = next(each for each in lab.nodes if each != lab.active())
    lab.ssh(node, "systemctl stop openbao && rm -rf /var/lib/openbao/*")
    homes = lab.with_keyrings()
    lab.play("operate/replace_site.yml", "-e", homes, "-e", f"remove={node}", jwt=alice(lab))
    assert lab.api(node, "GET", "sys/health").status == 429
    assert rotated(lab).changes == []
