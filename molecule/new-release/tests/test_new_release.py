"""A service that an earlier release deployed is upgraded by today's installed package, with the steps of the changelog."""

import base64
import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path

import pytest
import yaml

from testkit import old_release
from testkit.clones import commit, git
from testkit.lab import backups, cloud_init
from testkit.lab.alerts import Alerts
from testkit.lab.checkin import WITH_ENTITLEMENTS, Checkin
from testkit.lab.hosts import Lab, Response, Run
from testkit.lab.operator_shell import paste
from testkit.lab.personas import Personas
from testkit.lab.upgrades import CHANGE_OF_CONFIGURATION, sealed_nodes, server_pids
from testkit.lab.user_vm import Account
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.stand_ins.heartbeats import Receiver, receiving
from testkit.waiting import wait_for

VERSION = yaml.safe_load((ROOT / "galaxy.yml").read_text())["version"]
RELEASE = os.environ.get("OLD_RELEASE") or old_release.LAST_RELEASE  # the release to upgrade from
GRACE_TIME = 14 * 60  # seconds; docs/monitoring.md recommends it for the receiver of the heartbeats
VO = "vo.access.egi.eu"
VO_SECRET = f"secrets/vos/{VO}/shared"
SECRET = {"password": f"written with {RELEASE}"}
NAME = "vault.services.lab.test"
STATUS = "runuser -u endpoint-failover -- endpoint-failover status --json --now"
# The user's VM has no resolver for the generic names.
AT_A_NODE = dict.fromkeys(("FEDCLOUD_VAULT_ENDPOINT", "VAULT_ADDR"), "https://vault-ifca.lab.test:8200")
OPERATORS, LEAVING = ["alice", "bob", "carol"], "dan"
OWN_MOUNTS = {
    "vault_config_mounts": [
        {
            "path": "pki",
            "type": "pki",
            "tune": {"max_lease_ttl": "3650d"},
            "objects": {
                "root/generate/internal": {"common_name": "Lab CA", "ttl": "3650d", "key_type": "ec"},
                "roles/web": {"allowed_domains": ["lab.test"], "allow_subdomains": True, "max_ttl": "72h"},
            },
        },
        {"path": "transit", "type": "transit", "objects": {"keys/app": {"auto_rotate_period": "90d"}}},
    ],
    "vault_config_policies": [{"name": "app", "file": "app.hcl"}],
    "vault_config_roles": [
        {
            "auth": "jwt",
            "name": "app",
            "settings": {
                "role_type": "jwt",
                "user_claim": "{{ vault_config_user_claim }}",
                "bound_audiences": "{{ vault_config_audiences }}",
                "bound_claims": {"sub": "{{ vault_config_operators[0].subject }}"},
                "token_policies": ["app"],
                "token_ttl": "15m",
            },
        }
    ],
}
POLICY = "".join(
    f'path "{path}" {{\n  capabilities = ["update"]\n}}\n'
    for path in ("pki/issue/web", "transit/encrypt/app", "transit/decrypt/app")
)
APPS_POLICY = 'path "apps/*" { capabilities = ["create", "read"] }\npath "DENIED" { capabilities = ["deny"] }\n'
NO_BACKUPS = "/run/systemd/system/secrets-backup.service.d/off.conf"
PLAINTEXT = base64.b64encode(b"encrypted before the upgrade").decode()
INSTALL_CLIENT = ("deploy/client.yml", "-e", json.dumps({"fedcloud_client_verify_service": False}))


@dataclass
class Before:
    """What users and operators had before the upgrade, and the alerts that began during it."""

    own_secret: str
    tokens: dict[str, str]
    bundle: dict
    backups: set[tuple[str, str, int]]
    bookings: list[dict]
    pids: dict[str, str]
    time: str
    user_data: str
    ca: str
    ciphertext: str
    new_alerts: set[str] = field(default_factory=set)


