"""docs/migration.md from top to bottom. Each playbook is killed once, and run again."""

from __future__ import annotations

import base64
import itertools
import json

import pytest

from shared.lab import wait_for
from shared.old_vault import LEFTOVER_SECRETS, MANY_KEYS, VO
from shared.programs import WORKING

OLD = ("old-iisas", "old-infn", "old-ifca")
SITE = "site.yml"
ONLY_NODES = ("--limit", "vault,localhost")  # DNS is deployed, and this lab has no monitoring host
NO_PROGRAMS = ("-e", json.dumps({"vault_config_portals": [], "vault_config_service_accounts": []}))


def has_data(story):
    return [bool(story.lab.ssh(node, "ls /var/lib/openbao/vault.db", check=False)) for node in story.lab.nodes]


def rollbacks_kept(story):
    """Return for each node how many rollbacks have kept both its database and its unseal bundle."""
    command = "for d in /var/lib/openbao.rolled-back-*; do test -s $d/data/vault.db && ls $d/unseal-bundle.json; done"
    return [len(story.lab.ssh(node, command, check=False).split()) for node in story.lab.nodes]


def test_the_survey_describes_the_old_service(story):
    story.run("migrate/survey.yml", kill_at="Survey the old service")
    run = story.run("migrate/survey.yml")
    print(run.output)

    assert f"Mount secrets/: kv version 1, {len(story.secrets) + LEFTOVER_SECRETS} secrets" in run.text
    assert "Live tokens: 6, of which 1 lockers and 1 root tokens" in run.text
    assert f"group:web-members, as group:vo-{VO}" in run.text
    assert run.recap("changed") == 0


def test_site_does_not_start_an_empty_service_under_the_names(story):
    assert "its service has not been migrated to these hosts" in story.run(SITE, fails=True).text


def test_the_new_hosts_are_prepared_and_the_holders_give_their_keys(story):
    story.run("migrate/prepare.yml", kill_at="Write configuration, units")
    assert "ssh -t vault-iisas.lab.test sudo secrets-migration key" in story.run("migrate/prepare.yml").text
    assert [story.reaches("vm-job", node) for node in story.lab.nodes] == [False] * 3

    assert story.give_keys(4, 1) == [f"{count} of 3 keys. Next holder, please.\n" for count in (1, 2)]
    assert "2 of 3 old keys were given" in story.run("migrate/rehearse.yml", fails=True).text
    assert story.give_keys(2) == ["3 of 3 keys. They open the snapshot.\n"]
    assert story.lab.ssh(
        "vault-iisas", "runuser -u debian -- secrets-migration key 2>&1 < /dev/null", check=False
    ).startswith("Error")


def test_the_opened_snapshot_can_be_surveyed(story):
    run = story.run("migrate/survey.yml", "-e", "from_snapshot=true")

    assert f"Mount secrets/: kv version 1, {len(story.secrets) + LEFTOVER_SECRETS} secrets" in run.text


def test_egis_programs_work_with_the_old_service(story):
    story.programs("old-infn").store()

    assert story.programs("old-infn").results() == WORKING


def test_the_copy_of_a_killed_rehearsal_is_closed(story):
    story.run("migrate/rehearse.yml", kill_at="Submit your shares")

    assert story.lab.api("vault-iisas", "GET", "sys/health").status == 200
    assert not story.reaches("vm-job", "vault-iisas")
    assert all("inet secrets_migration" in story.lab.ssh(node, "nft list tables") for node in story.lab.nodes)
    outside = f"runuser -u openbao -- timeout 5 bash -c '< /dev/tcp/{story.lab.addresses['checkin']}/443' && echo yes"
    assert story.lab.ssh("vault-iisas", outside, check=False) == ""
    assert story.lab.ssh("vault-iisas", outside.replace("openbao", "root")) == "yes\n"
    assert "has not been migrated" in story.run("deploy/failover.yml", fails=True).text


