"""Works with ansible-core's masking, which replaces each registered secret in all output with `$REDACTED$`.

ansible-core registers every value of an encrypted file, and the sudo password. It has no minimum length, so `2` is also
masked in the name `vo2`, and `warn` in the key `warnings` of a result. Variables and written files are not masked.
"""

from collections.abc import MutableMapping
from typing import Any

from ansible.module_utils.secrets import mask_secrets, register_secret

CAUSES = (
    "Ansible hides every value of a variables file that is encrypted as a whole, every name that is encrypted by itself, "
    "and your sudo password, even inside other words. Encrypt only secrets, each with ansible-vault encrypt_string, "
    "and use a sudo password that is not part of a name. See docs/playbooks.md#hidden-text."
)
_PLACEHOLDER = "$REDACTED$"
_MIN_LENGTH = 16  # tokens and shares are longer. A mistake such as VAULT_TOKEN=1 must not garble the message about it
# The keys of a result that callbacks read.
_RESULT_KEYS = (
    *("warnings", "deprecations", "exception", "censored", "changed", "failed", "skipped", "diff"),
    *("msg", "rc", "stdout", "stderr", "module_stderr", "results", "item", "ansible_loop_var"),
)


def register(secret: str) -> None:
    """Make Ansible hide a token or a share for the rest of the run, also in warnings and in the output of other tasks."""
    if len(secret.strip()) >= _MIN_LENGTH:
        register_secret(secret)


def hides(text: str) -> bool:
    """Return whether Ansible would hide a part of this text."""
    return mask_secrets(text) != text


def has_gaps(text: str) -> bool:
    """Return whether Ansible has hidden a part of this text, or would hide one."""
    return _PLACEHOLDER in mask_secrets(text)


def restore_keys(result: MutableMapping[str, Any]) -> None:
    """Give the standard keys of a masked result, and of its loop items, their names back. The values stay masked."""
    for key in _RESULT_KEYS:
        if key not in result and (masked := mask_secrets(key)) in result:
            result[key] = result.pop(masked)
    if isinstance(items := result.get("results"), list):
        for item in items:
            if isinstance(item, MutableMapping):
                restore_keys(item)
