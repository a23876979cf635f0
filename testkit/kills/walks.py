"""The kill tests (walks) of the scenario `every-kill`: each playbook's runs, initial state and final checks."""

import json
from collections.abc import Sequence

from testkit.kills.runner import INSTALLERS, Remedy, Step, Walk, Walker
from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.waiting import wait_for

BUNDLE = "/etc/openbao/unseal-bundle.json"
AUTOPILOT = "sys/storage/raft/autopilot/state"
DEPLOY = Step("deploy/vault.yml", also=("deploy/config.yml",))
ALL_THREE = Step("operate/rekey.yml", ("alice", "bob", "carol"), ("-e", '{"vault_cluster_threshold": 3}'))


# --- first states --------------------------------------------------------------------------------------------------------


def bare(lab: Lab) -> Sequence[str]:
    """Remove everything that was installed on the nodes."""
    lab.wipe(hosts=True)
    return ()


def restore_service(lab: Lab) -> None:
    """Return to the snapshot of the configured service, unless the service is complete."""
    if serves(lab) or not lab.bundle()["root_token"]["revoked_at"]:
        lab.restore_configured_nodes()
    # Reset systemd's start limit (five starts in five minutes), so that only the starts in this kill test count.
    for node in lab.nodes:
        lab.ssh(node, "systemctl reset-failed openbao")


def other_level(lab: Lab) -> Sequence[str]:
    """Return options that change the log level. They disable the generic names, whose TTLs would delay each run."""
    restore_service(lab)
    level = "info" if "debug" in lab.ssh("vault-infn", "grep log_level /etc/openbao/openbao.hcl") else "debug"
    return ("-e", json.dumps({"vault_server_log_level": level, "endpoint_failover_names": []}))


def three_of_three(lab: Lab) -> Sequence[str]:
    """Prepare the rekey test: raise the unseal threshold to three, so that the test can lower it to two."""
    restore_service(lab)
    if lab.bundle()["threshold"] != 3 or lab.bundle().get("pending"):
        Walker(lab, REKEY).run(ALL_THREE)
    return ()


def lost_host(lab: Lab) -> Sequence[str]:
    """Replace a standby's host by one without any installation."""
    restore_service(lab)
    active = lab.active()
    lost = next(node for node in lab.nodes if node != active)
    lab.lose(lost)
    lab.install(lost)
    return ("-e", f"remove={lost}")


def empty_raft_directories(lab: Lab) -> None:
    """Empty the Raft directories, as docs/key-ceremony.md says if the response of sys/init was lost."""
    for node in lab.nodes:
        lab.ssh(
            node,
            "systemctl stop openbao; rm -rf /var/lib/openbao/*; systemctl reset-failed openbao; systemctl start openbao",
        )


# --- checks --------------------------------------------------------------------------------------------------------------


def serves(lab: Lab) -> list[str]:
    """Return a problem unless one node is active and two are standbys."""
    status = {node: lab.api(node, "GET", "sys/health").status for node in lab.nodes}
    if sorted(status.values()) != [200, 429, 429]:
        return [f"not all nodes serve: {status}"]
    return []


def voters(lab: Lab) -> list[str]:
    """Return a problem unless the members of Raft are exactly the lab's nodes, all of them healthy voters."""
    token = lab.api(lab.active(), "POST", "auth/jwt/login", {"role": "operator", "jwt": Checkin(lab).token("alice")})
    login = str(token.body["auth"]["client_token"])
    found: dict[str, tuple[str, bool]] = {}

    def all_vote() -> bool:
        response = lab.api(lab.active(), "GET", AUTOPILOT, token=login)
        servers = response.body["data"]["servers"] if response.status == 200 else {}
        found.update({name: (each["status"], each["healthy"]) for name, each in servers.items()})
        return sorted(servers) == sorted(lab.nodes) and all(healthy for _, healthy in found.values())

    try:
        wait_for(all_vote, 60, "every member to be a healthy voter")
    except AssertionError:
        return [f"Raft's members are {found}"]
    finally:
        lab.api(lab.active(), "POST", "auth/token/revoke-self", {}, token=login)
    return [f"{name} does not vote" for name, (status, _) in found.items() if status not in ("leader", "voter")]


def other_bundles(lab: Lab) -> list[str]:
    """Return a problem for each node whose copy of the bundle differs from the controller's."""
    text = (lab.state / "unseal-bundle.json").read_text()
    return [f"{node} has another bundle" for node in lab.nodes if lab.ssh(node, f"cat {BUNDLE}", check=False) != text]


