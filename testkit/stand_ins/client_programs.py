"""Imitates the requests of programs that use EGI's service, based on their public source. Most of them use hvac."""

import json
from dataclasses import dataclass
from urllib.parse import quote

import hvac
import requests
from hvac.exceptions import VaultError

from testkit.lab.sign_in import claims_of

CLOUDMON = "cloudmon/keystone.example.org/ops"
WORKING = {
    "pipeline": ["for the VM", "Forbidden"],
    "discovery": {"value": "for the probe"},
    "dashboard_credentials": [["cloud"], ["cloud", "other"], "InvalidPath"],
    "dashboard_locker": "a template",
    "data_commons": [204, "the key", ["llm"], 204, 404],
    "older_client": [{"value": "from the older layout"}, ["kept"]],
}


class _Named(requests.adapters.HTTPAdapter):
    """Verifies the server's certificate against a given host name, although the URL has an IP address."""

    def __init__(self, name):
        super().__init__()
        self.poolmanager.connection_pool_kw["server_hostname"] = name


def _outcome(call):
    try:
        return call()
    except VaultError as error:
        return type(error).__name__


@dataclass
class Programs:
    """The programs, pointed at one server.

    Attributes:
        url: the server's URL, with its IP address.
        name: the host name in its certificate.
        ca_file: its CA.
        person: a user's access token from the command line.
        portal: the same user's access token, issued to a portal.
        account: a service account's access token.
    """

    url: str
    name: str
    ca_file: str
    person: str
    portal: str
    account: str

    def store(self):
        """Store the two secrets that the programs only read."""
        self._login(self.account).write_data(f"secrets/{self._folder(self.account)}/{CLOUDMON}", data=WORKING["discovery"])
        older = f"secrets/{claims_of(self.person)['sub']}/kept"
        self._login(self.person, "demo").write_data(older, data=WORKING["older_client"][0])

    def results(self):
        """Run each example client, and return its result. The stored secrets are unchanged afterwards."""
        return {name: _outcome(getattr(self, name)) for name in WORKING}

    def pipeline(self):
        """Create a two-use locker for a VM, like deploy/site-config.sh in EGI-Federation/fedcloud-catchall-operations."""
        locker = self._locker(self.account, "1h", num_uses=2, renewable=False)
        locker.write_data("/cubbyhole/deploy", data={"data": "for the VM"})
        return [_outcome(lambda: locker.read("/cubbyhole/deploy")["data"]["data"]) for _ in range(2)]

    def discovery(self):
        """Read from the service account's own folder, like discovery.py in EGI-Federation/fedcloud-catchall-operations."""
        store = self._login(self.account).secrets.kv.v1
        return store.read_secret(f"{self._folder(self.account)}/{CLOUDMON}", "/secrets/")["data"]

    def dashboard_credentials(self):
        """Store all credentials in one secret and read it, like grycap/im-dashboard (vault_cred.py) and im (vault.py)."""
        client, seen = self._client(self._plain_login()), []
        assert client.is_authenticated()
        store, where = client.secrets.kv.v1, {"path": f"{self._folder(self.portal)}/im", "mount_point": "secrets/"}
        for names, method in ((["cloud"], None), (["cloud", "other"], "PUT")):
            store.create_or_update_secret(secret=dict.fromkeys(names, json.dumps({"enabled": 1})), method=method, **where)
            seen.append(sorted(store.read_secret(**where)["data"]))
        store.delete_secret(**where)
        return [*seen, _outcome(lambda: store.read_secret(**where))]

    def dashboard_locker(self):
        """Share a value through a locker, like ott.py in grycap/im-dashboard."""
        locker = self._locker(self.portal, "3h", num_uses=5, renewable=True, explicit_max_ttl="3h")
        locker.write_data("/cubbyhole/shared", data={"data": "a template"})
        return locker.read("/cubbyhole/shared")["data"]["data"]

    def data_commons(self):
        """Imitate vault.py in EOSC-Data-Commons/data-commons-search: no hvac, a login for each request, and %40 for @."""
        claims = claims_of(self.portal)
        keys = f"{self.url}/v1/secrets/users/{quote(claims.get('voperson_id') or claims['sub'], safe='')}/api-keys"

        def send(method, path="/llm", body=None):
            return self._session().request(method, keys + path, json=body, headers={"X-Vault-Token": self._plain_login()})

        return [
            send("POST", body={"value": "the key"}).status_code,
            send("GET").json().get("data", {}).get("value"),
            send("LIST", "").json().get("data", {}).get("keys"),
            send("DELETE").status_code,
            send("GET").status_code,
        ]

    def older_client(self):
        """Imitate fedcloudclient up to 1.3.1, which uses the role `demo` and the folder secrets/<subject>/."""
        store, folder = self._login(self.person, "demo").secrets.kv.v1, claims_of(self.person)["sub"]
        return [
            store.read_secret(f"{folder}/kept", "/secrets")["data"],
            store.list_secrets(folder, "/secrets")["data"]["keys"],
        ]

    def _folder(self, jwt):
        return f"users/{claims_of(jwt)['sub']}"

    def _session(self):
        session = requests.Session()
        session.trust_env, session.verify = False, self.ca_file
        session.mount("https://", _Named(self.name))
        return session

    def _client(self, token=""):
        return hvac.Client(self.url, token, session=self._session())

    def _login(self, jwt, role=""):
        client = self._client()
        client.auth.jwt.jwt_login(role, jwt)
        return client

    def _plain_login(self):
        return self._client().write_data("auth/jwt/login", data={"jwt": self.portal})["auth"]["client_token"]

    def _locker(self, jwt, ttl, **settings):
        tokens = self._login(jwt).auth.token
        tokens.renew_self(ttl)
        return self._client(tokens.create(policies=["default"], ttl=ttl, **settings)["auth"]["client_token"])
