# Never imported: program.py reads this file, and it goes into the user data. After a change, run `python .ci/embed.py`.
# It must run with Python 3.6, and stay short: each byte is one less for the user's own user data.
# ruff: noqa: D103, E401, I001, PLR2004
"""Open the secrets for this VM, each once. Write each value to the file /etc/egi-secrets/<secret>/<key>.

egi-secrets.service runs this program. `open-secrets -` reads new tokens from standard input.
"""

from __future__ import annotations

import atexit, email.utils, http.client, json, os, pathlib, queue, random, re, shlex, shutil, ssl, sys, threading, time
import urllib.parse, urllib.request
from typing import Any, NoReturn

FOLDER = pathlib.Path("/etc/egi-secrets")
TOKENS = pathlib.Path("/etc/egi-secrets.tokens")
try:
    SETTINGS = json.loads(pathlib.Path("/etc/egi-secrets.json").read_text())
except PermissionError:
    sys.exit("Run this as root")
PATHS = SETTINGS["secrets"]
ADDRESSES = [SETTINGS["service"]] + SETTINGS["nodes"]  # the last working address is first
# A node must have a certificate for the name of the service.
URL, WRAP = urllib.parse.urlsplit(SETTINGS["service"]), ssl.SSLContext.wrap_socket
ssl.SSLContext.wrap_socket = lambda context, sock, **_: WRAP(context, sock, server_hostname=URL.hostname)  # type: ignore[method-assign]
TLS = ssl.create_default_context(cadata=SETTINGS["ca"])
REDIRECTS = urllib.request.HTTPRedirectHandler()
# A standby also redirects a request that it has forwarded.
REDIRECTS.redirect_request = lambda *_: None  # type: ignore[method-assign]
OPEN = urllib.request.build_opener(urllib.request.HTTPSHandler(context=TLS), REDIRECTS).open
# Python would speak plain HTTP to such a proxy, and send its password unencrypted.
if re.match("(?i)socks.*://|https://.*@", urllib.request.getproxies().get("https", "")):
    if not urllib.request.proxy_bypass(URL.netloc):
        sys.exit("<2>https_proxy must begin with http://")
    os.environ["no_proxy"] = "*"  # also for the nodes


def fail(name: str, problem: str) -> NoReturn:
    secret = PATHS[name] if name == ".env" else shlex.quote(name + "=" + PATHS[name])
    command = f"secrets-for-vm --tokens {secret} | ssh THIS-VM sudo /usr/local/sbin/open-secrets -"
    sys.exit(f"<2>{PATHS[name]}: {problem}. Give this VM a new token: {command}")


def ping(address: str, results: queue.Queue[tuple[str, Any]]) -> None:
    """Send a request without a token, which only the active node can refuse."""
    try:
        OPEN(address + "/v1/sys/step-down", timeout=15).close()
        results.put((address, None))
    except (OSError, ValueError, http.client.HTTPException) as error:
        results.put((address, None if 400 <= getattr(error, "code", 0) < 500 else error))


def choose_address() -> None:
    """Move a working address to the front. Ping the last working one first, then all each second."""
    results: queue.Queue[tuple[str, Any]] = queue.Queue()
    problems = dict.fromkeys(ADDRESSES, "no response")
    for asked, seconds in [(ADDRESSES[:1], 0.5)] + [(ADDRESSES, 1)] * 15:
        for address in asked:
            threading.Thread(target=ping, args=(address, results), daemon=True).start()
        end = time.monotonic() + seconds
        while True:
            try:
                address, problem = results.get(timeout=max(0, end - time.monotonic()))
            except queue.Empty:
                break
            if problem is None:
                ADDRESSES.sort(key=lambda each: each != address)
                return
            problems[address] = problem
    raise OSError("; ".join("{}: {}".format(*each) for each in problems.items()))


def ask(operation: str, headers: dict[str, str], body: dict[str, str]) -> Any:  # noqa: ANN401 - JSON
    """Send a request once. Return the data of the response."""
    request = urllib.request.Request(ADDRESSES[0] + "/v1/sys/wrapping/" + operation, json.dumps(body).encode(), headers)  # noqa: S310 - the service
    with OPEN(request, timeout=30 if operation == "unwrap" else 5) as response:
        return json.load(response, parse_int=str.encode, parse_float=str.encode)["data"]


def fetch(name: str, secret: dict[str, str], unwrap: bool) -> Any:  # noqa: ANN401 - JSON
    """Check a token, and with `unwrap` return its values. Wait until the service responds.

    An unwrap without a response may have used up the token. So each one follows a lookup, which shows that it has not.
    """
    pause, lost = 1.0, False
    while True:
        sent = False
        try:
            if SETTINGS["nodes"]:
                choose_address()
            path = ask("lookup", {}, {"token": secret["token"]})["creation_path"]
            if path != secret.get("path", PATHS[name]):
                fail(name, "the token is for another secret, " + path)
            sent = unwrap
            return ask("unwrap", {"X-Vault-Token": secret["token"]}, {}) if unwrap else None
        except (OSError, ValueError, http.client.HTTPException) as error:
            code = getattr(error, "code", 0)
            if code == 400:
                if lost:
                    forget(name)
                    fail(name, "the response was lost, and the token is spent. Change the secret, unless the "
                               "operators confirm that this VM opened it")  # fmt: skip
                now = time.strftime("%Y-%m-%dT%H:%M:%SZ", email.utils.parsedate(error.headers["Date"]))  # type: ignore[arg-type,union-attr]
                if now > secret["until"]:
                    fail(name, "the token was not used in time, and expired at " + secret["until"])
                fail(name, "SOMEBODY ELSE HAS OPENED THIS SECRET. Change it at once")
            if sent:  # a URLError without a code comes before the request
                lost |= code not in (429, 503) if code else not isinstance(error, urllib.error.URLError)
            pause *= random.uniform(0.5, 1.5)  # noqa: S311 - jitter
            print("<4>{}: {}. Next attempt in {:.0f} s".format(SETTINGS["service"], error, pause), flush=True)
        time.sleep(pause)
        pause = min(2 * pause, 40)


