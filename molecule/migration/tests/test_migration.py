"""docs/migration.md from top to bottom. Each playbook is killed once, and run again."""

import base64
import itertools
import json
import re

import pytest
import yaml

from testkit.lab.user_vm import Account
from testkit.manual import Page
from testkit.stand_ins.client_programs import WORKING
from testkit.stand_ins.old_vault import LEFTOVER_SECRETS, MANY_KEYS, VO
from testkit.waiting import wait_for

OLD = ("old-iisas", "old-infn", "old-ifca")
SITE = "site.yml"
ONLY_NODES = ("--limit", "vault,localhost")  # DNS is deployed, and this lab has no monitoring host
NO_PROGRAMS = ("-e", json.dumps({"vault_config_portals": [], "vault_config_service_accounts": []}))


def has_data(scenario):
    return [bool(scenario.lab.ssh(node, "ls /var/lib/openbao/vault.db", check=False)) for node in scenario.lab.nodes]


def rollbacks_kept(scenario):
    """Return for each node how many rollbacks have kept both its database and its unseal bundle."""
    command = "for d in /var/lib/openbao.rolled-back-*; do test -s $d/data/vault.db && ls $d/unseal-bundle.json; done"
    return [len(scenario.lab.ssh(node, command, check=False).split()) for node in scenario.lab.nodes]


def test_the_survey_describes_the_old_service(scenario):
    scenario.run("migrate/survey.yml", kill_at="Survey the old service")
    run = scenario.run("migrate/survey.yml")
    print(run.output)

    assert f"Mount secrets/: kv version 1, {len(scenario.secrets) + LEFTOVER_SECRETS} secrets" in run.text
    assert "Live tokens: 6, of which 1 lockers and 1 root tokens" in run.text
    assert f"group:web-members, as group:vo-{VO}" in run.text
    assert run.recap("changed") == 0


def test_site_yml_is_refused_before_the_old_service_is_migrated(scenario):
    assert "its service has not been migrated to these hosts" in scenario.run(SITE, fails=True).text


def test_new_hosts_are_prepared_and_accept_the_old_unseal_keys(scenario):
    scenario.run("migrate/prepare.yml", kill_at="Write configuration, units")
    assert "ssh -t vault-iisas.lab.test sudo secrets-migration key" in scenario.run("migrate/prepare.yml").text
    assert [scenario.reaches("vm-job", node) for node in scenario.lab.nodes] == [False] * 3

    assert scenario.give_keys(4, 1) == [f"{count} of 3 keys. Next holder, please.\n" for count in (1, 2)]
    assert "2 of 3 old unseal keys" in scenario.run("migrate/rehearse.yml", fails=True).text
    assert scenario.give_keys(2) == ["3 of 3 keys. The snapshot can be decrypted.\n"]
    assert scenario.lab.ssh(
        "vault-iisas", "runuser -u debian -- secrets-migration key 2>&1 < /dev/null", check=False
    ).startswith("Error")


def test_the_survey_can_read_from_the_unsealed_snapshot(scenario):
    run = scenario.run("migrate/survey.yml", "-e", "from_snapshot=true")

    assert f"Mount secrets/: kv version 1, {len(scenario.secrets) + LEFTOVER_SECRETS} secrets" in run.text


def test_egis_programs_work_with_the_old_service(scenario):
    scenario.programs("old-infn").store()

    assert scenario.programs("old-infn").results() == WORKING


def test_the_data_copy_left_by_a_killed_rehearsal_stays_firewalled(scenario):
    scenario.run("migrate/rehearse.yml", kill_at="Submit your shares")

    assert scenario.lab.api("vault-iisas", "GET", "sys/health").status == 200
    assert not scenario.reaches("vm-job", "vault-iisas")
    assert all("inet secrets_migration" in scenario.lab.ssh(node, "nft list tables") for node in scenario.lab.nodes)
    outside = f"runuser -u openbao -- timeout 5 bash -c '< /dev/tcp/{scenario.lab.addresses['checkin']}/443' && echo yes"
    assert scenario.lab.ssh("vault-iisas", outside, check=False) == ""
    assert scenario.lab.ssh("vault-iisas", outside.replace("openbao", "root")) == "yes\n"
    assert "has not been migrated" in scenario.run("deploy/failover.yml", fails=True).text


