"""The errors in the key `objects` that are found without a server, and the generated permissions."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import declare, policies, refusals
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.engines import mistakes
from testkit.authority import Authority
from testkit.local.configured import Provider, complete, declared

ROOT = "root/generate/internal"


@pytest.fixture(scope="module")
def ca(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("ca")).ca_file.read_text()


def read(kind, objects):
    given = declared(Provider())
    given["auth" if kind in ("cert", "userpass") else "mounts"].append({"path": "own", "type": kind, "objects": objects})
    return declare.read(complete(given), policies.BUILT_IN, ())


def texts(declaration):
    return {each.ident.name: each.content["policy"] for each in declaration.all_objects({}) if each.ident.kind == "policy"}


@pytest.mark.parametrize(
    ("kind", "path", "fields", "message"),
    [
        ("pki", "issue/web", {}, "this type accepts: root/generate/internal, config/urls, .*, roles/<name>"),
        ("pki", "root/generate/exported", {}, "this type accepts"),
        ("pki", "roles/*", {}, "this type accepts"),
        ("pki", "roles/a/../../root", {}, "this type accepts"),
        ("ssh", "roles/ada@egi.eu", {}, "A name has up to 200 letters, digits, dots, dashes and _, .* Rename it"),
        ("kv", "config", {}, "accepts: none"),
        ("userpass", "users/ada", {}, "accepts: none"),
        ("pki", "roles/web", ["a"], "not a mapping"),
        ("pki", "roles/web", {"ttl": "2h", "max_ttl": "1h"}, "longer than max_ttl"),
        ("pki", ROOT, {"ttl": "1d"}, "common_name is missing"),
        ("pki", ROOT, {"common_name": "CA"}, "either ttl or not_after"),
        ("pki", "config/auto-tidy", {"enabled": True}, "would tidy nothing"),
        ("ssh", "config/ca", {"generate_signing_key": "false"}, "generate_signing_key"),
        ("ssh", "config/ca", {"public_key": "ssh-ed25519 AAAA"}, "never leave it"),
        ("ssh", "roles/a", {}, "set key_type"),
        ("ssh", "roles/a", {"key_type": "ca"}, "could sign nothing"),
        ("ssh", "roles/a", {"key_type": "otp"}, "default_user"),
        ("transit", "keys/a", {"exportable": "yes"}, "never leave it"),
        ("transit", "keys/a", {"allow_plaintext_backup": True}, "never leave it"),
        ("cert", "certs/a", {"certificate": "ca.pem"}, "PEM format"),
    ],
)
def test_an_invalid_object_is_refused(kind, path, fields, message):
    with pytest.raises(DeclarationError, match=message):
        read(kind, {path: fields})


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"policies": "root"}, "policy root, which no login may have"),
        ({"token_policies": ["other"]}, "not declared"),
        ({"ttl": "2h", "token_max_ttl": "1h"}, "longer than token_max_ttl"),
        ({"allowed_common_names": []}, "every certificate of this CA"),
        ({"allowed_common_names": "a,*"}, "every certificate of this CA"),
    ],
)
def test_a_certificate_passes_the_guards_of_a_role(ca, fields, message):
    with pytest.raises(DeclarationError, match=message):
        read("cert", {"certs/a": {"certificate": ca, "allowed_common_names": ["a"]} | fields})


@pytest.mark.parametrize(
    ("kind", "path", "name"),
    [("ssh", "config/ca", "private_key"), ("cert", "certs/a", "certificate"), ("pki", "config/ca", "pem_bundle")],
)
@pytest.mark.parametrize("text", ["-----BEGIN PRIVATE KEY-----\nhorse", ["-----BEGIN EC PRIVATE KEY-----", "horse"]])
def test_a_private_key_is_refused_and_not_printed(kind, path, name, text):
    with pytest.raises(DeclarationError) as error:
        read(kind, {path: {name: text}})

    assert "horse" not in str(error.value)


@pytest.mark.parametrize(
    ("path", "fields", "message"),
    [
        (ROOT, {"common_name": 2027, "ttl": "1d"}, "common_name is the number 2027"),
        (ROOT, {"common_name": "CA", "ttl": "1d", "key_usage": "CertSign,KeyUsageCRLSign"}, "has KeyUsageCRLSign"),
        ("config/crl", {"expiry": "6h", "auto_rebuild_grace_period": "12h"}, "not shorter than expiry"),
        ("config/crl", {"expiry": "6h", "auto_rebuild_grace_period": "12h", "auto_rebuild": False}, None),
        ("roles/a", {"key_usage": "", "ext_key_usage": ["serverAUTH"], "postal_code": "01067", "key_bits": 2048}, None),
    ],
)
def test_a_field_that_the_server_would_misread_is_found_without_a_server(path, fields, message):
    found = mistakes.in_all(read("pki", {path: fields}).objects)

    assert [message in each for each in found] == [True] * bool(message)


def test_only_mounts_with_objects_add_permissions():
    without, declaration = texts(read("transit", {})), read("transit", {"keys/a": {"exportable": False}})

    added = {
        name: policies.capabilities(name, text) - policies.capabilities(name, without[name])
        for name, text in texts(declaration).items()
    }

    assert without["configurator"] == (policies.BUILT_IN / "configurator.hcl").read_text()
    assert declaration.policy_problems() == []
    assert {name: {path.split()[0] for path, _ in found} for name, found in added.items() if found} == {
        "operator": {"own/keys/+"},
        "configurator": {"own/keys/+", "own/keys/+/config"},
    }


@pytest.mark.parametrize("kind", ["cert", "approle", "kubernetes"])
@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({}, "Set token_max_ttl to 15m or less"),
        ({"token_ttl": "5m", "token_max_ttl": "16m"}, "Set token_max_ttl to 15m or less"),
        ({"max_ttl": 900, "period": "5m"}, "Remove token_period"),
        ({"max_ttl": 900}, None),
        ({"token_policies": ["personal"]}, None),
    ],
)
def test_a_login_with_a_policy_of_operators_lasts_no_longer_than_their_role(ca, kind, fields, message):
    given, login = declared(Provider()), {"token_policies": ["configurator"]} | fields
    given["roles"][2]["settings"] |= {"token_ttl": "15m", "token_max_ttl": "15m"}
    given["auth"].append({"path": "own", "type": kind})
    if kind == "cert":
        given["auth"][-1]["objects"] = {"certs/a": login | {"certificate": ca, "allowed_common_names": ["a"]}}
    else:
        given["roles"].append({"auth": "own", "name": "a", "settings": login})

    found = refusals.find(declare.read(complete(given), policies.BUILT_IN, ()))

    assert [(ident.name, message in each) for ident in found for each in found[ident]] == [("own/a", True)] * bool(message)
