"""Text that another member of a VO has stored cannot control the reader's terminal."""

import pytest
from egi_secrets_client.store.folder import Folder

from testkit.awkward_texts import AWKWARD_TEXTS, FORGED, unprintable

HARMLESS = {"\t", "\u200b"}
SECRET = {text: text for text in AWKWARD_TEXTS.values()}


@pytest.fixture
def user(quick_user):
    quick_user.store("db", SECRET)
    return quick_user


def assert_harmless(shown):
    assert "\\x1b" in shown.lower() or "\\u001b" in shown or "\\e" in shown
    assert (unprintable(shown) - HARMLESS, f"\n{FORGED}" in shown) == (set(), False)


@pytest.mark.parametrize("output_format", ["text", "json", "yaml"])
def test_secret(user, output_format):
    assert_harmless(user.sees("get", "db", "-f", output_format))


def test_variables(user):
    user.store("db", AWKWARD_TEXTS)
    shown = user.sees("get", "db", "-f", "env")
    assert (unprintable(shown), "shown escaped" in shown) == (HARMLESS, True)


def test_characters_that_cannot_control_a_terminal_are_unchanged(user):
    text = "a\tb\u00a0c\u3000\u200c\U0001f469\u200d\U0001f4bb\ue000"
    user.store("db", {"k": text})
    assert user.sees("get", "db", "-f", "env") == f"SECRET_K='{text}'\n"
    assert text in user.sees("get", "db")


def test_pipes_and_single_values_are_unchanged(user):
    text = AWKWARD_TEXTS["clear-screen"]
    user.store("db", {"k": text})
    assert user.sees("get", "db", "k") == text
    assert all(text in user.runs("get", "db", "-f", name) for name in ("text", "env"))


@pytest.mark.parametrize("command", ["list", "usage"])
def test_paths(user, monkeypatch, command):
    """OpenBao refuses control characters in a new path, but migrated data can have them."""
    monkeypatch.setattr(Folder, "names", lambda *_: [*SECRET])
    monkeypatch.setattr(Folder, "find", lambda _, path: {"k": "v" * 30_000 * ("\x1b" in path)})
    assert_harmless(user.sees(command))


def test_keys_in_messages(user):
    user.caches_login()
    user.store("db", {text + end: "v" for text in SECRET for end in "/_"})
    messages = [user.sees(*line.split()) for line in ("secrets-for-vm db", "put db k=v")]
    user.runs("delete", "db")
    for shown in (*messages, user.sees("undo", "--list", "db")):
        assert_harmless(shown)
        assert "a" * 400 not in shown
