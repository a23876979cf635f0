"""The key `objects` of mounts and auth methods, applied with the operators' own logins."""

import base64
import itertools
import json
import subprocess
from unittest.mock import patch

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519

from ansible_collections.egi.secrets.plugins.module_utils.errors import (
    DeclarationError,
    ReconcileError,
    RefusedError,
    SecretsError,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret, Transport
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import access, apply, backups, grants, ledger, review
from testkit import failing_reads
from testkit.local.reconcile.own_mounts import ADMINS, ROOT_CA, WEB, engines, pki, serving
from testkit.paths import ROOT
from testkit.system_programs import need

_numbers = itertools.count()


@pytest.fixture(scope="module", params=["openbao", pytest.param("vault", marks=pytest.mark.long)])
def service(request, tmp_path_factory, authority):
    with serving(tmp_path_factory.mktemp("engines"), authority, request.param) as service:
        yield service


@pytest.fixture
def at(service):
    """A name for the mounts of one test. It has a dash, as many paths in public guides do."""
    name = f"test-{next(_numbers)}"
    yield name
    service.root.delete(f"sys/auth/{name}")


def steps(result, at):
    return {f"{step.action} {step.ident}" for step in result.plan.steps if at in step.ident.name}


def test_one_run_gives_engines_that_issue_sign_and_encrypt(service, at, tmp_path):
    root, user_key = service.root, ed25519.Ed25519PrivateKey.generate().public_key()
    plan = service.run(*engines(at), login="review")

    result = service.converge(*engines(at))

    assert {step.ident for step in plan.plan.steps} == {step.ident for step in result.plan.steps}
    assert steps(result, at) > {f"create key:{at}/ssh/config/ca", f"create object:{at}/pki/roles/web"}
    (tmp_path / "ca.pem").write_text(root.read(f"{at}/pki/cert/ca")["certificate"])
    (tmp_path / "web.pem").write_text(
        root.write(f"{at}/pki/issue/web", {"common_name": "a.example.org"})["data"]["certificate"]
    )
    subprocess.run([need("openssl"), "verify", "-CAfile", "ca.pem", "web.pem"], cwd=tmp_path, check=True)
    text = user_key.public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH).decode()
    signed = root.write(f"{at}/ssh/sign/admins", {"public_key": text, "valid_principals": "admin"})["data"]["signed_key"]
    certificate = serialization.load_ssh_public_identity(signed.strip().encode())
    certificate.verify_cert_signature()
    assert certificate.signature_key() == serialization.load_ssh_public_key(
        root.read(f"{at}/ssh/config/ca")["public_key"].encode()
    )
    assert (certificate.valid_principals, certificate.extensions) == ([b"admin"], {b"permit-pty": b""})
    plaintext = base64.b64encode(b"secret").decode()
    encrypted = root.write(f"{at}/transit/encrypt/app", {"plaintext": plaintext})["data"]["ciphertext"]
    assert root.write(f"{at}/transit/decrypt/app", {"ciphertext": encrypted})["data"]["plaintext"] == plaintext
    assert root.read(f"{at}/kv/config")["max_versions"] == 3
    assert (result.plan.adopted, service.run(*engines(at), login="review").changed) == ([], False)


def test_keys_with_options_have_no_drift(service, at):
    options = {
        "country": "NL",
        "max_path_length": 0,
        "permitted_dns_domains": "example.org",
        "issuer_name": "first",
        "key_bits": 384,
    }
    keys = {
        "keys/derived": {"derived": True, "convergent_encryption": True, "exportable": False},
        "keys/Signing": {"type": "ed25519", "min_encryption_version": 1},
        "keys/mac": {"type": "hmac", "key_size": 32},
        "keys/plain": None,
    }
    mounts = [
        pki(f"{at}/pki", {"root/generate/internal": ROOT_CA | options}),
        {"path": f"{at}/ssh", "type": "ssh", "objects": {"config/ca": {"generate_signing_key": True, "key_bits": 2048}}},
        {"path": f"{at}/transit", "type": "transit", "objects": keys},
    ]
    service.converge(*mounts)
    service.root.write(f"{at}/transit/keys/plain/rotate", {})
    service.root.write(f"{at}/transit/keys/plain/config", {"min_decryption_version": 2})

    assert service.run(*mounts, login="operator").changed is False
    assert service.root.read(f"{at}/transit/keys/derived")["convergent_encryption"] is True


