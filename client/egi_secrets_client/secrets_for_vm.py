"""Make the user data that gives secrets to a VM. Needs only Python 3.9 or newer. docs/vm-secrets.md describes its use.

The user data contains no secret. For each secret it has a token that can be used once, to open a copy which the service
keeps for a limited time (response wrapping). On the VM, a program opens the copies and writes the values to files.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import re
import shlex
import ssl
import sys
from contextlib import closing
from datetime import datetime, timezone
from pathlib import Path
from typing import NoReturn

from .base.addresses import as_url, undisputed_service_url
from .base.device_login import log_in_with_code
from .base.durations import DURATION_HELP, seconds_in
from .base.messages import ProblemError, UsageError, escaped, exit_interrupted, inform, redacted, warn
from .base.paths import SecretPath, check_vo, joined, parse_path
from .base.private_files import expand_home
from .base.service import Service, combined_tls_context
from .base.text import decode
from .base.version import VERSION
from .formats.destination import destination
from .formats.expansion import EnvFiles
from .formats.input_files import read_env_files
from .formats.variables import check_found, inherited_environment, referenced_values
from .vm.environment import ENV_KEY, ENV_NAME, environment_file
from .vm.keys import check_keys
from .vm.user_data import cloud_config, combine, tokens, vm_files
from .vm.wrapping import Secret, Wrapper, wait_until_opened

TOKEN = re.compile(r'"([^"]+)": \{\s*"token": "([^"]+)",\s*"until": "([^"]+)",\s*"service": "([^"]+)"')
SECRET_NAME = re.compile(r"[A-Za-z0-9_-][A-Za-z0-9_.-]{0,254}")
CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[\sA-Za-z0-9+/=]+-----END CERTIFICATE-----")
# The first lines by which cloud-init recognises the type of user data.
CLOUD_INIT_HEADERS = ("#cloud-config", "#!", "#include", "#cloud-boothook", "#part-handler", "## template: jinja")
GZIP_MAGIC = b"\x1f\x8b"
MAX_INPUT_BYTES = 16 << 20
MAX_USER_DATA_BYTES = 49149  # OpenStack's limit is 65535 bytes after base64 encoding


def user_data(service: Service, secrets: list[Secret], options: argparse.Namespace) -> str:
    """Return the user data, or only the tokens. User data is compressed only if it would be too large."""
    if options.tokens:
        return tokens(service, secrets)
    files = vm_files(service, options.ca_file, secrets, options.service)
    if options.as_yaml:
        return cloud_config(files, options.service)
    own = options.cloud_config or ""
    plain = combine(own, files, options.service, compress=False)
    return plain if len(plain) < options.max_size else combine(own, files, options.service, compress=True)


def check_size(service: Service, options: argparse.Namespace) -> None:
    """Check the size limit of the user data before any token is created.

    The estimate uses placeholders that are slightly longer than the real paths and tokens.
    """
    folder = f"secrets/users/{hashlib.sha512().hexdigest()[:86]}/"  # a hash, so that it compresses like a real subject
    token, now = "x" * 120, datetime.now(timezone.utc)
    placeholders = [Secret(name, folder + path, token, now) for name, path in options.secrets]
    placeholders += [Secret(ENV_NAME, folder, token, now, env_file_options(options))] * bool(options.env_file)
    size = len(user_data(service, placeholders, options)) + len("\n")
    if size > options.max_size:
        advice = "Make the file of --cloud-config smaller, or give --max-size for another cloud"
        if len(options.ca_file or "") > size / 2:
            advice = "Give --ca-file only the CA of the service. For a public CA, omit the option"
        raise ProblemError(f"The user data would have {size} bytes, and the limit is {options.max_size}. {advice}")


def env_file_options(options: argparse.Namespace) -> str:
    """Return the --env-file options, for messages here and on the VM."""
    return " ".join(f"--env-file {shlex.quote(escaped(name))}" for name in options.env_file)


def named(text: str) -> tuple[str, SecretPath]:
    """Parse a [NAME=]PATH argument, and return the name and the path."""
    text = text.strip("\r\n")
    name, typed = text.split("=", 1) if re.match("[^/=]*=", text) else (text.rpartition("/")[2], text)
    try:
        path = parse_path(typed, may_leave=False)
    except UsageError as error:
        raise argparse.ArgumentTypeError(str(error)) from None
    if not SECRET_NAME.fullmatch(name):
        raise argparse.ArgumentTypeError("write NAME=PATH, with a NAME of letters, digits, '.', '_' and '-'")
    return name, path


def unit(text: str) -> str:
    """Return the full name of a systemd service."""
    if not re.fullmatch(r"\w[\w@.-]*", text, re.ASCII):
        raise argparse.ArgumentTypeError("the value is not the name of a systemd service")
    if re.search(r"\.(automount|device|mount|path|scope|slice|socket|swap|target|timer)$", text):
        raise argparse.ArgumentTypeError("only a service can get secrets. Name the service that this unit starts")
    return text if text.endswith(".service") else f"{text}.service"


def duration(text: str) -> str:
    """Convert a duration such as 2h30m to the server's format, such as 9000s. The default unit is seconds."""
    if (seconds := seconds_in(text)) is None:
        raise argparse.ArgumentTypeError(f"the value {DURATION_HELP}")
    return f"{seconds}s"


