"""Fills the lab. Each constant is the size of the small input, which the scale multiplies."""

import json
import secrets

from bench.capacity import log_in
from bench.features.stopwatch import Stopwatch
from bench.user_dns import CREATE, REMOVE
from testkit.lab.personas import Personas
from testkit.lab.user_dns import DOMAIN, HOST, django
from testkit.lab.user_vm import Account

# isort: split
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from bench.bare_cluster import client

USERS = 70  # each has a token and ten secrets
VOS = 7
FOLDER = 45  # secrets in ada's folder `app`
KEYS = 20  # of 400 bytes each, in ada's secret `one`
HOSTS = 700  # of other users, in the Dynamic DNS for users
OWN_HOSTS = 2  # of ada


def subject(number: int) -> str:
    """Return the subject of a generated user."""
    return f"{number:064x}@egi.eu"


def vos(count: int) -> list[dict[str, str]]:
    """Return the declarations of this many VOs. The first is ada's."""
    names = ["vo.access.egi.eu", *(f"vo{number}.example.org" for number in range(1, count))]
    return [{"name": name, "entitlement": f"urn:mace:egi.eu:group:{name}:role=member#aai.egi.eu"} for name in names]


def login(watch: Stopwatch) -> dict[str, str]:
    """Return the environment in which ada's commands log in."""
    return {"OIDC_ACCESS_TOKEN": watch.checkin.token("ada")}


def fill(watch: Stopwatch) -> None:
    """Grow the service to the current scale. Time the repair that writes the new hosts to DNS."""
    lab, scale = watch.lab, watch.scale
    watch.variables["vault_config_vos"] = vos(VOS * scale)
    watch.prepare("deploy/config.yml")
    tokens = log_in(Personas(lab), [subject(number) for number in range(USERS * scale)], "personal")
    server = client(lab, lab.active(), 8200)

    def store(user: str) -> None:
        for number in range(10):
            server.request("POST", f"secrets/users/{user}/{number}", {"value": "x" * 200}, token=Secret(tokens[user]))

    server.each(list(tokens), store)
    lab.ssh(HOST, "systemctl stop user-dns-repair.timer user-dns-repair.service")
    django(lab, REMOVE)
    lab.ssh(HOST, "user-dns repair --remove-unknown")
    django(lab, CREATE.format(domain=DOMAIN, secret=secrets.token_hex(16), count=HOSTS * scale))
    watch.shell(HOST, "timed 'user-dns repair, empty zone' user-dns repair; systemctl start user-dns-repair.timer")
    folder = {f"folder{number % 6}/secret{number}": {"password": secrets.token_hex(20)} for number in range(FOLDER * scale)}
    files = {
        "export.json": {"format": 1, "secrets": folder},
        "one.json": {f"key{number}": secrets.token_hex(200) for number in range(KEYS * scale)},
    }
    Account(lab, "vm")
    for name, content in files.items():
        lab.ssh("vm", f"runuser -u ada -- tee /home/ada/{name} > /dev/null", stdin=json.dumps(content))
    watch.shell("vm", "fedcloud secret put --recursive app @export.json --force", login(watch), user="ada")