def test_the_rehearsal_fails_until_ldap_auth_is_removed_and_always_cleans_up(scenario):
    with scenario.bob_submits_shares():
        assert "Delete auth:ldap: " in scenario.run("migrate/rehearse.yml", fails=True).text
        assert has_data(scenario) == [False] * 3
        assert "The rehearsal is missing or has failed" in scenario.run("migrate/move.yml", "--check", fails=True).text
        scenario.client("old-infn", scenario.tokens["root"]).delete("sys/auth/ldap")
        with scenario.writer() as written:
            run = scenario.run("migrate/rehearse.yml")
            before = len(written())
            wait_for(lambda: len(written()) > before, 60, "a write after the rehearsal")

    print(run.output)
    for expected in ("Every secret is there", MANY_KEYS, "Not tested", "Closed on the copy: auth:userpass"):
        assert expected in run.text
    assert all(f"{node} is closed to users" in run.text for node in scenario.lab.nodes)
    assert scenario.lab.ssh("old-infn", "nft list tables; ls /etc/secrets-migration*", check=False) == "", (
        "it was never closed"
    )
    assert has_data(scenario) == [False] * 3
    assert (
        scenario.lab.ssh("vault-iisas", "ls /var/lib/secrets-migration; pgrep -f 'programs[.]migration'", check=False)
        == "state.json\n"
    )
    assert not list((scenario.lab.state / "snapshots").iterdir())
    assert not (scenario.lab.state / "unseal-bundle.json").exists()
    assert scenario.named_hosts() == ["old-infn"] * 2
    assert scenario.lab.api("old-infn", "GET", "auth/token/lookup-self", token=scenario.tokens["root"]).status == 200


def test_an_old_script_with_a_valid_host_secret_stops_the_cutover(scenario):
    name = "vault.services.lab.test"
    script = "curl -u " + name + ":{} https://dyndns-iisas.lab.test/nic/update\n"
    scenario.lab.ssh(
        "old-ifca",
        "cat > /etc/vault.d/check-vault",
        stdin=script.format(scenario.lab.secret(f"dyndns/{name}.secret").strip()),
    )

    assert "/etc/vault.d/check-vault on old-ifca has a host secret" in scenario.run("migrate/move.yml", fails=True).text

    scenario.lab.ssh("old-ifca", "cat > /etc/vault.d/check-vault", stdin=script.format("replaced"))


def test_prepare_can_be_repeated_and_accepts_the_old_keys_again(scenario):
    scenario.run("migrate/prepare.yml")

    assert scenario.give_keys(0, 1, 2)[-1] == "3 of 3 keys. The snapshot can be decrypted.\n"


@pytest.mark.parametrize(("reached", "message"), [("vault-infn", "one of the new hosts"), ("old-infn", "has reached old-")])
def test_a_wrong_address_of_an_old_host_stops_the_cutover(scenario, tmp_path, reached, message):
    (tmp_path / "wrong.yml").write_text(
        json.dumps({"all": {"hosts": {"old-ifca": {"ansible_host": f"{reached}.lab.test"}}}})
    )

    assert message in scenario.run("migrate/move.yml", "-i", str(tmp_path / "wrong.yml"), fails=True).text
    assert all(scenario.reaches("vm-job", node) for node in OLD)


def test_an_unreachable_old_host_stops_the_cutover_before_the_downtime(scenario, tmp_path):
    (tmp_path / "down.yml").write_text(json.dumps({"all": {"hosts": {"old-ifca": {"ansible_port": 2}}}}))

    run = scenario.run("migrate/move.yml", "-i", str(tmp_path / "down.yml"), fails=True)

    assert "The old host old-ifca cannot be reached by SSH" in run.text
    assert "PLAY [Migrate the service]" not in run.text


