"""A plain three-node cluster on the lab's nodes, as a baseline: Raft, TLS, one audit file, and no reads on standbys."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Secret
from testkit.lab.hosts import Lab
from testkit.waiting import wait_for

PORT = 8300
_HOME = "/var/lib/bare"
_CONFIGURATION = """
api_addr              = "https://{node}.lab.test:8300"
cluster_addr          = "https://{address}:8301"
disable_standby_reads = true
storage "raft" {{
  path                   = "/var/lib/bare"
  node_id                = "{node}"
  performance_multiplier = 1
  retry_join {{
    leader_api_addr     = "https://{first}.lab.test:8300"
    leader_ca_cert_file = "/etc/openbao/tls/ca.crt"
  }}
}}
listener "tcp" {{
  address       = "0.0.0.0:8300"
  tls_cert_file = "/etc/openbao/tls/server.crt"
  tls_key_file  = "/etc/openbao/tls/server.key"
}}
audit "file" "file" {{
  options {{ file_path = "/var/lib/bare/audit.log" }}
}}
"""
_SYSLOG = 'audit "syslog" "syslog" {\n  options { facility = "AUTHPRIV" }\n}\n'


def client(lab: Lab, node: str, port: int, token: str = "") -> Server:
    """Return an API client for a node. It keeps its connections open."""
    place = Node(name=node, url=f"https://{node}.lab.test:{port}", connect_address=lab.addresses[node])
    server = Server(place, str(lab.state / "ca/ca.crt"), 30.0, 8)
    server.act_with(Secret(token or "none"))
    return server


@contextmanager
def bare_cluster(lab: Lab) -> Iterator[Server]:
    """Yield the API of the lab's first node, which is active, with the root token. All three are voters."""
    first = lab.nodes[0]
    start = f"systemd-run --unit=bare --collect -p Type=notify -p LogRateLimitIntervalSec=0 bao server -config={_HOME}/a.hcl"
    try:
        for node in lab.nodes:
            text = _CONFIGURATION.format(node=node, first=first, address=lab.addresses[node])
            lab.ssh(node, f"mkdir {_HOME} && cat > {_HOME}/a.hcl && {start}", stdin=text)
        keys = client(lab, first, PORT).write("sys/init", {"secret_shares": 1, "secret_threshold": 1})
        root = client(lab, first, PORT, keys["root_token"])
        without_share = list(lab.nodes)

        def is_ready() -> bool:
            with suppress(SecretsError):
                # A node refuses the share until it has found the cluster. If it gets the share again while it joins, it
                # later ignores every step-down.
                while without_share:
                    client(lab, without_share[0], PORT).write("sys/unseal", {"key": keys["keys"][0]})
                    del without_share[0]
                return len((root.read("sys/storage/raft/autopilot/state") or {})["voters"]) == 3
            return False

        wait_for(is_ready, 180, "three voters")
        root.write("sys/mounts/secrets", {"type": "kv"})
        root.write("sys/policies/acl/plain", {"policy": 'path "secrets/*" { capabilities = ["create", "read", "update"] }'})
        yield root
    finally:
        for node in lab.nodes:
            lab.ssh(node, f"systemctl stop bare; rm -rf {_HOME}")


def add_syslog(lab: Lab, root: Server) -> None:
    """Add a syslog audit device to the baseline servers, so that they have two devices like the real service."""
    for node in lab.nodes:
        lab.ssh(node, f"cat >> {_HOME}/a.hcl && systemctl kill --signal=HUP bare", stdin=_SYSLOG)
    wait_for(lambda: "syslog/" in (root.read("sys/audit") or {}), 60, "the second audit device")
