"""The checks of the roles vault_server and node_certificate."""

import json

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.egi.secrets.plugins.action.validate import ActionModule
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation import findings
from testkit.messages import Mentions
from testkit.unit.node_state import STATE

DAMAGED, CRASHED = {"kind": "damaged", "why": "cannot read vault.db"}, {"kind": "crashed", "why": "crashes"}
DAMAGE = "The server on a cannot read vault.db. Follow docs/runbooks/damaged-node.md."
LIMITED = {"ansible_play_hosts_all": ["a"], "ansible_play_hosts": ["a"], "ansible_limit": "a"}
BARE = {"has_raft_data": False, "versions": {"current": None, "running": None}}


def check(name, state=None, decided=None, hosts=None, **more):
    """Run a check on the member a of three, and return its problems and its warnings as one text each."""
    known = STATE | {"server": None, "filesystems": {}}
    shared = {"vault_version": "2.7.2", "vault_product": "openbao"}
    hostvars = {
        host: shared | {"inventory_hostname": host, "vault_node_id": host, "site_name": host, "vault_server_state": known}
        for host in "abc"
    }
    hostvars["a"]["vault_server_state"] = known | (state or {})
    for host, variables in (hosts or {}).items():
        hostvars[host] |= variables
    variables = hostvars["a"] | {
        "hostvars": hostvars,
        "groups": {"vault": list(hostvars)},
        "ansible_play_hosts": list(hostvars),
        "ansible_play_hosts_all": list(hostvars),
        "vault_server_source": "upstream",
        "vault_server_data_dir": "/data",
        "vault_server_allow_empty_disk": "no",
        "__vault_server_decided": decided,
    }
    task = ActionModule(None, None, None, DataLoader(), Templar(DataLoader()), None)
    task.variables = variables | more
    found = findings.run([findings.check_named(name)], task)
    return " ".join(found.problems), " ".join(found.warnings)


def problems(name, state=None, decided=None, hosts=None, **more):
    return check(name, state, decided, hosts, **more)[0]


@pytest.mark.parametrize(
    ("found", "more", "expected"),
    [
        ({}, {}, ""),
        ({"refused": ["/etc/vault", "/srv/bao"]}, {}, Mentions("a has files", "did not install: /etc/vault, /srv/bao.")),
        ({"another_node": "b"}, {}, Mentions("The SSH connection to a (a) has reached the node b.")),
        ({"another_node": "b"}, {"vault_server_target": "c"}, Mentions("to c (192.0.2.3) has reached", "delete c from")),
        ({"another_node": "b"}, {"__vault_server_may_be_another": True}, ""),
        ({"refused": ["/etc/vault"]}, {"__vault_server_may_be_another": True}, Mentions("did not install")),
    ],
)
def test_a_host_has_no_other_server_and_is_no_other_node(found, more, expected):
    variables = more | {"__vault_server_others": {"refused": [], "another_node": ""} | found}

    assert problems("installation.identity", hosts={"c": {"ansible_host": "192.0.2.3"}}, **variables) == expected


@pytest.mark.parametrize(
    ("release", "expected"),
    [("x86_64", ""), ("", ""), ("s390x", Mentions("a has the architecture x86_64", "'upstream' is for s390x"))],
)
def test_the_release_is_for_the_architecture_of_the_host(release, expected):
    facts = {"egi_secrets_architecture": "x86_64"}

    assert (
        problems("installation.architecture", ansible_facts=facts, vault_server_release={"architecture": release})
        == expected
    )


@pytest.mark.parametrize(
    ("runs_binary", "installed", "expected"),
    [
        (True, "new", ""),
        (False, "old", ""),
        (True, "old", Mentions("a runs /bao with sha256 old", "another build of 2.7.2, with sha256 new. Advice. To")),
    ],
)
def test_a_running_binary_is_not_replaced_by_another_build(runs_binary, installed, expected):
    variables = {"__vault_server_binary": "/bao", "__vault_server_source_advice": "Advice."}
    state, decided = {"binary": {"sha256": installed}}, {"runs_binary": runs_binary}

    assert problems("server.build", state, decided, vault_server_release={"sha256": "new"}, **variables) == expected


@pytest.mark.parametrize(
    ("state", "members", "more", "expected"),
    [
        (BARE, [], {}, ""),
        (BARE, ["b"], {}, ""),
        (BARE, ["a"], {}, Mentions("a is a member of Raft, but /data has no Raft data", "replace_site -e remove=a")),
        (BARE | {"damage": DAMAGED}, ["a"], {}, DAMAGE),
        (BARE | {"damage": CRASHED}, ["a"], {}, Mentions("replace_site -e remove=a")),
        (BARE, ["a"], LIMITED | {"vault_server_allow_empty_disk": "yes"}, ""),
        (BARE, [], LIMITED, Mentions("The disk of a is empty", "again without --limit")),
        ({"has_raft_data": None}, [], LIMITED, ""),
    ],
)
def test_a_member_with_an_empty_disk_is_refused(state, members, more, expected):
    variables = more | {"__vault_server_raft_members": {"without_data": members}}

    assert problems("server.empty_disk", state, **variables) == expected


