"""Which settings of the quotas are refused."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.users import budgets

SETTINGS = {"person": 100, "vo": "500", "hourly": 1, "reserve": 1, "audit": 1, "interval": 15, "exceptions": {"vos/a": 1}}


@pytest.mark.parametrize(
    ("wrong", "expected"),
    [
        ({"person": "1G"}, "without a unit"),
        ({"reserve": 0}, "above 0"),
        ({"interval": 3600}, "from 1 to 300"),
        ({"exceptions": ["vos/a"]}, "not a mapping"),
        ({"exceptions": {"vos/a": None}}, "vos/a is None"),
        *(
            ({"exceptions": {each: 1}}, "users/<subject>")
            for each in ("a@egi.eu", "secrets/vos/a", "vos/a/", "users/a\u200b")
        ),
    ],
)
def test_a_wrong_setting_gives_one_message(wrong, expected):
    (message,) = budgets.problems(SETTINGS | wrong)
    assert expected in message
