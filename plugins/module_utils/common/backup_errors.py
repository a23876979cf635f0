"""Errors of backups. Each message is written for the operator."""

from __future__ import annotations


class BackupError(Exception):
    """A backup cannot be taken, sent, stored, verified or opened."""


class ForbiddenError(BackupError):
    """A member responded with HTTP 403."""


class ServerError(BackupError):
    """A request to a server on this host failed."""


class CannotRunError(ServerError):
    """This host cannot run the server's program, for example because it is for another CPU architecture."""
