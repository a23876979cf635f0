"""An operator follows docs/engines.md to revoke a certificate and to replace an SSH CA."""

import time

import pytest
import yaml
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519

from testkit.local.recipes.own_cas import apply, operators_shell
from testkit.local.recipes.shells import PRODUCTION
from testkit.local.users_path import started
from testkit.manual import Page
from testkit.system_programs import need
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

PAGE = Page("docs/engines.md").section("Revoke a certificate")
SSH_PAGE = Page("docs/engines.md").section("Replace an SSH CA")


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with started(tmp_path_factory.mktemp("revoke")) as node:
        yield node


@pytest.fixture
def paste(node, tmp_path):
    need("openssl")
    return operators_shell(node, tmp_path)


def example(node, path):
    block = Page("docs/engines.md").block("path: transit", {PRODUCTION: node.service.environment["VAULT_ADDR"]})
    return next(each for each in yaml.safe_load(block)["vault_config_mounts"] if each["path"] == path)


def issue(node, name):
    return node.root.write("pki/issue/web", {"common_name": name})["data"]


def verdict(paste, commands):
    """Run commands that set `serial`, and then those of the section Verify."""
    verified = paste(f"{commands}\n{PAGE.block('openssl verify')}")
    if verified.returncode == 0 and verified.stdout.endswith("pki-certificate.pem: OK\n"):
        return "valid"
    return "revoked" if verified.returncode and "certificate revoked" in verified.stderr else verified.stderr


def test_the_login_function_is_that_of_the_other_runbooks():
    """The page repeats it, so that a revocation needs no second page."""
    assert PAGE.block("with_login()") == Page("docs/runbooks/programs.md").block("with_login()")


def test_a_certificate_that_is_found_by_its_name_is_refused_at_once(node, paste):
    apply(node, [example(node, "pki")])
    leaked, other = (issue(node, name)["serial_number"] for name in ("app.example.org", "other.example.org"))
    assert verdict(paste, f"serial={leaked}") == "valid"
    assert paste(PAGE.block("serial_number=")).returncode != 0  # the placeholder

    (line,) = paste(PAGE.block("certs/detailed")).stdout.splitlines()

    assert line.split()[0] == leaked
    assert verdict(paste, PAGE.block("serial_number=", {"<serial number>": leaked})) == "revoked"
    assert verdict(paste, f"serial={other}") == "valid"


def test_a_certificate_that_is_not_stored_is_revoked_with_its_file(node, paste, tmp_path):
    mount = example(node, "pki")
    mount["objects"]["roles/web"]["no_store"] = True
    apply(node, [mount])
    (tmp_path / "leaked.pem").write_text(issue(node, "unlisted.example.org")["certificate"])

    assert verdict(paste, PAGE.block("certificate=@leaked.pem")) == "revoked"


def test_a_certificate_is_accepted_after_the_first_list_has_expired(node, paste):
    """The server looks once a minute whether a rebuild is due, so the list cannot be much shorter."""

    def end_of_the_list():
        return x509.load_pem_x509_crl(node.root.read("pki/cert/crl")["certificate"].encode()).next_update_utc.timestamp()

    mount = example(node, "pki")
    mount["objects"]["config/crl"] = {"expiry": "100s"}
    apply(node, [mount])
    leaked, other = (issue(node, name)["serial_number"] for name in ("one.example.org", "two.example.org"))
    assert paste(PAGE.block("serial_number=", {"<serial number>": leaked})).returncode == 0
    first = end_of_the_list()

    wait_for(lambda: time.time() > first + 1, 200)

    assert [verdict(paste, f"serial={each}") for each in (other, leaked)] == ["valid", "revoked"]


def test_the_hosts_trust_only_the_new_ssh_ca(node, paste, tmp_path):
    def public_key():
        key = ed25519.Ed25519PrivateKey.generate().public_key()
        return key.public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH).decode()

    need("curl")
    need("ssh")  # its package has ssh-keygen
    apply(node, [example(node, "ssh")])
    trusted, unrelated = tmp_path / "trusted.pem", public_key()
    trusted.write_text(before := f"{node.root.read('ssh/config/ca')['public_key'].strip()} old\n{unrelated}")
    on_host = {"/etc/ssh/trusted-user-ca-keys.pem": trusted}
    remove, add = SSH_PAGE.block("old=", on_host), SSH_PAGE.block("new=", on_host)
    assert paste(SSH_PAGE.block("ssh-2/public_key")).returncode != 0
    (tmp_path / "old-ssh-ca.pub").touch()
    assert [paste(each).returncode != 0 for each in (remove, add)] == [True, True]
    assert trusted.read_text() == before

    old = paste(SSH_PAGE.block("ssh/public_key")).stdout.split()[1]
    assert (paste(remove).returncode, trusted.read_text()) == (0, unrelated)
    changed = yaml.safe_load(SSH_PAGE.block("vault_config_remove"))
    apply(node, changed["vault_config_mounts"], remove=changed["vault_config_remove"])
    new = paste(SSH_PAGE.block("ssh-2/public_key")).stdout.split()[1]
    printed = paste(add).stdout

    assert (new in printed, old in printed, "ssh/" in node.root.read("sys/mounts")) == (True, False, False)
    signed = node.root.write("ssh-2/sign/admins", {"public_key": public_key(), "valid_principals": "admin"})["data"]
    signer = serialization.load_ssh_public_identity(signed["signed_key"].strip().encode()).signature_key()
    keys = [serialization.load_ssh_public_key(line.encode()) for line in trusted.read_text().splitlines() if line]
    assert keys == [serialization.load_ssh_public_key(unrelated.encode()), signer]
