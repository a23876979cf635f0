"""Blocking all users changes the policy `default`, which every token needs."""

from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.budgets.stops import Stops
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError


def test_the_default_policy_is_not_replaced_after_an_empty_response():
    ask = mock.Mock(side_effect=lambda _, path, *__: {} if path.endswith("/default") else {"policy": "deny"})
    with pytest.raises(BackupError, match="policy default"):
        Stops(mock.Mock(ask=ask)).block_all_users(stop=True)
    assert {call.args[0] for call in ask.call_args_list} == {"GET"}
