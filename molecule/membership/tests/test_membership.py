"""Hosts are lost, move, join and leave while users work."""

import json
import shlex
import time
from collections.abc import Iterator

import pytest
import yaml

from testkit.lab.checkin import Checkin
from testkit.lab.elections import make_active
from testkit.lab.hosts import Lab, Run
from testkit.lab.load import Load
from testkit.lab.upgrades import checksums, server_pids
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.waiting import wait_for

REPLACE = "operate/replace_site.yml"
THREE = ("vault-iisas", "vault-infn", "vault-ifca")
SPARE = ("vault-cesnet", "vault-lip")
MOVED = 52  # last octet of a moved host's new address
DISKS = {"vault-lip": {"vault_server_data_dir": "/srv/openbao"}}  # one site has its data in another directory
PAGE = Page("docs/runbooks/damaged-node.md")
BOOKINGS = "operations/data/bookings/all"
DATABASE = "/var/lib/openbao/vault.db"
BACKUP, BACKUP_KEY = "/srv/received/20270101T000000Z-vault-infn.backup", "/var/lib/secrets-backup/gnupg"
# Creates the files and units that the optional components install on a member.
PARTS = f"""set -e
mkdir -p /srv/received {BACKUP_KEY} /etc/secrets-backup /etc/secrets-heartbeat /etc/team-watch
touch {BACKUP} /srv/received/of-the-site {BACKUP_KEY}/key /etc/secrets-heartbeat/settings.json /etc/team-watch/secret-id
echo '{{"storage": "/srv/received"}}' > /etc/secrets-backup/settings.json
cd /etc/systemd/system
printf '[Service]\\nExecStart=/bin/true\\n' > secrets-heartbeat.service
printf '[Timer]\\nOnCalendar=daily\\n[Install]\\nWantedBy=timers.target\\n' > secrets-heartbeat.timer
systemctl daemon-reload
systemctl enable --now secrets-heartbeat.timer
"""


