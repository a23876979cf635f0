"""The configuration, as far as a user can see it without a login."""

from testkit.lab.hosts import Lab

GROUPS = ["vault"]


def test_the_web_ui_offers_the_login_with_check_in(lab: Lab, hostname: str) -> None:
    assert list(lab.api(hostname, "GET", "sys/internal/ui/mounts").body["data"]["auth"]) == ["oidc/"]
