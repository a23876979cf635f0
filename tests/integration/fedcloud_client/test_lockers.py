"""The uses of a locker."""

import json


def test_a_locker_that_its_first_write_would_delete_is_refused(quick_user):
    with quick_user.audited() as requests:
        result = quick_user.tries("locker", "create", "--num-uses", "1")
    assert (result.code, result.out, "For one read, write 2" in result.stderr, requests) == (2, b"", True, [])


def test_check_says_that_it_has_consumed_the_last_use(quick_user):
    locker = quick_user.locker("--num-uses", "2")
    assert json.loads(quick_user.runs("locker", "check", "-f", "json", **locker))["num_uses"] == 1
    result = quick_user.tries("locker", "check", **locker)
    assert (result.code, result.out, "consumed the last use" in result.stderr) == (1, b"", True)
