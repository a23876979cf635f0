"""Invalid settings are refused. Each message names the setting, its value and the valid values."""

import copy
import dataclasses
import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import SettingsError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import (
    Rules,
    Settings,
    load,
    parse,
)
from testkit.messages import Mentions
from testkit.paths import ROOT

CONTENT: dict[str, Any] = {
    "observer": "infn",
    "sites": {"iisas": {"address": "192.0.2.1"}, "infn": {"address": "192.0.2.2"}, "ifca": {"address": "192.0.2.3"}},
    "names": [
        {
            "name": "vault.services.test",
            "port": 8200,
            "candidates": ["infn", "ifca"],
            "servers": [
                {"name": "primary", "address": "192.0.2.53"},
                {"name": "secondary", "address": "192.0.2.54", "port": 5353},
            ],
            "primary": "primary",
            "dyndns": {"url": "https://dyndns.test/nic/update", "host": "vault.services.test", "secret_file": "/secret"},
        }
    ],
    "cluster": {"role_id_file": "/role", "secret_id_file": "/secret-id"},
    "ca_file": "/ca.pem",
    "state_dir": "/state",
    "check": {"interval": 3, "fall": 4},
}


def changed(path: str, value: Any) -> dict[str, Any]:
    """Return the settings with `value` at a dotted path such as `names.0.port`. None removes the key."""
    content = copy.deepcopy(CONTENT)
    *parents, last = path.split(".")
    place: Any = content
    for parent in parents:
        place = place[int(parent)] if isinstance(place, list) else place[parent]
    if value is None:
        del place[last]
    else:
        place[last] = value
    return content


# Rules with round numbers, independent of the defaults.
BASE = Rules(retry=1.0, timeout=1.5)


def refused(content: Any) -> str:
    with pytest.raises(SettingsError) as caught:
        parse(content)
    return str(caught.value)


def with_rule(rule: str, value: float) -> Rules:
    changes: dict[str, Any] = {rule: value}
    return dataclasses.replace(BASE, **changes)


def second_name(**changes: Any) -> list[dict[str, Any]]:
    return [CONTENT["names"][0], {**CONTENT["names"][0], **changes}]


@pytest.fixture
def settings() -> Settings:
    return parse(CONTENT)


def test_missing_settings_have_defaults(settings: Settings) -> None:
    assert settings.cluster.mount == "operations"
    assert [server.port for server in settings.names[0].servers] == [53, 5353]
    assert (settings.fence_file, settings.textfile) == ("", "")


def test_check_settings_override_the_defaults(settings: Settings) -> None:
    assert settings.rules == Rules(interval=3.0, fall=4)


def test_seconds_can_be_integers(settings: Settings) -> None:
    assert isinstance(settings.rules.interval, float)


def test_settings_are_read_from_a_file(tmp_path: Path) -> None:
    path = tmp_path / "settings.json"
    path.write_text(json.dumps(CONTENT))

    assert load(path) == parse(CONTENT)


def test_the_message_about_unreadable_settings_names_the_right_user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refused(*_: object, **__: object) -> str:
        raise PermissionError(13, "Permission denied")

    monkeypatch.setattr(Path, "read_text", refused)
    with pytest.raises(SettingsError, match=r"settings\.json cannot be read.*as root, or as"):
        load(tmp_path / "settings.json")


@pytest.mark.parametrize("content", [None, "", '{"observer": ', b"\xff\xfe"], ids=["missing", "empty", "cut off", "no text"])
def test_an_invalid_settings_file_is_refused(tmp_path: Path, content: str | bytes | None) -> None:
    path = tmp_path / "settings.json"
    if content is not None:
        path.write_bytes(content if isinstance(content, bytes) else content.encode())

    with pytest.raises(SettingsError, match=r"settings\.json cannot be read .*\. Run egi\.secrets\.deploy\.failover"):
        load(path)


