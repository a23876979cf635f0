"""Check that the DynDNS server rejects anonymous requests and serves the certificate in the given file.

Arguments: server name, port, certificate file. Prints both results, and exits with 1 if either check fails. Changes nothing.
"""

from __future__ import annotations

import http.client
import socket
import ssl
import sys
from pathlib import Path

DER = 2  # _ssl.ENCODING_DER
name, port, file = sys.argv[1], int(sys.argv[2]), Path(sys.argv[3])
# This host may not have the CA, so the certificate is only compared with the file.
context = ssl.create_default_context()
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
try:
    with socket.create_connection(("127.0.0.1", port), timeout=3) as plain:
        secured = context.wrap_socket(plain, server_hostname=name)
        # Use the private API, because get_unverified_chain() is public only from Python 3.13.
        chain = secured._sslobj.get_unverified_chain()  # type: ignore[attr-defined]
        served = "".join(ssl.DER_cert_to_PEM_cert(certificate.public_bytes(DER)) for certificate in chain)
        connection = http.client.HTTPConnection(name, port)
        connection.sock = secured
        connection.request("GET", "/nic/update")
        response = connection.getresponse().read(20).decode(errors="replace")
    is_current = served.startswith(file.read_text(encoding="ascii"))
except OSError as error:
    print(f"no answer: {error}")
    sys.exit(1)
print(response)
print("current certificate" if is_current else "another certificate")
sys.exit(0 if response == "badauth" and is_current else 1)
