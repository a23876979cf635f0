"""Values that a format or a shell could change, and the settings of Hypothesis for tests with a server."""

from hypothesis import HealthCheck, settings
from hypothesis import strategies as st

TRAPS = [
    "012345",
    "NO",
    "12:30:45",
    "1.10",
    "12345e67",
    "0012.50",
    "~",
    "",
    " ",
    "a\r\nb\r",
    "\ufeffx",
    "\x00",
    "\x85",
    "\u2028",
]
TEXTS = st.text() | st.sampled_from(
    [*TRAPS, "2026-01-02", "*a", "!a", "&a", "#a", "<<", "=", "\\@a", "\U0001f511", "-", "@a"]
)
EXAMPLES = settings(
    max_examples=15,
    deadline=None,
    database=None,
    derandomize=True,
    suppress_health_check=list(HealthCheck),
)
