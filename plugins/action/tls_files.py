"""Check certificates, keys and CA files before they are installed."""

from __future__ import annotations

import datetime as dt
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import pem, tls
from ansible_collections.egi.secrets.plugins.module_utils.errors import PemError
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation

SYSTEM = "/etc/ssl/certs/ca-certificates.crt"


class ActionModule(Operation):
    """See plugins/modules/tls_files.py."""

    def secrets(self, given: dict[str, Any]) -> list[str]:
        """Return the private key."""
        return [given["key"]]

    def operate(self, given: dict[str, Any]) -> dict[str, Any]:
        """Run the operation."""
        now = dt.datetime.now(dt.UTC)
        of_certificate, of_key, of_ca = given["variables"]
        name, file, ca_file = self.variable("inventory_hostname"), given["certificate_file"], given["ca_file"] or SYSTEM
        try:
            result = tls.check(
                certificate=tls.Pem(of_certificate, file, pem.certificates_in(file, of_certificate)),
                key=tls.Pem(of_key, given["key_file"], given["key"]),
                ca=tls.Pem(of_ca, ca_file, pem.certificates_in(ca_file, of_ca)),
                names=given["names"],
                now=now,
                warn_days=given["warn_days"],
                system=not given["ca_file"],
            )
        except PemError as error:
            return {"changed": False, "problems": [str(error)], "certificate": None}
        for sentence in result.warnings:
            self.warn(f"{name}: {sentence}")
        return {
            "changed": False,
            "problems": [f"{name}: {sentence}" for sentence in result.problems],
            "certificate": {
                **result.certificate.as_dict(now.timestamp()),
                "trust": [each.as_dict(now.timestamp()) for each in result.trust],
                "authorities": list(result.authorities),
            },
        }