def read(path: str) -> bytes:
    """Return the content of a file."""
    try:
        with Path(expand_home(path)).open("rb") as file:
            data = file.read(MAX_INPUT_BYTES + 1)
    except OSError as error:
        raise argparse.ArgumentTypeError(f"cannot read {redacted(path)}: {error.strerror}") from error
    if not data.strip() or len(data) > MAX_INPUT_BYTES:
        raise argparse.ArgumentTypeError(f"{path} is {'larger than 16 MiB' if data.strip() else 'empty'}")
    return data


def content(path: str) -> str:
    """Return the text in a file, with the line endings of Linux."""
    return _as_lines(read(path), path)


def _as_lines(data: bytes, path: str) -> str:
    try:
        return re.sub("\r\n?", "\n", decode(data))
    except ValueError as error:
        raise argparse.ArgumentTypeError(f"{path} is not valid UTF-8") from error


def own_user_data(path: str) -> str:
    """Return the text in the file for --cloud-config."""
    data = read(path)
    if data.startswith(GZIP_MAGIC) or re.match("(?i)content-type: *multipart/|mime-version:", decode(data, "replace")):
        raise argparse.ArgumentTypeError(
            f"{path} is multipart or compressed user data. Give one uncompressed part, which begins with #cloud-config or #!"
        )
    return _as_lines(data, path)


def certificates(path: str) -> str:
    """Read the certificates from a PEM or DER file, and return them as PEM without any surrounding text."""
    data = read(path)
    blocks = CERTIFICATE.findall(decode(data, "replace")) or [ssl.DER_cert_to_PEM_cert(data)]
    pem = "".join(re.sub(r"\s*[\r\n]\s*", "\n", block.strip()) + "\n" for block in blocks)
    try:
        ssl.create_default_context(cadata=pem)
    except (ssl.SSLError, TypeError) as error:
        raise argparse.ArgumentTypeError(f"{path} has no certificate, or a damaged one") from error
    return pem


class Parser(argparse.ArgumentParser):
    """An argument parser whose errors do not repeat the arguments, which can be secrets."""

    def error(self, message: str) -> NoReturn:
        """Report a usage error, after removing any user input from argparse's message."""
        quoting = "unrecognized arguments|ambiguous option|ignored explicit argument|invalid int value"
        super().error(re.sub(f"(?s)({quoting}).*", r"\1. Run: secrets-for-vm --help", message))


def arguments() -> argparse.Namespace:
    """Return the options of the command line."""
    parser = Parser(
        description="Create cloud-init user data that delivers secrets to a VM. The user data contains no secret, only "
        "single-use tokens.",
        epilog="The command finds the service and your login as `fedcloud secret` does. An AppRole needs VAULT_ROLE_ID "
        "and VAULT_SECRET_ID. To set the fallback nodes, use EGI_SECRETS_NODES=ADDRESS=NODE,NODE.",
    )
    add = parser.add_argument
    place = "path as in `fedcloud secret`, or secrets/vos/VO/PATH. NAME is its name on the VM (default: last part of PATH)"
    add("secrets", nargs="*", type=named, metavar="[NAME=]PATH", help=place)
    variables = "give the services the variables that `fedcloud secret run --env-file FILE` would set. Can be repeated"
    add("--env-file", action="append", default=[], metavar="FILE", help=variables)
    add("--vo", metavar="VO", help="use the folder of this VO for each PATH that does not begin with secrets/")
    add("--role", metavar="METHOD/ROLE", help="log a job in with its ID token in OIDC_ACCESS_TOKEN")
    add("--output-file", "-o", metavar="FILE", help="write to this file, in UTF-8. A new file is readable only by you")
    add("--within", type=duration, default="1h", metavar="TIME", help="lifetime of the tokens. Default: %(default)s")
    add("--service", action="append", default=[], type=unit, help="a systemd service on the VM that gets the secrets")
    add("--cloud-config", type=own_user_data, metavar="FILE", help="include your own user data from this file")
    add("--as-yaml", action="store_true", help="write one #cloud-config, for the Infrastructure Manager")
    add("--ca-file", type=certificates, metavar="FILE", help="CA certificate of the service. Default: system trust store")
    add("--max-size", type=int, default=MAX_USER_DATA_BYTES, metavar="BYTES", help="size limit. Default: OpenStack's limit")
    add("--tokens", action="store_true", help="only create new tokens, for `open-secrets -` on a VM with this user data")
    add("--allow-encrypted", action="store_true", help="deliver the ciphertext of a secret that `put -e` has encrypted")
    add(
        "--oidc-agent-account", metavar="ACCOUNT", help="get an access token from oidc-agent. Default: egi. To ignore it: ''"
    )
    add("--wait", type=content, metavar="FILE", help="wait until the tokens in this user data are used or expire")
    add("--login", metavar="VO", help="only log in to this VO with a device code, and print the VAULT_TOKEN")
    add("--version", action="version", version=f"secrets-for-vm, version {VERSION}")
    options = parser.parse_args()
    delivers = bool(options.secrets or options.env_file)
    if [delivers, options.wait is not None, bool(options.login)].count(True) != 1:
        parser.error("give either the PATH of a secret or --env-file FILE, or --wait FILE, or --login VO")
    if options.as_yaml and options.cloud_config is not None:
        parser.error("give either --as-yaml or --cloud-config")
    if not delivers and {options.vo, options.role} != {None}:
        parser.error("--vo and --role do not work with --wait or --login")
    if options.wait is not None and not TOKEN.search(options.wait):
        parser.error("the file for --wait has no tokens. Give it the user data that this version of the program made")
    if options.output_file is not None and (options.wait or not options.output_file):
        parser.error("-o needs the name of a file, and does not work with --wait")
    names = [name for name, _ in options.secrets]
    if len(set(names)) < len(names):
        parser.error("two secrets have the same name. Write NAME=PATH")
    if options.cloud_config is not None and not options.cloud_config.lstrip().lower().startswith(CLOUD_INIT_HEADERS):
        parser.error("the first line of the file for --cloud-config must be #cloud-config or begin with #!")
    return options