class Sites:
    """The inventory, which the tests edit, and the members of Raft."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.name(*THREE)

    def name(self, *members: str, moved: str = "") -> None:
        """Write an inventory with these members, and with one that has moved to another address."""
        spare = [name for name in (*THREE, *SPARE) if name not in members]
        self.lab.name_hosts(DISKS, vault=members, spare=spare)
        if moved:
            folder = self.lab.inventory / "host_vars"
            folder.unlink()
            folder.mkdir()
            for file in (ROOT / "inventories/lab/host_vars").iterdir():
                values = yaml.safe_load(file.read_text()) | ({"lab_address": MOVED} if file.stem == moved else {})
                (folder / file.name).write_text(yaml.safe_dump(values))
            self.lab.addresses[moved] = f"{self.lab.subnet}.{MOVED}"

    def replace(self, jwt: str, *arguments: str, operators: tuple[str, ...] = ("alice", "bob")) -> Run:
        """Run the playbook with the keyrings of some operators."""
        return self.lab.run(REPLACE, "-e", self.homes(*operators), *arguments, jwt=jwt)

    def replaced(self, jwt: str, *arguments: str) -> Run:
        """Run the playbook, which must succeed."""
        run = self.replace(jwt, *arguments)
        assert run.returncode == 0, run.output[-6000:]
        return run

    def refused(self, jwt: str, *arguments: str) -> str:
        """Run the playbook, which must fail without a change of the members. Return its output."""
        valid = Checkin(self.lab).token("alice")
        before = self.raft(valid)
        run = self.replace(jwt, "-e", "membership_patience=2", *arguments)
        assert run.returncode != 0, run.output[-3000:]
        assert self.raft(valid) == before
        return run.text

    def homes(self, *operators: str) -> str:
        """Return the extra variable that lets one run use the keyrings of these operators."""
        return self.lab.with_keyrings(operators)

    def raft(self, jwt: str) -> dict[str, bool]:
        """Return a mapping from each Raft member to whether it is a voter."""
        response = self.lab.api(self.leader(), "GET", "sys/storage/raft/configuration", token=self.token(jwt))
        servers = response.body["data"]["config"]["servers"]
        return {each["node_id"]: each["voter"] for each in servers}

    def token(self, jwt: str) -> str:
        """Return a token of the operator."""
        login = self.lab.api(self.leader(), "POST", "auth/jwt/login", {"jwt": jwt, "role": "operator"})
        return str(login.body["auth"]["client_token"])

    def leader(self) -> str:
        """Return the active node."""
        return self.lab.active((*THREE, *SPARE))

    def assert_members(self, jwt: str, *names: str) -> None:
        """Assert that exactly these are voters, and that their cluster ports admit only each other."""
        assert self.raft(jwt) == dict.fromkeys(names, True)
        for name in names:
            rules = self.lab.ssh(name, "nft list table inet openbao_peers")
            assert {each for each in self.lab.addresses if f" {self.lab.addresses[each]}" in rules.replace("{", " ")} == set(
                names
            )


@pytest.fixture(scope="module")
def sites(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sites]:
    """The configured service, with a copy of the inventory that the tests edit."""
    with lab.own_inventory(tmp_path_factory.mktemp("inventory")):
        yield Sites(lab)


def standby(sites: Sites, *names: str) -> str:
    leader = sites.leader()
    return next(name for name in names or THREE if name != leader)


def others(name: str) -> list[str]:
    return [each for each in THREE if each != name]


def test_nothing_changes_if_the_members_match(sites: Sites, jwt: str) -> None:
    run = sites.replaced(jwt)
    assert "There is nothing to do" in run.text
    assert run.recap("changed") == 0
    sites.assert_members(jwt, *THREE)


def test_a_run_without_a_login_or_with_an_unnamed_removal_is_refused(sites: Sites, jwt: str) -> None:
    assert "OIDC_ACCESS_TOKEN" in sites.refused("")
    missing = standby(sites)  # any node can be active after the start from the snapshot
    sites.name(*others(missing))
    assert f"-e remove={missing}" in sites.refused(jwt), "a member that is neither in the inventory nor named for removal"
    sites.name(*THREE)


@pytest.mark.parametrize("active", [False, True])
def test_a_running_member_missing_in_the_inventory_is_not_blocked(sites: Sites, jwt: str, *, active: bool) -> None:
    missing = sites.leader() if active else standby(sites)
    sites.name(*others(missing))
    run = sites.lab.run("deploy/vault.yml", jwt=jwt)
    assert run.returncode != 0, run.output[-3000:]
    assert f"{'https://' if active else ''}{missing}" in run.text
    assert "Live members of Raft that are not in the group vault" in run.text
    if not active:  # a standby alone does not know the members
        limited = sites.lab.run("deploy/vault.yml", "--limit", standby(sites, *others(missing)), jwt=jwt)
        assert f"The cluster port stays open to {sites.lab.addresses[missing]}" in limited.text, limited.output[-3000:]
    sites.name(*THREE)
    sites.assert_members(jwt, *THREE)


def test_settings_that_a_member_cannot_change_are_refused(lab: Lab, sites: Sites, jwt: str) -> None:
    files = "/etc/openbao/openbao.hcl /etc/openbao/firewall.nft /etc/systemd/system/openbao.service"
    before = checksums(lab, files)

    run = lab.run("deploy/vault.yml", "-e", "vault_server_log_dir=/srv/audit vault_cluster_port=8301", jwt=jwt)
    moved = sites.refused(jwt, "-e", "vault_server_data_dir=/srv/data")

    assert "the cluster has the audit device" in run.text, run.output[-3000:]
    assert "Raft has stored port 8201" in run.text
    assert "is running with its data in /var/lib/openbao" in moved
    assert checksums(lab, files) == before


def test_a_lost_host_is_replaced_by_one_with_the_same_name(lab: Lab, sites: Sites, jwt: str) -> None:
    lost = standby(sites)
    with Load(lab, name=False, nodes=others(lost), keep="membership.json") as load:
        lab.lose(lost)
        assert f"{lost} cannot be reached by SSH. Repair the host" in sites.refused(jwt)

        lab.install(lost)
        assert f"-e remove={lost}" in sites.refused(jwt)
        assert f"remove={lost}" in lab.run("deploy/vault.yml").text, "site.yml does not start it either"
        lab.ssh(lost, "rm -rf /opt/openbao")
        assert "which is older" in lab.run("deploy/vault.yml", "-e", "vault_version=2.7.1").text
        assert lab.ssh(lost, "ls -d /opt/openbao", check=False) == "", "an older checkout installed its release"
        planned = sites.replaced(jwt, "--check", "-e", f"remove={lost}")
        assert f"1. remove {lost} from Raft: it is dead" in planned.text
        assert lost in sites.raft(jwt)

        bundle = lab.state / "unseal-bundle.json"
        kept = bundle.read_text()
        bundle.unlink()  # as on a controller without the bundle: the members' copies are used
        run = sites.replaced(jwt, "-e", f"remove={lost}")
    seen = load.assert_sound()
    assert not any(seen.failed_with_retry.values()), seen
    assert "restored to a temporary server and unsealed there" in run.text
    result = run.text.partition("All are healthy voters that have caught up.")[2]
    assert "Next, run egi.secrets.site." in result
    assert "not removed" not in result
    assert bundle.read_text() == kept
    assert list((lab.state / "snapshots").glob("before-removal-*"))
    sites.assert_members(jwt, *THREE)
    assert "There is nothing to do" in sites.replaced(jwt, "-e", f"remove={lost}").text


def test_a_wrong_address_does_not_lead_to_the_wipe_of_another_node(lab: Lab, sites: Sites, jwt: str) -> None:
    lost, healthy = standby(sites, "vault-ifca", "vault-infn"), "vault-iisas"
    before = server_pids(lab)
    wrong = {lost: {"ansible_host": f"{healthy}.lab.test"}}
    reached = f"The SSH connection to {lost} ({healthy}.lab.test) has reached the node {healthy}"

    lab.name_hosts(wrong, vault=[*others(lost), SPARE[0]], spare=[lost])
    assert reached in sites.refused(jwt, "-e", f"remove={lost}", "-e", "wipe=true")
    lab.name_hosts(wrong, vault=THREE)
    assert reached in lab.run("deploy/vault.yml", jwt=jwt).text

    sites.name(*THREE)
    assert server_pids(lab) == before


@pytest.mark.parametrize(
    ("ansible_host", "wipe_backups"),
    [("{{ vault_node_fqdn }}", False), ("{{ inventory_hostname }}.{{ service_zone }}", True)],
)
def test_wipe_affects_only_the_removed_host(
    lab: Lab, sites: Sites, jwt: str, ansible_host: str, *, wipe_backups: bool
) -> None:
    """Covers `ansible_host` as set by the current example and by early releases. The host has already left Raft."""
    former, before = SPARE[0], server_pids(lab)
    lab.ssh(former, "mkdir -p /etc/openbao /var/lib/openbao/raft; touch /var/lib/openbao/raft/raft.db")
    configuration = lab.ssh("vault-iisas", "cat /etc/openbao/openbao.hcl").replace("vault-iisas", former)
    lab.ssh(former, "cat > /etc/openbao/openbao.hcl", stdin=configuration)
    lab.ssh(former, PARTS)
    lab.name_hosts({former: {"ansible_host": ansible_host}}, vault=THREE, spare=[former])
    options = ["-e", "wipe_backups=true"] if wipe_backups else []

    run = sites.replaced(jwt, "-e", f"remove={former}", "-e", "wipe=true", *options)

    sites.name(*THREE)
    assert lab.ssh(former, "ls -A /var/lib/openbao; rm -r /etc/openbao /var/lib/openbao") == ""
    assert server_pids(lab) == before
    kept = lab.ssh(former, "find /srv/received /var/lib/secrets-backup -type f; rm -r /srv/received /var/lib/secrets-backup")
    assert set(kept.split()) == {"/srv/received/of-the-site", *([] if wipe_backups else [BACKUP, f"{BACKUP_KEY}/key"])}
    left = run.text.partition(f"The server on {former} is stopped and disabled. This is left there:")[2]
    assert "the audit log" in left
    hints = ("/srv/received. Delete them there", f"{BACKUP_KEY}. -e wipe_backups=true")
    assert [each in left for each in hints] == [not wipe_backups] * 2
    assert lab.ssh(former, "find /etc -name team-watch") == ""
    assert lab.ssh(former, "find /etc -name 'secrets-heartbeat*'; systemctl list-timers | grep heartbeat", check=False) == ""


def restart_after(lab: Lab, node: str, command: str) -> None:
    """Run a command while the server is stopped, then try to start it, as a reboot does."""
    lab.ssh(node, f"systemctl stop openbao; systemctl reset-failed openbao; {command}")
    lab.ssh(node, "systemctl start openbao", check=False)


def assert_empty_disk_is_refused(lab: Lab, jwt: str, node: str, both: str) -> None:
    for playbook in ("operate/unseal.yml", "deploy/vault.yml", "operate/upgrade_cluster.yml"):
        run = lab.run(playbook, "-e", both, jwt=jwt)
        assert run.returncode != 0, f"{playbook}\n{run.output[-3000:]}"
        assert f"replace_site -e remove={node}" in run.text, f"{playbook}\n{run.output[-3000:]}"
        assert lab.api(node, "GET", "sys/health").status in (501, 503)
    assert "again without --limit" in lab.run("operate/unseal.yml", "-e", both, "--limit", node).text
    assert f"replace_site -e remove={node}" in lab.run("operate/show_status.yml").text


def assert_damage_reported(run: Run, node: str, *reasons: str) -> None:
    """Assert that a run has failed with the reason and the runbook."""
    assert run.returncode != 0, run.output[-3000:]
    for words in (f"The server on {node} {reasons[0]}", *reasons[1:], PAGE.path):
        assert words in run.text, run.output[-3000:]


@pytest.mark.long
def test_a_damaged_member_is_not_unsealed_and_the_runbook_replaces_its_data(lab: Lab, sites: Sites, jwt: str) -> None:
    """All kinds of damage are applied to the same member, so that the test needs only one replacement."""
    node, both = standby(sites), sites.homes("alice", "bob")
    restart_after(lab, node, "mkdir /srv/kept; mv /var/lib/openbao/* /srv/kept")
    assert_empty_disk_is_refused(lab, jwt, node, both)

    restart_after(lab, node, f"rm -r /var/lib/openbao/*; cp -a /srv/kept/* /var/lib/openbao; chown root: {DATABASE}")
    wait_for(lambda: lab.ssh(node, "systemctl is-active openbao", check=False) == "failed\n", 120, "systemd to give up")
    for playbook in ("operate/show_status.yml", "deploy/vault.yml"):
        assert_damage_reported(lab.run(playbook, jwt=jwt), node, "crashes, or fails to start", "vault.db: permission denied")
    lab.ssh(node, "bash", stdin=PAGE.section("Start it again").block())
    wait_for(lambda: lab.api(node, "GET", "sys/health").status == 503, 60, "a sealed server")

    restart_after(lab, node, f"rm {DATABASE}")
    assert_damage_reported(
        lab.run("operate/upgrade_cluster.yml", jwt=jwt), node, f"cannot use its data: {DATABASE} is missing"
    )

    restart_after(lab, node, f"cp -a /srv/kept/vault.db {DATABASE}; rm -r /srv/kept; truncate -s 64K {DATABASE}")
    cut = f"cannot use its data: {DATABASE} is truncated"
    assert_damage_reported(
        lab.run("operate/restore_site.yml", "-e", f"site={node.removeprefix('vault-')}", jwt=jwt), node, cut
    )
    assert_damage_reported(sites.replace(jwt, "-e", f"remove={node}", "-e", "wipe=true"), node, cut)

    lab.ssh(node, "bash", stdin=PAGE.block("The data is in"))
    command = shlex.split(PAGE.block("replace_site", {"vault-ifca": node}))
    assert command[:4] == ["ansible-playbook", "-i", "inventory", "egi.secrets.operate.replace_site"]
    options = [word for word in command[4:] if not word.startswith("--ask-")]
    assert "bob or carol can supply it" in lab.play(REPLACE, *options, operator="alice", jwt=jwt).text
    assert "All are healthy voters" in lab.play(REPLACE, *options, operator="bob", jwt=Checkin(lab).token("bob")).text
    lab.ssh(node, PAGE.section("Delete the old data").block())
    sites.assert_members(Checkin(lab).token("alice"), *THREE)


@pytest.fixture
def former(lab: Lab) -> Iterator[str]:
    """A name under which a replaced host's container can keep running. The container is removed afterwards."""
    name = f"{lab.resource}-former"
    yield name
    lab.podman("rm", "--force", "--ignore", "--time", "0", name)


