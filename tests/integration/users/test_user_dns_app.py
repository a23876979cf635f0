"""The Dynamic DNS for users as a process, without playbooks."""

import pytest

from testkit.local.personas import service
from testkit.local.user_dns.app import ACCESS_METHODS, DnsUser, dns, python

__all__ = ["dns", "python", "service"]  # fixtures


def test_a_user_has_full_access_until_the_command_blocks_them(dns):
    user = DnsUser(dns)
    assert user.working_access_methods() == ACCESS_METHODS

    dns.call("block", user.subject)
    output = dns.call("repair")

    assert user.working_access_methods() == []
    assert f"The records of {user.fqdn} are removed." in output
    assert "written again" not in output


@pytest.mark.long
def test_with_case_sensitive_subjects_a_block_and_its_end_apply_to_one_spelling(dns):
    user = DnsUser(dns)
    namesake = user.subject.upper()

    def is_blocked(subject):
        return "is blocked in the Dynamic DNS" in dns.call("kept", subject)

    dns.call("block", "Earlier@egi.eu")
    dns.configure(case_sensitive_subjects=True)
    try:
        dns.call("block", namesake)
        assert user.fqdn not in dns.call("repair")
        assert (is_blocked(user.subject), is_blocked(namesake), is_blocked("Earlier@egi.eu")) == (False, True, True)

        dns.call("block", "--all-of-cluster", user.subject, namesake, "Earlier@egi.eu")  # as the deployment does
        for subject in (namesake, "earlier@egi.eu"):
            dns.call("unblock", subject)
        assert (is_blocked(user.subject), is_blocked(namesake), is_blocked("Earlier@egi.eu")) == (True, False, True)
    finally:
        dns.configure()
    assert is_blocked("EARLIER@egi.eu"), "the block outlasts the setting"
    dns.call("unblock", "earlier@egi.eu")
    assert not is_blocked("Earlier@egi.eu")