@pytest.mark.parametrize(
    ("path", "value", "expected"),
    [
        ("observer", "cesnet", "observer is 'cesnet', and must be one of the sites ifca, iisas, infn."),
        ("observer", None, "observer is missing or empty."),
        ("names", [], "names is empty. Declare"),
        ("names", "vault", "names is 'vault', and must be a list."),
        ("names", ["vault"], "names[0] is of type str, and must be an object."),
        ("names.0.name", "Vault.services.test", "'Vault.services.test' must be written 'vault.services.test'"),
        ("names.0.dyndns.host", "vault.services.test.", "'vault.services.test.' must be written 'vault.services.test'"),
        ("names.0.port", "8200", "names[0].port is '8200', and must be of type int."),
        ("names.0.port", True, "names[0].port is True, and must be of type int."),
        (
            "names.0.candidates",
            ["cesnet"],
            "candidates of vault.services.test are ['cesnet'], and must be some of the sites",
        ),
        ("names.0.candidates", [], "candidates of vault.services.test are [], and must be some of the sites"),
        ("names.0.candidates", ["infn", "infn"], "ifca, iisas, infn, without duplicates"),
        ("names.0.servers", [], "servers of vault.services.test is empty. Declare"),
        (
            "names.0.servers.1.name",
            "primary",
            "servers of vault.services.test has duplicates",
        ),
        ("names.0.servers.1.port", "53", "names[0].servers[1].port is '53', and must be of type int."),
        ("names.0.servers.1.address", "", "names[0].servers[1].address is missing or empty."),
        (
            "names.0.primary",
            "third",
            "primary of vault.services.test is 'third'",
        ),
        (
            "names.0.dyndns.url",
            "http://dyndns.test/nic/update",
            "dyndns.url of vault.services.test is 'http://dyndns.test/nic/update', and must be https://<host>/nic/update",
        ),
        ("names.0.dyndns.url", "https:///nic/update", "and must be https://<host>/nic/update"),
        ("names.0.dyndns.url", "https://[::1/nic/update", "and must be https://<host>/nic/update"),
        ("names.0.dyndns.url", "https://dyndns.test:99999/nic/update", "and must be https://<host>/nic/update"),
        ("names.0.dyndns.url", "https://host:secret@dyndns.test/nic/update", "must not be in the URL"),
        ("names.0.dyndns.url", "https://dyndns.test/nic/update?a=b&hostname=x", "sets hostname, which the checker adds"),
        ("names.0.dyndns.url", "https://dyndns.test/nic/update?myip=", "sets myip, which the checker adds"),
        ("names.0.dyndns.url", "https://dyndns.test/nic/update?a=b c", "Encode it"),
        ("names.0.dyndns.url", "https://dyndns.test/nic/update?a=b#c", "Encode it"),
        ("names.0.dyndns.url", "https://dyndns.test/nic/updäte", "Encode it"),
        ("names.0.dyndns.secret", "s3cret", "Unknown settings: names[0].dyndns.secret."),
        ("sites.infn.address", "2001:db8::1", "sites.infn.address is '2001:db8::1', and must be an IPv4 address"),
        ("sites.infn.address", "192.0.2.1", "Two sites have the same address. Each needs its own"),
        ("sites", ["infn"], "sites is of type list, and must be an object."),
        ("cluster.role_id_file", None, "cluster.role_id_file is missing or empty."),
        ("check.fall", 3.5, "check.fall is 3.5, and must be of type int."),
        ("check.interval", True, "check.interval is True, and must be of type float."),
        ("check.interval", "2", "check.interval is '2', and must be of type float."),
        (
            "check",
            {"intervall": 2},
            "Unknown settings: check.intervall. Correct the spelling",
        ),
        ("ca_file", "", "ca_file is missing or empty."),
    ],
)
def test_an_invalid_setting_is_refused(path: str, value: Any, expected: str) -> None:
    assert expected in refused(changed(path, value))


def test_duplicate_names_are_refused() -> None:
    assert "names has duplicates (vault.services.test, vault.services.test)" in refused({**CONTENT, "names": second_name()})


def test_a_secret_in_a_url_is_not_printed() -> None:
    message = refused(changed("names.0.dyndns.url", "https://host:s3cret@dyndns.test/nic/update?token=s3cret"))

    assert "'https://…@dyndns.test/nic/update'" in message
    assert "s3cret" not in message


def test_settings_must_be_an_object() -> None:
    assert refused([]) == Mentions("type list", "an object")


def test_all_problems_are_reported_together() -> None:
    message = refused({**changed("observer", "cesnet"), "names": [], "check": {"fall": 1}})

    assert len(message.splitlines()) == 3


def test_the_default_rules_are_valid() -> None:
    assert Rules().problems() == []


@pytest.mark.parametrize("rule", [field.name for field in dataclasses.fields(Rules)])
@pytest.mark.parametrize("value", [0, -1, float("nan"), float("inf")])
def test_each_check_setting_must_be_greater_than_zero(rule: str, value: float) -> None:
    found = with_rule(rule, value).problems()

    assert found == [Mentions(f"check.{rule} is {value},", "greater than 0")]


@pytest.mark.parametrize(
    ("rule", "least", "because"),
    [
        ("interval", 1.0, "check.retry"),
        ("idle_interval", 2.0, "check.interval"),
        ("fall", 2, "lost packet"),
        ("view_ttl", 6.5, "check.interval + 3 times check.timeout"),
        ("shared_interval", 2.0, "reports must not be read more often than they are written"),
        ("lease_time", 14.0, "to move a name takes up to"),
        ("verify", 1.6, "the DNS servers must be asked at least twice"),
        ("settle", 5.0, "notify-delay"),
        ("run_for", 75.0, "cron starts the next run after a minute"),
    ],
)
def test_a_check_setting_below_its_minimum_is_refused(rule: str, least: float, because: str) -> None:
    fits = with_rule(rule, least)
    less = with_rule(rule, least - 1 if rule == "fall" else least - 0.25)

    assert fits.problems() == []
    assert [because in problem and problem.startswith(f"check.{rule} is ") for problem in less.problems()] == [True]


def test_the_dns_timeout_must_not_exceed_the_timeout() -> None:
    assert with_rule("dns_timeout", 1.5).problems() == []
    assert "must be at most check.timeout (1.5)" in with_rule("dns_timeout", 1.6).problems()[0]


def test_the_default_rules_send_an_update_within_ten_seconds_of_a_failure() -> None:
    """At worst a site hangs just after a check. If its node was active, the election takes additional time."""
    rules = Rules()
    checks = rules.interval + (rules.fall - 1) * max(rules.retry, rules.timeout)

    assert checks + 2 * rules.timeout + rules.retry <= 10


def test_the_documentation_lists_all_rules_with_their_defaults() -> None:
    page = (ROOT / "docs" / "failover.md").read_text(encoding="utf-8")
    rows = [[cell.strip() for cell in line.split("|")[1:3]] for line in page.splitlines() if line.startswith("| `")]
    documented = {
        rule.strip(" `"): float(value.split()[0]) * (3600 if value.endswith(" h") else 1)
        for rules, values in rows
        for rule, value in zip(rules.split(","), values.split(", "), strict=False)
        if rule.strip(" `") in Rules.__slots__ and value[0].isdigit()
    }

    assert documented == {field.name: field.default for field in dataclasses.fields(Rules)}
