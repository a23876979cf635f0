import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.own_server import SOURCE, Route, route


@pytest.mark.parametrize(
    ("listener", "expected"),
    [
        ("[::]:8200", Route("127.0.0.1", 8200, SOURCE)),
        ("0.0.0.0:443", Route("127.0.0.1", 443, SOURCE)),
        ("10.0.0.5:8200", Route("10.0.0.5", 8200, SOURCE)),
        ("[2001:db8::1]:8200", Route("2001:db8::1", 8200)),
    ],
)
def test_the_local_connect_address_is_derived_from_the_listener_address(listener: str, expected: Route) -> None:
    assert route(listener) == expected