def play_release(lab: Lab, code: Path, playbook: str, *arguments: str, jwt: str = "", fails: bool = False) -> None:
    """Run a playbook of the release with its Ansible and its ansible.cfg, which selects its collection and its inventory."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHON"))} | {
        "ANSIBLE_CONFIG": str(code / "ansible.cfg"),
        "GNUPGHOME": str(lab.state / "gpg/alice"),
        "OIDC_ACCESS_TOKEN": jwt,
        "VAULT_TOKEN": "",
    }
    if (lab.state / "vault-password").exists():
        environment["ANSIBLE_VAULT_PASSWORD_FILE"] = str(lab.state / "vault-password")
    # Make both releases use the same lab keys. By default, each would look for them next to its own ansible.cfg.
    state = json.dumps({"lab_state_dir": str(lab.state)})
    done = subprocess.run(
        [code / ".venv/bin/ansible-playbook", f"playbooks/{playbook}", "-e", state, *arguments],
        cwd=code, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert bool(done.returncode) == fails, f"{playbook} of {RELEASE}:\n{done.stdout[-6000:]}{done.stderr[-2000:]}"


def play(lab: Lab, playbook: str, *arguments: str, fails: bool | None = False) -> Run:
    """Run a playbook of today's package as alice. With `fails=None`, any exit code is accepted."""
    downloads, installed = json.dumps({"vault_cache_dir": str(ROOT / ".cache")}), lab.state / "installed"
    collection = installed / "ansible_collections/egi/secrets"
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("ANSIBLE_COLLECTIONS_PATH", str(installed))
        patch.setenv("ANSIBLE_ROLES_PATH", str(collection / "roles"))
        if not installed.exists():
            subprocess.run(["ansible-galaxy", "collection", "build", ROOT], cwd=lab.state, check=True)
            package = next(lab.state.glob("egi-secrets-*.tar.gz"))
            subprocess.run(["ansible-galaxy", "collection", "install", "--no-deps", package], check=True)
        file = str(collection / "playbooks" / playbook)
        run = lab.run(file, "-e", downloads, *arguments, jwt=Checkin(lab).token("alice"))
    assert fails in (None, bool(run.returncode)), f"{playbook}:\n{run.output[-6000:]}"
    return run


def declare(release: Path, name: str, variables: Mapping[str, object]) -> None:
    """Write a file of variables into the inventory, and commit it. Ansible reads it after the lab's own files."""
    (release / f"inventories/lab/group_vars/all/own-{name}.yml").write_text(yaml.safe_dump(dict(variables)))
    commit(release, f"Set the {name}")


def playbooks_of_the_changelog() -> list[str]:
    """Return the playbooks that the numbered "Upgrade steps for operators" of the first section run, in their order."""
    changelog = Page("CHANGELOG.md")
    newest = changelog.section(re.findall(r"(?m)^## (.+)", changelog.text)[0])
    names = re.findall(r"(?m)^\d+\. Run `([\w.]+)`", newest.section("Upgrade steps for operators").text)
    assert "site" in names, f"The upgrade steps run {names}, but each upgrade needs a step that begins with: Run `site`"
    return [f"{name.replace('.', '/')}.yml" if name == "site" or "." in name else f"operate/{name}.yml" for name in names]


UPGRADE_STEPS = playbooks_of_the_changelog()


def follow_the_changelog(lab: Lab) -> None:
    """Do the upgrade steps. `play` installs the release. The service has no central log host and no off-site backups."""
    for node in lab.nodes:  # a conversion waits, so the backups must be repaired first
        lab.ssh(node, f"rm {NO_BACKUPS} && systemctl daemon-reload")
    for playbook in UPGRADE_STEPS:
        if playbook == "site.yml":
            play(lab, playbook, "--check", "--diff")  # as docs/upgrading.md advises
        play(lab, playbook)


def status_of(lab: Lab) -> dict:
    """Return the status as today's package reports it."""
    file = lab.state / "status.json"
    file.unlink(missing_ok=True)
    run = play(lab, "operate/show_status.yml", "-e", json.dumps({"output": "json", "output_file": str(file)}), fails=None)
    assert file.exists(), run.output[-6000:]
    return json.loads(file.read_text())


def app_token(lab: Lab) -> str:
    login = lab.api(lab.active(), "POST", "auth/jwt/login", {"jwt": Checkin(lab).token("alice"), "role": "app"})
    return login.body["auth"]["client_token"]


