"""Whose folder the client uses for a token."""

import pytest
from egi_secrets_client.base.logins import subject_in


@pytest.mark.parametrize(
    ("path", "name", "subject"),
    [
        ("auth/jwt/login", "jwt-a-1@egi.eu", "a-1@egi.eu"),
        ("auth/jwt-nomad/login", "jwt-nomad-a-1@egi.eu", "a-1@egi.eu"),
        ("auth/my-own-oidc/oidc/callback", "my-own-oidc-a@egi.eu", "a@egi.eu"),
        ("auth/my-apps/login", "my-apps", ""),
        ("auth/token/root", "root", ""),
    ],
)
def test_the_subject_follows_the_path_of_the_auth_method(path, name, subject):
    assert subject_in({"path": path, "display_name": name}) == subject
