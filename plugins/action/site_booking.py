"""Book a downtime of a site, or cancel it."""

from collections.abc import Callable
from dataclasses import asdict, replace
from typing import Any, Literal, TypedDict, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import HoldError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import Booking, shown
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Rules
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.site_operation import SiteOperation, SiteOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import bookings, drain, holds

_FALLBACK_DNS_TTL = 60  # seconds; assumed if a name's TTL cannot be looked up. EGI's Dynamic DNS uses this value

Change = Callable[[Server, list[Booking], int], list[Booking]]  # (server, bookings, cluster time) → new bookings


class _Named(TypedDict):
    name: str


class Options(SiteOptions):
    state: Literal["booked", "cancelled", "ended", "pruned"] = "booked"
    sites: list[str] = []
    start: str = ""
    end: str = ""
    duration: str = ""
    time_zone: str = ""
    by: str = ""
    why: str = ""
    patience: float = 45.0
    operators: list[_Named] = option(variable="vault_cluster_operators", default=[])
    threshold: int = option(variable="vault_cluster_threshold", default=2)
    auto_unseal: bool = option(variable="auto_unseal_enabled", default=False)


class ActionModule(SiteOperation[Options]):
    """The manual names this action, so plugins/modules/site_booking.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        change = self._booking(options) if options.state == "booked" else _booking_remover(options)
        leader, health = active_node(options.connect())
        with session.as_operator(options.login, leader) as server:
            found, version = bookings.read(server, health.second)
            if found is None and options.state not in ("ended", "pruned"):
                raise HoldError(bookings.UNREADABLE)
            before = found or []
            after = sorted(change(server, before, health.second), key=lambda each: each.start)
            if after != before and not self.check_mode:
                bookings.write(server, after, version)
        own = [each for each in after if each.site == options.site]
        messages = [f"{each}. The checkers drain it from {shown(each.drain)}." for each in own]
        if options.state == "booked":
            messages.append(_unseal_hint(options))
        elif options.state == "pruned":
            messages = [
                f"Cancelled, because the site is no longer in the inventory: {each}." for each in before if each not in after
            ]
        elif options.state == "cancelled":
            messages = [f"Cancelled: {each}." for each in before if each not in after] + messages or ["Nothing is booked."]
        else:
            messages += [
                f"The site stays drained for that downtime. {bookings.cancel_advice(each)}"
                for each in own
                if each.is_active(health.second)
            ]
        if self.check_mode and after != before:
            messages.append("This is what would happen. Nothing was changed.")
        return {"changed": after != before, "bookings": [asdict(each) for each in after], "messages": messages}

    def _booking(self, options: Options) -> Change:
        """Validate a new booking, and return the function that adds it."""
        start, end = bookings.period(options.start, options.end, options.duration, options.time_zone)
        site = options.site
        service = self.wait_for(options, drain.booking_problems, lambda *_: [], "Nothing was booked.")
        problems = [*drain.drain_problems(service, site), *drain.takeover_warnings(service, site)]
        for problem in dict.fromkeys(problems):  # only warn: the site will have its downtime anyway
            self.warn(f"If the downtime began now, it could be an outage. {problem}")
        ttl = max((each.ttl or _FALLBACK_DNS_TTL for each in service.names.values()), default=0)
        notice = ttl + float(options.checker_settings.get("shared_interval", Rules().shared_interval))
        new = Booking(site, start - ttl - bookings.DRAIN_AHEAD, start, end, why=options.why)

        def add(server: Server, booked: list[Booking], now: int) -> list[Booking]:
            by = options.by or str((server.read("auth/token/lookup-self") or {}).get("display_name") or "")
            result = bookings.added(booked, replace(new, by=by), now, notice)
            for other, hold in holds.active(server, now).items():
                if other != site and new.overlaps(now, hold.until or now + bookings.OPEN_HOLD):
                    raise HoldError(
                        f"{other} is held by {hold.by or 'somebody'}, and may still be in maintenance when this downtime "
                        f"begins. Release it first: egi.secrets.operate.restore_site -e site={other}"
                    )
            return result

        return add


def _booking_remover(options: Options) -> Change:
    site = options.site
    if options.state == "ended":
        return lambda _, booked, now: [each for each in booked if each.site != site or each.start > now]
    if options.state == "pruned":
        return lambda _, booked, _now: [each for each in booked if each.site in options.sites]
    start = bookings.parse_time("start", options.start, options.time_zone) if options.start else None
    return lambda _, booked, _now: bookings.cancelled(booked, site, start)


def _unseal_hint(options: Options) -> str:
    if options.auto_unseal:
        return "Afterwards its node unseals itself."
    names = ", ".join(str(each["name"]) for each in options.operators)
    return (
        f"If its node restarts, it stays sealed until operators run egi.secrets.operate.unseal with {options.threshold} "
        f"shares. Agree now who will do that: {names}."
    )