def as_app(lab: Lab, path: str, body: object) -> dict:
    """Use the CA or the transit key."""
    response = lab.api(lab.active(), "POST", path, body, token=app_token(lab))
    assert response.status == 200, response
    return response.body["data"]


def as_operator(lab: Lab, name: str) -> Response:
    return lab.api(lab.active(), "POST", "auth/jwt/login", {"jwt": Checkin(lab).token(name), "role": "operator"})


def apply_own_mounts(lab: Lab, release: Path, apps_type: str, denied: str, *, fails: bool = False) -> None:
    """Declare a CA, a transit key and the mount `apps`, in which the app may read all paths but one."""
    policies = release / "own-policies"
    policies.mkdir(exist_ok=True)
    (policies / "app.hcl").write_text(POLICY + APPS_POLICY.replace("DENIED", denied))
    mounts = [*OWN_MOUNTS["vault_config_mounts"], {"path": "apps", "type": apps_type}]
    declare(release, "mounts", OWN_MOUNTS | {"vault_config_mounts": mounts, "vault_config_policy_dir": str(policies)})
    play_release(lab, release, "operate/apply_config.yml", jwt=Checkin(lab).token("alice"), fails=fails)


def read_a_denied_secret(lab: Lab, release: Path) -> None:
    """2.2.0 moves a deny rule although the conversion of its mount waits for a backup. The app then reads that secret."""
    for name in ("admin", "open"):
        assert lab.api(lab.active(), "PUT", f"apps/{name}", SECRET, token=app_token(lab)).status == 204
    apply_own_mounts(lab, release, "kv", "apps/admin")
    assert read(lab, "apps/admin", app_token(lab)) is None

    for node in lab.nodes:
        off = "[Service]\nExecCondition=/bin/false\n"
        lab.ssh(node, f"install -D -m 644 /dev/stdin {NO_BACKUPS} && systemctl daemon-reload", stdin=off)
    apply_own_mounts(lab, release, "kv-v2", "apps/data/admin", fails=True)
    assert read(lab, "apps/admin", app_token(lab)) == SECRET


def remove_an_operator(lab: Lab, release: Path) -> None:
    assert as_operator(lab, LEAVING).status == 200
    declare(release, "operators", {"lab_operators": OPERATORS})
    for playbook in ("deploy/backup.yml", "deploy/config.yml", "operate/rekey.yml"):
        play_release(lab, release, playbook, "-e", lab.with_keyrings(), jwt=Checkin(lab).token("alice"))


def report(lab: Lab, node: str) -> dict:
    return json.loads(lab.ssh(node, STATUS, check=False) or "{}")


def places(lab: Lab, node: str) -> dict[str, str | None]:
    """Return the site of each generic name, as a checker finds it in DNS."""
    return {name: each["at"] for name, each in report(lab, node).get("names", {}).items()}


def versions(lab: Lab) -> set[str]:
    """Return the versions of the collection that have deployed the nodes."""
    return {lab.ssh(node, "cat /etc/egi-secrets-version", check=False).strip() for node in lab.nodes}


