"""The first ceremony: what it refuses, and how it continues after an interruption."""

from __future__ import annotations

import shlex
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from shared.lab import Lab, wait_for
from shared.refused import extra, refused

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def gpg(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """Public keys that are refused: expired, about to expire, and one that can only sign."""
    home = lab.state / "gpg" / "wrong"
    home.mkdir(mode=0o700, exist_ok=True)
    base = [
        "gpg",
        "--homedir",
        str(home),
        "--batch",
        "--quiet",
        "--no-tty",
        "--pinentry-mode",
        "loopback",
        "--passphrase",
        "",
    ]
    keys = {}
    recipes = {
        "expired": (["--faked-system-time", "20240101T000000"], ["default", "default", "30d"]),
        "expiring": ([], ["default", "default", "20d"]),
        "signing": ([], ["ed25519", "sign", "2y"]),
    }
    for name, (when, what) in recipes.items():
        subprocess.run([*base, *when, "--quick-generate-key", f"{name}@lab.test", *what], check=True, capture_output=True)
        keys[name] = home / f"{name}.asc"
        exported = subprocess.run([*base, "--armor", "--export", f"{name}@lab.test"], check=True, capture_output=True)
        keys[name].write_bytes(exported.stdout)
    subprocess.run(["gpgconf", "--homedir", str(home), "--kill", "all"], check=True)
    return keys


def operators(lab: Lab, **replaced: Path) -> list[dict[str, object]]:
    return [
        {"name": name, "pgp_key_file": str(replaced.get(name, lab.state / f"pgp/{name}.asc")), "shares": 1}
        for name in ("alice", "bob", "carol")
    ]


@pytest.fixture(scope="module")
def waiting(lab: Lab) -> None:
    """Running servers that are not initialised."""
    lab.wipe()
    for node in lab.nodes:
        lab.ssh(node, "systemctl enable --quiet --now openbao")
    wait_for(lambda: all(lab.api(node, "GET", "sys/health").status == 501 for node in lab.nodes), 60, "three servers")


@pytest.mark.parametrize(
    ("name", "words"),
    [("expired", ["expired"]), ("expiring", ["expire", "90"]), ("signing", ["encrypt"])],
)
def test_an_unusable_key(lab: Lab, waiting: None, gpg: dict[str, Path], name: str, words: list[str]) -> None:
    refused(lab, *extra(vault_cluster_operators=operators(lab, bob=gpg[name])), says=["bob", *words])


@pytest.mark.parametrize("threshold", [0, 1, 4])
def test_a_wrong_threshold(lab: Lab, waiting: None, threshold: int) -> None:
    refused(lab, *extra(vault_cluster_threshold=threshold), says=["vault_cluster_threshold", str(threshold)])


def test_two_operators_with_one_key(lab: Lab, waiting: None) -> None:
    refused(lab, *extra(vault_cluster_operators=operators(lab, bob=lab.state / "pgp/alice.asc")), says=["alice", "bob"])


def test_one_member_down_at_the_first_initialisation(lab: Lab, waiting: None) -> None:
    cut = "table inet story { chain in { type filter hook input priority -300; tcp dport 8200 drop; }; }"
    lab.ssh("vault-ifca", f"echo '{cut}' | nft -f -")
    try:
        refused(lab, says=["vault-ifca", "8200"])
        assert lab.api("vault-iisas", "GET", "sys/health").status == 501
    finally:
        lab.ssh("vault-ifca", "nft delete table inet story")


def test_two_clusters_in_one_inventory(lab: Lab, waiting: None) -> None:
    # Both must be initialised before one is unsealed. Otherwise the other one joins it (retry_join).
    nodes = ("vault-iisas", "vault-infn")
    made = {node: lab.api(node, "PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1}).body for node in nodes}
    for node in nodes:
        lab.api(node, "PUT", "sys/unseal", {"key": made[node]["keys"][0]})
    wait_for(lambda: all(lab.api(node, "GET", "sys/health").status == 200 for node in nodes), 60, "two clusters")
    refused(lab, says=["vault-iisas", "vault-infn", "cluster"])


KILLED_AFTER = [
    "Compare the copies of the unseal bundle, or initialise a new cluster",
    "Write the unseal bundle to the node",
    "Submit the operator's shares",
]


@pytest.fixture
def bare(lab: Lab) -> Iterator[None]:
    """Servers without a cluster."""
    lab.wipe()
    yield


@pytest.mark.parametrize("task", KILLED_AFTER)
def test_killed_right_after_a_task_and_run_again(lab: Lab, bare: None, task: str) -> None:
    """The controller is killed before the next task. The next run must continue with the same cluster."""
    seen: list[int] = []

    def the_task_after(header: str, number: int) -> bool:
        if task in header:
            seen.append(number)
        return bool(seen) and number == seen[0] + 1

    killed = lab.kill_at("deploy/vault.yml", the_task_after)
    assert killed.returncode < 0, killed.output[-3000:]
    before = lab.bundle()["bundle_id"]
    lab.stand_up()
    assert lab.bundle()["bundle_id"] == before
    assert lab.play("deploy/vault.yml").recap("changed") == 0
    for node in lab.nodes:
        lab.ssh(node, "systemctl reset-failed openbao; systemctl restart openbao")
    wait_for(lambda: all(lab.api(node, "GET", "sys/health").status == 503 for node in lab.nodes), 30, "all sealed")
    lab.play("operate/unseal.yml", operator="bob")
    lab.play("operate/unseal.yml", operator="carol")
    assert lab.active()


def test_killed_in_the_middle_of_the_initialisation(lab: Lab, bare: None) -> None:
    """The controller is killed when the server is initialised. The bundle exists, or the next run reports its loss."""

    def initialised(header: str, _: int) -> bool:
        if "initialise a new cluster" not in header:
            return False
        wait_for(lambda: bool(lab.api("vault-iisas", "GET", "sys/init").body.get("initialized")), 20, "sys/init")
        return True

    killed = lab.kill_at("deploy/vault.yml", initialised)
    assert killed.returncode < 0, killed.output[-3000:]
    run = lab.run("deploy/vault.yml")
    if run.returncode == 0:
        assert lab.clear_shares()
    else:
        assert "empty its Raft directory" in run.text


def test_a_cluster_without_any_bundle_is_refused(lab: Lab, bare: None) -> None:
    lab.play("deploy/vault.yml")
    (lab.state / "unseal-bundle.json").unlink()
    for node in lab.nodes:
        lab.ssh(node, "rm " + shlex.quote("/etc/openbao/unseal-bundle.json"))
    run = lab.run("deploy/vault.yml")
    assert run.returncode != 0
    assert "empty its Raft directory" in run.text


def test_a_bundle_of_another_cluster_is_refused(lab: Lab, bare: None) -> None:
    lab.play("deploy/vault.yml")
    for node in lab.nodes:
        lab.ssh(
            node,
            "systemctl stop openbao; rm -rf /var/lib/openbao/*; systemctl reset-failed openbao; systemctl start openbao",
        )
    run = lab.run("deploy/vault.yml")
    assert run.returncode != 0
    assert "unseal-bundle.json" in run.output