@pytest.mark.long
def test_a_host_moves_to_another_address_while_the_old_one_runs(lab: Lab, sites: Sites, jwt: str, former: str) -> None:
    moving = standby(sites, "vault-infn", "vault-ifca")
    with Load(lab, name=False, nodes=others(moving)) as load:
        lab.podman("rename", f"{lab.resource}-{moving}", former)
        sites.name(*THREE, moved=moving)
        lab.install(moving)
        assert f"-e remove={moving}" in sites.refused(jwt)
        run = sites.replaced(jwt, "-e", f"remove={moving}")
        assert "its host was reinstalled or replaced" in run.text
        sites.assert_members(jwt, *THREE)
    load.assert_sound()


@pytest.mark.long
def test_two_sites_join_and_leave_again(lab: Lab, sites: Sites, jwt: str) -> None:
    sites.name(*THREE, *SPARE)
    status = lab.run("operate/show_status.yml").text
    for name in SPARE:
        assert f"{name} has not joined the cluster. Run egi.secrets.operate.replace_site" in status
    # The first new host has the floating address of a machine that is gone.
    address = lab.addresses[SPARE[0]]
    old = {"ansible_host": f"{SPARE[0]}.lab.test", "vault_node_ipv4": [address], "vault_connect_address": address}
    lab.name_hosts(DISKS | {"vault-old": old}, vault=(*THREE, *SPARE), spare=["vault-old"])
    options = ("-e", "remove=vault-old", "-e", "wipe=true")
    with Load(lab, name=False) as load:
        # One operator alone has too few shares. The next one continues.
        first = sites.replace(jwt, *options, operators=("alice",))
        assert first.returncode == 0, first.output[-3000:]
        assert "1 more share" in first.text
        assert "reaches as vault-old never had a server" in first.text
        assert "vault-cesnet" not in sites.raft(jwt)

        run = sites.replaced(jwt, *options)
        assert "The address of vault-old leads to vault-cesnet, so nothing was stopped or deleted there" in run.text
        sites.assert_members(jwt, *THREE, *SPARE)
        assert run.text.index("install vault-cesnet") < run.text.index("install vault-lip")

        hold(sites, jwt, "lip")  # as drain_site.yml does before a site leaves
        book(sites, jwt, "lip", "infn")
        sites.name(*THREE)
        make_active(lab, jwt, SPARE, (*THREE, *SPARE))
        # Make one of the leaving hosts unreachable. It is still removed, and the next run stops its server.
        gone = next(name for name in SPARE if name != sites.leader())
        lab.podman("pause", f"{lab.resource}-{gone}")
        run = sites.replaced(jwt, "-e", "remove=vault-cesnet,vault-lip", "-e", "wipe=true")
        assert f"{gone} cannot be reached by SSH, so its server was not stopped" in run.text
        assert held(sites, jwt) == [], "the hold of a removed site is released"
        assert booked(sites, jwt) == ["infn"], "the booking of a removed site is cancelled"
        sites.assert_members(jwt, *THREE)
    load.assert_sound(longest_down=180)  # `make_active` pauses nodes
    lab.podman("unpause", f"{lab.resource}-{gone}")
    sites.replaced(jwt, "-e", "remove=vault-cesnet,vault-lip", "-e", "wipe=true")
    for name in SPARE:
        assert lab.ssh(name, "systemctl is-active openbao; systemctl is-enabled openbao", check=False).split() == [
            "inactive",
            "disabled",
        ]
        kept = lab.ssh(
            name,
            "find /etc/openbao /var/lib/openbao /srv -name '*.key' -o -name 'unseal-bundle*' -o -name '*.db'",
            check=False,
        )
        assert kept == ""
        assert lab.ssh(name, "ls /var/lib/openbao /srv/openbao 2> /dev/null | grep -v :", check=False).strip() == ""