def test_the_rehearsal_fails_until_the_obstacle_is_removed_and_leaves_nothing(story):
    with story.bob_is_present():
        assert "Delete auth:ldap: " in story.run("migrate/rehearse.yml", fails=True).text
        assert has_data(story) == [False] * 3
        assert "The last rehearsal failed" in story.run("migrate/move.yml", "--check").text
        story.client("old-infn", story.tokens["root"]).delete("sys/auth/ldap")
        with story.writer() as written:
            run = story.run("migrate/rehearse.yml")
            before = len(written())
            wait_for(lambda: len(written()) > before, 60, "a write after the rehearsal")

    print(run.output)
    for expected in ("Every secret is there", MANY_KEYS, "Not tried", "Closed on the copy: auth:userpass"):
        assert expected in run.text
    assert all(f"{node} is closed to users" in run.text for node in story.lab.nodes)
    assert story.lab.ssh("old-infn", "nft list tables; ls /etc/secrets-migration*", check=False) == "", "it was never closed"
    assert has_data(story) == [False] * 3
    assert (
        story.lab.ssh("vault-iisas", "ls /var/lib/secrets-migration; pgrep -f 'programs[.]migration'", check=False)
        == "state.json\n"
    )
    assert not list((story.lab.state / "snapshots").iterdir())
    assert not (story.lab.state / "unseal-bundle.json").exists()
    assert story.named_hosts() == ["old-infn"] * 2
    assert story.lab.api("old-infn", "GET", "auth/token/lookup-self", token=story.tokens["root"]).status == 200


def test_an_old_script_with_a_valid_host_secret_stops_the_move(story):
    name = "vault.services.lab.test"
    script = "curl -u " + name + ":{} https://dyndns-iisas.lab.test/nic/update\n"
    story.lab.ssh(
        "old-ifca",
        "cat > /etc/vault.d/check-vault",
        stdin=script.format(story.lab.secret(f"dyndns/{name}.secret").strip()),
    )

    assert "/etc/vault.d/check-vault on old-ifca has a host secret" in story.run("migrate/move.yml", fails=True).text

    story.lab.ssh("old-ifca", "cat > /etc/vault.d/check-vault", stdin=script.format("replaced"))


def test_the_hosts_are_prepared_again(story):
    story.run("migrate/prepare.yml")

    assert story.give_keys(0, 1, 2)[-1] == "3 of 3 keys. They open the snapshot.\n"


@pytest.mark.parametrize(("reached", "said"), [("vault-infn", "one of the new hosts"), ("old-infn", "has reached old-")])
def test_a_wrong_address_of_an_old_host_stops_the_move(story, tmp_path, reached, said):
    (tmp_path / "wrong.yml").write_text(
        json.dumps({"all": {"hosts": {"old-ifca": {"ansible_host": f"{reached}.lab.test"}}}})
    )

    assert said in story.run("migrate/move.yml", "-i", str(tmp_path / "wrong.yml"), fails=True).text
    assert all(story.reaches("vm-job", node) for node in OLD)


def test_an_old_host_that_cannot_be_reached_stops_the_move_before_the_pause(story, tmp_path):
    (tmp_path / "down.yml").write_text(json.dumps({"all": {"hosts": {"old-ifca": {"ansible_port": 2}}}}))

    run = story.run("migrate/move.yml", "-i", str(tmp_path / "down.yml"), fails=True)

    assert "The old host old-ifca cannot be reached by SSH" in run.text
    assert "PLAY [Migrate the service]" not in run.text


def test_a_move_without_the_other_operator_opens_the_old_service_again(story):
    run = story.run("migrate/move.yml", "-e", "migration_wait=1", fails=True)

    assert "need 2 shares. Other operators run egi.secrets.migrate.submit_shares" in run.text
    assert "The last rehearsal failed" not in run.text
    assert story.reaches("vm-job", "old-infn")
    assert has_data(story) == [False] * 3


