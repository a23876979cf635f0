"""Prints Alertmanager's active alerts as JSON, for the status report. Argument: the path of Alertmanager's options file."""

from __future__ import annotations

import http.client
import json
import re
import sys
from contextlib import closing
from pathlib import Path


def read(options: Path) -> dict[str, object]:
    """Query Alertmanager. Return {"alerts": [...]}, or {"error": reason} on failure."""
    try:
        address = re.findall(r'--web\.listen-address=([^\s"]+)', options.read_text(errors="replace"))[0]
    except (OSError, IndexError):
        return {"error": "Alertmanager is not installed"}
    try:
        with closing(http.client.HTTPConnection(address, timeout=3)) as connection:
            connection.request("GET", "/api/v2/alerts?active=true&inhibited=false&silenced=false")
            alerts = json.load(connection.getresponse())
    except (OSError, ValueError, http.client.HTTPException) as error:
        return {"error": f"Alertmanager does not respond ({error})"}
    return {"alerts": alerts} if isinstance(alerts, list) else {"error": "Alertmanager answers with an error"}


if __name__ == "__main__":
    print(json.dumps(read(Path(sys.argv[1]))))