@pytest.mark.long
def test_the_active_node_is_replaced_by_another_site(lab: Lab, sites: Sites, jwt: str) -> None:
    """This test must run last, because it does not restore the original members."""
    leaving, new = sites.leader(), SPARE[0]
    sites.name(*others(leaving), new)
    with Load(lab, name=False, nodes=others(leaving)) as load:
        run = sites.replaced(jwt, "-e", f"remove={leaving}")
    load.assert_sound()
    assert f"2. make {leaving} step down" in run.text, "it was the active node when the run began"
    assert lab.addresses[new] in lab.ssh(leaving, "nft list table inet openbao_peers")
    assert lab.ssh(leaving, "systemctl is-active openbao", check=False) == "inactive\n"
    sites.assert_members(jwt, *others(leaving), new)


def hold(sites: Sites, jwt: str, site: str) -> None:
    """Hold a site until it is released."""
    content = {"until": 0, "by": "alice", "why": "it leaves"}
    path = f"operations/data/holds/{site}"
    assert sites.lab.api(sites.leader(), "PUT", path, {"data": content}, token=sites.token(jwt)).status == 200


def book(sites: Sites, jwt: str, *names: str) -> None:
    """Book a downtime for each site, on the next days."""
    starts = {site: int(time.time()) + day * 86400 for day, site in enumerate(names, start=1)}
    each = [
        {"site": site, "drain": at - 600, "start": at, "end": at + 3600, "by": "alice", "why": ""}
        for site, at in starts.items()
    ]
    content = {"format": 1, "bookings": json.dumps(each)}
    assert sites.lab.api(sites.leader(), "PUT", BOOKINGS, {"data": content}, token=sites.token(jwt)).status == 200


def booked(sites: Sites, jwt: str) -> list[str]:
    """Return the sites that have a booked downtime."""
    response = sites.lab.api(sites.leader(), "GET", BOOKINGS, token=sites.token(jwt))
    return [each["site"] for each in json.loads(response.body["data"]["data"]["bookings"])]


def held(sites: Sites, jwt: str) -> list[str]:
    """Return the sites that are held."""
    names = sites.lab.api(sites.leader(), "LIST", "operations/metadata/holds", token=sites.token(jwt))
    keys = names.body["data"]["keys"] if names.status == 200 else []
    read = {
        key: sites.lab.api(sites.leader(), "GET", f"operations/data/holds/{key}", token=sites.token(jwt)) for key in keys
    }
    return [key for key, response in read.items() if response.status == 200]