def test_manual_changes_are_drift_and_are_reset(service, at):
    service.converge(*engines(at))
    manual = {
        "pki/roles/web": WEB | {"allow_any_name": True, "key_bits": 384},
        "pki/config/urls": {"ocsp_servers": ["https://other.test"]},
        "ssh/roles/admins": ADMINS | {"allowed_users": "*", "default_extensions": {}, "algorithm_signer": "ssh-rsa"},
        "transit/keys/app/config": {"deletion_allowed": True, "auto_rotate_period": 0},
        "kv/config": {"cas_required": True},
    }
    paths = [f"{at}/{path.replace('app/config', 'app')}" for path in manual]
    before = list(map(service.root.read, paths))
    for path, body in manual.items():
        service.root.write(f"{at}/{path}", body)
    service.root.write(f"{at}/pki/roles/other", {})

    drift = service.run(*engines(at), login="operator")
    service.converge(*engines(at))

    assert {(step.action, step.ident.name) for step in drift.plan.steps} == {("update", path) for path in paths}
    assert f"object:{at}/pki/roles/other" in map(str, drift.plan.foreign)
    assert list(map(service.root.read, paths)) == before


def test_undeclared_roles_and_permissions_go_but_keys_and_settings_stay(service, at):
    service.converge(pki(f"{at}/pki", {}))
    texts = {
        name: service.root.read(f"sys/policies/acl/{name}") for name in ("configurator", "operator", "egi-secrets-review")
    }
    service.converge(*engines(at))
    service.root.write(f"{at}/pki/roles/other", {})
    keys = service.keys(at)

    result = service.converge(*(each | {"objects": {}} for each in engines(at)))

    assert steps(result, at) == {f"remove object:{at}/pki/roles/web", f"remove object:{at}/ssh/roles/admins"}
    assert (service.root.names(f"{at}/pki/roles"), service.root.names(f"{at}/ssh/roles")) == (["other"], [])
    assert (service.keys(at), service.root.read(f"{at}/kv/config")["max_versions"]) == (keys, 3)
    assert f"key:{at}/transit/keys/app is no longer declared. It stays" in str(result.notes)
    assert all(service.root.read(f"sys/policies/acl/{name}")["policy"] == each["policy"] for name, each in texts.items())


def test_the_settings_of_an_existing_mount_delete_no_versions_unless_they_say_so(service, at):
    mount = {"path": at, "type": "kv-v2"}
    service.converge(mount | {"objects": {"config": {}}})  # this waits until the mount can store versions
    service.converge(mount)
    service.root.write(f"{at}/config", {"max_versions": 50})
    for number in range(12):
        service.root.write(f"{at}/data/a", {"data": {"number": number}})

    service.converge(mount | {"objects": {"config": {"cas_required": True}}})
    service.root.write(f"{at}/data/a", {"data": {"number": 12}, "options": {"cas": 12}})

    assert len(service.root.read(f"{at}/metadata/a")["versions"]) == 13


def test_a_plan_that_may_not_read_says_so_and_the_run_adopts_the_keys(service, at):
    service.converge(*engines(at))
    keys = service.keys(at)
    service.converge(*(each | {"objects": {}} for each in engines(at)))

    plan, result = service.run(*engines(at), login="review"), service.converge(*engines(at))

    assert {each.split()[0] for each in steps(plan, at)} == {"compare"}
    assert "Known after apply" in review.markdown(service.declaration(engines(at)), plan.plan, [], plan.notes, {})
    assert steps(result, at) == {f"create object:{at}/pki/roles/web", f"create object:{at}/ssh/roles/admins"}
    assert service.keys(at) == keys


