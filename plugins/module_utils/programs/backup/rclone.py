"""Runs rclone for the copies of backups, and of the dumps of the users' DNS. Its errors do not quote rclone.conf.

`user-dns-dump` runs this file as a script, so it imports only the standard library.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import re
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

TIME_LIMIT = 900.0  # seconds; copying delays the next backup, and the systemd units time out after 30 minutes
TEST_TIME_LIMIT = 60.0  # seconds; an operator waits for the test
# The next run of the job repeats a failed copy. With more retries, the time limit would end rclone before it gives a reason.
_OPTIONS = ("--log-level=ERROR", "--retries=1", "--low-level-retries=2", "--contimeout=10s", "--timeout=60s")
# By default, rclone creates the bucket, and reads the object before and after the upload.
_WRITE_ONLY = ("--s3-no-check-bucket", "--no-check-dest", "--s3-no-head")
# An error may name the values of these options, because it would be useless without them.
_PUBLIC = ("type", "provider", "region", "endpoint", "host", "port", "user", "known_hosts_file", "key_file", "shell_type")
_PLAIN_VALUE = re.compile(r"[\w.:/~\[\]-]{0,200}")  # not a key in place of its path, or an address with a token
_SECRET_WORD = re.compile(r"[\w+/=-]{8,}")
_LOGIN_IN_URL = re.compile(r"(?<=://)[^/\s]*@")
_OPTION = re.compile(r"([a-z0-9_]+)\s*[=:]\s*(.*)")
_SERVER_OPTIONS = ("type", "endpoint", "url", "host", "port")
# Without the first option, rclone takes an object that it may not read for an empty folder, and succeeds.
_READ_ONE_FILE = ("--s3-no-head-object", "--no-traverse", "--files-from-raw=-")
_BYTES_READ_BACK = 1024  # enough to tell a file from a login page, or from another backup
# How S3 and SFTP refuse to read. GLACIER stands for any archived object. A bare HTTP 403 can come from a proxy.
# From 1.68 on, rclone puts the operation before the code of S3.
_STORAGE_REFUSES = re.compile(
    r"(operation error S3: .*, api error )?AccessDenied:|Object in GLACIER|"
    r'.*\b[Pp]ermission denied("? \(SSH_FX_\w+\))?$'
)
_NOT_READ_BACK = "The storage refuses to read it back, and counts as write-only. Look for the file with other credentials."


class RcloneError(Exception):
    """rclone has failed. The message is safe to show."""


@dataclass(frozen=True)
class Remote:
    """The destination of copies.

    Attributes:
        config: the path of rclone.conf.
        destination: a folder of a remote, such as `s3:backups`.
        record: the file that records with which configuration and destination an upload has arrived.
    """

    config: Path
    destination: str
    record: Path

    def upload(self, file: Path, folder: str = "", seconds: float = TIME_LIMIT) -> bool:
        """Upload a file into a folder below the destination, which is empty or ends with a slash, and read its start back.

        rclone takes every HTTP 200 for a success, even that of a login page.

        Returns:
            Whether it was read back. If not, the storage lets these credentials only write.

        Raises:
            RcloneError: the file has not arrived, or a transfer has not finished within `seconds`.
            OSError: rclone.conf cannot be read, or the record cannot be written.
        """
        digest = self._digest()
        self._run("copyto", *_WRITE_ONLY, str(file), self._path(folder + file.name), seconds=seconds)
        is_read_back = self._read_back(file, folder, min(seconds, TEST_TIME_LIMIT))
        self.record.touch(0o600)  # with the digest, a weak password could be guessed
        self.record.write_bytes(digest)
        return is_read_back

    def test(self, folder: str = "") -> str:
        """Upload a small file, unless an upload with this configuration and destination has succeeded.

        Returns:
            What was uploaded; empty if no test was needed. The errors are those of `upload`.
        """
        with suppress(FileNotFoundError):
            if self.record.read_bytes() == self._digest():
                return ""
        with tempfile.TemporaryDirectory() as directory:
            file = Path(directory, f"test-{time.time_ns()}.txt")  # a new name, because a server may refuse to overwrite
            file.write_text("egi.secrets has tested the upload with this file. You can delete it.\n")
            remark = "" if self.upload(file, folder, TEST_TIME_LIMIT) else f" {_NOT_READ_BACK}"
        return f"Uploaded {self._path(folder + file.name)}.{remark}"

    def server(self) -> str:
        """Return a digest of the options that select the server; empty if rclone.conf does not define the remote."""
        sections: dict[str, dict[str, str]] = {}
        options: dict[str, str] = {}
        for line in self._lines():
            if section := re.fullmatch(r"\[(.*)\]", line):
                options = sections.setdefault(section[1], {})
            elif option := _OPTION.fullmatch(line):
                options[option[1]] = option[2]
        values, target = [], self.destination
        while options := sections.pop(target.partition(":")[0], {}):
            values += [options.get(name, "") for name in _SERVER_OPTIONS]
            target = options.get("remote", "")  # types such as alias and crypt wrap another remote
        return hashlib.sha256("\n".join(values).encode()).hexdigest() if values else ""

    def names(self) -> str:
        """Return the names of the files at the destination, one on each line."""
        return self._run("lsf", self._path("")).decode(errors="replace")

    def download(self, file: Path) -> None:
        """Download the file of this name from the destination."""
        self._run("copyto", self._path(file.name), str(file.absolute()))

    def without_config(self, message: str) -> str:
        """Return a message without the lines of rclone.conf, and without the values that can be secret."""
        parts, lines = set(), self._lines()
        message = _LOGIN_IN_URL.sub("***@", message)  # rclone shows it in another spelling than the file has
        for line in lines + [_LOGIN_IN_URL.sub("***@", line) for line in lines]:
            option = _OPTION.fullmatch(line)
            parts.add(line)
            if not (option and option[1] in _PUBLIC and _PLAIN_VALUE.fullmatch(option[2])):
                value = option[2] if option else line
                parts.update([value, *_SECRET_WORD.findall(value.replace(r"\n", " "))])
        for part in sorted(filter(None, parts), key=len, reverse=True):
            # A short value, such as `1`, is also a part of unrelated words.
            pattern = re.escape(part) if _SECRET_WORD.search(part) else rf"(?<![\w.]){re.escape(part)}(?!\w)"
            message = re.sub(pattern, "***", message)
        return message

    def _lines(self) -> list[str]:
        return [line.strip() for line in self.config.read_text(encoding="utf-8", errors="replace").splitlines()]

    def _read_back(self, file: Path, folder: str, seconds: float) -> bool:
        problem = "The server has accepted the upload, but the file cannot be read back"
        arguments = ("cat", *_READ_ONE_FILE, f"--head={_BYTES_READ_BACK}", self._path(folder))
        try:
            found = self._run(*arguments, stdin=file.name, seconds=seconds)
        except RcloneError as error:
            if _STORAGE_REFUSES.match(str(error)):
                return False
            raise RcloneError(f"{problem}: {error}") from None
        with file.open("rb") as original:
            if found != original.read(_BYTES_READ_BACK):
                raise RcloneError(f"{problem}: {'it has other content, such as a login page' if found else 'it is missing'}")
        return True

    def _digest(self) -> bytes:
        # The first words keep it apart from the digests of release 2.1.0, which read nothing back.
        return hashlib.sha256(f"read back\n{self.destination}\n".encode() + self.config.read_bytes()).hexdigest().encode()

    def _path(self, name: str) -> str:
        # `sftp:` is the account's home, and `sftp:/` the root.
        return f"{self.destination}{'' if self.destination.endswith((':', '/')) else '/'}{name}"

    def _run(self, *arguments: str, stdin: str = "", seconds: float = TIME_LIMIT) -> bytes:
        command = ["rclone", f"--config={self.config}", *_OPTIONS, *arguments]
        # From 1.63 on, rclone renames a file after its upload, which a write-only account cannot. 1.60 lacks the flag.
        environment = os.environ | {"RCLONE_INPLACE": "true"}
        try:
            result = subprocess.run(
                command, input=stdin.encode(), env=environment, capture_output=True, timeout=seconds, check=False
            )
        except subprocess.TimeoutExpired:
            raise RcloneError(f"The transfer did not finish within {seconds:.0f} s") from None
        except OSError as error:
            raise RcloneError(f"rclone cannot be started: {error.strerror}") from None
        if result.returncode:
            # Keep only the last error, because rclone prints one for each attempt.
            errors = result.stderr.decode(errors="replace")
            reason = re.split(r'Failed to (?:"[^"]*"|[^:"])+: ', self.without_config(errors))[-1]
            raise RcloneError(" ".join(reason.split()) or f"rclone has ended with the status {result.returncode}")
        return result.stdout


def main() -> int:
    """Run one command for `user-dns-dump`, and return its exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("config", type=Path)
    parser.add_argument("destination")
    parser.add_argument("record", type=Path)
    parser.add_argument("command", choices=["upload", "test", "list", "download"])
    parser.add_argument("file", type=Path, nargs="?")
    options = parser.parse_args()
    remote = Remote(options.config, options.destination, options.record)
    try:
        if options.command == "upload":
            remote.upload(options.file.absolute())
        elif options.command == "download":
            remote.download(options.file)
        else:
            print(remote.test() if options.command == "test" else remote.names())
    except (RcloneError, OSError) as error:
        print(error, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
