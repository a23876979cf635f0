"""Book a downtime of a site, or cancel it."""

from collections.abc import Callable, Mapping
from dataclasses import asdict, replace
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.errors import HoldError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import Booking, shown
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Rules
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.site_operation import SiteOperation
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import bookings, drain, holds

_FALLBACK_DNS_TTL = 60  # seconds; assumed if a name's TTL cannot be looked up. EGI's Dynamic DNS uses this value

Change = Callable[[Server, list[Booking], int], list[Booking]]  # (server, bookings, cluster time) → new bookings


class ActionModule(SiteOperation):
    """The manual names this action, so plugins/modules/site_booking.py documents it."""

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.LOGIN,
        "site": {"type": "str", "required": True},
        "state": {"type": "str", "choices": ["booked", "cancelled", "ended", "pruned"], "default": "booked"},
        "sites": {"type": "list", "elements": "str", "default": []},
        "start": {"type": "str", "default": ""},
        "end": {"type": "str", "default": ""},
        "duration": {"type": "str", "default": ""},
        "time_zone": {"type": "str", "default": ""},
        "by": {"type": "str", "default": ""},
        "why": {"type": "str", "default": ""},
        "patience": {"type": "float", "default": 45.0},
        "generic_names": {"type": "list", "elements": "dict", "default": []},
        "dns_servers": {"type": "list", "elements": "dict", "default": []},
        "checker_settings": {"type": "dict", "default": {}},
        "operators": {"type": "list", "elements": "dict", "default": []},
        "threshold": {"type": "int", "default": 2},
        "auto_unseal": {"type": "bool", "default": False},
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Book a downtime of a site, or cancel it."""
        change = self._booking(options) if options["state"] == "booked" else _booking_remover(options)
        leader, health = active_node(arguments.connection(options))
        with session.as_operator(options, leader) as server:
            found, version = bookings.read(server, health.second)
            if found is None and options["state"] not in ("ended", "pruned"):
                raise HoldError(bookings.UNREADABLE)
            before = found or []
            after = sorted(change(server, before, health.second), key=lambda each: each.start)
            if after != before and not self.check_mode:
                bookings.write(server, after, version)
        own = [each for each in after if each.site == options["site"]]
        messages = [f"{each}. The checkers drain it from {shown(each.drain)}." for each in own]
        if options["state"] == "booked":
            messages.append(_unseal_hint(options))
        elif options["state"] == "pruned":
            messages = [
                f"Cancelled, because the site is no longer in the inventory: {each}." for each in before if each not in after
            ]
        elif options["state"] == "cancelled":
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

    def _booking(self, given: dict[str, Any]) -> Change:
        """Validate a new booking, and return the function that adds it."""
        start, end = bookings.period(given["start"], given["end"], given["duration"], given["time_zone"])
        options, site = self.with_sites(given), given["site"]
        service = self.wait_for(options, drain.booking_problems, lambda *_: [], "Nothing was booked.")
        problems = [*drain.drain_problems(service, site), *drain.takeover_warnings(service, site)]
        for problem in dict.fromkeys(problems):  # only warn: the site will have its downtime anyway
            self.warn(f"If the downtime began now, it could be an outage. {problem}")
        ttl = max((each.ttl or _FALLBACK_DNS_TTL for each in service.names.values()), default=0)
        notice = ttl + float(options["checker_settings"].get("shared_interval", Rules().shared_interval))
        new = Booking(site, start - ttl - bookings.DRAIN_AHEAD, start, end, why=options["why"])

        def add(server: Server, booked: list[Booking], now: int) -> list[Booking]:
            by = options["by"] or str((server.read("auth/token/lookup-self") or {}).get("display_name") or "")
            result = bookings.added(booked, replace(new, by=by), now, notice)
            for other, hold in holds.active(server, now).items():
                if other != site and new.overlaps(now, hold.until or now + bookings.OPEN_HOLD):
                    raise HoldError(
                        f"{other} is held by {hold.by or 'somebody'}, and may still be in maintenance when this downtime "
                        f"begins. Release it first: egi.secrets.operate.restore_site -e site={other}"
                    )
            return result

        return add


def _booking_remover(options: Mapping[str, Any]) -> Change:
    site = options["site"]
    if options["state"] == "ended":
        return lambda _, booked, now: [each for each in booked if each.site != site or each.start > now]
    if options["state"] == "pruned":
        return lambda _, booked, _now: [each for each in booked if each.site in options["sites"]]
    start = bookings.parse_time("start", options["start"], options["time_zone"]) if options["start"] else None
    return lambda _, booked, _now: bookings.cancelled(booked, site, start)


def _unseal_hint(options: Mapping[str, Any]) -> str:
    if options["auto_unseal"]:
        return "Afterwards its node unseals itself."
    names = ", ".join(str(each["name"]) for each in options["operators"])
    return (
        f"If its node restarts, it stays sealed until operators run egi.secrets.operate.unseal with {options['threshold']} "
        f"shares. Agree now who will do that: {names}."
    )
