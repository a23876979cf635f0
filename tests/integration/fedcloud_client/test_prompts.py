"""Input from a terminal: hidden prompts, pasted text and Ctrl-C."""

import os
import select
import signal
import subprocess
import sys
import termios
import tty

import pytest

from testkit.local.fedcloud.user import COMMAND
from testkit.terminal import LOGIN, in_terminal
from testkit.waiting import wait_for

DB = {"user": "ada", "password": "old"}
PEM = "-----BEGIN TEST-----\n" + f"{'horse' * 12}\n" * 150 + "-----END TEST-----"  # more than a terminal's buffer

# A signal that arrives just before a read does not interrupt it. Here no SIGCONT does, because another thread receives it.
UNINTERRUPTED = """
import runpy, signal, threading
threading.Thread(target=threading.Event().wait, daemon=True).start()
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCONT])
runpy.run_module("egi_secrets_client", run_name="__main__")
"""


@pytest.fixture(autouse=True)
def secret(user):
    user.store("db", DB)


def at_a_terminal(user, arguments, *inputs, prompt=b": "):
    """Send an input at each prompt, and return the exit code and the output. No input may be left for the shell."""
    ours, theirs = os.openpty()
    command, shown = [sys.executable, "-c", LOGIN, *COMMAND, "secret", *arguments.split()], b""
    mode = termios.tcgetattr(theirs)
    with subprocess.Popen(command, stdin=theirs, env=user.variables) as process, os.fdopen(ours, "r+b", 0) as terminal:
        for number, text in enumerate(inputs):
            while shown.count(prompt) <= number:
                assert select.select([terminal], [], [], 60)[0], shown
                shown += terminal.read(1000)
            terminal.write(text.encode())
        process.wait(60)
        while select.select([terminal], [], [], 0)[0]:
            shown += terminal.read(1000)
        assert termios.tcgetattr(theirs) == mode
        tty.setcbreak(theirs, termios.TCSANOW)
        assert not select.select([theirs], [], [], 0)[0]
    os.close(theirs)
    return process.returncode, shown.decode()


def test_values_and_passphrases_are_not_echoed(user):
    code, shown = at_a_terminal(user, "put x --ask password --ask-passphrase", *["@horse \n"] * 2, *["staple\n"] * 2)
    assert (code, "horse" in shown, "staple" in shown) == (0, False, False), shown
    assert at_a_terminal(user, f"get x password --ask-passphrase -o {user.home}/out", "staple\r\n")[0] == 0
    assert (user.home / "out").read_text() == "@horse "


@pytest.mark.parametrize("inputs", [("horse\n", "hrose\n"), ("\n",), ("\x04",)])
def test_a_mistake_at_the_prompt_changes_nothing(user, inputs):
    assert (at_a_terminal(user, "patch db --ask password", *inputs)[0], user.stored("db")) == (1, DB)


@pytest.mark.parametrize(
    "inputs",
    [[PEM], ["a\nhorse"], ["a\n", "a\nhorse\n"], ["-----BEGIN TEST-----\n"], ["horse" * 1000 + "\n"]],
    ids=["PEM", "no final line break", "second prompt", "first line of PEM", "long line"],
)
def test_a_paste_that_would_be_truncated_is_refused(user, inputs):
    code, shown = at_a_terminal(user, "put db --ask key", *inputs)
    assert (code, "key=@FILE" in shown, "horse" in shown, user.stored("db")) == (1, True, False, DB), shown


@pytest.mark.parametrize(("length", "code"), [(10, 0), (5000, 1)])
def test_standard_input_from_a_terminal_is_stored_completely_or_refused(user, length, code):
    line = "x" * length + "\n"
    assert at_a_terminal(user, "put db key=- --force", f"{line}\x04", prompt=b"")[0] == code
    assert user.stored("db") == (DB if code else {"key": line})


def test_ctrl_c_ends_the_command_by_its_signal_so_that_a_shell_loop_stops(user):
    code, shown = at_a_terminal(user, "put db --ask key", "\x03")
    assert (code, "Traceback" in shown, user.stored("db")) == (-signal.SIGINT, False, DB)


def test_a_prompt_needs_a_terminal(user):
    command = [*COMMAND, "secret", "put", "db", "--ask", "password"]
    result = subprocess.run(
        command, input=b"a\na\n", env=user.variables, capture_output=True, start_new_session=True, check=False
    )
    assert (result.returncode, b"need a terminal" in result.stderr, user.stored("db")) == (1, True, DB)


@pytest.mark.parametrize(
    ("start", "resume"),
    [("-m egi_secrets_client", "fg"), ("-m egi_secrets_client", "bg; wait %1; fg"), ('-c "$UNINTERRUPTED"', "fg")],
    ids=["fg", "bg", "just before the read"],
)
def test_input_stays_hidden_after_ctrl_z(user, start, resume):
    variables = user.variables | {"PS1": "shell> ", "UNINTERRUPTED": UNINTERRUPTED}
    with in_terminal(["bash", "--norc", "-i"], variables) as terminal:
        for prompt, text in (
            ("shell> ", f"{sys.executable} {start} secret put db --ask key --force\n"),
            ("Value of key: ", "lost\x1a"),
            ("shell> ", f"{resume}\n"),
            ("Value of key: ", "horse\n"),
            ("Repeat it: ", "horse\n"),
        ):
            terminal.expect(prompt)
            wait_for(terminal.job_is_waiting, 60)  # an earlier Ctrl-Z would not test the blocked read
            terminal.type(text)
        terminal.expect("shell> ")
    assert ("horse" in terminal.shown, user.stored("db")) == (False, {"key": "horse"}), terminal.shown


@pytest.mark.parametrize(
    ("value", "redirection", "hint"),
    [("pw\n", "", True), ("pw", "", False), ("a\nb\n", "", False), ("pw\n", "|& cat", False)],
)
def test_the_line_break_of_echo_is_stored_with_a_hint_in_a_terminal(user, value, redirection, hint):
    line = f"printf '{value}' | {' '.join(COMMAND)} secret put db key=- --force {redirection}; echo finished"
    with in_terminal(["bash", "-c", line], user.variables) as terminal:
        terminal.expect("finished")
    assert ("line break" in terminal.shown, user.stored("db")) == (hint, {"key": value})


def test_put_asks_before_it_drops_keys_without_an_undo_copy(user):
    (user.home / "new.json").write_text('{"user": "ben"}')
    put = f"put db @{user.home}/new.json"

    code, shown = at_a_terminal(user, put, "\n", prompt=b"[y/N]")
    assert (code, "drops 'password', and cannot be undone" in shown, user.stored("db")) == (1, True, DB), shown
    assert (at_a_terminal(user, put, "y\n", prompt=b"[y/N]")[0], user.stored("db")) == (0, {"user": "ben"})

    user.store("db", DB)
    user.caches_login()
    assert (at_a_terminal(user, put), user.stored("db")) == ((0, ""), {"user": "ben"})