def test_a_removed_mount_takes_its_keys_along_and_can_be_declared_again(service, at):
    service.converge(*engines(at))
    keys = service.keys(at)

    service.converge(remove=[f"mount:{each['path']}" for each in engines(at)])
    service.converge(*engines(at))

    assert service.root.read(f"{at}/ssh/config/ca")["public_key"] not in keys


def test_a_lost_key_is_not_replaced_and_does_not_delay_a_revocation(service, at):
    service.converge(*engines(at), auth=[{"path": at, "type": "userpass"}])
    service.root.delete(f"{at}/pki/root")
    mounts = engines(at)
    del mounts[1]["objects"]["roles/admins"]

    problem, *_ = service.run(*mounts, remove=[f"auth:{at}"]).problems

    assert problem.startswith(f"key:{at}/pki/root/generate/internal: This key existed, but the server no longer has it")
    assert f"{at}/" not in service.root.read("sys/auth")
    assert service.run(*mounts).problems[0] == problem
    assert (service.root.names(f"{at}/pki/keys"), service.root.names(f"{at}/ssh/roles")) == ([], [])


def test_no_root_is_generated_beside_the_key_of_a_pending_intermediate(service, at):
    service.converge(pki(at, {}))
    service.root.write(f"{at}/intermediate/generate/internal", {"common_name": "Pending", "key_type": "ec"})

    (problem,) = service.run(pki(at, {"root/generate/internal": ROOT_CA})).problems

    assert "No CA is generated" in problem
    assert service.root.names(f"{at}/issuers") == []


@pytest.mark.long
def test_a_failing_read_generates_no_key(service, at):
    mounts = engines(at)
    service.converge(*mounts)
    run = apply.Run(service.root, service.declaration(mounts), Secret(""), access_only=False)

    def forget_the_keys():  # so that only the reads protect them, as when existing keys are declared
        stored = ledger.read(service.root)
        ledger.write(service.root, stored, stored.managed | {"key": set()}, stored.hashes)

    def kept():
        return {frozenset(service.keys(at)), *service.root.names(f"{at}/pki/roles")}

    elsewhere = ["* operations/*", "* auth/*", "* identity/*", "* sys/[pq]*", "* sys/auth*"]  # see test_pruning.py
    options = {"reset": forget_the_keys, "legitimate": elsewhere, "may_raise": SecretsError}

    assert failing_reads.losses(lambda: run.run(check_mode=False), kept, **options) == {}


class Killed(BaseException):
    pass


@pytest.mark.long
@pytest.mark.parametrize("removes", [False, True])
def test_a_run_can_be_killed_after_each_write(service, removes):
    real = Transport.request

    for last in itertools.count(1):
        at, writes = f"t{next(_numbers)}", []
        mount = {"path": at, "type": "ssh", "objects": engines(at)[1]["objects"]}
        service.run(*([mount] if removes else []))
        mount |= {"objects": {}} if removes else {}

        def request(transport, method, url, *args, writes=writes, last=last, **options):
            if len(writes) >= last:
                raise Killed
            writes += [url] if method in ("POST", "DELETE") and not url.endswith("/login") else []
            return real(transport, method, url, *args, **options)

        try:
            with patch.object(Transport, "request", request):
                service.run(mount)
            break
        except Killed:
            service.converge(mount)
        assert service.root.names(f"{at}/roles") == ([] if removes else ["admins"])
        assert service.root.read(f"{at}/config/ca")["public_key"]
        assert len(service.root.names(f"{at}/issuers")) <= 1
    assert last > 5


