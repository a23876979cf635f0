"""Reports the old service's settings that the inventory does not manage. None of them prevents the cutover."""

from collections.abc import Iterator

from .target import Facts

# Name in programs/migration/settings.py → its title, and a text with the consequence and the remedy.
_TOPICS = {
    "plugins": (
        "External plugins",
        "Their registrations are not migrated, because the new servers run no external plugins. Replace any that you use.",
    ),
    "entity_policies": (
        "Policies of entities",
        "All tokens and lockers of these users have them. close_old_access deletes the undeclared policies, but a declared "
        "policy of the same name still applies. To remove them: `vault write identity/entity/id/<ID> policies=`. Do not "
        "delete an entity, because that destroys its lockers.",
    ),
    "login_mfa": (
        "Login MFA enforcements",
        "They are migrated, but the playbooks, jobs and fedcloud cannot send a second factor. If one applies to their "
        "logins: `vault delete identity/mfa/login-enforcement/<name>`.",
    ),
    "password_policies": (
        "Password policies",
        "They are migrated. To remove one: `vault delete sys/policies/password/<name>`.",
    ),
    "oidc_keys": (
        "OIDC signing keys",
        "They are migrated, but after close_old_access only a declared policy can allow users to get identity tokens. "
        "To remove one: `vault delete identity/oidc/key/<name>`.",
    ),
    "audited_headers": (
        "Audited request headers",
        "The new audit log also records them. To remove one: `vault delete sys/config/auditing/request-headers/<name>`.",
    ),
    "cors": (
        "CORS origins",
        "Their web pages can also call the new service from a user's browser. To disable CORS: "
        "`vault delete sys/config/cors`.",
    ),
    "key_rotation": (
        "Automatic rotation of the encryption key",
        "This setting is migrated, and also rotates the key while a node is down (see "
        "docs/runbooks/rekey.md#rotate-the-encryption-key). To restore the default: "
        "`vault write sys/rotate/config interval=0 max_operations=3865470566`.",
    ),
}


def findings(facts: Facts) -> Iterator[str]:
    """Yield a message for each kind of setting that the old service has, and one for all kinds that it does not have."""
    found = facts.get("settings", {})
    for name, (title, advice) in _TOPICS.items():
        if found.get(name):
            yield f"{title}: {', '.join(found[name])}. {advice}"
    if unused := [title for name, (title, _) in _TOPICS.items() if found.get(name) == []]:
        yield f"Not in use: {'; '.join(unused)}."


def not_checked(facts: Facts) -> Iterator[str]:
    """Yield messages about what the survey could not read."""
    titles = [title for name, (title, _) in _TOPICS.items() if facts.get("settings", {}).get(name) is None]
    if facts.get("dead_peers") is None:
        titles.append("Health of the Raft peers")
    if titles:
        yield f"{'; '.join(titles)}. To check these, use a token with the policy in docs/migration.md#the-token."
    yield "The content of secrets. The rehearsal reports secrets that the new servers cannot read or write."
