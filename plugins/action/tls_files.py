"""Check certificates, keys and CA files before they are installed."""

import datetime as dt
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.errors import PemError
from ansible_collections.egi.secrets.plugins.module_utils.node import pem
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.tls import validate

SYSTEM_CA_FILE = "/etc/ssl/certs/ca-certificates.crt"


class ActionModule(Operation):
    """Check certificates, keys and CA files before they are installed.

    Returns a message for each problem instead of failing, because a task with a private key has `no_log`, which would hide
    the reason for a failure.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        # PEM file, with the server's own certificate first. If it is empty, only the CA file is checked.
        "certificate_file": {"type": "str", "required": True},
        "ca_file": {"type": "str", "required": True},  # PEM file with the clients' CAs. Empty for the system's CAs.
        "key_file": {"type": "str", "required": True},  # Path of the key file. It is used only in messages.
        "names": {"type": "list", "elements": "str", "required": True},  # DNS names that the certificate must have.
        # DNS names that cause only a warning if the certificate lacks them.
        "extra_names": {"type": "list", "elements": "str", "default": []},
        "key": {"type": "str", "required": True},  # The key from the lookup `pem`.
        # Names of the variables for the certificate, key and CA files, which are used in messages.
        "variables": {
            "type": "list",
            "elements": "str",
            "default": ["vault_server_tls_certificate_file", "vault_server_tls_key_file", "vault_server_tls_ca_file"],
        },
        "warn_days": {"type": "int", "default": 30},  # Warn if a certificate expires within this number of days.
    }

    def secrets(self, options: dict[str, Any]) -> list[str]:
        """Return the private key."""
        return [options["key"]]

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Check certificates, keys and CA files before they are installed."""
        now = dt.datetime.now(dt.UTC)
        cert_variable, key_variable, ca_variable = options["variables"]
        name, file, ca_file = (
            self.variable("inventory_hostname"),
            options["certificate_file"],
            options["ca_file"] or SYSTEM_CA_FILE,
        )
        try:
            if not file:
                problems = validate.ca_problems(
                    validate.Pem(ca_variable, ca_file, pem.certificates_in(ca_file, ca_variable))
                )
                return {"changed": False, "problems": [f"{name}: {message}" for message in problems], "certificate": None}
            result = validate.check(
                certificate=validate.Pem(cert_variable, file, pem.certificates_in(file, cert_variable)),
                key=validate.Pem(key_variable, options["key_file"], options["key"]),
                ca=validate.Pem(ca_variable, ca_file, pem.certificates_in(ca_file, ca_variable)),
                names=options["names"],
                extra_names=options["extra_names"],
                now=now,
                warn_days=options["warn_days"],
                system=not options["ca_file"],
            )
        except PemError as error:
            return {"changed": False, "problems": [str(error)], "certificate": None}
        for message in result.warnings:
            self.warn(f"{name}: {message}")
        return {
            "changed": False,
            "problems": [f"{name}: {message}" for message in result.problems],
            "certificate": {
                **result.certificate.as_dict(now.timestamp()),
                "trust": [each.as_dict(now.timestamp()) for each in result.trust],
                "authorities": list(result.authorities),
            },
        }
