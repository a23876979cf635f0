"""Which PGP keys count as retired, given the history of a cluster's key sets."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys.retired_keys import retired

# Key set → its PGP keys. The keys of the set x are not known, because no controller or node has its file.
KEYS = {"a": {"alice", "stolen"}, "b": {"alice", "second"}, "c": {"alice", "third"}, "d": {"alice", "stolen"}}
CASES = {
    "no rekey": ("a", set()),
    "a key was replaced": ("ab", {"stolen"}),
    "it was replaced twice": ("abc", {"stolen", "second"}),
    "a rekey in between is not known": ("axb", {"stolen"}),
    "an operator has returned": ("abd", {"second"}),
    "a restore retires no key, so that the rekey can be repeated": ("aba", set()),
    "the rekey was repeated": ("abac", {"stolen"}),
    "a restore has undone two rekeys": ("abca", {"second"}),
    "the restored keys are not known": ("xbxc", set()),
}


@pytest.mark.parametrize(("history", "expected"), CASES.values(), ids=CASES)
def test_a_key_is_retired_if_a_rekey_has_taken_its_shares_away(history, expected):
    assert retired(history, KEYS) == expected