@pytest.mark.parametrize("login", ["configurator", "operator", "review"])
def test_the_logins_cannot_use_export_or_delete_a_key(service, at, login):
    service.converge(*engines(at))
    client = service.reviewer() if login == "review" else service.configured.log_in(login)
    posts = (
        "pki/issue/web pki/sign/web pki/sign-verbatim pki/root/generate/exported pki/root/sign-intermediate pki/config/ca"
    )
    posts += (
        " ssh/sign/admins ssh/issue/admins transit/encrypt/app transit/decrypt/app transit/keys/app/rotate kv/data/config"
    )
    posts += (
        "" if login == "configurator" else " pki/roles/web pki/root/generate/internal ssh/config/ca transit/keys/b kv/config"
    )
    refused = [("POST", path, {}) for path in posts.split()]
    refused += [("DELETE", path, None) for path in ("pki/root", "ssh/config/ca", "transit/keys/app")]
    refused += [
        ("GET", path, None) for path in ("transit/export/encryption-key/app", "transit/backup/app", "kv/data/config")
    ]
    refused += [("POST", "ssh/config/ca", {"private_key": "x", "public_key": "x"})]
    refused += [
        ("POST", f"transit/keys/{path}", {name: True})
        for path in ("b", "app/config")
        for name in ("exportable", "allow_plaintext_backup")
    ]

    for method, path, body in refused:
        with pytest.raises(RefusedError) as error:
            client.request(method, f"{at}/{path}", body)
        assert error.value.status == 403, (method, path)


def test_a_client_certificate_logs_in_until_it_is_undeclared(service, at, tmp_path):
    mount = pki(f"{at}_pki", {"root/generate/internal": ROOT_CA, "roles/web": WEB})
    service.converge(mount)
    login = {"certificate": service.root.read(f"{at}_pki/cert/ca")["certificate"], "policies": "app", "ttl": "5m"}
    method = {"path": at, "type": "cert", "objects": {"certs/web": login | {"allowed_common_names": ["a.example.org"]}}}
    node = service.configured.cluster.servers[0]

    def log_in(name):
        issued = service.root.write(f"{at}_pki/issue/web", {"common_name": name})["data"]
        (tmp_path / "client.pem").write_text(f"{issued['certificate']}\n{issued['private_key']}\n")
        with Client(node.node, str(node.ca_file), 30.0, 1) as client:
            response = client._transport.send("POST", f"auth/{at}/login", cert=str(tmp_path / "client.pem"))
        return response.json().get("auth")

    def changes(result, *auth):
        return [
            each
            for each in access.changes(service.declaration([mount], auth).all_objects({}), result.plan)
            if at in each.who
        ]

    (gain,) = changes(service.run(mount, auth=[method], login="review"), method)
    service.converge(mount, auth=[method])
    assert (gain.gains, gain.policies) == (True, ["app"])
    assert gain.who.startswith("a certificate from CN=Test CA,O=EGI")
    assert gain.who.endswith(f"allowed_common_names = a.example.org at auth/{at}")
    assert (log_in("a.example.org")["token_policies"], log_in("b.example.org")) == (["app", "default"], None)
    assert grants.find(service.root, service.declaration([mount], [method]).all_objects({}), {}, ()) == []

    service.root.write(f"auth/{at}/certs/web", {"allowed_common_names": "*", "policies": "operator", "token_period": 60})
    assert backups.is_needed_after(service.converge(mount, auth=[method]).plan)
    assert (log_in("a.example.org")["policies"], log_in("b.example.org")) == (["app", "default"], None)

    removal = service.converge(mount, auth=[method | {"objects": {}}])
    assert [each.gains for each in changes(removal, method | {"objects": {}})] == [False]
    assert "keep the policy app for up to 5 min" in str(removal.notes)
    assert log_in("a.example.org") is None


@pytest.mark.parametrize(
    ("mount", "path", "fields", "message"),
    [
        (0, "roles/web", {"allow_subdomain": True}, "Did you mean allow_subdomains?"),
        (0, "roles/web", {"allow_any_name": "maybe"}, "allow_any_name"),
        (0, "roles/web", {"key_type": "dsa"}, "Write one of"),
    ],
)
def test_a_wrong_field_is_refused_before_any_change(service, mount, path, fields, message):
    mounts = engines("shared")
    service.run(*mounts)
    mounts[mount]["objects"][path] = mounts[mount]["objects"][path] | fields

    with pytest.raises(DeclarationError, match=message):
        service.run(*mounts, {"path": "unwritten", "type": "kv"})

    assert "unwritten/" not in service.root.read("sys/mounts")


