"""Unchanged programs get their secrets from `run --no-prefix`, `--env-file` and `--file`."""

import base64
import http.server
import os
import signal
import ssl
import subprocess
import sys
import threading
from pathlib import Path

import dotenv
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from testkit.authority import Authority
from testkit.local.fedcloud.commands import environment_of_run
from testkit.local.fedcloud.traffic import watched_requests
from testkit.local.fedcloud.user import COMMAND
from testkit.local.fedcloud.values import EXAMPLES, TEXTS
from testkit.local.personas import MEMBER, VO
from testkit.local.servers import LOOPBACK
from testkit.manual import Page
from testkit.stand_ins.sshd import ACCOUNT, sshd
from testkit.system_programs import need, need_user_namespaces
from testkit.tls_services import context_of, serving
from testkit.waiting import wait_for

VALUE = "Tr0ub4dor-in-memory"
WAITS = ("sh", "-c", 'trap "cat $KEY; exit" INT TERM; echo "$KEY"; while :; do sleep 0.1; done')


def test_a_stored_env_file_gives_the_program_its_own_variables(user):
    user.runs("put", "app/env", "-", stdin=b"DB_PASSWORD='a b'\nhttp_user=ada\nVAULT_TOKEN=of-the-app\n")

    seen = environment_of_run(user, "--no-prefix", "app/env", DB_PASSWORD="inherited")

    new = {name: value for name, value in seen.items() if name not in user.variables}
    assert new == {"DB_PASSWORD": "a b", "http_user": "ada", "VAULT_TOKEN": "of-the-app"}


def test_the_env_file_of_the_manual_mixes_personal_secrets_with_those_of_a_vo(user):
    user.store("app/db", {"password": "secret://app/other:not-resolved"})
    user.store_in_vo("ci/api", {"key": "shared", "LD_PRELOAD": "theirs"})
    user.caches_login(VO, [MEMBER])
    (user.home / "app.env").write_text(Page("docs/client-guide.md").block("API_KEY="))
    (user.home / "local.env").write_text("LOG=local\r\nVAULT_ADDR=https://localhost:1\r\nCERT=secrets/a.pem\r\n")

    seen = environment_of_run(user, "--env-file", "app.env", "--env-file", "local.env", API_KEY="inherited", LANG="C.UTF-8")

    own = {"LOG": "local", "VAULT_ADDR": "https://localhost:1", "CERT": "secrets/a.pem", "LANG": "C.UTF-8"}
    password = "secret://app/other:not-resolved"
    own["DATABASE_URL"] = f"postgres://app:{password}@localhost/shop"
    assert seen == user.variables | own | {"DB_PASSWORD": password, "API_KEY": "shared"}


def test_a_personal_reference_stays_personal_with_the_option_vo(quick_user, started):
    quick_user.store("both", {"k": "mine"})
    quick_user.store_in_vo("both", {"k": "shared"})
    quick_user.caches_login(VO, [MEMBER])
    Path("app.env").write_text("A=secret://both:k\nB=secret://both:k")

    with quick_user.audited() as requests:
        quick_user.runs("run", "--vo", VO, "C=both:k", "--env-file", "app.env", "--", "true")

    assert started == [{"A": "mine", "B": "mine", "C": "shared"}]
    assert len([path for _, path in requests if path.endswith("/both")]) == 2


@pytest.mark.parametrize(
    ("line", "options", "advice"),
    [
        *(
            (f"A={text}", "", "line 2, key A: A reference must be the whole value")
            for text in (
                "secrets://x:k",
                "secret:/x:k",
                "secret//x:k",
                "secret:x:k",
                "Secret://x:k",
                "secret://x",
                "secret://x:",
                "vo://x:k",
                "vo://../users/x:k",
                f"vos://{VO}/x:k",
                "postgres://ada:secret://x:k@db",
            )
        ),
        ("A=secret:///x:k", "", "empty part"),
        ("A=secret://../other/x:k", "", "`..`"),
        (f"A=vo://{VO}/a/../x:k", "", "`..`"),
        ("A=secret://none:k", "", "no such secret"),
        ("A=secret://x:none", "", "none not found"),
        (f"A=vo://{VO}/x:k\nB=vo://other/x:k", "", "only one VO"),
        (f"A=vo://{VO}/x:k", "--vo other", "only one VO"),
        ("SECRET_K=plain", "x", "Both a secret and the file"),
        ("A=secret://x:k", "A=x:other", "Both a secret and the file"),
        ("A=1", "--env-file=", "is empty"),
        ("A=1", "--env-file none.env", "cannot be read"),
        ("A=1", "x -b", "Omit -b"),
        ("A=1", "x --no-prefix", "'api key' of x is not a valid name"),
    ],
)
def test_the_program_does_not_start_after_a_mistake(quick_user, started, line, options, advice):
    quick_user.store("x", {"k": VALUE, "api key": VALUE, "other": "value"})
    Path("app.env").write_text(f"# comment\n{line}\n")

    result = quick_user.tries("run", "--env-file", "app.env", *options.split(), "--", "true")

    assert (result.code > 0, advice in result.stderr, VALUE in result.stderr, started) == (True, True, False, []), result


