"""Which downtimes can be booked."""

import json
import re
from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import HoldError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import (
    Booking,
    parse,
    shown,
    stored,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import bookings

ROME = "Europe/Rome"
IFCA = Booking("ifca", 700, 1000, 2000, "alice", "new switch")
LATER = Booking("ifca", 4700, 5000, 6000)


@pytest.mark.parametrize(
    ("given", "start", "hours"),
    [
        (("2027-03-27T22:00", "2027-03-28T06:00", "", ROME), "2027-03-27 21:00", 7),  # summer time begins
        (("2027-10-30T22:00", "2027-10-31T06:00", "", ROME), "2027-10-30 20:00", 9),
        (("2027-03-27T22:00", "", "8h", ROME), "2027-03-27 21:00", 8),
        (("2027-03-28T08:00", "", "1h", ROME), "2027-03-28 06:00", 1),
        (("2027-10-31T02:30+01:00", "2027-10-31 03:30:00 UTC", "", ""), "2027-10-31 01:30", 2),
        (("2027-04-01T08:00-04:00", "2027-04-01T14:00Z", "", "America/New_York"), "2027-04-01 12:00", 2),
        (("2027-04-01T08:00-04:00", "2027-04-01 09:00 -05:00", "", ""), "2027-04-01 12:00", 2),
        (("2027-04-01T03:00-05:00", "2027-04-01T06:00-07:00", "", ""), "2027-04-01 08:00", 5),
        (("2027-04-01T03:00-05:00", "", "1h", "America/Chicago"), "2027-04-01 08:00", 1),
        (("2027-04-01 01:00:00-04:00", "2027-04-01 02:00-0400", "", ""), "2027-04-01 05:00", 1),
    ],
)
def test_local_times_respect_daylight_saving_time(given, start, hours):
    since, until = bookings.period(*given)
    assert (shown(since), until - since) == (f"{start}:00 UTC", hours * 3600)


@pytest.mark.parametrize(
    ("given", "message"),
    [
        (("2027-03-28T02:30", "", "1h", ROME), "does not exist in Europe/Rome"),
        (("2027-10-31T02:30", "", "1h", ROME), "exists twice"),
        (("2027-03-01T08:00", "", "1h", ""), "has no zone"),
        (("2027-03-01T08:00", "", "1h", "Rome"), "'Rome' is unknown"),
        (("2027-03-01", "", "1h", ROME), "no time of day"),
        (("2027-04-01 08:00-12:00", "", "4h", ROME), "range"),
        (("2027-04-01T08:00-12:00", "", "4h", ""), "range"),
        (("2027-04-01T06:00-08:00", "", "2h", ROME), "range"),
        (("2027-04-01 08:00:00-12:00", "", "4h", ROME), "range"),
        (("2027-04-01 08-12", "", "4h", ""), "range"),
        (("2027-04-01 0800-1200", "", "4h", ""), "range"),
        (("2027-04-01 22:00-02:00", "", "4h", ""), "range"),
        (("2027-04-01T22:00-02:00", "", "4h", ROME), "range"),
        (("", "", "1h", ""), "start is empty"),
        (("2027-03-01T08:00Z", "", "", ""), "needs exactly one end"),
        (("2027-03-01T08:00Z", "2027-03-01T09:00Z", "1h", ""), "needs exactly one end"),
        (("2027-03-01T08:00Z", "2027-03-01T09:00+01:00", "", ""), "not after its start"),
    ],
)
def test_unclear_times_are_refused(given, message):
    with pytest.raises(HoldError, match=message):
        bookings.period(*given)


@pytest.mark.parametrize(
    ("start", "zone"),
    [
        ("01/03/2027 08:00", ""),
        ("2027-03-01 08:00 CET", ""),
        ("2027-03-01", ROME),
        ("2027-03-01 08:00-12:00", ""),
        ("2027-03-01T22:00-02:00", ROME),
    ],
)
def test_each_example_in_the_advice_is_accepted(start, zone):
    with pytest.raises(HoldError) as refused:
        bookings.period(start, "", "1h", zone)

    examples = re.findall(r"20\d\d-[\w:+-]+", str(refused.value).replace(repr(start), ""))

    assert {shown(bookings.period(example, "", "1h", zone)[0]) for example in examples} == {"2027-03-01 08:00:00 UTC"}


@pytest.mark.parametrize(
    ("new", "message"),
    [
        (Booking("infn", 1999, 2299, 3000), "Two sites"),
        (Booking("infn", 0, 300, 701), "Two sites"),
        (Booking("ifca", 1200, 1500, 3000), "its start time in -e start"),
        (Booking("infn", 0, 39, 100), "too late"),
        (replace(LATER, end=10**9), "more than a year"),
        (replace(LATER, why="a\nb"), "one line"),
    ],
)
def test_an_invalid_booking_is_refused(new, message):
    with pytest.raises(HoldError, match=message):
        bookings.added([IFCA], new, 0, 40)


def test_bookings_of_two_sites_can_be_back_to_back():
    new = Booking("infn", 2000, 2300, 3000)
    assert bookings.added([IFCA], new, 0, 40) == [IFCA, new]


def test_a_downtime_that_has_started_can_be_extended():
    assert bookings.added([IFCA], replace(IFCA, end=3000), 1500, 40) == [replace(IFCA, end=3000)]


def test_a_booking_is_cancelled_only_if_identified_unambiguously():
    assert bookings.cancelled([IFCA], "ifca", None) == []
    assert bookings.cancelled([IFCA, LATER], "ifca", 1000) == [LATER]
    for named in (("ifca", None), ("ifca", 1001), ("icfa", None)):
        with pytest.raises(HoldError, match="Nothing was changed"):
            bookings.cancelled([IFCA, LATER], *named)


def test_the_stored_sample_is_read():
    assert parse(json.loads((Path(__file__).parents[3] / "samples/bookings/all.json").read_text())) == (IFCA,)


@pytest.mark.parametrize("change", [{"format": 2}, {"bookings": "[1]"}, stored([replace(IFCA, end=10**15)])])
def test_invalid_content_is_not_parsed_as_bookings(change):
    assert parse(stored([IFCA]) | change) is None