@pytest.mark.parametrize(
    ("mount", "path", "fields", "message"),
    [
        (0, "root/generate/internal", {"common_name": "Other"}, "common_name is Test CA, and a key is never replaced"),
        (0, "root/generate/internal", {"ttl": "730d"}, "ttl is 8760h"),
        (0, "root/generate/internal", {"ttl": "0s", "not_after": "2099-01-01T00:00:00Z"}, "not_after is 20"),
        (0, "root/generate/internal", {"key_type": "rsa"}, "key_type is ec"),
        (0, "root/generate/internal", {"permitted_dns_domains": ["example.org"]}, "permitted_dns_domains is"),
        (0, "root/generate/internal", {"issuer_name": "other"}, "issuer_name is not set"),
        (0, "root/generate/internal", {"street_address": "Science Park 140"}, "street_address is not set"),
        (0, "roles/web", {"issuer_ref": "other"}, "issuer_ref is other, but the mount has no such issuer"),
        (1, "config/ca", {"key_type": "ssh-rsa"}, "key_type is ed25519"),
        (2, "keys/app", {"type": "rsa-2048"}, "type is aes256-gcm96"),
        (2, "keys/app", {"derived": True}, "derived is False"),
    ],
)
def test_a_key_that_is_not_as_declared_fails_the_run_at_its_end(service, mount, path, fields, message):
    mounts = engines("shared")
    service.run(*mounts)
    keys, objects = service.keys("shared"), mounts[mount]["objects"]
    objects[path] = {name: value for name, value in (objects[path] | fields).items() if value != "0s"}

    plan, result = service.run(*mounts, login="review"), service.run(*mounts)

    assert [message in each for each in plan.problems] == [True]
    assert (result.problems, result.changed, service.keys("shared")) == (plan.problems, False, keys)


@pytest.mark.parametrize(
    ("before", "after", "message"),
    [
        ({"key_type": "ecdsa-sha2-nistp256"}, {"key_type": "ecdsa-sha2-nistp384"}, "key_type is ecdsa-sha2-nistp256"),
        ({"key_type": "ec", "key_bits": 256}, {"key_type": "ec", "key_bits": 384}, "key_bits is 256"),
    ],
)
def test_another_size_of_an_ssh_ca_fails_the_run_at_its_end(service, at, before, after, message):
    service.converge({"path": at, "type": "ssh", "objects": {"config/ca": before}})

    (problem,) = service.run({"path": at, "type": "ssh", "objects": {"config/ca": after}}).problems

    assert message in problem


def replace_the_ca(root, mount, **fields):
    if mount.endswith("ssh"):
        root.delete(f"{mount}/config/ca")
        root.write(f"{mount}/config/ca", {"key_type": "ed25519"})
    else:
        root.delete(f"{mount}/root")
        root.write(f"{mount}/root/generate/internal", ROOT_CA | fields)


def test_a_rotated_ca_delays_no_revocation(service, at):
    service.converge(*engines(at), auth=[{"path": at, "type": "userpass"}])
    service.root.write("auth/approle/role/leaked", {})
    stored = ledger.read(service.root)
    ledger.write(service.root, stored, stored.managed | {"role": stored.managed["role"] | {"approle/leaked"}}, stored.hashes)
    replace_the_ca(service.root, f"{at}/pki", common_name="Rotated")
    mounts = engines(at)
    mounts[0]["objects"]["roles/new"] = WEB
    mounts[1]["objects"]["roles/new"] = ADMINS

    result = service.run(*mounts, remove=[f"auth:{at}"])

    conflict, *_, waiting = result.problems
    assert conflict.startswith(f"key:{at}/pki/root/generate/internal: ")
    assert waiting.endswith(f": object:{at}/pki/roles/new, object:{at}/ssh/roles/new.")
    assert steps(result, at) == {f"remove auth:{at}"}
    assert (service.root.read("auth/approle/role/leaked"), f"{at}/" in service.root.read("sys/auth")) == (None, False)
    assert (service.root.names(f"{at}/pki/roles"), service.root.names(f"{at}/ssh/roles")) == (["web"], ["admins"])


