"""Corrections of fedcloudclient, with the published release and with others."""

from __future__ import annotations

import importlib
import importlib.util
import json
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from subprocess import CompletedProcess
from types import ModuleType
from typing import Any

import pytest

ROOT = Path(__file__).resolve().parents[3]
FILES = ROOT / "roles/fedcloud_client/files"
PREFIX = "import fedcloudclient_mend\nfedcloudclient_mend.install()\n"  # like the .pth file on a VM
LOOK = """
import runpy
runpy.run_module("fedcloudclient_mend", run_name="__main__")
"""
ENCRYPT = """
import json, sys
from fedcloudclient.secret import decrypt_data, encrypt_data
secrets = {"user": "ada@egi.eu", "password": "corréct horse"}
for stored in map(json.loads, sys.argv[1:]):
    decrypt_data("passphrase", stored)
    assert stored == secrets, stored
encrypt_data("passphrase", secrets)
# In a form, which the client sends to a locker, bytes become the same text.
print(json.dumps({name: value if isinstance(value, str) else value.decode() for name, value in secrets.items()}))
"""
SAVE = """
from fedcloudclient import auth
auth.agent.get_access_token = lambda *arguments, **options: "from the agent"
token = auth.OIDCToken()
assert token.multiple_token(None, "mine", None) == "from the agent"
"""
COMMAND = """
import sys
from fedcloudclient.cli import cli
sys.argv[0] = "fedcloud"
cli()
"""


@dataclass(frozen=True)
class Client:
    """The published client.

    Args:
        environment: the directory where it is installed, without the corrections.
        home: home directory of the user.
    """

    environment: Path
    home: Path

    def try_python(self, code: str, *arguments: str, corrected: bool = True, **variables: str) -> CompletedProcess[str]:
        """Run Python code that can import the client, with or without the corrections."""
        paths = {"PYTHONPATH": f"{self.environment}:{FILES}", "PYTHONPYCACHEPREFIX": f"{self.environment}/__pycache__"}
        return subprocess.run(
            [sys.executable, "-c", (PREFIX if corrected else "") + code, *arguments],
            env={"HOME": str(self.home), **paths, **variables},
            capture_output=True,
            text=True,
            check=False,
        )

    def python(self, code: str, *arguments: str, corrected: bool = True, **variables: str) -> str:
        """Run Python code that must succeed, and return its output."""
        done = self.try_python(code, *arguments, corrected=corrected, **variables)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout


@pytest.fixture(scope="session")
def environment() -> Path:
    place = ROOT / ".cache/fedcloudclient"  # uv installs only what is missing
    uv = Path(sys.executable).with_name("uv")
    options = ["--quiet", "--no-deps", "--require-hashes", f"--python={sys.executable}", f"--target={place}"]
    subprocess.run([uv, "pip", "install", *options, "--requirement", FILES / "requirements.txt"], check=True)
    return place


@pytest.fixture
def published(environment: Path, tmp_path: Path) -> Client:
    return Client(environment, tmp_path)


@pytest.fixture
def corrections(monkeypatch: pytest.MonkeyPatch) -> Iterator[ModuleType]:
    """The corrections without a client."""
    spec = importlib.util.spec_from_file_location("fedcloudclient_mend", FILES / "fedcloudclient_mend/__init__.py")
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    monkeypatch.setattr(sys, "meta_path", list(sys.meta_path))
    yield module


def named(name: str, **members: Any) -> ModuleType:
    module = ModuleType(name)
    module.__dict__.update(members)
    return module


# --- the published release ------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("vo", "variables", "words"),
    [
        ("vo.one", {}, "secrets-for-vm --login vo.one"),
        ("vo.one", {"FEDCLOUD_LOCKER_TOKEN": "a-locker"}, "A locker cannot open"),
        ("", {"VAULT_TOKEN": "a-token"}, "Give the name of a VO"),
    ],
)
@pytest.mark.long
def test_the_option_for_a_vo_never_uses_another_folder(
    published: Client, vo: str, variables: dict[str, str], words: str
) -> None:
    nowhere = {"FEDCLOUD_VAULT_ENDPOINT": "https://localhost:1", **variables}
    done = published.try_python(COMMAND, "secret", "put", "--vo", vo, "db", "k=v", corrected=True, **nowhere)
    assert (done.returncode, words in done.stderr) == (2, True), done.stderr


