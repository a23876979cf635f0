"""The parts of the Dynamic DNS for users that need no Django. The scenario `user-dns` tests the others."""

import base64
import ipaddress

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding

from roles.user_dns.files.user_dns import csr, rules
from roles.user_dns.files.user_dns.errors import RefusedError
from testkit.csr import request_for

HOST = "web.vm.example.net"


@pytest.mark.parametrize("name", ["a", "7", "web-1", "a--b", "x" * 63, "mail2", "www-test"])
def test_valid_host_names_are_accepted(name):
    assert rules.check_name(name, "vm.example.net", ["portal"]) is None


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        *[(each, "1 to 63") for each in ("", "-a", "a-", "a_b", "*", "web\n", " web", "w\u0435b", "\u212a")],
        ("Web", "Write web."),
        ("x" * 64, "at most 63 characters, but this one has 64"),
        ("myvm.vm.example.net", "no dots.* Write myvm.$"),
        *[(each, "a URL.* Write myvm.$") for each in ("https://myvm.vm.example.net/a", "http://MyVM:8080", "ssh://me@myvm")],
        *[(each, "an IP address") for each in ("192.0.2.7", "192.0.2.7/24", "2001:db8::7", "::1", "http://192.0.2.7:80/")],
        ("https://", "a URL.* such as myvm.$"),
        *[(each, "Write my-vm.$") for each in ("my vm", "My_VM", "my-vm-")],
        ("WWW", "^Names are in lower case. The name www is reserved. Choose another one.$"),
        ("www.myvm.org", "^A name has no dots.* The name www is reserved. Choose another one.$"),
        ("https://www.myvm.org", "^This is a URL.* The name www is reserved. Choose another one.$"),
        *[(each, "at its ends.$") for each in ("a*", "\u212a")],
        ("xn--wb-mlc", "internationalised names"),
        ("wpad", "is reserved"),
        ("portal", "is reserved"),
        *[(each, "looks like the reserved") for each in ("1ogin", "log-in", "rnail", "vvww", "p0rtal", "eg1")],
    ],
)
def test_invalid_host_names_are_refused(name, expected):
    with pytest.raises(RefusedError, match=expected):
        rules.check_name(name, "vm.example.net", ["portal"])


def test_a_name_must_be_short_enough_for_its_acme_challenge_record():
    with pytest.raises(RefusedError, match="at most 237"):
        rules.check_name("x" * 60, ".".join(["d" * 59] * 3), [])


def test_only_the_case_of_ascii_letters_is_ignored():
    assert rules.canonical("Web.VM.example.net.") == HOST
    assert rules.canonical("\u212aey.example.net") != "key.example.net"  # the Kelvin sign


@pytest.mark.parametrize(
    ("typed", "stored"), [(" 192.0.2.1", "192.0.2.1"), ("2001:DB8:0::1", "2001:db8::1"), ("::ffff:192.0.2.1", "192.0.2.1")]
)
def test_an_address_is_normalised(typed, stored):
    assert rules.address(typed) == stored


@pytest.mark.parametrize(
    "typed", ["", "192.0.2", "192.0.2.010", "3221225985", "fe80::1%eth0", "example.net", "192.0.2.1/24"]
)
def test_invalid_ip_addresses_are_refused(typed):
    with pytest.raises(RefusedError, match="Invalid IP address"):
        rules.address(typed)


@pytest.mark.parametrize(
    ("typed", "remedy"),
    [
        *[(each, "four numbers from 0 to 255") for each in ("192.0.2.999", "192.0.2.999:22")],
        ("192.0.2.7:22", "Write 192.0.2.7, without the port"),
        ("[2001:db8::7]:22", "Write 2001:db8::7, without the port"),
    ],
)
def test_the_error_for_an_invalid_address_says_what_to_write(typed, remedy):
    with pytest.raises(RefusedError, match=remedy):
        rules.address(typed)


@pytest.mark.parametrize("comment", ["a\0b", "two\nlines", "\x1b[2J", "x" * 256, "\ud800"])
def test_invalid_comments_are_refused(comment):
    with pytest.raises(RefusedError, match="one line"):
        rules.check_comment(comment)


@pytest.mark.parametrize("names", [(HOST,), ("", HOST.upper()), (HOST, HOST, f"*.{HOST}"), (f"*.{HOST}",)])
def test_a_csr_for_the_host_and_its_wildcard_is_accepted(names):
    request = request_for(*names).encode()
    assert csr.checked(request + request_for("other.example.net").encode(), HOST) == request


@pytest.mark.parametrize(
    "names",
    [
        ("",),
        ("other.vm.example.net", HOST),
        (HOST, HOST, "other.vm.example.net"),
        (HOST, "*.vm.example.net"),
        (HOST, f"www.{HOST}"),
        (HOST, x509.IPAddress(ipaddress.ip_address("192.0.2.1"))),
        (HOST, x509.UniformResourceIdentifier(HOST)),
    ],
)
def test_a_csr_with_other_names_is_refused(names):
    with pytest.raises(RefusedError, match="nothing else"):
        csr.checked(request_for(*names).encode(), HOST)


def test_a_modified_csr_is_refused():
    der = x509.load_pem_x509_csr(request_for(HOST.replace("web", "own")).encode()).public_bytes(Encoding.DER)
    body = base64.encodebytes(der.replace(b"own.", b"web."))
    with pytest.raises(RefusedError, match="signature"):
        csr.checked(b"-----BEGIN CERTIFICATE REQUEST-----\n" + body + b"-----END CERTIFICATE REQUEST-----\n", HOST)