def kept_backups(lab: Lab) -> set[tuple[str, str, int]]:
    """Return (host, sender, hour) for each verified backup. A newer backup may replace one from the same hour."""
    return {(each["host"], each["sender"], each["received"] // 3600) for each in backups.verified(lab)}


def read(lab: Lab, path: str, token: str) -> dict | None:
    return lab.api(lab.active(), "GET", path, token=token).body.get("data")


def wait_for_heartbeats(lab: Lab, receiver: Receiver) -> None:
    """Wait until each node has called its own URL again."""
    began, wanted = time.monotonic(), {(node, lab.addresses[node]) for node in lab.nodes}
    try:
        wait_for(
            lambda: wanted <= {(each.check, each.caller) for each in receiver.calls if each.at > began}, 420, "heartbeats"
        )
    finally:
        for node in lab.nodes:
            print(node, lab.ssh(node, "cat /var/lib/secrets-heartbeat/report.json", check=False))


def use_the_client(lab: Lab, release: Path) -> str:
    """Ben logs in with the client of the release, stores and replaces secrets, and fills a locker. Return its token."""
    play_release(lab, release, *INSTALL_CLIENT)
    ben = Account(lab, "vm", "ben")
    done = ben.try_device_login("fedcloud secret login", "ben", AT_A_NODE)
    assert done.code == 0, done.output
    ben.run("fedcloud secret put app k=in-folder -e phrase", AT_A_NODE)
    ben.run("fedcloud secret put replaced k=first && fedcloud secret put replaced k=second", AT_A_NODE)
    locker = ben.run("fedcloud secret locker create --ttl 8h", AT_A_NODE).strip()
    ben.run("fedcloud secret put job k=in-locker", AT_A_NODE | {"FEDCLOUD_LOCKER_TOKEN": locker})
    return locker


def make_user_data(lab: Lab) -> str:
    """Return user data that ben makes with the client of the release, for a VM that he starts after the upgrade."""
    options = "--within 6h --service app --cloud-config own --ca-file /usr/local/share/ca-certificates/secret-*.crt"
    script = f"""
        fedcloud secret put vm/db password=for-the-vm
        printf %s "$OWN" > own
        secrets-for-vm vm/db {options} -o user-data
    """
    ben = Account(lab, "vm", "ben")
    ben.run(script, AT_A_NODE | {"OWN": cloud_init.APPLICATION})
    return ben.run("cat user-data")


@pytest.fixture(scope="module")
def release(lab: Lab) -> Path:
    """The code of the release, after it has created its lab and deployed the service."""
    code = old_release.unpack(RELEASE, lab.state / RELEASE)  # removed with the lab
    (ROOT / ".cache").mkdir(exist_ok=True)
    (code / ".cache").symlink_to(ROOT / ".cache")  # images and downloads
    (code / ".lab").symlink_to(lab.state.parent)  # inventory plugins do not see lab_state_dir of the command line
    subprocess.run(["make", f"PYTHON={sys.executable}", code / ".venv/ready"], cwd=code, check=True)
    git(code, "init")
    declare(code, "check", {"egi_secrets_require_current_inventory": True})  # the default, which the lab turns off
    declare(code, "operators", {"lab_operators": [*OPERATORS, LEAVING]})
    play_release(lab, code, "lab/create.yml")
    play_release(lab, code, "lab/checkin.yml")
    play_release(lab, code, "lab/outside.yml")
    play_release(lab, code, "site.yml", "-e", lab.with_keyrings(), jwt=Checkin(lab).token("alice"))
    play_release(lab, code, "lab/resolver.yml", "-e", "lab_resolver_hosts=monitoring")
    remove_an_operator(lab, code)
    wait_for(lambda: [at in ("infn", "ifca") for at in places(lab, "vault-iisas").values()] == [True] * 2, 180, "the names")
    return code


@pytest.fixture(scope="module")
def receiver(lab: Lab, release: Path) -> Iterator[Receiver]:
    """The receiver of the heartbeats. The inventory of the release has its URLs, and the nodes call them."""
    with receiving(f"{lab.subnet}.1", lab.nodes) as running:
        declare(release, "heartbeats", {"monitoring_heartbeat_urls": running.urls})
        play_release(lab, release, "deploy/monitoring.yml")
        wait_for_heartbeats(lab, running)
        yield running


@pytest.fixture(scope="module")
def before(lab: Lab, release: Path, receiver: Receiver) -> Before:
    """Users work with the service of the release, and an operator drains a site. Then the service is upgraded."""
    apply_own_mounts(lab, release, "kv", "apps/other")
    ca = as_app(lab, "pki/issue/web", {"common_name": "old.lab.test"})["issuing_ca"]
    ciphertext = as_app(lab, "transit/encrypt/app", {"plaintext": PLAINTEXT})["ciphertext"]
    booking = f"site=iisas start={time.strftime('%Y-%m-%d', time.gmtime(time.time() + 30 * 86400))}T08:00Z for=4h by=bob"
    play_release(lab, release, "operate/drain_site.yml", "-e", booking, jwt=Checkin(lab).token("alice"))
    drain = ("-e", "site=infn", "-e", "by=alice", "-e", "why=disks")
    play_release(lab, release, "operate/drain_site.yml", *drain, jwt=Checkin(lab).token("alice"))
    personas, node = Personas(lab), lab.active()
    own_secret = f"secrets/users/{personas.checkin.people['ada']}/app"
    tokens = {"client's locker": use_the_client(lab, release)}
    tokens |= {"own": personas.login("ada", "personal"), "vo": personas.login("ada", VO, WITH_ENTITLEMENTS)}
    tokens["locker"] = personas.locker(tokens["own"])
    for path, token in ((own_secret, "own"), (VO_SECRET, "vo"), ("cubbyhole/job", "locker")):
        assert lab.api(node, "PUT", path, SECRET, token=tokens[token]).status == 204
    tokens["wrapped"] = lab.api(node, "GET", own_secret, token=tokens["own"], wrap="1h").body["wrap_info"]["token"]
    backups.take(lab, "vault-ifca")  # the first node takes the backups of playbooks, which would replace this one
    bookings = report(lab, node)["bookings"]
    assert len(bookings) == 1
    now = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime())
    found = Before(
        own_secret,
        tokens,
        lab.bundle(),
        kept_backups(lab),
        bookings,
        server_pids(lab),
        now,
        make_user_data(lab),
        ca,
        ciphertext,
    )
    read_a_denied_secret(lab, release)

    lab.inventory = release / "inventories/lab"
    alerts = Alerts(lab)
    earlier = {alert["metric"]["alertname"] for alert in alerts.query("ALERTS")}
    # Until a release is made, both can have the same version. Their programs differ nevertheless.
    problems = [each["check"] for each in status_of(lab)["todo"]]
    assert "ProgramsDiffer" in problems, "the release has not used its own code"
    with alerts.watched() as sent:
        follow_the_changelog(lab)
        wait_for_heartbeats(lab, receiver)
    found.new_alerts = {alert for alert in sent if alert.split()[0] not in earlier}
    return found


def test_the_upgrade_records_its_version_and_restarts_no_server(lab: Lab, before: Before) -> None:
    assert versions(lab) == {VERSION}
    assert server_pids(lab) == before.pids
    assert sealed_nodes(lab) == []


def test_the_upgrade_causes_no_false_alarm(lab: Lab, before: Before, receiver: Receiver) -> None:
    assert before.new_alerts == set()
    for node in lab.nodes:
        calls = [call.at for call in receiver.calls if call.check == node]
        assert max(later - earlier for earlier, later in pairwise(calls)) < GRACE_TIME, receiver.reasons


@pytest.mark.usefixtures("before")
def test_a_controller_older_than_the_deployed_release_is_refused(lab: Lab) -> None:
    own = lab.ssh("vault-ifca", "cat /etc/egi-secrets-version; echo 99.0.0 > /etc/egi-secrets-version").strip()
    try:
        run, status = (lab.run(each) for each in ("site.yml", "operate/show_status.yml"))
    finally:
        lab.ssh("vault-ifca", f"echo {own} > /etc/egi-secrets-version")
    assert run.returncode and run.recap("changed") == 0
    assert f"99.0.0 has deployed this service, but this controller has {own}" in run.text
    assert f"deployed with egi.secrets {own} and 99.0.0" in status.text


@pytest.mark.usefixtures("before")
def test_a_service_that_a_release_before_1_7_0_has_deployed_is_refused(lab: Lab) -> None:
    hosts = (*lab.nodes, "ns-iisas", "ns-ifca", "dyndns-iisas")
    try:
        for host in hosts:
            lab.ssh(host, "echo 1.6.0 > /etc/egi-secrets-version")
        lab.ssh("vault-ifca", "rm /etc/egi-secrets-version")
        run = lab.run("site.yml")
    finally:
        for host in hosts:
            lab.ssh(host, f"echo {VERSION} > /etc/egi-secrets-version")
    assert run.returncode and run.recap("changed") == 0
    assert all(text in run.text for text in ("vault-ifca with 1.0.0", "ns-ifca with 1.6.0", "commit e3b25105")), run.text


def test_tokens_from_before_the_upgrade_read_personal_and_vo_secrets(lab: Lab, before: Before) -> None:
    assert read(lab, before.own_secret, before.tokens["own"]) == SECRET
    assert read(lab, VO_SECRET, before.tokens["vo"]) == SECRET


def test_new_logins_read_personal_and_vo_secrets(lab: Lab, before: Before) -> None:
    personas = Personas(lab)
    assert read(lab, before.own_secret, personas.login("ada", "personal")) == SECRET
    assert read(lab, VO_SECRET, personas.login("ben", VO, WITH_ENTITLEMENTS)) == SECRET


def test_a_locker_and_a_token_for_a_vm_can_be_opened(lab: Lab, before: Before) -> None:
    assert read(lab, "cubbyhole/job", before.tokens["locker"]) == SECRET
    assert lab.api(lab.active(), "POST", "sys/wrapping/unwrap", {}, token=before.tokens["wrapped"]).body["data"] == SECRET


def test_the_ca_and_the_transit_key_are_the_same_and_the_ca_stays_recorded(lab: Lab, before: Before) -> None:
    assert as_app(lab, "pki/issue/web", {"common_name": "new.lab.test"})["issuing_ca"] == before.ca
    assert as_app(lab, "transit/decrypt/app", {"ciphertext": before.ciphertext})["plaintext"] == PLAINTEXT
    ledger = read(lab, "operations/data/ledger/key", as_operator(lab, "alice").body["auth"]["client_token"])
    assert ledger and len(ledger["data"]["fingerprints"]) == 1


def test_the_conversion_is_finished_and_the_audit_log_shows_who_has_read_the_denied_secret(
    lab: Lab, before: Before, tmp_path: Path
) -> None:
    token, steps = app_token(lab), Page("CHANGELOG.md").section("Check whether 2.2.0 has opened a secret")
    assert (read(lab, "apps/data/open", token) or {}).get("data") == SECRET
    assert lab.api(lab.active(), "GET", "apps/data/admin", token=token).status == 403

    run = paste(lab, steps.block("ask_audit", {"2027-01-08": before.time}), tmp_path)

    assert run.returncode == 0, run.output
    reads = re.findall(r"(\w+) +read +\S+ +(\w+) +(apps/\S+)", run.output)
    assert sorted(reads) == [
        ("alice", "ok", "apps/admin"),
        ("alice", "refused", "apps/admin"),
        ("alice", "refused", "apps/data/admin"),
    ], run.output


@pytest.mark.usefixtures("before")
def test_the_removed_operator_stays_removed_and_the_keys_of_the_others_stay_recorded(lab: Lab) -> None:
    assert as_operator(lab, LEAVING).status == 400
    for node in lab.nodes:
        assert json.loads(lab.ssh(node, f"cat {backups.SETTINGS}"))["operator_names"] == OPERATORS
    record = read(lab, "operations/data/lock/operators", as_operator(lab, "alice").body["auth"]["client_token"])
    assert record and sorted(record["data"]["keys"].values()) == OPERATORS
    assert Checkin(lab).people[LEAVING] in record["data"]["removed_subjects"]


def test_a_new_vm_gets_its_secret_with_user_data_of_the_release(lab: Lab, before: Before) -> None:
    cloud_init.install(lab)
    assert cloud_init.first_boot(lab, before.user_data) == "active"
    assert lab.ssh(cloud_init.VM, "cat /run/app-has") == "for-the-vm"


def test_the_unseal_bundle_is_the_same_everywhere(lab: Lab, before: Before) -> None:
    copies = [json.loads(lab.ssh(node, "cat /etc/openbao/unseal-bundle.json")) for node in lab.nodes]
    assert [lab.bundle(), *copies] == [before.bundle] * 4


def test_holds_bookings_and_dns_targets_survive_the_upgrade(lab: Lab, before: Before) -> None:
    for node in lab.nodes:
        wait_for(lambda node=node: set(places(lab, node).values()) == {"ifca"}, 60, f"the names at ifca, as {node} sees")
        found = report(lab, node)
        hold = found["sites"]["infn"]["hold"]
        assert (hold["by"], hold["why"], found["identity"], found["memory"]) == ("alice", "disks", True, "")
        assert found["bookings"] == before.bookings


def test_the_backups_are_kept_and_one_restores_a_deleted_secret(lab: Lab, before: Before) -> None:
    assert kept_backups(lab) >= before.backups
    token, folder = before.tokens["own"], before.own_secret.removeprefix("secrets/").removesuffix("/app")
    assert lab.api(lab.active(), "DELETE", before.own_secret, token=token).status == 204

    options = ("-e", lab.with_keyrings(), "-e", f"folder={folder}", "-e", f"before={before.time}")
    play(lab, "operate/restore_secrets.yml", *options)

    assert read(lab, before.own_secret, token) == SECRET


def test_new_backups_are_verified(lab: Lab, before: Before) -> None:
    """Must run after the restore test above, because a new backup replaces the one from the same hour."""
    backups.take(lab, "vault-iisas")
    assert kept_backups(lab) >= before.backups


@pytest.mark.usefixtures("before")
def test_the_site_is_released_and_a_name_moves_back(lab: Lab) -> None:
    play(lab, "operate/restore_site.yml", "-e", "site=infn")
    play(lab, "operate/move_endpoint.yml", "-e", "to=infn", "-e", f"name={NAME}")
    wait_for(lambda: places(lab, "vault-iisas").get(NAME) == "infn", 60, "the name to be at infn")


@pytest.mark.usefixtures("before")
def test_the_configuration_is_as_in_the_inventory(lab: Lab) -> None:
    play(lab, "operate/show_drift.yml")  # it fails unless the plan is empty


@pytest.mark.usefixtures("before")
def test_each_node_still_calls_its_heartbeat_url(lab: Lab, receiver: Receiver) -> None:
    """No site is held any more, so a problem on any node would stop a heartbeat."""
    wait_for_heartbeats(lab, receiver)


def test_the_status_is_green_and_no_restart_is_pending(lab: Lab, before: Before) -> None:
    status = status_of(lab)

    assert (status["todo"], status["verdict"]) == ([], "ok")
    assert [(node["deployed_with"], node["restart_pending"]) for node in status["nodes"]] == [(VERSION, [])] * 3
    assert server_pids(lab) == before.pids


def test_a_later_restart_unseals_the_servers_with_the_bundle_of_the_release(lab: Lab, before: Before) -> None:
    play(lab, "operate/upgrade_cluster.yml", "-e", lab.with_keyrings(), "-e", CHANGE_OF_CONFIGURATION)

    assert not set(server_pids(lab).values()) & set(before.pids.values())
    assert sealed_nodes(lab) == []
    assert read(lab, VO_SECRET, before.tokens["vo"]) == SECRET


def test_a_cached_login_and_its_locker_work_with_the_old_and_the_new_client(lab: Lab, before: Before) -> None:
    """This test is last, because the tokens of the other tests expire after an hour."""
    ben, in_locker = Account(lab, "vm", "ben"), AT_A_NODE | {"FEDCLOUD_LOCKER_TOKEN": before.tokens["client's locker"]}

    def values() -> list[str]:
        return [ben.run("fedcloud secret get app k -d phrase", AT_A_NODE), ben.run("fedcloud secret get job k", in_locker)]

    assert values() == ["in-folder", "in-locker"]

    play(lab, *INSTALL_CLIENT)

    assert f"egi-secrets-client, version {VERSION}" in ben.run("fedcloud --version")
    assert values() == ["in-folder", "in-locker"]
    ben.run("fedcloud secret undo replaced", AT_A_NODE)  # the old client has made this undo copy
    assert ben.run("fedcloud secret get replaced k", AT_A_NODE) == "first"
    ben.run("fedcloud secret delete app; fedcloud secret undo app", AT_A_NODE)
    assert values() == ["in-folder", "in-locker"]
    ben.run("fedcloud secret patch vm/db password=new && secrets-for-vm --tokens vm/db -o tokens", AT_A_NODE)
    tokens = ben.run("cat tokens")
    lab.ssh(cloud_init.VM, "/usr/local/sbin/open-secrets - && systemctl restart app", stdin=tokens)  # the release's program
    assert lab.ssh(cloud_init.VM, "cat /run/app-has") == "new"
    assert "db: opened" in ben.run("secrets-for-vm --wait tokens", AT_A_NODE)
    assert "deleted the locker" in ben.run("fedcloud secret logout", AT_A_NODE)