def as_json(value: object) -> str:
    """Return a value as JSON. Numbers are bytes here, so that 1.10 stays 1.10."""
    if isinstance(value, list):
        return "[" + ", ".join(map(as_json, value)) + "]"
    if isinstance(value, dict):
        return "{" + ", ".join(json.dumps(key) + ": " + as_json(each) for key, each in value.items()) + "}"
    return value.decode() if isinstance(value, bytes) else json.dumps(value)


def files_of(name: str, values: dict[str, object]) -> dict[str, bytes]:
    """Return the content of each file. Fail if a value would be lost, or systemd would refuse it."""
    others = [file for each in PATHS if each != name and SETTINGS["services"] for file in (FOLDER / each).glob("*")]
    taken = {file.parent.name + "_" + file.name for file in others}
    size = sum(map(len, taken)) + sum(file.stat().st_size for file in others)
    files = {}
    for key, value in values.items():
        file, content = key.replace("/", "_"), (value if isinstance(value, str) else as_json(value)).encode()
        credential = name + "_" + file
        size += len(credential) + len(content)
        if file in ("", ".", "..") or "\0" in file or len(file.encode()) > 255 or file in files:
            fail(name, f"the key {key!a} cannot be a unique file name. Rename it")
        if SETTINGS["services"] and (credential in taken or not re.fullmatch("[ -9;-~]{1,255}", credential)):
            fail(name, f"the key {key!a} cannot be a unique systemd credential name. Rename it")
        if SETTINGS["services"] and size > 1 << 20:
            fail(name, f"with the key {key!a}, the secrets exceed systemd's 1 MiB")
        files[file] = content
    return files


def store(name: str, files: dict[str, bytes]) -> None:
    new = FOLDER / ".new"
    shutil.rmtree(str(new), ignore_errors=True)
    new.mkdir(parents=True)
    for file, content in files.items():
        with open(bytes(new) + b"/" + file.encode(), "wb") as written:  # noqa: PTH123 - UTF-8 in every locale
            written.write(content)
    shutil.rmtree(str(FOLDER / name), ignore_errors=True)
    new.rename(FOLDER / name)
    os.sync()


def forget(name: str) -> None:
    """Drop a token that is spent. Otherwise, the next start would report a theft."""
    waiting.pop(name, None)
    if waiting:
        with TOKENS.open("r+") as file:  # in place, which works on a full disk too
            file.write(json.dumps(waiting))
            file.truncate()
    elif TOKENS.exists():
        TOKENS.unlink()


def canonical(url: str) -> str:
    """EGI's service has two names."""
    return re.sub("secrets.egi.eu(:443)?$", "vault.services.fedcloud.eu:8200", url.lower())


def given_tokens() -> Any:  # noqa: ANN401 - JSON
    try:
        given = json.loads(sys.stdin.buffer.read() or sys.exit("No tokens on standard input"))
        if all(re.fullmatch("[!-~]+", each["token"]) and each["until"] > "" for each in given.values()):
            for each in given.values():
                if canonical(each["service"]) not in map(canonical, ADDRESSES):
                    sys.exit("The tokens are not from " + SETTINGS["service"])
            return given
    except (ValueError, TypeError, KeyError, AttributeError):
        pass
    sys.exit("Standard input is not the output of `secrets-for-vm --tokens`")


@atexit.register
def name_credentials() -> None:
    """Before version 251, systemd loads no directory as credentials. Give it a line for each file."""
    for unit in pathlib.Path("/etc/systemd/system").glob("*.d/egi-secrets.conf"):
        if os.popen("systemctl --version").read().split()[1] < "251":  # noqa: S605
            text = unit.read_text().partition("LoadCredential=")[0]
            for name in set(PATHS) - {".env"}:
                for file in (FOLDER / name).glob("*"):
                    credential = (name + "_" + file.name).replace("\\", "\\\\")
                    # With the space, a backslash does not continue the line.
                    text += f"LoadCredential={credential}:{file} \n".replace("%", "%%")
            unit.write_text(text)
            os.system("systemctl daemon-reload")  # noqa: S605


os.umask(0o077)
waiting = json.loads(TOKENS.read_text()) if TOKENS.exists() else {}
tokens = dict(waiting, **(given_tokens() if sys.argv[1:] == ["-"] else {}))
if set(tokens) - set(PATHS):
    sys.exit("<2>Wrong names in the tokens: {}. This VM has: {}".format(", ".join(tokens), ", ".join(PATHS)))

for name, secret in tokens.items():  # this does not use up the tokens
    fetch(name, secret, unwrap=False)
for name, secret in tokens.items():
    try:
        values = fetch(name, secret, unwrap=True)
        forget(name)
        store(name, files_of(name, values))
    except (OSError, RecursionError) as error:
        forget(name)
        fail(name, f"it cannot be stored: {error}")

for name in PATHS:
    if not (FOLDER / name).is_dir():
        fail(name, "this secret is not on the VM, and there is no token for it")
print("Secrets in {}: {}".format(FOLDER, ", ".join(PATHS)))