def test_references_do_not_mix_two_users(quick_user, started):
    quick_user.store("x", {"k": "v"})
    quick_user.store_in_vo("x", {"k": "v"})
    access_token, quick_user.subject = quick_user.variables["OIDC_ACCESS_TOKEN"], "other@egi.eu"
    quick_user.caches_login(VO, [MEMBER])
    Path("app.env").write_text(f"A=secret://x:k\nB=vo://{VO}/x:k")

    result = quick_user.tries("run", "--env-file", "app.env", "--", "true", OIDC_ACCESS_TOKEN=access_token)

    assert (result.code, "two users" in result.stderr, started) == (1, True, []), result.stderr


@pytest.mark.parametrize("command", ["run --no-prefix {} -- true", "get {} --no-prefix -f env"])
@pytest.mark.parametrize("place", [f"names --vo {VO}", f"../../vos/{VO}/names", "names --locker-token {}"])
def test_another_writer_cannot_choose_the_name_of_a_variable(quick_user, started, command, place):
    quick_user.store_in_vo("names", {"LD_PRELOAD": "theirs"})
    quick_user.caches_login(VO, [MEMBER])
    locker = quick_user.locker()
    quick_user.runs("put", "names", "LD_PRELOAD=theirs", **locker)

    result = quick_user.tries(*command.format(place.format(*locker.values())).split())

    assert (result.code, "only in your personal folder" in result.stderr, result.out, started) == (2, True, b"", [])


@EXAMPLES
@given(text=TEXTS.filter(lambda text: "\0" not in text) | st.text("'\"\\\r\n #:$`!a="))
@example(text='it\'s\r\n"a"\r')
@example(text="it's ${export}\r")
def test_variables_without_a_prefix_survive_a_round_trip(quick_user, text):
    secret = {"export": text, "averylongnamewithoutanyseparator": "", "Z": "it's"}
    quick_user.store("x", secret)

    quick_user.runs("get", "x", "-f", "env", "--no-prefix", "-o", "x.env")
    result = quick_user.tries("put", "y", "@x.env", "--force")

    assert (result.stderr, quick_user.stored("y")) == ("", secret)
    assert subprocess.check_output(["/bin/sh", "-c", '. ./x.env; printf %s "$export"']) == text.encode()


def test_python_dotenv_reads_the_variables(user):
    secret = {"A": "it's", "B": 'it\'s "a" #b\nc', "C": 'pa$$ "w" \\o`r!d', "D": ""}
    user.store("x", secret)
    user.runs("get", "x", "-f", "env", "--no-prefix", "-o", ".env")

    assert dotenv.dotenv_values(user.home / ".env") == secret


@pytest.mark.parametrize(("uses", "at_once"), [(0, 10), (50, 1)])
def test_secrets_are_read_at_the_same_time_unless_the_token_has_limited_uses(quick_user, started, uses, at_once):
    locker, names = quick_user.locker("--num-uses", str(uses)), [f"n{number}" for number in range(10)]
    for name in names:
        quick_user.store(name, {name: name})
        quick_user.runs("put", name, f"{name}={name}", **locker)
    together = threading.Barrier(at_once, timeout=60)

    with watched_requests(lambda line: line[-2:] in names and together.wait()) as seen:
        quick_user.runs("run", *names, "--", "true", **(locker if uses else {}))

    assert (max(number for _, number in seen), started) == (at_once, [{f"SECRET_{n.upper()}": n for n in names}])


def test_ssh_logs_in_with_a_key_in_memory(user):
    with sshd() as server:
        user.runs("put", "app/ssh", f"key=@{server.directory}/client")
        options = f"-F none -p {server.port} -o BatchMode=yes -o IdentitiesOnly=yes -o StrictHostKeyChecking=accept-new"
        script = f'ssh -i "$KEY" {options} -o UserKnownHostsFile=known_hosts -s {ACCOUNT.pw_name}@{LOOPBACK} sftp'

        user.runs("run", "--file", "KEY=app/ssh:key", "--", "sh", "-c", script)

        assert "Permission denied" in user.tries("run", "app/ssh", "--", "sh", "-c", script, KEY=os.devnull).stderr