def test_a_cutover_with_too_few_shares_restores_access_to_the_old_service(scenario):
    run = scenario.run("migrate/move.yml", "-e", "migration_wait=1", fails=True)

    assert "need 2 shares. Other operators run egi.secrets.migrate.submit_shares" in run.text
    assert scenario.reaches("vm-job", "old-infn")
    assert has_data(scenario) == [False] * 3


def test_a_cutover_that_is_killed_during_the_downtime_is_finished_by_the_next_run(scenario):
    scenario.run("migrate/move.yml", kill_at="Restart the server with the restored data")
    assert not any(scenario.reaches("vm-job", node) for node in (*OLD, *scenario.lab.nodes))
    assert not scenario.reaches("old-infn", "old-infn"), "the old cron script finds no healthy node"

    with scenario.bob_submits_shares():
        scenario.run("migrate/move.yml", kill_at="Update the generic names")
        scenario.run("migrate/move.yml")

    assert scenario.named_hosts() == ["vault-infn", "vault-ifca"]
    assert [scenario.reaches("vm-job", node) for node in ("old-infn", "vault-infn")] == [False, True]
    assert "and is in use" in scenario.run("migrate/prepare.yml", fails=True).text


def test_a_rollback_with_lose_writes_gives_up_a_transit_key_even_if_the_first_new_host_is_down(scenario, tmp_path):
    assert scenario.client("vault-infn", scenario.tokens["ada"]).read(f"secrets/vos/{VO}/shared")
    root = scenario.client(scenario.lab.active(), scenario.lab.root_token())
    root.write("sys/mounts/transit", {"type": "transit"})
    root.write("transit/keys/new", {})
    scenario.lab.ssh("vault-iisas", "systemctl stop openbao")
    down = {"hosts": {"vault-iisas": {"ansible_port": 2}}, "vars": {"migration_new_hosts_down": ["vault-iisas"]}}
    (tmp_path / "down.yml").write_text(json.dumps({"all": down}))

    roll_back = ("migrate/roll_back.yml", "-i", str(tmp_path / "down.yml"))
    refused = scenario.run(*roll_back, fails=True)
    scenario.run(*roll_back, "-e", "lose_writes=true", kill_at="Update the generic names")
    run = scenario.run(*roll_back)

    assert re.search(r"to the new service: \d+ written in transit/\. ", refused.text)
    assert "are kept in /var/lib/openbao.rolled-back-" in run.text
    assert "NOT RETIRED: vault-iisas. Keep such a host off" in run.text
    assert has_data(scenario) == [node == "vault-iisas" for node in scenario.lab.nodes]
    assert scenario.named_hosts() == ["old-infn"] * 2
    assert scenario.reaches("vm-job", "old-infn")


def test_a_second_rollback_retires_the_host_that_was_down(scenario):
    scenario.lab.ssh("vault-iisas", "systemctl reset-failed openbao; systemctl start openbao")

    run = scenario.run("migrate/roll_back.yml")

    assert "NOT RETIRED" not in run.text
    assert rollbacks_kept(scenario) == [1] * 3
    assert scenario.named_hosts() == ["old-infn"] * 2
    assert scenario.reaches("vm-job", "old-infn")
    assert has_data(scenario) == [False] * 3


def test_the_cutover_loses_no_acknowledged_write(scenario, capsys):
    scenario.run("migrate/prepare.yml")
    scenario.give_keys(3, 4, 0)
    new = scenario.lab.addresses["vault-infn"]
    with scenario.writer() as written, scenario.bob_submits_shares():
        run = scenario.run("migrate/move.yml", "-e", "accept_data_loss=true")  # the rollback has removed the record
        wait_for(lambda: written()[-1]["at"] == new, 60, "a write on the new service")
    writes, ada = written(), scenario.client(scenario.lab.active(), scenario.tokens["ada"])

    assert ada.each(writes, lambda each: (ada.read(each["path"]) or {}).get("n")) == [each["n"] for each in writes]
    assert "1 old root tokens are revoked" in run.text
    assert ("No rehearsal has passed" in run.text, "Every secret is there" in run.text) == (True, False)
    assert scenario.lab.api("vault-infn", "GET", "auth/token/lookup-self", token=scenario.tokens["root"]).status == 403
    root = scenario.client(scenario.lab.active(), scenario.lab.root_token())
    sample = list(scenario.secrets)[::100]
    assert root.each(sample, lambda path: root.read(path)["value"]) == [scenario.secrets[path] for path in sample]
    assert scenario.lab.api("vault-ifca", "GET", "sys/seal-status").body["t"] == 2
    pause = max(b["time"] - a["time"] for a, b in itertools.pairwise(writes))
    with capsys.disabled():
        print(f"\nDuring the move of {len(scenario.secrets)} secrets, a client could not write for {pause:.1f} s.")


