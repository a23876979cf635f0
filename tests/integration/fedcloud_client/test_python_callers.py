"""Python programs that import EGI's fedcloudclient in the environment of our client."""

import base64
import hashlib
import json
import subprocess
import sys

import pytest

from testkit.local.fedcloud.user import PACKAGE, mytoken_server, published

pytestmark = pytest.mark.long

PROGRAM = """
from fedcloudclient.cli import cli
from fedcloudclient.secret_helper import encrypt_data
from fedcloudclient.vault_auth import VaultToken
assert "token" in cli.commands
token, values = VaultToken(), {"k": "v"}
token.get_token_from_mytoken("my-token")
encrypt_data("phrase", values)
token.vault_command("put", "app", values)
"""


@pytest.fixture
def python(user):
    """Runs a Python that reads our .pth files, as it does after an installation."""
    (user.home / "sitecustomize.py").write_text(f"import site; site.addsitedir({str(PACKAGE)!r})")
    variables = user.variables | {
        "PYTHONPATH": f"{user.home}:{published()}",
        "FEDCLOUD_VAULT_ENDPOINT": user.variables["VAULT_ADDR"],
        "FEDCLOUD_OIDC_ACCESS_TOKEN": user.variables["OIDC_ACCESS_TOKEN"],
        "REQUESTS_CA_BUNDLE": user.variables["SSL_CERT_FILE"],
    }

    def run(*arguments, code=0, quiet=False, **more):
        command = [sys.executable, *arguments]
        result = subprocess.run(command, cwd=user.home, env=variables | more, capture_output=True, text=True, check=False)
        assert result.returncode == code, result.stderr
        assert not (quiet and result.stderr)
        return result.stdout

    return run


def test_a_program_stores_an_encrypted_secret_with_a_mytoken_and_no_token_is_saved(user, python):
    (user.home / "fedcloud_job.py").write_text(PROGRAM)
    with mytoken_server({"access_token": user.variables["OIDC_ACCESS_TOKEN"]}) as url:
        python("fedcloud_job.py", FEDCLOUD_MYTOKEN_SERVER=url)

    assert not (user.home / ".config/fedcloud/config.yaml").exists()
    assert python("-m", "fedcloudclient.cli", "secret", "get", "app", "k", "-d", "phrase") == "v"


def test_the_self_test_fails_only_without_our_patches(python):
    assert json.loads(python("-m", "fedcloudclient_mend", quiet=True)) == {"version": "1.4.7", "faults": []}
    assert len(json.loads(python("-m", "fedcloudclient_mend", "--without-mends", code=1))["faults"]) == 4


def test_a_derived_key_is_in_the_alphabet_that_fernet_decodes(python):
    program = "from fedcloudclient.secret_helper import generate_derived_key as key; print(key(b'salt', 'phrase').decode())"
    key = hashlib.pbkdf2_hmac("sha256", b"phrase", b"salt", 390_000)
    assert base64.b64encode(key) != base64.urlsafe_b64encode(key)
    assert python("-c", program).strip() == base64.urlsafe_b64encode(key).decode()


def test_unrelated_python_programs_load_only_the_import_hook(python):
    loaded = python("-c", "import sys; print(*sys.modules)").split()
    assert [name for name in loaded if name.startswith(("fedcloud", "egi_"))] == ["fedcloudclient_mend"]