@pytest.mark.parametrize(
    ("new_host", "more", "expected"),
    [
        (True, {}, ""),
        (True, LIMITED, Mentions("again without --limit")),
        (False, LIMITED, ""),
        (True, {"vault_version": "2.7.4"}, Mentions("2.7.4 is faulty", "The members run 2.7.2", "Nothing was changed.")),
        (True, {"vault_version": "2.7.4", "__vault_server_restoring": True}, ""),
    ],
)
def test_a_new_host_needs_all_members_and_a_sound_release(new_host, more, expected):
    assert problems("server.new_host", BARE, {"new_host": new_host}, **more) == expected


@pytest.mark.parametrize(
    ("name", "damage", "started", "expected"),
    [
        ("data", DAMAGED, {}, DAMAGE),
        ("data", CRASHED, {}, ""),
        ("data", None, {}, ""),
        ("no_damage", CRASHED, {}, Mentions("The server on a crashes.")),
        ("started", DAMAGED, {}, DAMAGE),
        ("started", CRASHED, {}, ""),
        ("started", CRASHED, {"msg": "Job failed."}, Mentions("The server on a crashes.")),
        ("started", None, {"msg": "Job failed."}, "Job failed."),
    ],
)
def test_a_damaged_server_is_reported_with_its_reason(name, damage, started, expected):
    assert problems(f"server.{name}", {"damage": damage}, __vault_server_started=started) == expected


def test_a_deployment_leaves_a_new_certificate_to_rotate_tls():
    deferred = {"defer_certificate": True}

    assert check("server.certificate", {}, deferred) == ("", Mentions("a serves a different certificate", "rotate_tls"))
    assert check("server.certificate", {"tls": {"served": None}}, deferred) == ("", "")
    assert check("server.certificate", {}, {"defer_certificate": False}) == ("", "")


@pytest.mark.parametrize(
    ("pending", "deferred", "expected"),
    [(["why"], True, Mentions("was not tested", "rotate_tls first")), (["why"], False, ""), ([], True, "")],
)
def test_a_restart_loads_no_untested_certificate(pending, deferred, expected):
    assert problems("server.tested_certificate", {"reload_pending": pending}, {"defer_certificate": deferred}) == expected


@pytest.mark.parametrize(
    ("unlisted", "expected"),
    [([], ""), (["d", "e"], Mentions("Live members of Raft that are not in the group vault: d, e."))],
)
def test_the_inventory_has_all_live_members(unlisted, expected):
    assert problems("cluster.listed_members", __vault_server_raft_members={"unlisted": unlisted}) == expected


def test_the_problems_of_the_tls_files_of_all_checked_hosts_are_reported():
    hosts = {host: {"vault_server_tls_checked": {"problems": [f"{host}: expired."]}} for host in "ac"}

    assert problems("cluster.tls_files", hosts=hosts) == "a: expired. c: expired."


@pytest.mark.parametrize(
    ("output", "expected"),
    [
        ("OpenBao v2.7.2, built today", ""),
        ("OpenBao v2.7.21", Mentions("/bao on b reports the version 'OpenBao v2.7.21', but vault_version is '2.7.2'")),
        ("", Mentions("Correct vault_version")),
    ],
)
def test_an_installed_binary_has_the_version_of_the_inventory(output, expected):
    results = {"a": {"skipped": True}, "b": {"cmd": ["/bao", "version"], "stdout": output}}
    hosts = {host: {"__vault_server_binary_version": result} for host, result in results.items()}

    assert problems("cluster.installed_binaries", hosts=hosts) == expected


@pytest.mark.parametrize(
    ("run", "file", "expected"),
    [
        ({"rc": 0}, None, ("", "")),
        ({"rc": 0, "stdout": json.dumps({"warnings": ["Lacks x."]})}, None, ("", "a: Lacks x. See docs/acme.md.")),
        ({"rc": 1}, {}, ("", Mentions("a keeps its old certificate, and its timer tries again. No CA."))),
        ({"rc": 1}, None, (Mentions("a has no usable certificate. No CA. No DynDNS. See docs/acme.md"), "")),
        ({"rc": 3}, {}, (Mentions("a has no usable certificate."), "")),
    ],
)
def test_a_failed_renewal_stops_a_run_only_without_a_usable_certificate(run, file, expected):
    variables = {"__node_certificate_run": {"stdout": "", "stderr": "No CA."} | run}

    found = check("renewal.result", {"tls": {"file": file}}, endpoint_failover_pointed={"msg": "No DynDNS."}, **variables)

    assert found == expected
