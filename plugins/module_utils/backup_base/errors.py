"""Errors of backups. Each message is a sentence for the operator."""

from __future__ import annotations


class BackupError(Exception):
    """A backup cannot be taken, sent, stored, verified or opened."""


class ForbiddenError(BackupError):
    """A member responded with HTTP 403."""


class ServerError(BackupError):
    """A server on this host did not do what was asked."""