def connect(url: str, ca: str | None) -> closing[Service]:
    """Return a client for the service. The end of the `with` block revokes its temporary tokens."""
    context = ssl.create_default_context(cadata=ca) if ca else combined_tls_context()
    return closing(Service(url, context, "Pass the CA of the service with --ca-file"))


def wait(text: str, ca: str | None) -> bool:
    """Wait for each token in user data, at the service that issued it. Return whether all were opened."""
    opened = []
    for name, token, until, url in TOKEN.findall(text):
        with connect(as_url(url, "The service in the file for --wait"), ca) as service:
            opened.append(wait_until_opened(service, name, token, until))
    return all(opened)


def expand_env_files(names: list[str], wrapper: Wrapper) -> str:
    """Return the VM's file with the variables that `run --env-file` would set here."""
    files = EnvFiles(read_env_files(names), inherited_environment())
    wanted = files.references()
    found = {place: wrapper.find(*place) for place in dict.fromkeys(each.place for each in wanted)}
    secrets = {place: secret for place, secret in found.items() if secret is not None}
    check_found(
        wanted, secrets, [f"{redacted(place.path)}: there is no such secret" for place in found if place not in secrets]
    )
    text = environment_file(files.expanded({}, referenced_values(wanted, secrets)))
    if from_shell := files.from_shell():
        inform(f"The VM gets these values from your shell: {', '.join(from_shell)}")
    return text


def wrap_secrets(service: Service, options: argparse.Namespace) -> str:
    """Create the single-use tokens, and return the user data."""
    # Validate everything before creating the first token, because an unused token triggers an alert for the operators.
    check_vo(options.vo)
    if options.vo:
        in_vo = f"secrets/vos/{options.vo}"
        options.secrets = [
            (name, path if path.startswith("secrets/") else joined(in_vo, path)) for name, path in options.secrets
        ]
    check_size(service, options)
    login = {name: vars(options)[name] for name in ("oidc_agent_account", "role", "vo")}
    wrapper = Wrapper(service, login, allow_encrypted=options.allow_encrypted)
    text = expand_env_files(options.env_file, wrapper) if options.env_file else ""
    sizes = {name: wrapper.sizes(name, path) for name, path in options.secrets}
    if options.env_file:
        sizes[ENV_NAME] = {ENV_KEY: len(text.encode())}
    check_keys(sizes, for_systemd=bool(options.service), only_tokens=options.tokens)
    secrets = [wrapper.wrap_variables(text, env_file_options(options), options.within)] if options.env_file else []
    secrets += [wrapper.wrap(name, path, options.within) for name, path in options.secrets]
    for secret in secrets:
        print(
            f"{secret.option or secret.path}: can be opened once, until {secret.until:%Y-%m-%d %H:%M} UTC", file=sys.stderr
        )
    if os.environ.get("VAULT_CACERT") and not options.ca_file and not options.tokens:
        warn("The user data does not include the CA in VAULT_CACERT. If the VM does not trust that CA, add --ca-file")
    return user_data(service, secrets, options)


def main() -> None:
    """Run the command, and report errors without a traceback."""
    options = arguments()
    try:
        if options.wait:
            sys.exit(not wait(options.wait, options.ca_file))
        with connect(undisputed_service_url(), options.ca_file) as service, destination(options.output_file) as file:
            with service.errors_explained():
                result = log_in_with_code(service, options.login) if options.login else wrap_secrets(service, options)
            file.write(f"{result}\n".encode())
    except KeyboardInterrupt:
        exit_interrupted()
    except UsageError as problem:
        inform(f"Error: {problem}")
        sys.exit(2)
    except ProblemError as problem:
        sys.exit(f"Error: {problem}")
    except OSError as error:
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)  # otherwise Python retries the failed write at exit
        sys.exit(f"Error: {error.filename or 'Standard output'}: {error.strerror}")


if __name__ == "__main__":
    main()
