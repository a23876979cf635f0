"""Exchange the root token from generate_root for one that expires, or revoke it."""

from pathlib import Path
from typing import Any, Literal, override

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import is_file
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.node import root_record
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    KeyOptions,
    OperatorOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_grant, root_shares


class Options(ClusterOptions, KeyOptions, OperatorOptions):
    state: Literal["present", "absent"] = "present"
    records: list[str]  # The nodes' records of the token, as JSON.
    token_file: PathStr  # File on the controller for the encrypted token.
    ttl: int = 1800  # Seconds for which the token is valid.


class ActionModule(Operation[Options]):
    """Replace a generated root token with one that expires, or revoke it.

    `present` decrypts in memory the root token that the server generated, and uses it to create a root token that expires.
    It encrypts the new token to its operator, and writes it to `token_file`. It then revokes the generated token, and any
    tokens that interrupted runs left behind. `absent` revokes the operator's token and verifies that it is invalid.
    `token_file` is kept until no node has a record of the token.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        outcome = self._outcome(options)
        terminal.conclude("\n".join(outcome.messages))
        record = outcome.record.render() if outcome.record else ""
        return {"changed": outcome.changed, "record": record, "messages": outcome.messages}

    def _outcome(self, options: Options) -> root_grant.TokenResult:
        apis = options.connect()
        record = root_record.newest(options.records)
        path = Path(options.token_file)
        if self.check_mode:
            return root_grant.TokenResult(record, record is not None or is_file(path))
        if options.state == "absent":
            return root_grant.discard(apis, record, options.gnupg_homes, path)
        if record is None or not record.message:
            raise CeremonyError("The server has not generated the root token yet, because it needs more shares.")
        key = root_shares.recipient_key(record.operator, options.share_holders(), options.read_bundle(self.variables))
        return root_grant.grant(apis, record, key, options.gnupg_homes, path=path, ttl=options.ttl)