def test_a_move_that_is_killed_in_the_pause_is_finished_by_the_next_run(story):
    story.run("migrate/move.yml", kill_at="Restart the server with the restored data")
    assert not any(story.reaches("vm-job", node) for node in (*OLD, *story.lab.nodes))
    assert not story.reaches("old-infn", "old-infn"), "the old cron script finds no healthy node"

    with story.bob_is_present():
        story.run("migrate/move.yml", kill_at="Update the generic names")
        story.run("migrate/move.yml")

    assert story.named_hosts() == ["vault-infn", "vault-ifca"]
    assert [story.reaches("vm-job", node) for node in ("old-infn", "vault-infn")] == [False, True]
    assert "and is in use" in story.run("migrate/prepare.yml", fails=True).text


def test_the_way_back_is_open_until_a_user_writes(story):
    assert story.client("vault-infn", story.tokens["ada"]).read(f"secrets/vos/{VO}/shared")
    root = story.client(story.lab.active(), story.lab.root_token())
    root.write("sys/mounts/transit", {"type": "transit"})
    root.write("transit/keys/new", {})

    killed = story.run("migrate/roll_back.yml", kill_at="Update the generic names")
    run = story.run("migrate/roll_back.yml")

    assert "written in transit/" in killed.text
    assert "are kept in /var/lib/openbao.rolled-back-" in run.text
    assert rollbacks_kept(story) == [1] * 3
    assert story.named_hosts() == ["old-infn"] * 2
    assert story.reaches("vm-job", "old-infn")
    assert has_data(story) == [False] * 3


def test_the_move_loses_no_acknowledged_write(story, capsys):
    story.run("migrate/prepare.yml")
    story.give_keys(3, 4, 0)
    new = story.lab.addresses["vault-infn"]
    with story.writer() as written, story.bob_is_present():
        run = story.run("migrate/move.yml")
        wait_for(lambda: written()[-1]["at"] == new, 60, "a write on the new service")
    writes, ada = written(), story.client(story.lab.active(), story.tokens["ada"])

    assert ada.each(writes, lambda each: (ada.read(each["path"]) or {}).get("n")) == [each["n"] for each in writes]
    assert "1 old root tokens are revoked" in run.text
    assert story.lab.api("vault-infn", "GET", "auth/token/lookup-self", token=story.tokens["root"]).status == 403
    root = story.client(story.lab.active(), story.lab.root_token())
    sample = list(story.secrets)[::100]
    assert root.each(sample, lambda path: root.read(path)["value"]) == [story.secrets[path] for path in sample]
    assert story.lab.api("vault-ifca", "GET", "sys/seal-status").body["t"] == 2
    pause = max(b["time"] - a["time"] for a, b in itertools.pairwise(writes))
    with capsys.disabled():
        print(f"\nDuring the move of {len(story.secrets)} secrets, a client could not write for {pause:.1f} s.")


def test_egis_programs_work_after_the_move(story):
    assert story.programs("vault-infn").results() == WORKING


def test_no_old_key_is_left_on_a_disk(story):
    keys = [*story.keys, *(base64.b64decode(key).hex() for key in story.keys), story.tokens["reader"]]

    assert story.lab.host_keeps("vault-iisas", keys) == ""
    # The test's own copy of the keys.
    assert set(story.lab.controller_keeps(keys)) == {str(story.lab.state / "old-vault.json")}


def test_after_a_write_the_way_back_is_refused(story):
    assert "Users have written to the new service" in story.run("migrate/roll_back.yml", fails=True).text
    assert [story.reaches("vm-job", node) for node in ("old-infn", "vault-infn")] == [False, True]


def test_check_mode_shows_all_that_the_first_site_changes(story):
    run = story.run(SITE, *ONLY_NODES, "--check", "--diff", jwt=story.checkin.token("alice"))

    for expected in ("policy:default", "sys/capabilities-self", "policy:personal.new", "role:jwt/personal"):
        assert expected in run.text


