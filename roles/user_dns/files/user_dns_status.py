"""Prints the problems of the Dynamic DNS for users, as JSON or as metrics. Exit code: 0, or 2 if there are problems."""

from __future__ import annotations

import argparse
import http.client
import json
import ssl
import subprocess
import sys
import time
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

SETTINGS = Path("/etc/dyndns/settings.json")
CERTIFICATE = "/etc/dyndns/server.crt"
EXPIRY_WARNING_DAYS = 14


def read() -> dict[str, Any]:
    """Fetch the status through nginx, so that the proxy is tested too, and check when the certificate expires."""
    url = urlsplit(json.loads(SETTINGS.read_text(encoding="utf-8"))["url"])
    # Skip verification: the request stays on this host, which may not have the CA of its own certificate.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        with closing(http.client.HTTPSConnection("127.0.0.1", url.port, timeout=6, context=context)) as connection:
            connection.request("GET", "/status")
            status: dict[str, Any] = json.load(connection.getresponse())
    except (OSError, ValueError, http.client.HTTPException):
        status = {"hosts": None, "problems": ["The service does not respond. Read `journalctl -u dyndns -u nginx`."]}
    expiry = ["openssl", "x509", "-noout", "-in", CERTIFICATE, "-checkend", str(EXPIRY_WARNING_DAYS * 86400)]
    if subprocess.run(expiry, capture_output=True, check=False).returncode:
        status["problems"].append(
            f"The certificate of {url.hostname} expires within {EXPIRY_WARNING_DAYS} days. Deploy a new one."
        )
    return status


def metrics(status: dict[str, Any]) -> str:
    """Return the result in the text format of Prometheus."""
    lines = [f"secrets_user_dns_check_timestamp_seconds {time.time():.0f}"]
    lines += [] if status["hosts"] is None else [f"secrets_user_dns_hosts {status['hosts']}"]
    lines += [
        f"secrets_user_dns_problem{{what={json.dumps(problem, ensure_ascii=False)}}} 1" for problem in status["problems"]
    ]
    return "\n".join([*lines, ""])


def main() -> int:
    """Print the result, or write the metrics."""
    parser = argparse.ArgumentParser(prog="user-dns-status", description=__doc__)
    parser.add_argument("--metrics", type=Path, metavar="FILE", help="write the metrics to this file, and exit with 0")
    file, status = parser.parse_args().metrics, read()
    if file:
        file.with_suffix(".part").write_text(metrics(status), encoding="utf-8")
        file.with_suffix(".part").replace(file)
        return 0
    print(json.dumps(status, indent=1))
    return 2 if status["problems"] else 0


if __name__ == "__main__":
    sys.exit(main())