@pytest.mark.parametrize("mount", ["pki", "ssh"])
@pytest.mark.parametrize("upgraded", [False, True])
def test_another_ca_with_the_same_fields_is_reported_until_it_is_declared_again(service, at, mount, upgraded):
    service.converge(*engines(at))
    if upgraded:  # as release 2.0.0 wrote it
        names = service.root.read("operations/data/ledger/key")["data"]["names"]
        service.root.write("operations/data/ledger/key", {"data": {"names": names}})
        assert service.converge(*engines(at)).plan.steps == []
    replace_the_ca(service.root, f"{at}/{mount}")

    for login in ("review", "configurator", "configurator"):
        (problem,) = service.run(*engines(at), login=login).problems
        assert (problem.startswith(f"key:{at}/{mount}/"), "This CA was replaced" in problem) == (True, True)

    service.converge(*(each | {"objects": {}} for each in engines(at)))
    service.converge(*engines(at))


def test_the_fingerprints_of_an_earlier_run_are_read(service):
    stored = json.loads((ROOT / "tests/samples/ledger-key/1.json").read_text())
    service.root.write("operations/data/ledger/key", {"data": stored})

    found = ledger.read(service.root)

    assert (found.managed["key"], found.fingerprints) == (set(stored["names"].split()), stored["fingerprints"])


def test_only_a_run_that_generates_a_key_needs_a_backup(service, at):
    first = service.run(*engines(at))
    service.root.delete(f"{at}/pki/roles/web")

    assert (len(first.plan.new_keys), backups.is_needed_after(service.run(*engines(at)).plan)) == (3, False)


@pytest.mark.parametrize(
    ("settings", "note"),
    [({"auto_rebuild": True}, "takes up to 60 hours"), ({"disable": True}, "never appears"), ({}, None)],
)
def test_a_plan_says_if_a_revocation_takes_more_than_an_hour(service, at, settings, note):
    service.root.write(f"sys/mounts/{at}", {"type": "pki"})
    service.root.write(f"{at}/config/crl", settings)
    service.converge(pki(at, {}))

    notes = [each for each in service.run(pki(at, {}), login="review").notes if f"{at}/config/crl" in each]

    assert [note in each for each in notes] == ([True] if note else [])


def test_a_role_can_name_its_issuer(service, at):
    names = {"issuer_name": "first", "key_name": "one", "street_address": "Science Park 140", "postal_code": "1098 XG"}
    service.converge(pki(at, {"root/generate/internal": ROOT_CA | names, "roles/web": WEB | {"issuer_ref": "first"}}))
    service.root.write(f"{at}/root/generate/internal", ROOT_CA | {"issuer_name": "second"})

    service.converge(pki(at, {"root/generate/internal": ROOT_CA | names, "roles/web": WEB | {"issuer_ref": "second"}}))

    assert service.root.write(f"{at}/issue/web", {"common_name": "a.example.org"})["data"]["certificate"]


TEMPLATES = {"enable_templating": True, "issuing_certificates": ["{{cluster_path}}/ca"]}


