"""Unusual secrets that the server accepts, and their stored bytes."""

from typing import Any

from hypothesis import Phase, given, settings
from hypothesis import strategies as st

from testkit.local.configured import Configured

TEXT = st.text(st.characters(codec="utf-8"), max_size=12)
KEYS = st.sampled_from(["a", "a/b", "a_b", "..", ".", "", "a:b", "č", "x" * 254, "y" * 256, "-", " "]) | TEXT
VALUES = st.recursive(
    TEXT | st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False, allow_infinity=False),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(TEXT, inner, max_size=2),
    max_leaves=4,
)
SECRETS = st.dictionaries(KEYS, VALUES, min_size=1, max_size=3)


def examples(number: int) -> list[dict[str, Any]]:
    """Return a deterministic batch of generated secrets, for tests that are too slow to run once per Hypothesis example."""
    found = []

    @given(SECRETS)
    @settings(max_examples=number, phases=[Phase.generate])
    def collect(secret: dict[str, Any]) -> None:
        found.append(secret)

    collect()
    return found


def write(service: Configured, path: str, body: bytes) -> bytes:
    """Store a secret from its JSON, and return what `read` returns."""
    client = service.client()
    response = client._transport.send("PUT", path, client._token, data=body)
    assert response.status_code == 204, response.text
    return read(service, path)


def read(service: Configured, path: str) -> bytes:
    """Return the server's response for a secret, without the id of the request."""
    client = service.client()
    response = client._transport.send("GET", path, client._token)
    assert response.status_code == 200, response.text
    return response.content.partition(b",")[2]
