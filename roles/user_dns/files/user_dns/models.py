"""Models for the data that nsupdate.info does not store. It keeps addresses only in DNS, so it cannot rebuild a zone."""

from __future__ import annotations

import datetime

from django.conf import settings
from django.contrib.auth.hashers import is_password_usable
from django.db import models
from django.utils import timezone

from . import blocks
from .config import Zone, config

REFUSED = "Refused: "  # marks our messages in the field client_result_msg of a host


class Entry(models.Model):
    """Extends nsupdate.info's Host model with the host's DNS records and certificate."""

    host = models.OneToOneField("main.Host", primary_key=True, on_delete=models.CASCADE)
    shape = models.CharField(max_length=63, db_index=True)  # for detecting lookalike names: see rules.shape
    wildcard = models.BooleanField(default=False)
    ipv4 = models.CharField(max_length=15, default="")
    ipv6 = models.CharField(max_length=45, default="")
    challenges = models.JSONField(default=dict)  # DNS-01 TXT value → Unix time when it was added
    certificate = models.TextField(default="")
    used = models.DateTimeField(default=timezone.now)  # time of the last update, even if it changed nothing

    @property
    def fqdn(self) -> str:
        """The host's fully qualified domain name."""
        return str(self.host)

    @property
    def zone(self) -> Zone:
        """The settings of its domain."""
        return config().zones[self.host.domain.name]

    @property
    def updated(self) -> datetime.datetime | None:
        """The time of the last successful update.

        This is the earlier of two timestamps that can each be too recent: up to release 2.2.0, nsupdate.info's
        included failed updates, and `used` is reset by a database restore and by each change in the web UI.
        """
        attempts = [time for time in (self.host.last_update_ipv4, self.host.last_update_ipv6) if time]
        return min(self.used, max(attempts)) if attempts else None

    @property
    def refusal(self) -> str:
        """Why the last DynDNS2 request has failed; empty if it has not, or if an address was saved in the web UI since."""
        return str(self.host.client_result_msg or "").partition(REFUSED)[2]

    @property
    def has_secret(self) -> bool:
        """Whether the host has a secret. A block revokes it."""
        return bool(is_password_usable(self.host.update_secret))

    @property
    def blocked(self) -> bool:
        """Whether operators have blocked the host or its owner."""
        return self.fqdn in config().blocked_hosts or blocks.is_blocked(self.host.created_by.username)


class Order(models.Model):
    """A certificate order. It counts towards the user's weekly limit, even after the host is deleted."""

    user = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.CASCADE)
    created = models.DateTimeField(default=timezone.now)
    # The registered domain whose rate limit applies; empty for renewals and failed orders.
    domain = models.CharField(max_length=253, db_default="")
