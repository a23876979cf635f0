"""The kill tests of restore_cluster and recover_quorum. They must run inside `Lab.own_inventory`."""

import json
from collections.abc import Sequence

from testkit.kills.runner import Step, Walk
from testkit.kills.walks import other_bundles, restore_service, serves, shares_unseal, voters
from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, Response
from testkit.manual import Page

DATA = "/var/lib/openbao"
NO_NAMES = ("-e", json.dumps({"endpoint_failover_names": []}))  # this lab has no DNS servers
CHECKSUMS = "/root/data.sha256"
STOP_AND_RECORD = f"systemctl stop openbao && cd {DATA} && sha256sum vault.db raft/raft.db > {CHECKSUMS}"
EXPECTED = {"value": "must be served afterwards"}


def log_in(lab: Lab, person: str, **options: str) -> str:
    """Return a new token."""
    response = lab.api(lab.active(), "POST", "auth/jwt/login", {"jwt": Checkin(lab).token(person), **options})
    return str(response.body["auth"]["client_token"])


def secret(lab: Lab, method: str, body: object = None) -> Response:
    """Read or write a user's secret."""
    path = f"secrets/users/{Checkin(lab).people['ada']}/recovery"
    return lab.api(lab.active(), method, path, body, token=log_in(lab, "ada"))


def service_with_secret(lab: Lab) -> None:
    """Deploy three nodes that have the expected secret, and no copies of their data."""
    lab.name_hosts(vault=lab.nodes)
    for node in lab.nodes:
        lab.ssh(node, f"rm -rf {DATA}.old {DATA}-before-recovery*")
    restore_service(lab)
    assert secret(lab, "PUT", EXPECTED).status == 204


def data_moved_aside(lab: Lab) -> Sequence[str]:
    """Take a snapshot, change the secret, and move the data of all nodes aside."""
    service_with_secret(lab)
    snapshot, token = lab.state / "kills.snap", log_in(lab, "alice", role="operator")
    connection = lab.connect(lab.active())
    connection.request("GET", "/v1/sys/storage/raft/snapshot", headers={"X-Vault-Token": token})
    snapshot.write_bytes(connection.getresponse().read())
    connection.close()
    assert secret(lab, "PUT", {"value": "written after the snapshot"}).status == 204
    for node in lab.nodes:
        lab.ssh(node, STOP_AND_RECORD)
        lab.ssh(node, "bash", stdin=Page("docs/runbooks/damaged-node.md").block("The data is in"))
    options = f"backup={snapshot} bundle_id={lab.bundle()['bundle_id']} accept_data_loss=true"
    return (*NO_NAMES, "-e", options)


def two_disks_lost(lab: Lab) -> Sequence[str]:
    """Empty the disks of both standbys, and move their hosts to the group spare."""
    service_with_secret(lab)
    survivor = lab.active()
    lost = [node for node in lab.nodes if node != survivor]
    lab.ssh(survivor, STOP_AND_RECORD)
    for node in lost:
        lab.ssh(node, f"systemctl disable --now openbao && rm -rf {DATA}/*")
    lab.name_hosts(vault=[survivor], spare=lost)
    return (*NO_NAMES, "-e", f"lost={','.join(lost)}")


def wrong_data(lab: Lab) -> list[str]:
    """Return a problem unless a user reads the expected secret."""
    found = secret(lab, "GET")
    return [] if found.body.get("data") == EXPECTED else [f"a user reads {found}"]


def changed_files(lab: Lab, node: str, copy: str) -> list[str]:
    """Return a problem unless the directory `copy` has the data from before the first run."""
    output = lab.ssh(node, f"(cd {copy} && sha256sum --check --quiet {CHECKSUMS}) 2>&1 || echo failed")
    return [f"{node} has lost a file from before the first run: {output}"] if output else []


def restored(lab: Lab, _: Sequence[str]) -> list[str]:
    """Return problems with the nodes, the data, the old data, the configuration and the keys."""
    if problems := serves(lab):
        return problems
    for node in lab.nodes:
        problems += changed_files(lab, node, f"$(ls -d {DATA}.old/*/data | head -1)")
        left = lab.ssh(node, "find /etc/openbao -name restore.snap -o -name restore-in-progress")
        problems += [f"{node} still has {file}" for file in left.split()]
        raised = lab.ssh(node, "grep -rl http_read_timeout /etc/openbao/openbao.hcl /run/openbao-started", check=False)
        problems += [f"{node} still has the limits of the upload in {file}" for file in raised.split()]
    if (lab.state / "restore").exists():
        problems.append("the decrypted backup is still on the controller")
    return problems + wrong_data(lab) + voters(lab) + other_bundles(lab) or shares_unseal(lab)


def recovered(lab: Lab, _: Sequence[str]) -> list[str]:
    """Return problems with the data, and with its first copy."""
    problems = wrong_data(lab) + changed_files(lab, lab.active(), f"{DATA}-before-recovery")
    return problems if secret(lab, "PUT", EXPECTED).status == 204 else [*problems, "a user cannot write"]


RESTORE = Walk(
    "restore-cluster",
    (Step("operate/restore_cluster.yml", ("alice", "bob")),),
    data_moved_aside,
    restored,
    fewest=12,
    must_kill=("open_backup", "host_files", "restore_snapshot", "systemd_service", "unseal"),
    refusal="has Raft data, which a restore would replace",
)
RECOVER = Walk(
    "recover-quorum",
    (Step("operate/recover_quorum.yml", ("alice", "bob")),),
    two_disks_lost,
    recovered,
    fewest=6,
    must_kill=("host_files", "systemd_service", "unseal"),
    refusal="so the cluster has a quorum",
)
RECOVERY_WALKS = {walk.name: walk for walk in (RESTORE, RECOVER)}
