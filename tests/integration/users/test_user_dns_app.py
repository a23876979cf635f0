"""The Dynamic DNS for users as a process, without playbooks."""

import pytest

from tests.integration.users.test_user_dns import ACCESS_METHODS, User, dns, python, service

__all__ = ["dns", "python", "service"]


@pytest.mark.long
def test_a_user_has_full_access_until_the_command_blocks_them(dns):
    user = User(dns)
    assert user.working_access_methods() == ACCESS_METHODS

    dns.call("block", user.subject)
    output = dns.call("repair")

    assert user.working_access_methods() == []
    assert f"The records of {user.fqdn} are removed." in output
    assert "written again" not in output
