"""The revocation list of a declared CA, a CA that is lost or removed, and fields that the server would misread."""

import datetime as dt
import itertools

import pytest
from cryptography import x509

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import report
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.engines.paths import without_rights
from testkit.local.configured import declared
from testkit.local.reconcile.own_mounts import ADMINS, ROOT_CA, WEB, pki, serving

CA, GRACE = "root/generate/internal", "auto_rebuild_grace_period"
_numbers = itertools.count()


@pytest.fixture(scope="module", params=["openbao", pytest.param("vault", marks=pytest.mark.long)])
def service(request, tmp_path_factory, authority):
    with serving(tmp_path_factory.mktemp("cas"), authority, request.param) as service:
        yield service


@pytest.fixture
def at():
    return f"ca-{next(_numbers)}"


def lifetime_of_the_list(service, at):
    found = x509.load_pem_x509_crl(service.root.read(f"{at}/cert/crl")["certificate"].encode())
    return found.next_update_utc - found.last_update_utc


def subject(service, at):
    return x509.load_pem_x509_certificate(service.root.read(f"{at}/cert/ca")["certificate"].encode()).subject


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        (None, (True, "71h", 72)),
        ({}, (True, "71h", 72)),
        ({"expiry": "7d", "auto_rebuild": None}, (True, "167h", 168)),
        ({"expiry": "1h"}, (True, "2700s", 1)),
        ({GRACE: "24h"}, (True, "24h", 72)),
        ({"auto_rebuild": "false"}, (False, "12h", 72)),
    ],
)
def test_the_list_is_rebuilt_every_hour_unless_the_inventory_says_otherwise(service, at, settings, expected):
    service.converge(pki(at, {CA: ROOT_CA} | ({} if settings is None else {"config/crl": settings})))

    found = service.root.read(f"{at}/config/crl")
    assert (found["auto_rebuild"], found[GRACE], lifetime_of_the_list(service, at) / dt.timedelta(hours=1)) == expected


def test_an_existing_mount_gets_the_rebuilds_and_keeps_its_other_settings(service, at):
    mount = pki(at, {})
    service.converge(mount)
    service.root.write(f"{at}/config/crl", {"auto_rebuild": False, "expiry": "48h", GRACE: "12h", "ocsp_disable": True})
    before = service.root.read(f"{at}/config/crl")
    assert f"{GRACE}: 47h" in report.diff_of(service.run(mount, login="review").plan)["after"]
    for name in ("configurator", "operator", "egi-secrets-review"):  # as release 2.1.0 wrote them
        path = f"sys/policies/acl/{name}"
        service.root.write(path, {"policy": without_rights(service.root.read(path)["policy"])})

    plan = service.run(mount, login="operator").plan
    service.converge(mount)

    assert f"object:{at}/config/crl:\n  auto_rebuild: true\n" in report.diff_of(plan)["after"]
    assert service.root.read(f"{at}/config/crl") == before | {"auto_rebuild": True, GRACE: "47h"}


def test_rebuilds_that_are_on_stay_as_they_are_and_are_never_called_undeclared(service, at):
    service.converge(pki(at, {}))
    service.root.write(f"{at}/config/crl", {GRACE: "5h"})

    assert service.run(pki(at, {})).changed is False
    assert [each for each in service.run().notes if f"{at}/" in each] == []


def test_a_refused_rebuild_does_not_fail_the_run(service, at, monkeypatch):
    send = Server.request

    def forbidden(server, method, path, *args, **more):
        return send(server, method, path.replace("crl/rotate", "crl/rotate-delta"), *args, **more)

    monkeypatch.setattr(Server, "request", forbidden)

    service.converge(pki(at, {CA: ROOT_CA}))

    assert service.root.read(f"{at}/config/crl")["auto_rebuild"] is True


def test_the_plan_that_removes_a_mount_says_that_its_key_is_deleted(service, at):
    service.converge(pki(at, {CA: ROOT_CA}))

    notes = service.run(login="operator", remove=[f"mount:{at}"]).notes

    assert [each for each in notes if f"{at}/" in each] == [f"key:{at}/{CA} is deleted permanently with its mount."]


def test_the_advice_for_a_root_without_an_issuer_works(service, at):
    service.converge(pki(at, {CA: ROOT_CA}))
    service.root.delete(f"{at}/issuer/default")

    (problem,) = service.run(pki(at, {CA: ROOT_CA})).problems

    assert "remove the CA from `objects` and declare it in a new mount. See docs/engines.md#" in problem
    service.converge(pki(at, {}), pki(f"{at}-2", {CA: ROOT_CA}))


@pytest.mark.parametrize("exists", [False, True])
def test_a_comma_does_not_split_the_subject_of_a_new_ca(service, at, exists):
    mount = pki(at, {CA: ROOT_CA | {"organization": "Example, Inc."}})
    if exists:  # then the run must take the permission to see that there is no CA
        service.converge(pki(at, {}))
    with pytest.raises(DeclarationError) as error:
        service.run(mount)

    assert 'Write ["Example, Inc."] for one value' in str(error.value)
    service.converge(pki(at, {CA: ROOT_CA | {"organization": ["Example, Inc."]}}))
    assert subject(service, at).rfc4514_string() == r"CN=Test CA,O=Example\, Inc."


def test_an_existing_ca_may_have_a_text_with_a_comma(service, at):
    service.converge(pki(at, {CA: ROOT_CA | {"ou": ["one", "two"]}}))

    assert service.converge(pki(at, {CA: ROOT_CA | {"ou": "one, two"}})).changed is False


@pytest.mark.parametrize(
    ("path", "given", "stored", "message"),
    [
        (CA, ROOT_CA | {"postal_code": 567}, ROOT_CA | {"postal_code": "567"}, 'with this number, write "567"'),
        ("roles/web", WEB | {"ou": ["a", 1.1]}, WEB | {"ou": ["a", "1.1"]}, "ou is the number 1.1"),
        ("roles/web", WEB | {"key_usage": ["digital_signature"]}, None, "Did you mean DigitalSignature?"),
        ("roles/web", WEB | {"ext_key_usage": "serverauth,client"}, None, "ext_key_usage has client,"),
        ("roles/a", ADMINS | {"port": 2222}, ADMINS, "it has port, which the server ignores in a role of the type ca"),
        ("roles/a", {"key_type": "otp", "default_user": "a", "ttl": "1h"}, {"key_type": "otp", "default_user": "a"}, "ttl"),
    ],
)
def test_a_misread_field_is_refused_but_delays_nothing_if_the_server_has_it(service, path, given, stored, message):
    at = f"ca-{next(_numbers)}"

    def mount(fields):
        return pki(at, {path: fields}) | ({"type": "ssh"} if path == "roles/a" else {})

    with pytest.raises(DeclarationError, match=message):
        service.run(mount(given))
    assert f"{at}/" not in service.root.read("sys/mounts")

    service.converge(mount(stored or WEB))
    if not stored:
        service.root.write(f"{at}/{path}", given)
    (problem,) = service.run(mount(given), {"path": f"{at}-kv", "type": "kv"}).problems

    assert (message in problem, f"{at}-kv/" in service.root.read("sys/mounts")) == (True, True)


def test_the_validation_of_an_inventory_finds_a_misread_field(service):
    given = declared(service.configured.provider)
    given["mounts"].append(pki("pki", {CA: ROOT_CA | {"postal_code": 567}}))

    service.configured.validate(given).succeeded()

    assert "postal_code is the number 567" in service.configured.validate(given, strict=True).refused()