def shares_unseal(lab: Lab) -> list[str]:
    """Restart a standby. Return a problem unless the bundle's threshold of shares unseals it."""
    active = lab.active()
    node = next(node for node in lab.nodes if node != active)
    lab.ssh(node, "systemctl reset-failed openbao; systemctl restart openbao")
    try:
        wait_for(lambda: lab.api(node, "GET", "sys/health").status == 503, 120, f"{node} to start")
        for share in lab.clear_shares()[: lab.bundle()["threshold"]]:
            lab.api(node, "PUT", "sys/unseal", {"key": share})
        wait_for(lambda: not serves(lab), 120, f"{node} to serve")
    except AssertionError as error:
        return [f"the shares of the bundle do not unseal a node: {error}"]
    return []


def deployed(lab: Lab, _: Sequence[str]) -> list[str]:
    """Return problems with the nodes, the first root token and the copies of the bundle."""
    if problems := serves(lab):
        return problems
    if lab.api(lab.active(), "GET", "auth/token/lookup-self", token=lab.root_token()).status != 403:
        problems.append("the first root token is not revoked")
    return problems + other_bundles(lab) or shares_unseal(lab)


def upgraded(lab: Lab, arguments: Sequence[str]) -> list[str]:
    """Return the nodes that do not run with the new log level, or were not restarted after the change."""
    problems = serves(lab)
    wanted = json.loads(arguments[-1])["vault_server_log_level"]
    levels = {node: lab.ssh(node, "grep log_level /etc/openbao/openbao.hcl").strip() for node in lab.nodes}
    problems += [f"{node} has {level}, not {wanted}" for node, level in levels.items() if f'"{wanted}"' not in level]
    older = (
        'test "$(date +%s -d "$(systemctl show --timestamp=utc -p ExecMainStartTimestamp --value openbao)")" '
        "-ge $(stat -c %Y /etc/openbao/openbao.hcl) || echo older"
    )
    return problems + [f"{node} was not restarted after the change" for node in lab.nodes if lab.ssh(node, older)]


def rekeyed(lab: Lab, _: Sequence[str]) -> list[str]:
    """Return problems with the nodes, the threshold, the copies of the bundle and the new shares."""
    bundle = lab.bundle()
    problems = serves(lab) + other_bundles(lab)
    if (bundle["threshold"], bundle.get("pending"), bundle.get("previous")) != (2, None, None):
        problems.append(f"the rekey is not complete: {bundle['threshold']} of {len(bundle['shares'])} unseal")
    seal = lab.api(lab.active(), "GET", "sys/seal-status").body
    if (seal["t"], seal["n"]) != (bundle["threshold"], len(bundle["shares"])):
        problems.append(f"the server needs {seal['t']} of {seal['n']} shares, and the bundle has other numbers")
    return problems or shares_unseal(lab)


def replaced(lab: Lab, _: Sequence[str]) -> list[str]:
    """Return problems with the nodes, the members of Raft, their bundles and their firewalls."""
    problems = serves(lab) + voters(lab) + other_bundles(lab)
    for node in lab.nodes:
        rules = lab.ssh(node, "nft list table inet openbao_peers", check=False).replace("{", " ")
        admitted = {host for host, address in lab.addresses.items() if f" {address}" in rules}
        if admitted != set(lab.nodes):
            problems.append(f"the cluster port of {node} admits {sorted(admitted)}")
    return problems


# --- the walks -----------------------------------------------------------------------------------------------------------

CEREMONY = Walk(
    "site",
    (DEPLOY, Step("operate/unseal.yml", ("bob",)), DEPLOY),
    bare,
    deployed,
    fewest=10,
    must_kill=("host_files", "initialise", "unseal", "configure", "revoke_root"),
    remedy=Remedy("initialise", "empty its Raft directory", empty_raft_directories),
)
UPGRADE = Walk(
    "upgrade-cluster",
    (Step("operate/upgrade_cluster.yml", ("alice", "bob")),),
    other_level,
    upgraded,
    fewest=5,
    must_kill=("snapshot", "systemd_service", "unseal"),
    again_on_active=True,
    load=3,
    # No limit on downtime: after a kill, a node stays sealed throughout the scan for leaked secrets.
    longest_down=None,
)
REKEY = Walk(
    "rekey",
    (Step("operate/rekey.yml"), Step("operate/rekey.yml", ("bob", "carol"))),
    three_of_three,
    rekeyed,
    fewest=5,
    must_kill=("rekey", "host_files"),
    load=3,
)
REPLACE = Walk(
    "replace-site",
    (Step("operate/replace_site.yml", ("alice", "bob")),),
    lost_host,
    replaced,
    fewest=6,
    must_kill=("snapshot", "membership", "host_files", "unseal"),
    spared=(*INSTALLERS, "copy"),  # the kill test `site` already covers copying the binary
    load=2,
)
WALKS = {walk.name: walk for walk in (CEREMONY, UPGRADE, REKEY, REPLACE)}