@pytest.mark.parametrize("is_declared", [True, False])
def test_templates_in_urls_need_the_address_of_the_cluster(service, at, is_declared):
    objects, cluster = {"root/generate/internal": ROOT_CA, "roles/web": WEB}, {"path": "https://vault.test/v1/pki"}
    with pytest.raises(DeclarationError, match="Declare config/cluster with the field path"):
        service.run(pki(at, objects | {"config/urls": TEMPLATES}), login="review")
    if not is_declared:
        service.converge(pki(at, {}))
        service.root.write(f"{at}/config/cluster", cluster)

    service.converge(pki(at, objects | {"config/urls": TEMPLATES} | ({"config/cluster": cluster} if is_declared else {})))

    assert service.root.write(f"{at}/issue/web", {"common_name": "a.example.org"})["data"]["certificate"]


def test_templates_that_the_server_has_already_fail_the_run_at_its_end(service, at):
    service.converge(pki(at, {}), auth=[{"path": at, "type": "userpass"}])
    service.root.write(f"{at}/config/urls", TEMPLATES)

    for _ in range(2):  # the first run lacks the permission to read them
        (problem,) = service.run(pki(at, {"config/urls": TEMPLATES}), remove=[f"auth:{at}"]).problems
        assert ("Declare config/cluster" in problem, f"{at}/" in service.root.read("sys/auth")) == (True, False)


def test_the_lifetime_of_a_mount_matters_only_when_its_ca_is_generated(service, at):
    def mount(ttl, **tune):
        return {"path": at, "type": "pki", "tune": tune, "objects": {"root/generate/internal": ROOT_CA | {"ttl": ttl}}}

    for login in ("review", "configurator"):
        with pytest.raises(DeclarationError, match="max_lease_ttl: 769h"):
            service.run(mount("769h"), login=login)

    service.converge(mount("720h"))
    service.converge(mount("720h", max_lease_ttl="72h"))

    assert service.root.read("sys/mounts")[f"{at}/"]["config"]["max_lease_ttl"] == 72 * 3600


@pytest.mark.parametrize("service", ["openbao"], indirect=True)
def test_the_fields_that_only_openbao_has(service, at):
    service.converge(pki(at, {}))
    if "mldsa" not in service.root.parameters(f"{at}/root/generate/internal")["key_type"]["enum"]:
        pytest.skip("this server has no ML-DSA")
    root, role = ROOT_CA | {"key_type": "mldsa", "key_bits": 65}, WEB | {"not_after_bound": "2030-01-01T00:00:00Z"}
    ssh = {"path": f"{at}-ssh", "type": "ssh", "objects": {"config/ca": {"key_type": "ed25519"}}}

    service.converge(pki(at, {"root/generate/internal": root, "roles/web": role}), ssh)

    assert service.root.read(f"{at}/roles/web")["not_after_bound"] == "2030-01-01T00:00:00Z"
    service.converge(ssh | {"objects": {"roles/a": ADMINS | {"issuer_ref": service.root.names(f"{at}-ssh/issuers")[0]}}})
    (problem,) = service.run(ssh | {"objects": {"roles/a": ADMINS | {"issuer_ref": "second"}}}).problems
    assert "issuer_ref is second" in problem


def test_no_key_is_generated_with_a_misspelt_field_in_the_first_mount_of_its_type(service, at):
    for path, mount in service.root.read("sys/mounts").items():
        if mount["type"] == "transit":
            service.root.delete(f"sys/mounts/{path}")

    with pytest.raises(ReconcileError, match="Did you mean derived"):
        service.run({"path": at, "type": "transit", "objects": {"keys/app": {"derive": True}}})

    assert service.root.names(f"{at}/keys") == []


def test_the_settings_of_version_2_do_not_open_a_secret_of_version_1(service, at):
    service.converge({"path": at, "type": "kv"})
    converted = {"path": at, "type": "kv-v2", "objects": {"config": {"max_versions": 3}}}

    (problem,) = service.run(converted).problems

    assert "Run this again after the mount's conversion" in problem
    assert f"{at}/config" not in service.root.read("sys/policies/acl/operator")["policy"]
    service.converge(converted)
    assert service.root.read(f"{at}/config")["max_versions"] == 3


