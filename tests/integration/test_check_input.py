"""The first task of each playbook, with Ansible's default settings. No host is contacted."""

import re

import pytest
import yaml

from testkit.local.playbooks.input_check import play_input_check
from testkit.messages import Mentions
from testkit.paths import ROOT

PLAYBOOKS = list(ROOT.glob("playbooks/[dom]*/*.yml"))


def test_mistakes_stop_a_playbook_at_its_first_task(tmp_path):
    variables = """
vault_config_voss: []
vault_api_prot: 443
vault_config_operators: []
vault_config_operators: [{name: alice, subject: a, subject: b}]
vault_server_ui: flase
endpoint_names: [{name: x, port: "44 3"}]
"""
    options = ["duration=2h", "why=disk change", "ansible_password=open sesame", "vault_server_extra_ports=443", "stie=x"]
    arguments = [word for each in options for word in ("-e", each)]

    code, output = play_input_check(tmp_path, variables, *arguments, playbook="egi.secrets.operate.drain_site")

    assert (code, output.count("TASK [")) == (2, 1), output
    for fragment in (
        "vault_config_voss. Did you mean vault_config_vos?",
        "vault_api_prot. Did you mean vault_api_port?",
        "vault_config_operators appears twice in",
        "subject appears twice in",
        "vault_server_ui is 'flase'. Write true or false.",
        "endpoint_names.port is '44 3'",
        "Did you mean -e for=?",
        "Did you mean -e site=?",
        """Write -e "why='disk change'".""",
        "vault_server_extra_ports is a string, but must be a list",
    ):
        assert fragment in output
    assert "sesame" not in output


@pytest.mark.long
def test_invalid_duration_stops_a_playbook(tmp_path):
    code, output = play_input_check(tmp_path, "vault_config_login_ttl: an hour", "-e", "for=soon")

    assert code == 2, output
    assert "'soon', which is not a duration" in output
    assert "'an hour', which is not a duration" in output


def test_custom_variables_cause_at_most_a_warning(tmp_path):
    variables = """
egi_secrets_own_variables: [backup_dailyy, "monitoring_my_*"]
backup_dailyy: 1
monitoring_my_host: x
vault_versions: 2.7.2
vault_version: "{{ vault_versions }}"
vault_config_vos: []
vault_config_vos2: []
vault_db_password: x
backup_hour: 3
site_names: []
ntp: {server: a, server: b}
vault_server_afresh: "no"
"""
    options = ["before='2026-12-24 12:30:00 UTC'", "for=2h30m", "vault_server_allow_empty_disk=False", "ticket=7"]
    (tmp_path / "shared.yml").write_text("backup_month: 1")
    options.append("@shared.yml")

    code, output = play_input_check(tmp_path, variables, *(word for each in options for word in ("-e", each)))

    assert code == 0, output
    assert "No role knows the variable vault_server_afresh" in output
    assert "backup_hour. Did you mean backup_hourly?" in output
    assert "vault_config_vos2. The nearest name is vault_config_vos." in output
    assert ("variable vault_db_password" in output, "-e ticket=" in output, "server appears twice" in output) == (True,) * 3
    assert [name for name in ("backup_dailyy", "monitoring_my", "vault_versions") if name in output] == []


@pytest.mark.parametrize(
    ("playbook", "stops"), [("operate.apply_config", True), pytest.param("play.yml", False, marks=pytest.mark.long)]
)
def test_a_setting_that_has_no_effect_stops_only_a_playbook_that_applies_the_inventory(tmp_path, playbook, stops):
    files = {"vault/main.yml": "backup_copy_too: 'sftp:'\nvault_db_password: x", "database.yml": "port: 1"}
    (tmp_path / "inventory/group_vars/vault").mkdir(parents=True)
    for name, text in files.items():
        (tmp_path / "inventory/group_vars" / name).write_text(text)

    code, output = play_input_check(
        tmp_path, "vault_server_ui: false", playbook=f"egi.secrets.{playbook}" if stops else playbook
    )

    assert (code, output.count("TASK [")) == (2 if stops else 0, 1), output
    assert output == Mentions("vault.yml, because vault is beside it", "Did you mean backup_copy_to?")
    warned = re.findall(r"\[WARNING\]: (?:No role knows the variable|Ansible ignores \S+/) ?(\w+)", output)
    assert set(warned) == {"vault_db_password", "database", *([] if stops else ["vault", "backup_copy_too"])}


@pytest.mark.long
def test_an_option_with_two_values_stops_a_playbook_that_applies_the_inventory(tmp_path):
    options = ["remove=a", "remove=b", "wipe=true", "wipe=true"]
    arguments = [word for each in options for word in ("-e", each)]

    code, output = play_input_check(tmp_path, "", *arguments, playbook="egi.secrets.operate.replace_site")

    assert (code, output.count("TASK ["), set(re.findall(r"(\w+)= is given twice", output))) == (2, 1, {"remove"}), output


def with_parts(file):
    text = file.read_text()
    return text + "".join((file.parent / part).read_text() for part in re.findall(r"import_playbook: (\S+)", text))


def test_the_playbooks_that_record_the_inventory_stop_for_a_setting_that_has_no_effect():
    strict = {file for file in PLAYBOOKS if "applies_inventory: true" in file.read_text()}
    recording = {
        file
        for file in PLAYBOOKS
        if re.search(r"secrets\.applied_inventory:(?!\s+state: read)|checkout: recorded", with_parts(file))
    }

    assert (recording - strict, {file.stem for file in strict - recording}) == (set(), {"validate_inventory", "prepare"})


@pytest.mark.parametrize(
    "inventory",
    [
        "example/inventory",
        *(
            pytest.param(str(each.relative_to(ROOT)), marks=pytest.mark.long)
            for each in (*ROOT.glob("inventories/*"), ROOT / "tests/unit/inventory-without-plugin.yml")
        ),
    ],
)
def test_our_inventories_pass_the_input_check(tmp_path, inventory):
    code, output = play_input_check(tmp_path, "{}", "-i", str(ROOT / inventory), "-e", "lab_state_dir=lab")
    assert code == 0, output
    assert "No role knows" not in output


def test_first_remote_play_of_each_playbook_uses_the_hosts_lookup():
    for file in PLAYBOOKS:
        plays = yaml.load(file.read_text(), yaml.CSafeLoader)
        patterns = [play.get("hosts", "") for play in plays if play.get("hosts") != "localhost"]
        assert "egi.secrets.hosts" in patterns[0], file


@pytest.mark.long
@pytest.mark.parametrize("command_line", ["migrate.survey", "operate.show_status --limit one", "deploy.client", "site"])
def test_an_inventory_that_does_not_exist_is_a_failure(tmp_path, command_line):
    name, *more = command_line.split()
    code, output = play_input_check(tmp_path, "", *more, playbook=f"egi.secrets.{name}", inventory="missing")

    assert code != 0, output
    assert output == Mentions("vault.", f"{tmp_path}/missing.", "with -i")


@pytest.mark.long
def test_only_the_playbook_of_an_optional_group_warns_that_it_is_missing(tmp_path):
    others = [f"egi.secrets.operate.{name}" for name in ("show_status", "rotate_tls", "recover_quorum", "remove_user")]
    arguments = [*others, "egi.secrets.deploy.client", "--list-hosts"]

    code, output = play_input_check(tmp_path, "", *arguments, playbook="egi.secrets.site", inventory="inventory/hosts.yml")

    assert code == 0, output
    assert re.findall(r"(?:ignoring:|no hosts in the group) (\w+)", output) == ["clients"]