def test_egis_programs_work_after_the_cutover(scenario):
    assert scenario.programs("vault-infn").results() == WORKING


def test_no_old_key_is_left_on_a_disk(scenario):
    keys = [*scenario.keys, *(base64.b64decode(key).hex() for key in scenario.keys), scenario.tokens["reader"]]

    assert scenario.lab.secrets_on_host("vault-iisas", keys) == ""
    # The test's own copy of the keys.
    assert set(scenario.lab.secrets_on_controller(keys)) == {str(scenario.lab.state / "old-vault.json")}


def test_a_rollback_is_refused_after_a_user_has_written(scenario):
    assert "Users have written to the new service" in scenario.run("migrate/roll_back.yml", fails=True).text
    assert [scenario.reaches("vm-job", node) for node in ("old-infn", "vault-infn")] == [False, True]


def test_check_mode_previews_the_changes_of_the_first_site_yml_run(scenario):
    run = scenario.run(SITE, *ONLY_NODES, "--check", "--diff", jwt=scenario.checkin.token("alice"))

    for expected in ("policy:default", "sys/capabilities-self", "policy:personal.new", "role:jwt/personal"):
        assert expected in run.text


def test_old_tokens_and_lockers_work_after_site_yml_and_status_lists_legacy_access(scenario):
    assert (
        "a new access token" not in scenario.run(SITE, *ONLY_NODES, *NO_PROGRAMS, jwt=scenario.checkin.token("alice")).text
    )
    ada, locker = (scenario.client("vault-ifca", scenario.tokens[name]) for name in ("ada", "locker"))

    assert ada.write("auth/token/renew-self", {})["auth"]["lease_duration"] > 0
    assert locker.read("cubbyhole/db") == {"password": "in the locker"}
    login = ada.write("auth/jwt/login", {"jwt": scenario.checkin.token("ada")})["auth"]
    assert login["token_policies"] == ["default", "user"]
    assert scenario.client("vault-ifca", login["client_token"]).names(f"secrets/users/{scenario.ada}/")
    assert scenario.programs("vault-ifca").results() == WORKING
    status = scenario.run(
        "operate/show_status.yml", "-e", "migration_until=2026-01-01", fails=True, jwt=scenario.checkin.token("alice")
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


def test_close_old_access_refuses_to_lock_out_programs(scenario):
    run = scenario.run("migrate/close_old_access.yml", fails=True, jwt=scenario.checkin.token("alice"))

    for expected in ("Client portal with", "vault_config_service_accounts:", "vault_config_older_folders: true"):
        assert expected in run.text


def test_one_command_disables_legacy_access(scenario):
    scenario.run("deploy/config.yml", "-e", "vault_config_older_folders=true", jwt=scenario.checkin.token("alice"))
    close, jwt = "migrate/close_old_access.yml", scenario.checkin.token("alice")
    scenario.run(close, kill_at="Revoke the old tokens", jwt=jwt)
    scenario.run(close, jwt=jwt)

    for name in ("ada", "locker", "reader", "admin", "year"):
        assert scenario.lab.api("vault-infn", "GET", "auth/token/lookup-self", token=scenario.tokens[name]).status == 403
    logins = {role: {"jwt": scenario.checkin.token("ada"), "role": role} for role in ("anybody", "personal")}
    assert [scenario.lab.api("vault-infn", "POST", "auth/jwt/login", each).status for each in logins.values()] == [400, 200]
    assert scenario.programs("vault-infn").results() == WORKING


def test_fedcloud_reads_a_secret_at_the_url_of_an_old_node(scenario, tmp_path):
    """The old servers keep running behind their firewalls, because the last test rolls back to them."""
    lab, name, path = scenario.lab, "old-infn.lab.test", f"secrets/users/{scenario.ada}/at-the-old-url"
    step = Page("docs/migration.md").section("Retire the old servers")
    variables = yaml.safe_load(step.block("vault_node_extra_names", {"vault-old-1.example.org": name}))
    (tmp_path / "names.yml").write_text(json.dumps({"vault": {"hosts": {"vault-infn": variables}}}))
    names, pid = ("-i", str(tmp_path / "names.yml")), "systemctl show --property MainPID --value openbao"
    running = [lab.ssh(node, pid) for node in lab.nodes]
    login = lab.api(lab.active(), "POST", "auth/jwt/login", {"jwt": scenario.checkin.token("ada")}).body["auth"]
    scenario.client(lab.active(), login["client_token"]).write(path, {"password": "still here"})
    scenario.run("deploy/client.yml", "-e", "fedcloud_client_verify_service=false")  # the VM cannot resolve generic names

    scenario.run("lab/certificates.yml", *names, "-e", "only=vault-infn")
    scenario.run("operate/rotate_tls.yml", *names, jwt=scenario.checkin.token("alice"))
    user = {"FEDCLOUD_VAULT_ENDPOINT": f"https://{name}:8200", "VAULT_ADDR": f"https://{name}:8200", "EGI_SECRETS_NODES": ""}
    user["FEDCLOUD_OIDC_ACCESS_TOKEN"] = scenario.checkin.token("ada")
    with lab.pointing(name, "vault-infn"):
        output = Account(lab, "vm").run("fedcloud secret get at-the-old-url password", user)

    assert "still here" in output
    assert [lab.ssh(node, pid) for node in lab.nodes] == running


def test_the_documented_downgrade_procedure_restores_a_raw_snapshot(scenario):
    lab, active = scenario.lab, scenario.lab.active()
    login = lab.api(active, "POST", "auth/jwt/login", {"jwt": scenario.checkin.token("alice"), "role": "operator"}).body[
        "auth"
    ]
    with (lab.state / "before.snap").open("wb") as file:
        scenario.client(active, login["client_token"]).download("sys/storage/raft/snapshot", file)
    for node in lab.nodes:
        lab.ssh(node, "bash", stdin=Page("docs/runbooks/damaged-node.md").block("The data is in"))
        lab.ssh(node, Page("docs/runbooks/upgrade-cluster.md").block("rm /opt/openbao/current"))

    scenario.run("operate/restore_cluster.yml", "-e", f"backup={lab.state / 'before.snap'}", "-e", "accept_data_loss=true")
    lab.play("operate/unseal.yml", operator="bob")

    active = lab.active()
    login = lab.api(active, "POST", "auth/jwt/login", {"jwt": scenario.checkin.token("ada")}).body["auth"]
    assert scenario.client(active, login["client_token"]).names(f"secrets/users/{scenario.ada}/")


def test_lose_writes_allows_a_rollback_after_users_have_written(scenario):
    scenario.run("migrate/roll_back.yml", "-e", "lose_writes=true")

    assert scenario.named_hosts() == ["old-infn"] * 2
    assert scenario.reaches("vm-job", "old-infn")
    assert (has_data(scenario), rollbacks_kept(scenario)[0]) == ([False] * 3, 2)
    assert scenario.lab.ssh("vault-infn", "systemctl list-timers --no-legend 'secrets-*'") == ""
    assert scenario.lab.ssh("vault-infn", "ls /etc/cron.d/endpoint-failover; pidof bao", check=False) == ""
    assert "The new hosts are ready" in scenario.run("migrate/prepare.yml").text
