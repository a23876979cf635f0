"""Counts the orders of certificates, because all users share the limits of the CA."""

from __future__ import annotations

import datetime
import math

from django.contrib.auth.models import User
from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from .config import config
from .errors import RefusedError
from .models import Order

_WEEK, _HOUR = datetime.timedelta(days=7), datetime.timedelta(hours=1)


def count(user: User, domain: str) -> Order:
    """Count an order, or refuse it. `domain` is the registered domain; it is empty for a renewal."""
    most = config().certificates_per_week
    with transaction.atomic():
        User.objects.select_for_update(no_key=True).get(username="inventory")  # one lock for the orders of all users
        Order.objects.filter(created__lt=timezone.now() - _WEEK).delete()
        if until := _full_until(Order.objects.filter(user=user), most):
            raise _refusal(f"You have ordered {most} certificates in seven days. Failed orders count for an hour.", until)
        if domain and config().certificates_per_domain:
            _check_domain(user, domain)
        made: Order = Order.objects.create(user=user, domain=domain)
    return made


def failed(order: Order) -> None:
    """Let an order count only for its user, and only for an hour."""
    order.created -= _WEEK - _HOUR
    order.domain = ""
    order.save()


def _check_domain(user: User, domain: str) -> None:
    """Keep the second half of a domain's limit for the users who have less than a tenth of it."""
    most, of_all = config().certificates_per_domain, Order.objects.filter(domain=domain)
    limit = f"All users of {domain} share {most} new certificates in seven days"
    if until := _full_until(of_all, most):
        raise _refusal(f"{limit}, and none is left. Renewals still work.", until)
    own = of_all.filter(user=user)
    half, tenth = _full_until(of_all, math.ceil(most / 2)), _full_until(own, math.ceil(most / 10))
    if half and tenth:
        text = f"{limit}. You have {own.count()}, and the rest is kept for others. Renewals still work."
        raise _refusal(text, min(half, tenth))


def _full_until(orders: QuerySet[Order], most: int) -> datetime.datetime | None:
    """Return when fewer than `most` of these orders will count; None if that is so now."""
    times: list[datetime.datetime] = sorted(orders.values_list("created", flat=True))
    return times[-most] + _WEEK if len(times) >= most else None


def _refusal(text: str, until: datetime.datetime) -> RefusedError:
    return RefusedError(f"{text} Try again after {until:%Y-%m-%d %H:%M:%S} UTC.", 429)