VALUES = {"integer": 7, "seconds": "70s", "duration": "70s", "string": "text", "array": ["a", "b"], "object": {"a": "b"}}
VALID = {
    "algorithm_signer": "rsa-sha2-256",
    "allowed_ip_sans_cidr": ["192.0.2.0/24"],
    "allowed_other_sans": ["1.2.3;UTF8:a"],
    "allowed_user_key_lengths": {"rsa": 4096},
    "auto_rotate_period": "2h",
    "cn_validations": ["hostname"],
    "ext_key_usage": ["CodeSigning"],
    "ext_key_usage_oids": ["1.2.3"],
    "key_bits": 3072,
    "key_usage": ["CertSign"],
    "not_after_bound": "forbid",
    "not_before_bound": "forbid",
    "policy_identifiers": ["1.2.3"],
    "serial_number_source": "json",
    "token_bound_cidrs": ["192.0.2.1"],
    "token_policies": ["app"],
    "token_type": "service",
    "auto_rebuild_grace_period": "1h",
    "delta_rebuild_interval": "20m",
    "expiry": "2d",
    "ocsp_expiry": "1h",
    "pause_duration": "60s",
    "max_startup_backoff_duration": "1h",
    **dict.fromkeys(("not_after", "not_before"), "2030-01-01T00:00:00Z"),
    **{f"{name}_distribution_points": ["https://ca.test/crl"] for name in ("crl", "delta_crl")},
    **{name: ["https://ca.test/"] for name in ("issuing_certificates", "ocsp_servers")},
}
# Not stored, only for the type otp, or excluded by another field.
NOT_TRIED = {"backend", "cidr_list", "exclude_cidr_list", "port", "key_type", "generate_lease", "token_strictly_bind_ip"}
NOT_TRIED |= {"signature_bits"}  # Vault 2.0 returns 256 for every value
NOT_TRIED |= {"max_versions", "revoked_safety_buffer"}  # they are never reset
NOT_TRIED |= {"auto_rebuild"}  # enable_delta needs it
NOT_TRIED |= {"issuer_ref"}  # it needs a CA
NOT_TRIED |= {"tidy_revocation_list"}  # another name of tidy_revoked_certs
# Only in Vault Enterprise.
NOT_TRIED |= {"cross_cluster_revocation", "unified_crl", "unified_crl_on_existing_paths", "tidy_cert_metadata"}
NOT_TRIED |= {"tidy_cmpv2_nonce_store", "tidy_cross_cluster_revoked_certs", "tidy_revocation_queue"}


@pytest.mark.parametrize(
    ("number", "path"),
    [
        *((0, path) for path in ("roles/web", "config/urls", "config/crl", "config/auto-tidy")),
        (1, "roles/admins"),
        (3, "config"),
        (4, "certs/a"),
    ],
)
def test_each_field_of_the_server_is_set_and_reset(service, at, number, path):
    certificate = {"certificate": service.configured.cluster.ca_file.read_text(), "allowed_names": ["a"]}
    base = {"roles/admins": {"key_type": "ca", "allow_user_certificates": True}, "certs/a": certificate}.get(path, {})
    mount = [*engines(at), {"path": at, "type": "cert"}][number]
    full = f"{'auth/' if number == 4 else ''}{mount['path']}/{path}"

    def converge(fields):
        declared = mount | {"objects": {path: fields}}
        service.converge(auth=[declared]) if number == 4 else service.converge(declared)
        return {name: value or None for name, value in service.root.read(full).items()}

    defaults = converge(base)
    described = {name: each for name, each in service.root.parameters(full).items() if not each.get("deprecated")}
    fields = {
        name: not defaults.get(name) if each["type"] == "boolean" else VALUES.get(each.get("format")) or VALUES[each["type"]]
        for name, each in described.items()
        if name not in {*NOT_TRIED, *base}
    }
    fields |= {name: VALID[name] for name in VALID.keys() & fields.keys()}

    changed = converge(base | fields)

    assert [name for name in fields if changed[name] == defaults[name]] == []
    assert converge(base) == defaults
