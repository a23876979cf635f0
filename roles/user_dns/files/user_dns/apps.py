"""Connects the app to nsupdate.info."""

from __future__ import annotations

from django.apps import AppConfig
from django.db.models.signals import post_save, pre_delete


class UserDns(AppConfig):
    """The Django app configuration."""

    name = "user_dns"

    def ready(self) -> None:
        """Patch nsupdate.info so that all DNS changes go through zone.py.

        nsupdate.info's own code has no wildcards, reads addresses from a secondary that can be behind, and locks a whole
        domain for two minutes after one failed update.
        """
        from nsupdate.api import views  # noqa: PLC0415 - these need the loaded apps
        from nsupdate.main import models  # noqa: PLC0415

        from . import dyndns2  # noqa: PLC0415

        pre_delete.disconnect(models.pre_delete_host, sender=models.Host)
        post_save.disconnect(models.post_save_host, sender=models.Host)
        views.update, views.delete = dyndns2.set_record, dyndns2.delete_record
