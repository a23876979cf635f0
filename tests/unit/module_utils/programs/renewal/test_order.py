"""When a node orders a new certificate, and how a failed order is reported."""

import os
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import tls_rollback
from ansible_collections.egi.secrets.plugins.module_utils.programs.renewal import order
from testkit.issuers import NOW, ROOT_CA

DAY = 86_400


def pair(directory: Path, *, days_left: int, days_old: int = 0) -> tls_rollback.Pair:
    """Write a certificate that has been valid for 100 days."""
    directory.mkdir()
    pair = tls_rollback.pair(directory / "server.crt")
    for file, text in zip((pair.certificate, pair.key), ROOT_CA.issue(days=days_left), strict=True):
        file.write_text(text)
        os.utime(file, (0, NOW.timestamp() - days_old * DAY))
    return pair


@pytest.mark.parametrize(("days_left", "due"), [(51, False), (49, True), (-1, True)])
def test_an_order_is_due_in_the_last_third_of_the_lifetime(tmp_path: Path, days_left: int, due: bool) -> None:
    ordered = pair(tmp_path / "ordered", days_left=days_left, days_old=100)
    assert order.is_due(ordered, ordered, NOW.timestamp()) is due


@pytest.mark.parametrize(("days_old", "due"), [(1, False), (3, True)])
def test_a_refused_certificate_is_ordered_again_after_two_days(tmp_path: Path, days_old: int, due: bool) -> None:
    ordered = pair(tmp_path / "ordered", days_left=200, days_old=days_old)
    assert order.is_due(ordered, pair(tmp_path / "installed", days_left=10), NOW.timestamp()) is due


def test_a_certificate_from_another_source_is_replaced_at_once(tmp_path: Path) -> None:
    missing = tls_rollback.pair(tmp_path / "ordered/server.crt")
    assert order.is_due(missing, pair(tmp_path / "installed", days_left=300), NOW.timestamp())


def test_the_response_of_the_ca_is_found_in_the_log_of_certbot_2() -> None:
    output = "An unexpected error occurred:\nAttributeError: can't set attribute\n"
    log = "Traceback\nacme.messages.Error: urn:ietf:params:acme:error:rateLimited :: too many\n\nDuring handling\n"
    assert order.reason(output, log) == "urn:ietf:params:acme:error:rateLimited :: too many."