def test_old_tokens_and_lockers_work_after_site_and_the_status_names_them(story):
    assert "a new access token" not in story.run(SITE, *ONLY_NODES, *NO_PROGRAMS, jwt=story.checkin.token("alice")).text
    ada, locker = (story.client("vault-ifca", story.tokens[name]) for name in ("ada", "locker"))

    assert ada.write("auth/token/renew-self", {})["auth"]["lease_duration"] > 0
    assert locker.read("cubbyhole/db") == {"password": "in the locker"}
    login = ada.write("auth/jwt/login", {"jwt": story.checkin.token("ada")})["auth"]
    assert login["token_policies"] == ["default", "user"]
    assert story.client("vault-ifca", login["client_token"]).names(f"secrets/users/{story.ada}/")
    assert story.programs("vault-ifca").results() == WORKING
    status = story.run(
        "operate/show_status.yml", "-e", "migration_until=2026-01-01", fails=True, jwt=story.checkin.token("alice")
    )
    for expected in (
        "policy:user, last used",
        "role:jwt/member, not used since",
        "Client portal with role:jwt/anybody, 14 logins since the cutover",
        "owners' groups, last used",
        "group:members, last",
    ):
        assert expected in status.text
    assert "planned only until 2026-01-01. Run egi.secrets.migrate.close_old_access" in status.text


def test_the_closing_refuses_to_shut_out_the_programs(story):
    run = story.run("migrate/close_old_access.yml", fails=True, jwt=story.checkin.token("alice"))

    for expected in ("Client portal with", "vault_config_service_accounts:", "vault_config_older_folders: true"):
        assert expected in run.text


def test_one_command_closes_the_old_access(story):
    story.run("deploy/config.yml", "-e", "vault_config_older_folders=true", jwt=story.checkin.token("alice"))
    close, jwt = "migrate/close_old_access.yml", story.checkin.token("alice")
    story.run(close, kill_at="Revoke the old tokens", jwt=jwt)
    story.run(close, jwt=jwt)

    for name in ("ada", "locker", "reader", "admin", "year"):
        assert story.lab.api("vault-infn", "GET", "auth/token/lookup-self", token=story.tokens[name]).status == 403
    logins = {role: {"jwt": story.checkin.token("ada"), "role": role} for role in ("anybody", "personal")}
    assert [story.lab.api("vault-infn", "POST", "auth/jwt/login", each).status for each in logins.values()] == [400, 200]
    assert story.programs("vault-infn").results() == WORKING


def test_a_plain_snapshot_is_restored_as_the_page_on_downgrades_says(story):
    lab, active = story.lab, story.lab.active()
    login = lab.api(active, "POST", "auth/jwt/login", {"jwt": story.checkin.token("alice"), "role": "operator"}).body["auth"]
    with (lab.state / "before.snap").open("wb") as file:
        story.client(active, login["client_token"]).download("sys/storage/raft/snapshot", file)
    for node in lab.nodes:
        lab.ssh(node, "systemctl stop openbao; mkdir -m 700 /root/newer-data && mv /var/lib/openbao/* /root/newer-data/")
        lab.ssh(node, "rm /opt/openbao/current")

    story.run("operate/restore_cluster.yml", "-e", f"backup={lab.state / 'before.snap'}")
    lab.play("operate/unseal.yml", operator="bob")

    active = lab.active()
    login = lab.api(active, "POST", "auth/jwt/login", {"jwt": story.checkin.token("ada")}).body["auth"]
    assert story.client(active, login["client_token"]).names(f"secrets/users/{story.ada}/")


def test_the_operators_can_accept_to_lose_the_writes(story):
    story.run("migrate/roll_back.yml", "-e", "lose_writes=true")

    assert story.named_hosts() == ["old-infn"] * 2
    assert story.reaches("vm-job", "old-infn")
    assert (has_data(story), rollbacks_kept(story)[0]) == ([False] * 3, 2)
    assert story.lab.ssh("vault-infn", "systemctl list-timers --no-legend 'secrets-*'") == ""
    assert story.lab.ssh("vault-infn", "ls /etc/cron.d/endpoint-failover; pidof bao", check=False) == ""
    assert "The new hosts are ready" in story.run("migrate/prepare.yml").text
