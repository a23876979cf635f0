"""Reports of secrets-users-path. tests/integration/programs/test_users_path.py makes them with a real server."""

from testkit.unit.node_reports import NODES, NOW

FAILURE = {"cause": "unreachable", "detail": "Connection refused", "paths": ["jwt", "oidc"]}


def reported(failed=0, not_checked=(), unregistered=(), **changes):
    logins = {
        "time": NOW,
        "node": NODES[0],
        "failed": failed,
        "failures": [FAILURE] * bool(failed),
        "not_checked": not_checked,
        "unregistered_uris": unregistered,
    }
    result = {"time": NOW, "node": NODES[0], "lost_mounts": {}, "intact": NOW, "missing_policies": [], "logins": logins}
    return {"users_path": {"result": result | changes, "error": "", "errors": 0}}


def changed(ident, seconds, *, blocks=False):
    return reported(access={"changes": {ident: {"since": NOW - seconds, "blocks": blocks}}, "error": ""})


def issuer(days_left, lifetime=3650):
    end = NOW + days_left * 86_400
    return reported(issuers={"validity": {"pki": {"not_before": end - lifetime * 86_400, "not_after": end}}, "errors": {}})


CASES = {
    "PkiIssuerExpires": issuer(59),
    "UsersAccessBlocked": changed("policy:personal", 0, blocks=True),
    "UsersAccessChanged": changed("quota:requests-secrets", 300),
    "LoginMethodFails": reported(failed=2),
    "RedirectUriNotRegistered": reported(unregistered=["https://new.example.org/ui/vault/auth/oidc/oidc/callback"]),
    "MountLost": reported(lost_mounts={"secrets": "kv_1a2b3c4d"}),
    "UsersPolicyMissing": reported(missing_policies=["personal"]),
    "UsersPathNotChecked": reported(time=NOW - 3600),
}
