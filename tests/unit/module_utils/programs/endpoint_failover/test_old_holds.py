"""A hold that operators may have forgotten raises an alarm."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import downtimes, metrics
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import Booking
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.memory import AlarmState, Memory
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import Hold
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import (
    default_settings,
)

SETTINGS = default_settings(1)["infn"]
NOW, HOUR, DAY = 1_800_000_000, 3600, 86400


def alarms(**remembered) -> dict[str, str]:
    memory = Memory(cluster_offset=NOW, reads_bookings=True, **remembered)
    return {alarm.key: alarm.text for alarm in downtimes.alarms([], SETTINGS, memory, 0.0)}


@pytest.mark.parametrize(
    ("until", "age", "is_old"),
    [
        (0, 3 * HOUR, False),
        (0, 5 * HOUR, True),
        (NOW + 1, 6 * DAY, False),
        (NOW + 1, 8 * DAY, True),
        (NOW - 1, 8 * DAY, False),
    ],
)
def test_a_hold_raises_an_alarm_after_a_week_or_after_four_hours_if_open_ended(until: int, age: int, is_old: bool) -> None:
    found = alarms(holds={"iisas": Hold(until, "alice")}, held_since={"iisas": NOW - age})
    assert ("restore_site -e site=iisas" in found.get("hold iisas", "")) == is_old


@pytest.mark.parametrize(("age", "is_old"), [(6 * DAY, False), (8 * DAY, True)])
def test_a_booked_downtime_raises_an_alarm_after_a_week(age: int, is_old: bool) -> None:
    found = alarms(bookings=(Booking("iisas", NOW - age, NOW - age + 60, NOW + DAY, "alice", "new disks"),))
    assert ("cancel_booking -e site=iisas" in found.get("hold iisas", "")) == is_old


def test_an_old_hold_has_its_own_metric() -> None:
    lines = set(metrics.lines(SETTINGS, Memory(alarms={"hold iisas": AlarmState("", 0.0)}), {}))
    assert {'endpoint_failover_hold_too_long{site="iisas"} 1', "endpoint_failover_alarms 0"} <= lines