def test_curl_presents_a_certificate_in_memory(user):
    class Greeting(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("X-Client", self.connection.getpeercert()["subject"][0][0][1])
            self.end_headers()

    need("curl")
    authority = Authority(user.home)
    certificate, key = authority.issue("ada.test")
    user.runs("put", "app/tls", f"cert=@{certificate}", f"key=@{key}")
    key.unlink()
    context = context_of(authority, "localhost")
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations(authority.ca_file)
    server = http.server.HTTPServer((LOOPBACK, 0), Greeting)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    port = server.server_port
    script = f'curl -sSi --cacert ca.crt --cert "$CERT" --key "$KEY" --resolve localhost:{port}:{LOOPBACK} https://localhost:{port}'

    with serving(server):
        response = user.runs("run", "--file", "CERT=app/tls:cert", "--file", "KEY=app/tls:key", "--", "sh", "-c", script)

    assert "X-Client: ada.test" in response


def test_files_have_the_exact_bytes(user):
    data = bytes(range(256)) * 1000
    user.store("x", {"binary": base64.b64encode(data).decode(), "text": "é\0\r\n"})
    twice = ("sh", "-c", 'cat "$F" "$F"; exit 42')

    binary = user.tries("run", "-b", "--file", "F=x:binary", "--", *twice)
    assert (binary.code, binary.out) == (42, data * 2)
    assert user.tries("run", "--file", "F=x:text", "--", *twice).out == "é\0\r\n".encode() * 2
    assert "is not base64" in user.tries("run", "-b", "--file", "F=x:text", "--", *twice).stderr


def test_one_file_is_decoded_and_another_is_not(user):
    user.store("x", {"k": "abcd1234"})
    result = user.tries("run", "--decoded-file", "A=x:k", "--file", "B=x:k", "--", "sh", "-c", 'cat "$A" "$B"')
    assert result.out == base64.b64decode("abcd1234") + b"abcd1234"


WAITS_FOR_ALL = """\
import os, signal, sys
if os.fork() == 0:
    os._exit(0)
os.wait()
try:
    os.waitpid(-1, os.WNOHANG)
except ChildProcessError:
    signal.signal(signal.SIGUSR1, lambda *_: sys.exit(42))
    print(open(os.environ["KEY"]).read(), "OIDC_ACCESS_TOKEN" in open("/proc/1/environ").read(), flush=True)
    sys.stdin.read()
"""


@pytest.mark.parametrize(("stop", "code"), [(signal.SIGUSR1, 42), (signal.SIGTERM, 128 + signal.SIGTERM)])
def test_as_the_entry_point_of_a_container_the_command_has_no_extra_child_and_gets_signals(user, stop, code):
    own_processes = ("--pid", "--mount-proc", "--kill-child")
    need_user_namespaces(*own_processes)
    user.store("x", {"k": VALUE})
    container = [need("unshare"), "--map-root-user", *own_processes]
    command = [*container, *COMMAND, "secret", "run", "--file", "KEY=x:k", "--", sys.executable, "-c", WAITS_FOR_ALL]
    with subprocess.Popen(command, env=user.variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout.readline() == f"{VALUE} False\n"
            os.kill(int(Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text()), stop)
            assert process.wait(60) == code
        finally:
            process.kill()


@pytest.mark.parametrize("stop", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_a_file_is_private_and_only_in_memory_and_ends_with_the_command(user, stop):
    user.store("x", {"k": VALUE})
    places = {name: str(user.home) for name in ("TMPDIR", "XDG_RUNTIME_DIR")}
    with user.start("run", "--file", "KEY=x:k", "--", *WAITS, FEDCLOUD_LOG_LEVEL="debug", **places) as process:
        try:
            file = Path(process.stdout.readline().decode().strip())
            holder, command = file.parents[1], Path(f"/proc/{process.pid}")
            assert (file.read_text(), file.stat().st_mode & 0o777) == (VALUE, 0o600)
            assert str(file.readlink()).startswith("/memfd:")
            assert (command / "comm").read_text() == "sh\n", "the command has replaced the client"
            assert holder.name not in (command / f"task/{process.pid}/children").read_text().split()
            visible = [each / name for each in (holder, command) for name in ("cmdline", "environ")]
            audit = user.service.server.cluster.directory / "logs/audit.log"
            for each in [*visible, audit, *filter(Path.is_file, user.home.rglob("*"))]:
                assert VALUE.encode() not in each.read_bytes()
                assert user.variables["OIDC_ACCESS_TOKEN"].encode() not in each.read_bytes()
            if stop == signal.SIGTERM:  # systemd sends it to all processes of a service
                os.kill(int(holder.name), stop)
            process.send_signal(stop)
            assert process.communicate(timeout=60)[0] == (b"" if stop == signal.SIGKILL else VALUE.encode())
        finally:
            process.kill()
    wait_for(lambda: not os.access(file, os.F_OK), 60)


@pytest.mark.parametrize("lack", ["sys.platform = 'darwin'", "ctypes.CDLL = lambda *_, **__: None"])
def test_without_files_in_memory_the_command_is_refused_before_any_request(user, lack):
    (user.home / "sitecustomize.py").write_text(f"import ctypes, sys, urllib.request\n{lack}\n")
    with user.audited() as requests:
        result = user.tries("run", "--file", "K=x:k", "--", "true", PYTHONPATH=f"{user.home}:{user.variables['PYTHONPATH']}")
    assert (result.code, "needs files in memory" in result.stderr, requests) == (1, True, []), result.stderr


def test_a_file_works_with_closed_standard_input(user):
    user.store("x", {"k": VALUE})
    script = f"""exec {sys.executable} -m egi_secrets_client secret run --file K=x:k -- sh -c 'cat "$K"' <&-"""
    assert subprocess.check_output(["/bin/sh", "-c", script], env=user.variables).decode() == VALUE
