#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Start, continue or cancel a root token attempt, on the active node."""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.node import root_attempt

DOCUMENTATION = r"""
module: root_attempt
version_added: 1.0.0
short_description: Start, continue or cancel a root token attempt
description:
  - Runs on the active node and uses the server's Unix socket. C(egi.secrets.generate_root) runs it with decrypted shares.
  - Cancels and reports an attempt of somebody else, and starts the operators' attempt again.
  - The last share is always the recipient's own.
options:
  socket: {description: Path of the server's Unix socket., type: path, required: true}
  attempt_path: {description: "Path of the endpoint of attempts, below /v1/.", type: str, required: true}
  update_path: {description: "Path of the endpoint that accepts shares, below /v1/.", type: str, required: true}
  timeout: {description: Seconds to wait for each response., type: float, default: 5.0}
  cancel: {description: Only cancel the current attempt., type: bool, default: false}
  operator: {description: Recipient of the token., type: str, default: ""}
  fingerprint: {description: Fingerprint of the recipient's PGP key., type: str, default: ""}
  pgp_key: {description: The recipient's public key in base64., type: str, default: ""}
  nonce: {description: Nonce of the recorded attempt., type: str, default: ""}
  given: {description: Indexes of the shares that the recorded attempt has., type: list, elements: int, default: []}
  earlier: {description: Nonces of the operators' earlier attempts., type: list, elements: str, default: []}
  shares:
    description: Shares to submit.
    type: list
    elements: dict
    default: []
    suboptions:
      index: {description: Index of the share., type: int, required: true}
      own: {description: Whether it is the recipient's., type: bool, required: true}
      key: {description: The share in clear., type: str, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Cancel the current attempt
  egi.secrets.root_attempt:
    socket: /run/openbao/openbao.sock
    attempt_path: sys/generate-root/attempt
    update_path: sys/generate-root/update
    cancel: true
  become: true
"""

RETURN = r"""
nonce: {description: Nonce of the attempt., returned: success, type: str}
given: {description: Indexes of the shares that were submitted., returned: success, type: list, elements: int}
message: {description: "The token, base64 of PGP ciphertext.", returned: success, type: str}
messages: {description: Messages about attempts that somebody else started., returned: success, type: list, elements: str}
now: {description: The node's time in seconds since the epoch., returned: success, type: float}
"""


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "socket": {"type": "path", "required": True},
            "attempt_path": {"type": "str", "required": True},
            "update_path": {"type": "str", "required": True},
            "timeout": {"type": "float", "default": 5.0},
            "cancel": {"type": "bool", "default": False},
            "operator": {"type": "str", "default": ""},
            "fingerprint": {"type": "str", "default": ""},
            "pgp_key": {"type": "str", "default": "", "no_log": False},  # a public key
            "nonce": {"type": "str", "default": ""},
            "given": {"type": "list", "elements": "int", "default": []},
            "earlier": {"type": "list", "elements": "str", "default": []},
            "shares": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "index": {"type": "int", "required": True},
                    "own": {"type": "bool", "required": True},
                    "key": {"type": "str", "required": True, "no_log": True},
                },
            },
        },
        supports_check_mode=True,
    )
    params = module.params
    api = root_attempt.SocketApi(Path(params["socket"]), params["attempt_path"], params["update_path"], params["timeout"])
    try:
        if params["cancel"]:
            started = api.status().started
            if started and not module.check_mode:
                api.cancel()
            module.exit_json(changed=started)
        if module.check_mode:
            module.exit_json(changed=True)
        request = root_attempt.AttemptRequest(
            params["operator"],
            params["fingerprint"],
            params["pgp_key"],
            params["nonce"],
            tuple(params["given"]),
            tuple(root_attempt.Share(share["index"], share["own"], share["key"]) for share in params["shares"]),
            tuple(params["earlier"]),
        )
        result = root_attempt.submit_shares(api, request)
    except SecretsError as error:
        module.fail_json(msg=str(error))
    module.exit_json(
        changed=result.changed,
        nonce=result.attempt.nonce,
        given=list(result.given),
        message=result.attempt.message,
        messages=result.messages,
        now=root_attempt.now(),
    )


if __name__ == "__main__":
    main()
