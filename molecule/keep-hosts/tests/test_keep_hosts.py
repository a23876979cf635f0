"""Follow docs/migration.md as operators who keep their hosts. The commands come from that page, and none may fail."""

import json
import re
import shutil

import pytest
import yaml

from testkit.lab.new_operators import controller_with_inventory
from testkit.lab.old_cluster import NAMES, OldCluster
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.stand_ins.client_programs import WORKING
from testkit.waiting import wait_for

OLD, DOWN, SPARE = ["vault-iisas", "vault-infn", "vault-ifca"], "vault-ifca", "vault-cesnet"
PAGE = Page("docs/migration.md")


class Operators:
    """The operators, with their own repository."""

    def __init__(self, controller, old):
        self.controller, self.old, self.lab = controller, old, old.lab
        self.old_token = ""

    def paste(self, recipe, options="", *, operator="alice", typed="", **variables):
        """Run a code block of docs/migration.md, and enter the passwords of sudo and ansible-vault."""
        commands = f"export OIDC_AGENT_ACCOUNT=egi\n{recipe.rstrip()}{options}\n"  # as in docs/playbooks.md
        variables |= {"FROM_AGENT": self.old.checkin.token(operator), "OLD_VAULT_TOKEN": self.old_token}
        typed += "\n" + self.lab.secret("vault-password")
        run = self.controller.execute(["bash", "-c", commands], operator, variables, typed)
        assert run.returncode == 0, run.output[-6000:]
        return run

    def name_hosts(self, **groups):
        hosts = {name: {"hosts": dict.fromkeys(each)} for name, each in ({"spare": []} | groups).items()}
        (self.controller.service / "inventory/hosts.yml").write_text(json.dumps(hosts))

    def name_sites(self, *sites):
        self.controller.set(endpoint_names=[{"name": name, "candidates": list(sites)} for name in NAMES])

    def prepare(self):
        enter_key = PAGE.block("secrets-migration key", {"<first new node>": f"{SPARE}.lab.test"}).strip()
        assert enter_key in self.paste(PAGE.block("migrate.prepare")).text
        for key in self.old.keys[:3]:
            self.lab.ssh(SPARE, enter_key.partition(".lab.test ")[2], stdin=key)

    def add(self, hosts):
        for host in hosts:
            self.lab.ssh(host, "bash", stdin=PAGE.block("/root/old-vault"))
        runs = [
            self.paste(PAGE.block("operate.replace_site"), operator=name)
            for name in ["alice", "bob", "alice"][: len(hosts) + 1]
        ]
        assert "The members of Raft are" in runs[-1].text, runs[-1].output


@pytest.fixture(scope="module")
def old(lab):
    lab.nodes = (*OLD, SPARE)
    return OldCluster(lab, OLD, 200)


@pytest.fixture(scope="module")
def operators(lab, old, tmp_path_factory):
    for controller in controller_with_inventory(lab, tmp_path_factory, "git"):
        shutil.copy(controller.collection / "example/ansible.cfg", controller.service)
        (controller.home / "venv/bin/vault").symlink_to(ROOT / ".cache/vault/bin/vault")
        agent = controller.home / "venv/bin/oidc-token"
        agent.write_text('#!/bin/sh\necho "$FROM_AGENT"\n')
        agent.chmod(0o755)
        controller.set(
            endpoint_failover_dyndns_url="https://dyndns-iisas.lab.test/nic/update",
            endpoint_failover_dyndns_ca_file="{{ vault_cluster_ca_file }}",
            endpoint_failover_dns_servers=[
                {"name": name, "address": lab.addresses[name]} for name in ("ns-iisas", "ns-ifca")
            ],
            endpoint_secrets={name: controller.encrypt(lab.secret(f"dyndns/{name}.secret").strip()) for name in NAMES},
            migration_operator_addresses=[f"{lab.subnet}.1"],
            migration_until="2099-03-01",
        )
        yield Operators(controller, old)