def test_published_release_has_each_corrected_error(published: Client) -> None:
    """If this fails after a change of the version, the new release has no such error: remove the correction."""
    done = published.try_python(LOOK, "--without-mends")
    assert json.loads(done.stdout)["faults"] == [
        "the user of an access token is not found",
        "an encrypted secret cannot be sent",
        "a binary secret cannot be written to a file",
        "tokens are saved in the user's configuration",
    ]
    assert done.returncode == 1


def test_corrected_release_has_no_errors(published: Client) -> None:
    assert json.loads(published.python(LOOK)) == {"version": "1.4.7", "faults": []}


def test_encryption_is_compatible(published: Client) -> None:
    old = published.python(ENCRYPT, corrected=False)
    new = published.python(ENCRYPT, old)
    assert "ada@egi.eu" not in old + new  # base64 can contain "ada" by chance, but never "@"
    published.python(ENCRYPT, new, corrected=False)


def test_tokens_from_the_environment_are_not_saved(published: Client) -> None:
    own = published.home / ".config/fedcloud/config.yaml"
    own.parent.mkdir(parents=True)
    published.python(
        SAVE,
        FEDCLOUD_LOCKER_TOKEN="s.locker",
        FEDCLOUD_VAULT_TOKEN="s.vault",
        FEDCLOUD_OIDC_ACCESS_TOKEN="eyJ",
        FEDCLOUD_VAULT_ENDPOINT="https://vault.test:8200",
    )
    assert own.read_text() == "oidc_agent_account: mine\n"

    own.write_text("mytoken: my own choice\nsite: SITE\n")
    published.python(SAVE, FEDCLOUD_SITE="OTHER")
    assert own.read_text() == "mytoken: my own choice\noidc_agent_account: mine\nsite: SITE\n", "saved settings are kept"


def test_errors_have_no_traceback(published: Client) -> None:
    wanted = ("secret", "get", "name", "--oidc-agent-account", "")  # no token at all
    assert "Traceback" in published.try_python(COMMAND, *wanted, corrected=False).stderr
    done = published.try_python(COMMAND, *wanted)
    assert done.returncode == 1
    assert done.stderr.startswith("Error: Can not access to the ACCESS_TOKEN")
    assert "Traceback" not in done.stderr


# --- other releases ----------------------------------------------------------------------


def test_correct_user_id_is_not_changed(corrections: ModuleType) -> None:
    class Token:
        user_id = "another"

        def get_user_id(self) -> str:
            return "right"

    corrections.fix_user_id(named("auth", OIDCToken=Token))
    assert Token().get_user_id() == "right"


def test_encrypted_text_is_not_changed(corrections: ModuleType) -> None:
    def encrypt(_key: str, secrets: dict[str, object]) -> None:
        secrets.update(name="encrypted", salt="c2FsdA==", count=1)

    helper = named("secret_helper", encrypt_data=encrypt)
    corrections.fix_encryption(helper)
    secrets: dict[str, object] = {"name": "clear"}
    helper.encrypt_data("passphrase", secrets)
    assert secrets == {"name": "encrypted", "salt": "c2FsdA==", "count": 1}


def test_encoding_of_text_files(corrections: ModuleType, tmp_path: Path) -> None:
    helper = named("secret_helper")
    corrections.fix_binary_files(helper)
    with helper.open(tmp_path / "file", "wt", encoding="utf-16") as file:
        file.write("é")
    assert (tmp_path / "file").read_bytes() == "é".encode("utf-16")


def test_release_without_saved_settings(corrections: ModuleType) -> None:
    auth = named("auth")
    corrections.fix_saved_settings(auth)
    assert not hasattr(auth, "save_config")


def test_release_without_the_function(
    corrections: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "fedcloudclient").mkdir()
    (tmp_path / "fedcloudclient/secret_helper.py").write_text("NEW = True\n")
    monkeypatch.syspath_prepend(str(tmp_path))
    corrections.install()
    helper = importlib.import_module("fedcloudclient.secret_helper")
    for name in ("fedcloudclient.secret_helper", "fedcloudclient"):
        monkeypatch.delitem(sys.modules, name)
    assert helper.NEW
    assert "fix_encryption does not work with this release" in capsys.readouterr().err


def test_other_modules_are_not_changed(corrections: ModuleType) -> None:
    corrections.install()
    corrections.install()
    assert sum(type(finder).__name__ == "FixingFinder" for finder in sys.meta_path) == 1
    assert corrections.FixingFinder.find_spec("json") is None
