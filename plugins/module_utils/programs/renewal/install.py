"""Installs a certificate and its key (a pair), reloads the server, and checks what it serves. Rolls back on failure."""

from __future__ import annotations

import grp
import os
import pwd
import shutil
from collections.abc import Sequence
from pathlib import Path

from ...common import commands
from ...common.file_types import exists
from ...common.outcome import Outcome
from ...common.polling import poll
from ...errors import PemError
from ...node import certificates, host_files, listeners, pem, tls_rollback
from ...node.host_files import FILE, Entry
from ...node.state import local_address, text_of
from ...node.tls_rollback import Pair
from . import check
from .settings import RenewalError, Settings

_RELOAD_TIMEOUT = 300.0  # seconds
PATIENCE = 10.0  # seconds within which the listeners must serve a reloaded certificate


def install_if_new(settings: Settings, source: Pair, work_dir: Path, outcome: Outcome) -> None:
    """Install a certificate and its key, and reload the server if needed. This also completes an interrupted installation.

    Args:
        settings: the settings of the node.
        source: the certificate and key, ordered by this program or by the site's own ACME client.
        work_dir: a working directory that only root can read.
        outcome: collects the changes.

    Raises:
        RenewalError: the pair was refused, or the server did not load it.
    """
    new = _copy_and_validate(settings, source, work_dir)
    text = new.certificate.read_text()
    wanted, (owner, group) = tuple(certificates.fingerprints(text)), _current_user_and_group()
    installed = settings.installed
    files = [  # write the certificate before the key, so that an interruption is recoverable: see tls_rollback.py
        Entry(str(installed.certificate), FILE, text.encode(), owner=owner, group=group, mode=0o644),
        Entry(
            str(installed.key), FILE, new.key.read_bytes(), secret=True, owner=owner, group=settings.key_group, mode=0o640
        ),
    ]
    served = _served_chains(settings)  # empty if the server is stopped, which reads the files when it starts
    must_reload = bool(served - {wanted})
    if must_reload:
        _write(tls_rollback.save(installed, settings.backup, min(served)[0], owner=owner, group=group))
    written = _write(files)
    if must_reload and (problem := _reload(settings, wanted)):
        raise RenewalError(f"The server did not load {source.certificate}: {problem}. {_roll_back(settings)}")
    if served:  # otherwise the backup of an interrupted run may be the only pair that the server can load
        shutil.rmtree(settings.backup.directory, ignore_errors=True)  # there is no backup unless a reload was needed
    if written or must_reload:
        leaf = certificates.first(text)
        outcome.report(
            f"Installed the certificate {leaf.serial} of {leaf.issuer}, valid until {leaf.not_after:%F %R} UTC.",
            change=True,
        )


def _copy_and_validate(settings: Settings, source: Pair, work_dir: Path) -> Pair:
    """Copy a certificate and key, and validate the copy, so that they cannot change between validation and installation."""
    copy = tls_rollback.pair(settings.installed.certificate, work_dir)
    for original, target, read in (
        (source.certificate, copy.certificate, pem.certificates),
        (source.key, copy.key, pem.private_key),
    ):
        try:
            target.write_text(read(original.read_bytes()))
        except OSError as error:
            raise RenewalError(f"{original} cannot be read ({error.strerror}). Nothing was installed.") from None
        except PemError as error:
            raise RenewalError(f"{original} {error} Nothing was installed.") from None
    peers, *others = settings.ca_files
    if problem := check.problem(copy, settings.names, [peers, *filter(exists, others)]):
        issuer = certificates.first(copy.certificate.read_text()).issuer
        raise RenewalError(
            f"The certificate {source.certificate} of {issuer} is not usable: {problem}. Nothing was installed."
        )
    return copy


def _served_chains(settings: Settings) -> set[tuple[str, ...]]:
    """Return the certificate chains that the listeners serve. Skip closed ports, which may open only after a restart."""
    address, name = local_address(settings.listen_address), settings.names[0]
    return {listeners.served_chain(listeners.Listener(name, address, port, (name,))) for port in settings.ports} - {()}


def _reload(settings: Settings, wanted: tuple[str, ...]) -> str:
    """Reload the server. Return why its listeners do not serve the wanted chain; empty if they do."""
    try:
        result = commands.run(settings.reload, _RELOAD_TIMEOUT)
    except TimeoutError as error:
        return str(error)
    if result.returncode:
        return f"`{' '.join(settings.reload)}` failed ({' '.join(result.stderr.split())})"
    # Verify what is served: a server that cannot read the new files only logs an error, and keeps its old certificate.
    if not poll(lambda: _served_chains(settings) == {wanted}, timeout=PATIENCE, pause=0.2):
        return f"its listeners do not serve it {PATIENCE:.0f} s after the reload; its journal has the reason"
    return ""


def _roll_back(settings: Settings) -> str:
    """Restore the previous certificate and key, and return a message about the result."""
    installed, (owner, group) = settings.installed, _current_user_and_group()
    try:
        _write(tls_rollback.restore(installed, settings.backup, owner=owner, group=group, key_group=settings.key_group))
    except tls_rollback.NoBackupError:
        return "There is no copy of the old certificate and key, so the server may not start again."
    shutil.rmtree(settings.backup.directory)
    problem = _reload(settings, tuple(certificates.fingerprints(text_of(installed.certificate))))
    return f"The old certificate is on the disk again, but {problem}." if problem else "The old certificate was restored."


def _write(entries: Sequence[Entry]) -> bool:
    """Write the files, and return whether any of them has changed."""
    changes = host_files.plan(entries)
    host_files.apply(changes)
    return bool(changes)


def _current_user_and_group() -> tuple[str, str]:
    return pwd.getpwuid(os.geteuid()).pw_name, grp.getgrgid(os.getegid()).gr_name
