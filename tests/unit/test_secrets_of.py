"""The filter secrets_of in a real Ansible run, with and without the ansible-vault password."""

import subprocess
import sys
from pathlib import Path

from ansible.parsing.vault import VaultLib, VaultSecret

from testkit.paths import ROOT


def read(directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    (directory / "clear").write_text("first\n")
    (directory / "encrypted").write_bytes(VaultLib().encrypt("second\n", VaultSecret(b"password")))
    values = f"(['clear', 'missing', 'encrypted'] | egi.secrets.secrets_of('{directory}/%s')).values() | join('/')"
    values += " | upper"  # Ansible hides a decrypted value in its output
    command = [str(Path(sys.executable).with_name("ansible")), "localhost", "-m", "debug", "-a", f"msg={{{{ {values} }}}}"]
    return subprocess.run(
        [*command, *arguments], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )


def test_encrypted_files_are_decrypted(tmp_path: Path) -> None:
    (tmp_path / "password").write_text("password")
    assert "FIRST//SECOND" in read(tmp_path, "--vault-password-file", str(tmp_path / "password")).stdout


def test_without_the_password_the_ciphertext_is_not_mistaken_for_the_secret(tmp_path: Path) -> None:
    run = read(tmp_path)
    assert run.returncode != 0
    assert "decrypt" in run.stdout + run.stderr
