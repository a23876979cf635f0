"""Saves a server's configuration, so that a test can repeat a destructive run hundreds of times with one server."""

from urllib.parse import unquote

from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Transport

_FOLDERS = ("sys/policies/acl", "auth/jwt/role", "auth/approle/role", "sys/quotas/rate-limit")


class SavedObjects:
    """The policies, roles, quotas, login settings and ledger of a server.

    To save time, the responses to the reads of `server` are cached until a write can have changed them.

    Attributes:
        server: a client with the root token.
    """

    def __init__(self, root, monkeypatch):
        root.move_to(root.node)  # a connection of its own, so that other clients get no cached responses
        self.server, self._changed, self._responses, self._real_request = root, set(), {}, Transport.request
        ledger = [f"operations/data/ledger/{name}" for name in root.names("operations/metadata/ledger")]
        self._contents = {path: root.read(path) for path in (*self.names(), *ledger, "auth/jwt/config")}

        def request(transport, *args, **options):
            return self._request(transport, *args, **options)

        # failing_reads wraps the same method. A cache above it would hide reads from it.
        monkeypatch.setattr(Transport, "request", request)
        monkeypatch.setattr(root, "each", lambda items, call: list(map(call, items)))  # threads cost more than cached reads

    def names(self):
        """Return the paths of the policies, roles and quotas that exist now."""
        return {f"{folder}/{name}" for folder in _FOLDERS for name in self.server.names(folder)}

    @property
    def untouched(self):
        """Whether no client has written or deleted anything since the last `restore`."""
        return not self._changed

    def restore(self):
        """Write the saved objects back, if they were changed."""
        for path in self._changed & self._contents.keys():
            self.server.write(path, {key: value for key, value in self._contents[path].items() if value is not None})
        self._changed.clear()

    def _request(self, transport, method, url, *args, **options):
        path = unquote(url).removeprefix("/v1/")
        item = path.replace("/metadata/", "/data/")
        responses = self._responses.setdefault("lists" if method == "LIST" else item, {})
        if method not in ("GET", "LIST"):
            self._changed.add(item)
            responses.clear()
            self._responses.pop("lists", None)
            if path.startswith(("sys/mounts", "sys/auth", "identity/")):  # these also change other paths
                self._responses.clear()
        elif transport is self.server._transport and "params" not in options and not path.endswith("/role-id"):
            if (method, path) not in responses:
                responses[method, path] = self._real_request(transport, method, url, *args, **options)
            return responses[method, path]
        return self._real_request(transport, method, url, *args, **options)
