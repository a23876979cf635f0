"""Chains of certificates as `openssl req` makes them, with the options that some client refuses or only seems to refuse."""

import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path

from testkit.system_programs import need

NAMES = ("n1.bao.test", "vault.bao.test")
RSA, RSA_PSS = "-newkey rsa:2048", "-newkey rsa-pss -pkeyopt rsa_keygen_bits:2048"
PSS_SIGNATURE = "-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:"
_CA = {"basicConstraints": "critical,CA:TRUE", "keyUsage": "critical,keyCertSign"}
_NODE = {"subjectAltName": ",".join(f"DNS:{name}" for name in NAMES)}


@dataclass(frozen=True)
class Chain:
    """A root, an intermediate CA and a node. Each has options of `openssl req`, and extensions in the form `name=value`.

    `refusal` is a part of the message for a chain that is refused. `starts`: the server starts with it.
    """

    root: str = ""
    middle: str = ""
    node: str = ""
    refusal: str = ""
    starts: bool = True

    def write(self, directory: Path) -> tuple[Path, Path, Path]:
        """Return the files of the node's certificate with the intermediate one, of its key, and of the CA."""
        directory.mkdir(exist_ok=True)
        _issue(directory, "root", self.root, _CA)
        _issue(directory, "middle", f"-CA root.crt -CAkey root.key {self.middle}", _CA)
        _issue(directory, "node", f"-CA middle.crt -CAkey middle.key {self.node}", _NODE)
        (directory / "chain.crt").write_text((directory / "node.crt").read_text() + (directory / "middle.crt").read_text())
        return directory / "chain.crt", directory / "node.key", directory / "root.crt"


def _issue(directory: Path, name: str, settings: str, usual: dict[str, str]) -> None:
    words = shlex.split(settings)
    extensions = usual | dict(word.split("=", 1) for word in words if "=" in word)
    lines = "".join(f"{key}={value}\n" for key, value in extensions.items())
    (directory / "openssl.cnf").write_text(f"[extensions]\n{lines}[organisation]\nO=test\n")
    key = "" if "-newkey" in words else "-newkey ec -pkeyopt ec_paramgen_curve:P-256"
    command = f"req -x509 -config openssl.cnf -extensions extensions -days 90 -noenc -subj /O=test/CN={name} {key}"
    options = [
        *command.split(),
        "-keyout",
        f"{name}.key",
        "-out",
        f"{name}.crt",
        *(word for word in words if "=" not in word),
    ]
    result = subprocess.run([need("openssl"), *options], cwd=directory, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr


CHAINS = {
    "usual": Chain(),
    "serial 0": Chain("-set_serial 0", "-set_serial 0", "-set_serial 0"),
    "PSS signature": Chain(middle=RSA, node=f"{PSS_SIGNATURE}digest"),
    "PSS key of the node": Chain(node=RSA_PSS, refusal="has the type RSA-PSS", starts=False),
    "PSS key of the intermediate": Chain(middle=RSA_PSS, refusal="type RSA-PSS in 'CN=middle"),
    "PSS key of the root": Chain(root=RSA_PSS, refusal="type RSA-PSS in 'CN=root"),
    "negative serial of the node": Chain(node="-set_serial -5", refusal="negative serial number in 'CN=node", starts=False),
    "negative serial of the intermediate": Chain(middle="-set_serial -5", refusal="negative serial number in 'CN=middle"),
    "negative serial of the root": Chain(root="-set_serial -5", refusal="negative serial number in 'CN=root"),
    "pathlen 0": Chain(root="basicConstraints=critical,CA:TRUE,pathlen:0", refusal="`pathlen` of a CA"),
    "pathlen 1": Chain(root="basicConstraints=critical,CA:TRUE,pathlen:1"),
    "permitted names": Chain(root="nameConstraints=critical,permitted;DNS:bao.test"),
    "other permitted names": Chain(root="nameConstraints=critical,permitted;DNS:other.test", refusal="name constraints"),
    "excluded name": Chain(middle=f"nameConstraints=critical,excluded;DNS:{NAMES[1]}", refusal="name constraints"),
    "dirName": Chain(middle="nameConstraints=permitted;dirName:organisation"),
    "critical dirName": Chain(middle="nameConstraints=critical,permitted;dirName:organisation", refusal="dirName"),
    "intermediate for clients": Chain(middle="extendedKeyUsage=clientAuth", refusal="must list serverAuth"),
    "any usage": Chain(node="extendedKeyUsage=anyExtendedKeyUsage", refusal="must list serverAuth"),
    "critical Netscape type": Chain(node="nsCertType=critical,server", refusal="unknown critical extension"),
    "critical Netscape type of the root": Chain(root="nsCertType=critical,sslCA", refusal="unknown critical extension"),
    "critical policy mappings": Chain(middle="policyMappings=critical,1.2.3.4:1.2.3.5"),
    "final dot": Chain(node=f"subjectAltName=DNS:{NAMES[0]}.,DNS:{NAMES[1]}.", refusal="without a final dot"),
    "wildcard": Chain(node="subjectAltName=DNS:*.bao.test"),
    "root with RSA 1024": Chain(root="-newkey rsa:1024", refusal="2048 bits or more"),
    "other key identifier": Chain(node="authorityKeyIdentifier=DER:30:04:80:02:01:02", refusal="does not match its CA"),
    "root with Ed25519": Chain(root="-newkey ed25519"),
    "root with Ed448": Chain(root="-newkey ed448", refusal="a key that is not P-256"),
    "root with Brainpool": Chain(root="-newkey ec -pkeyopt ec_paramgen_curve:brainpoolP256r1", refusal="not P-256"),
    "SHA-224": Chain(node="-sha224", refusal="the hash sha224"),
    "PSS signature with a long salt": Chain(middle=RSA, node=f"{PSS_SIGNATURE}max", refusal="salt"),
}
