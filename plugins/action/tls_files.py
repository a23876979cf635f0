"""Check certificates, keys and CA files before they are installed."""

import base64
import time
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import PemError
from ansible_collections.egi.secrets.plugins.module_utils.node import certificates, listeners, pem
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, option
from ansible_collections.egi.secrets.plugins.plugin_utils.tls import validate

SYSTEM_CA_FILE = "/etc/ssl/certs/ca-certificates.crt"


class Options(BaseOptions):
    certificate_file: str  # PEM file, with the server's own certificate first. If it is empty, only the CA file is checked.
    ca_file: str = option(variable="vault_cluster_ca_file")  # PEM file with the clients' CAs. Empty for the system's CAs.
    key_file: str  # Path of the key file. It is used only in messages.
    names: list[str]  # DNS names that the certificate must have.
    extra_names: list[str] = []  # DNS names that cause only a warning if the certificate lacks them.
    key: str  # The key from the lookup `pem`.
    # Names of the variables for the certificate, key and CA files, which are used in messages.
    variables: list[str] = ["vault_server_tls_certificate_file", "vault_server_tls_key_file", "vault_server_tls_ca_file"]
    warn_days: int = 30  # Warn if a certificate expires within this number of days.
    restoring: bool = False  # A defect is only a warning in a restore, and for certificates that the server already has.
    address: str = ""  # Where the controller reaches the server. Default: its first name.
    port: int
    installed_ca_file: str = ""  # The copy of the CA file on the task's host, if it gets one.


class ActionModule(Operation[Options]):
    """Check certificates, keys and CA files before they are installed.

    Returns a message for each problem instead of failing, because a task with a private key has `no_log`, which would hide
    the reason for a failure.
    """

    @override
    def secrets(self, options: Options) -> list[str]:
        """Return the private key."""
        return [options.key]

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        name = self.variable("inventory_hostname")
        try:
            result = _check(options)
        except PemError as error:
            return {"changed": False, "problems": [str(error)], "certificate": None}
        tolerated = result.defects if options.restoring else self._defects_in_use(result, options)
        for message in (*result.warnings, *(defect.message for defect in tolerated)):
            self.warn(f"{name}: {message}")
        problems = (*result.problems, *(defect.message for defect in result.defects if defect not in tolerated))
        now = time.time()
        more = {"trust": [each.as_dict(now) for each in result.trust], "authorities": list(result.authorities)}
        return {
            "changed": False,
            "problems": [f"{name}: {message}" for message in problems],
            "certificate": result.certificate.as_dict(now) | more if result.certificate else None,
        }

    def _defects_in_use(self, result: validate.CheckResult, options: Options) -> tuple[validate.Defect, ...]:
        """Return the defects of the certificates that the server is seen to serve, and of the CAs that it has."""
        if not result.defects:
            return ()
        first = options.names[0]
        served = listeners.served_chain(listeners.Listener(first, options.address or first, options.port, (first,)))
        if not served:
            return ()
        cas = [each.sha256 for each in result.trust]
        if options.installed_ca_file:
            installed = self.run_on_host("ansible.builtin.slurp", {"src": options.installed_ca_file})
            cas = certificates.fingerprints(base64.b64decode(installed.get("content", "")).decode(errors="replace"))
        return tuple(defect for defect in result.defects if defect.certificates <= {*served, *cas})


def _check(options: Options) -> validate.CheckResult:
    cert_variable, key_variable, ca_variable = options.variables
    file, ca_file = options.certificate_file, options.ca_file or SYSTEM_CA_FILE
    if not file:
        return validate.check_ca(validate.Pem(ca_variable, ca_file, pem.certificates_in(ca_file, ca_variable)))
    return validate.check(
        certificate=validate.Pem(cert_variable, file, pem.certificates_in(file, cert_variable)),
        key=validate.Pem(key_variable, options.key_file, options.key),
        ca=validate.Pem(ca_variable, ca_file, pem.certificates_in(ca_file, ca_variable)),
        names=options.names,
        extra_names=options.extra_names,
        warn_days=options.warn_days,
        system=not options.ca_file,
    )
