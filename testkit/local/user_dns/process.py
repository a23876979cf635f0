"""Runs the Dynamic DNS for users in its own Python environment: `serve PORT`, `migrate`, or the arguments of `user-dns`.

The app is that of the role, and its files are in $USER_DNS_HOME. The database is SQLite and the zones are a file, unless
servers.json names PostgreSQL and a primary DNS server.
"""

import json
import os
import runpy
import sys
from functools import partial
from importlib import import_module
from pathlib import Path
from unittest import mock
from wsgiref.simple_server import make_server

HOME = Path(os.environ["USER_DNS_HOME"])
ZONES, SERVERS = HOME / "zones.json", HOME / "servers.json"


def transfer(_zone):
    return {label: set(map(tuple, records)) for label, records in json.loads(ZONES.read_text()).items() if records}


def replace(_zone, hosts):
    ZONES.write_text(
        json.dumps(json.loads(ZONES.read_text()) | {label: sorted(records) for label, records in hosts.items()})
    )


def lookup(zone, name, kind):
    return next((each[2] for found in transfer(zone).values() for each in found if each[:2] == (name, kind)), "")


def set_up():
    config = import_module("user_dns.config")
    vars(config).update(FILE=HOME / "settings.json", STATE=HOME / "state")
    config.config()
    import_module("nsupdate.settings.base")
    with mock.patch.object(Path, "read_text", return_value="the key of this test"):
        settings = import_module("dyndns_settings")
    os.environ.update(DJANGO_SETTINGS_MODULE="dyndns_settings", REQUESTS_CA_BUNDLE=str(HOME / "ca.crt"))
    if SERVERS.exists():
        servers, query = json.loads(SERVERS.read_text()), import_module("dns.query")
        settings.DATABASES["default"] |= {"HOST": servers["postgresql"], "USER": "dyndns"}
        query.tcp = partial(query.tcp, port=servers["primary"])
        return
    settings.DATABASES["default"] = {"ENGINE": "django.db.backends.sqlite3", "NAME": HOME / "database"}
    stand_ins = {"transfer": transfer, "replace": replace, "lookup": lookup, "behind": lambda _: []}
    vars(import_module("user_dns.zone")).update(stand_ins, is_in_use=lambda zone, label: label in transfer(zone))


if __name__ == "__main__":
    set_up()
    if sys.argv[1] == "serve":
        vars(import_module("user_dns.authority")).update(_KEY=HOME / "acme-account.key")
        make_server("127.0.0.1", int(sys.argv[2]), import_module("nsupdate.wsgi").application).serve_forever()
    runpy.run_module("django" if sys.argv[1] == "migrate" else "user_dns", run_name="__main__")
