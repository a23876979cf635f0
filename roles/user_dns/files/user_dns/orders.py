"""Rate-limits certificate orders, because all users share the CA's rate limits."""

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
    """Record a new order, or refuse it if a weekly limit is reached.

    `domain` is the registered domain, or empty for a renewal.
    """
    limit = config().certificates_per_week
    with transaction.atomic():
        # This row serves as a global lock that serialises the orders of all users.
        User.objects.select_for_update(no_key=True).get(username="inventory")
        Order.objects.filter(created__lt=timezone.now() - _WEEK).delete()
        if until := _rate_limited_until(Order.objects.filter(user=user), limit):
            raise _refusal(f"You have ordered {limit} certificates in seven days. Failed orders count for an hour.", until)
        if domain and config().certificates_per_domain:
            _check_domain_limit(user, domain)
        order: Order = Order.objects.create(user=user, domain=domain)
    return order


def failed(order: Order) -> None:
    """Mark an order as failed. It then counts only towards its user's limit, and only for an hour."""
    order.created -= _WEEK - _HOUR
    order.domain = ""
    order.save()


def _check_domain_limit(user: User, domain: str) -> None:
    """Enforce a domain's weekly certificate limit.

    Once half of the limit is used, only users who have ordered less than a tenth of the limit may order more.
    """
    limit, domain_orders = config().certificates_per_domain, Order.objects.filter(domain=domain)
    explanation = f"All users of {domain} share {limit} new certificates in seven days"
    if until := _rate_limited_until(domain_orders, limit):
        raise _refusal(f"{explanation}, and none is left. Renewals still work.", until)
    own = domain_orders.filter(user=user)
    half, tenth = _rate_limited_until(domain_orders, math.ceil(limit / 2)), _rate_limited_until(own, math.ceil(limit / 10))
    if half and tenth:
        text = (
            f"{explanation}. You have ordered {own.count()}, and the rest is reserved for other users. Renewals still work."
        )
        raise _refusal(text, min(half, tenth))


def _rate_limited_until(orders: QuerySet[Order], limit: int) -> datetime.datetime | None:
    """Return when the number of these orders falls below the weekly limit; None if it is already below."""
    times: list[datetime.datetime] = sorted(orders.values_list("created", flat=True))
    return times[-limit] + _WEEK if len(times) >= limit else None


def _refusal(text: str, until: datetime.datetime) -> RefusedError:
    return RefusedError(f"{text} Try again after {until:%Y-%m-%d %H:%M:%S} UTC.", 429)
