"""The parsers for values that users type."""

import argparse
import datetime as dt
import json
import runpy
import shlex

import pytest
from ansible.module_utils.common.validation import check_type_bool, check_type_float, check_type_int
from ansible.module_utils.parsing.convert_bool import BOOLEANS
from ansible.parsing.splitter import parse_kv
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils import spelling, values
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets
from ansible_collections.egi.secrets.plugins.plugin_utils.status import screen
from testkit.paths import ROOT

FOR_VM = runpy.run_path(str(ROOT / "files/delivery/secrets-for-vm"))
READERS = (values.boolean, values.integer, values.number, values.duration, values.time, values.path)
TIMES = st.datetimes(dt.datetime(1971, 1, 1), dt.datetime(2200, 1, 1), timezones=st.just(dt.UTC))


@pytest.mark.parametrize("word", sorted(each for each in BOOLEANS if isinstance(each, str)))
def test_booleans_are_parsed_as_in_ansible_modules(word):
    assert {values.boolean(each) for each in (word, word.upper(), f" {word.title()}\n")} == {check_type_bool(word)}


@given(st.integers(-(10**12), 10**12))
def test_numbers_from_yaml_and_from_the_command_line_are_the_same(number):
    assert values.integer(number) == values.integer(str(number)) == check_type_int(str(number)) == number
    assert values.number(number / 8) == values.number(str(number / 8)) == check_type_float(str(number / 8))


@given(st.lists(st.integers(0, 999), min_size=4, max_size=4).filter(any), st.sampled_from(["", " "]))
def test_both_parsers_add_up_the_parts_of_a_compound_duration(amounts, space):
    text = space.join(f"{amount % 300}{space}{unit}" for amount, unit in zip(amounts, "dhms", strict=True)) + "1s"
    seconds = sum(amount % 300 * unit for amount, unit in zip(amounts, (86400, 3600, 60, 1), strict=True)) + 1
    assert values.duration(text) == values.duration(values.duration_text(text)) == seconds
    assert FOR_VM["duration"](text) == f"{seconds}s"


@given(st.text("0123456789. smhdinwy-", max_size=7))
def test_durations_accepted_by_secrets_for_vm_match_the_shared_parser(text):
    try:
        within = FOR_VM["duration"](text)
    except argparse.ArgumentTypeError:
        return
    assert 0 <= values.duration(within) - values.duration(text) < 1


@given(st.floats(1, 1e8))
def test_a_duration_printed_by_the_status_can_be_parsed(seconds):
    assert values.duration(screen.duration(seconds)) == pytest.approx(seconds, rel=0.5)


@given(TIMES, st.integers(-47, 47))
def test_a_time_is_accepted_in_each_form_that_we_print(time, quarters):
    local = time.astimezone(dt.timezone(dt.timedelta(minutes=15 * quarters)))
    for exact in (time, local, local.isoformat(), f"{time:%Y-%m-%dT%H:%M:%S.%f}000Z"):
        assert values.time(exact) == time
    for form in ("%Y-%m-%dT%H:%M:%SZ", "%Y-%m-%d %H:%M:%S", "%Y-%m-%d %H:%M:%S UTC", "%Y%m%dT%H%M%SZ"):
        assert values.time(time.strftime(form)) == time.replace(microsecond=0)
    assert values.time(f"{time:%Y-%m-%d %H:%M} UTC") == time.replace(second=0, microsecond=0)
    assert values.time(time.date()) == time.replace(hour=0, minute=0, second=0, microsecond=0)


@given(st.lists(st.text("ab č%?+", min_size=1).map(lambda name: f"x{name}x"), min_size=1, max_size=3).map("/".join))
def test_path_variants_are_normalised(rest):
    forms = [f"{start}vos/{rest}{end}" for start in ("", "secrets/", "/v1/secrets/") for end in ("", "/", "/*", "\n")]
    assert set(map(values.path, forms)) == {f"secrets/vos/{rest}"}


@pytest.mark.parametrize(
    ("read", "wrong"),
    [
        (values.boolean, ["", "flase", "2", None, []]),
        (values.integer, ["", "010", "1.5", "1,000", "1_000", "٨", "8200 8201", True]),
        (values.number, ["", "nan", "inf", "0,5", True]),
        (values.duration, ["", "h", "2h30", "-1h", "1.5", "1M", "2 hours", "1:30"]),
        (values.time, ["2026-12-24T12.30", "2026-12-24T12:30.5", "24.12.2026", "2026-02-30", "2026-12-24 12:30 CET"]),
        (values.time, ["2026-12-24-05", "2026-12-24T12:30+01:00Z", "0001-01-01T00:00+01:00", "1766579400"]),
        (values.time, ["2026-12-24 08:00-12:00"]),
        (values.path, ["", "/", "vos//x", "vos/x/../y", "vos/x\0"]),
    ],
)
def test_ambiguous_input_is_refused(read, wrong):
    for value in wrong:
        with pytest.raises(ValueError, match=r"^is .*Write"):
            read(value)


@given(st.text())
def test_any_text_is_parsed_or_refused_with_a_message(text):
    for read in READERS:
        try:
            read(text)
        except ValueError as error:
            assert str(error).startswith("is ")


@given(st.text(st.characters(codec="utf-8", exclude_categories=["Cc"])) | st.text("a '\"=\\"))
def test_a_printed_option_survives_shell_and_ansible_parsing(value):
    _, argument = shlex.split(values.option("why", value))
    assert (json.loads(argument) if argument.startswith("{") else parse_kv(argument)) == {"why": value}


@pytest.mark.parametrize(
    "folder",
    ["users", "users/", "users/*", "secrets", "operations/lock", "vos/*/x", "users/+/a", 'vos/a" {', "vos/../users"],
)
def test_only_the_folder_of_one_user_or_vo_is_restored(folder):
    with pytest.raises(CeremonyError):
        lost_secrets.folder_of(folder)


@pytest.mark.parametrize(
    ("typed", "teams", "meant"),
    [
        *[(f"teams/{each}infra/db", ["infra"], "teams/infra/db") for each in ("", "data/", "metadata/", "delete/")],
        *[(f"teams/{each}data/db", ["data"], "teams/data/db") for each in ("", "data/")],
        ("teams/data/infra/db", ["data", "infra"], "teams/infra/db"),
        ("secrets/vos/data/db", [], "vos/data/db"),
    ],
)
def test_a_teams_folder_can_be_written_as_the_audit_log_has_it(typed, teams, meant):
    assert lost_secrets.folder_of(typed, teams) == meant


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        *((each, ["vault_config_vos"]) for each in ("vault_config_voss", "vault_config_VOs", "valut_config_vos")),
        ("vault_configvos", ["vault_config_vos"]),
        ("befor", ["before"]),
        ("fro", ["for"]),
        *((each, []) for each in ("vault_config_foo", "vault_password", "do")),
    ],
)
def test_a_misspelt_name_gets_a_suggestion(typed, meant):
    assert spelling.meant(typed, ["vault_config_vos", "vault_config_roles", "before", "for", "to"]) == meant


def test_the_api_ports_are_numbers_and_begin_with_the_main_one():
    assert values.api_ports("8200", ["443", 8443]) == [8200, 443, 8443]
    assert values.api_ports(8200, None) == [8200]  # a variable without a value in YAML