def test_the_survey_passes_with_a_host_that_is_down(lab, old, operators):
    old.programs(OLD[0]).store()
    root = old.client(OLD[0], old.tokens["root"])
    wait_for(lambda: len(root.read("sys/storage/raft/autopilot/state")["voters"]) == 3, 120, "three old voters")
    lab.podman("kill", f"{lab.resource}-{DOWN}")
    operators.name_hosts(vault=[SPARE], old_vault=OLD)
    operators.name_sites("cesnet")
    operators.controller.set(migration_old_hosts_down=[DOWN])
    login = {"VAULT_ADDR": f"https://{OLD[0]}.lab.test:8200", "VAULT_CACERT": old.ca, "VAULT_TOKEN": old.tokens["root"]}
    created = operators.paste(PAGE.block("vault policy write"), **login).output
    operators.old_token = re.search(r"(?m)^token +(\S+)", created)[1]

    survey = operators.paste(PAGE.block("migrate.survey"), typed=operators.old_token).text

    assert "1 secrets in the older layout" in survey
    assert "vault auth disable ldap" in survey
    root.delete("sys/auth/ldap")


def test_the_rehearsal_passes(operators):
    operators.prepare()

    report = operators.paste(PAGE.block("migrate.rehearse")).text

    assert "Of the 205 secrets in KV version 1, 205 were also read" in report
    assert "Closed on the copy: auth:userpass" in report


def test_the_service_moves_to_the_spare_host(old, operators):
    operators.prepare()
    operators.paste(PAGE.block("migrate.move"))

    assert old.named_hosts() == [SPARE] * 2


def test_the_inventory_is_applied_to_one_node(old, operators):
    operators.paste(PAGE.block("egi.secrets.site"))

    assert old.programs(SPARE).results() == WORKING


def test_the_repaired_host_joins_first(lab, operators):
    lab.podman("start", f"{lab.resource}-{DOWN}")
    wait_for(lambda: lab.ssh(DOWN, "systemctl is-active vault", check=False) == "active\n", 180, f"{DOWN} to boot")
    operators.name_hosts(vault=[SPARE, DOWN], old_vault=OLD[:2])

    operators.add([DOWN])


def test_the_remaining_old_hosts_join_the_new_cluster(operators):
    operators.name_hosts(vault=[SPARE, *OLD])

    operators.add(OLD[:2])


def test_the_generic_names_move_back_to_the_old_hosts(old, operators):
    operators.name_sites("infn", "ifca", "cesnet")
    operators.paste(PAGE.block("egi.secrets.site"))
    operators.controller.play("operate.drain_site", "-e", "site=cesnet", jwt=old.checkin.token("alice"))

    assert set(old.named_hosts()) <= set(OLD)


def test_the_temporary_host_is_removed_and_old_lockers_still_work(old, operators):
    operators.name_sites("infn", "ifca")
    operators.name_hosts(vault=OLD, spare=[SPARE])

    run = operators.paste(PAGE.block("operate.replace_site"), f" -e remove={SPARE} -e wipe=true")

    assert f"The members of Raft are {', '.join(sorted(OLD))}." in run.text
    assert old.client(DOWN, old.tokens["locker"]).read("cubbyhole/db") == {"password": "in the locker"}
    assert old.programs(DOWN).results() == WORKING


def test_the_proposed_settings_keep_programs_working_without_legacy_access(old, operators):
    output = operators.paste(PAGE.block("--check")).output
    operators.controller.set(**yaml.safe_load("\n".join(re.findall(r"(?m)^(?:vault_config_|  - ).*", output))))
    operators.paste(PAGE.block("egi.secrets.site"))

    assert "Closed: " in operators.paste(PAGE.block("close_old_access --ask-become-pass\n")).text

    assert old.programs(DOWN).results() == WORKING
    assert old.lab.api(DOWN, "GET", "auth/token/lookup-self", token=old.tokens["ada"]).status == 403
    operators.controller.play("operate.show_drift", jwt=old.checkin.token("alice"))
