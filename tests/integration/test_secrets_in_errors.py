"""A wrong value of a secret variable appears in no output, even with Ansible's default callback."""

import itertools
import json
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml

from testkit.local.playbooks.default_settings import play_tasks
from testkit.paths import ROOT

pytestmark = pytest.mark.long

MARKER = "Marker0fASecret"
KEY, ZONE, NAME = "k" * 43 + "=", "services.lab.test", "vault.services.lab.test"
SPECS = {
    file.parents[1].name: {
        name: option
        for entry_point in yaml.safe_load(file.read_text())["argument_specs"].values()
        for name, option in entry_point.get("options", {}).items()
    }
    for file in sorted(ROOT.glob("roles/*/meta/argument_specs.yml"))
}
SECRETS = {role: [name for name, option in options.items() if option.get("no_log")] for role, options in SPECS.items()}
HOSTS = {"dns_server": "dns", "dyndns_server": "dyndns"}
# With these, each preflight gets as far as the validation of its secrets.
SETTINGS = {
    "vault_node_ipv4": ["192.0.2.1"],
    "backup_copy_to": "remote:backups",
    "dns_server_zones": [{"name": ZONE}],
    "dns_server_update_keys": {ZONE: KEY},
    "dns_server_transfer_key": KEY,
    "dyndns_server_domains": [{"name": ZONE, "primary": "192.0.2.1", "hosts": [NAME]}],
    "dyndns_server_update_keys": {ZONE: KEY},
    "dyndns_server_secrets": {NAME: KEY},
    "endpoint_failover_secrets": {NAME: KEY},
    "node_certificate_acme_directory": "https://acme.lab.test/directory",
    "node_certificate_acme_eab_kid": "kid",
    "user_dns_name": "names.lab.test",
    "user_dns_certificate_file": "/missing",
    "user_dns_key_file": "/missing",
    "user_dns_copy_to": "remote:dumps",
    "user_dns_rclone_config": "[remote]",
    "user_dns_web_client_id": "web",
    "user_dns_domains": [{"name": ZONE, "primary": "192.0.2.1", "secondaries": []}],
    "user_dns_update_keys": {ZONE: KEY},
    "user_dns_web_client_secret": KEY,
    "vault_config_issuer": "https://checkin.lab.test",
    "vault_config_issuer_ca_file": "",
    "vault_config_web_client_id": "web",
    "vault_config_web_client_secret": KEY,
    "vault_server_tls_source": "acme",
}


def wrong_values(option: dict[str, Any]) -> list[object]:
    texts = [f"{MARKER} ", [MARKER]]
    if option["type"] == "dict":
        return [*texts, f"{MARKER}=", *(dict.fromkeys((ZONE, NAME, "vault-infn"), text) for text in texts)]
    return [*texts, f"ftp://user:{MARKER}@[lab.test/{MARKER}", {"key": MARKER}]


def validate(folder: Path, role: str, cases: list[dict[str, object]]) -> str:
    """Run a role's argument specs and its preflight for each case, as far as they need no host. Return the output."""
    for name in ("files", "plugins"):
        (folder / name).symlink_to(ROOT / name)
    shutil.copytree(ROOT / "roles", folder / "roles")
    preflight = folder / "roles" / role / "tasks/preflight.yml"
    offline = itertools.takewhile(lambda task: "check-host" not in str(task), yaml.safe_load(preflight.read_text()))
    preflight.write_text(yaml.safe_dump(list(offline)))
    tasks: list[dict[str, Any]] = []
    for case in cases:
        steps = [
            {"validate_argument_spec": {"argument_spec": {name: SPECS[role][name] for name in case}}},
            {"include_role": {"name": role, "tasks_from": "preflight"}},
        ]
        # Ansible quotes the playbook in its errors, so the values are in files of their own.
        (file := folder / f"case-{len(tasks)}.json").write_text(json.dumps(SETTINGS | case))
        tasks += [{"include_vars": str(file), "no_log": True}]
        tasks += [{"block": [step], "rescue": [{"meta": "noop"}]} for step in steps]
    (folder / "cases.yml").write_text(
        yaml.safe_dump([{"hosts": f"{HOSTS.get(role, 'vault')}[0]", "gather_facts": False, "tasks": tasks}])
    )
    lab = {"LAB_NAME": "none", "LAB_HOSTS": "dns,dyndns", "ANSIBLE_SSH_EXECUTABLE": "false"}
    return play_tasks(
        folder, [], "cases.yml", "-v", "-i", str(ROOT / "inventories/lab"), "-e", f"lab_state_dir={folder}", **lab
    )


@pytest.mark.parametrize("role", [role for role, names in SECRETS.items() if names])
def test_a_wrong_secret_is_not_shown(tmp_path: Path, role: str) -> None:
    valid = {name: SETTINGS.get(name, SPECS[role][name].get("default")) for name in SECRETS[role]}
    cases = [valid | {name: value} for name in valid for value in wrong_values(SPECS[role][name])]

    output = validate(tmp_path, role, cases)

    assert [line for line in output.splitlines() if MARKER in line] == []
    assert output.count("TASK [validate_argument_spec]") == len(cases), output
    assert "missing required arguments" not in output, "add them to SETTINGS"


def test_a_secret_in_a_malformed_auth_method_is_not_shown(tmp_path: Path) -> None:
    mistakes = [
        {"secret_settings": MARKER},
        {"secret_settings": [{"oidc_client_secret": MARKER}]},
        {"secret_setings": {"oidc_client_secret": MARKER}},
        {"oidc_client_secret": MARKER},
    ]
    methods: list[object] = [[{"path": "other", "type": "oidc"} | mistake] for mistake in mistakes]
    methods += [{"path": "other", "secret_settings": {"oidc_client_secret": MARKER}}]

    output = validate(tmp_path, "vault_config", [{"vault_config_auth_methods": each} for each in methods])

    assert [line for line in output.splitlines() if MARKER in line] == []
    assert output.count("fatal: ") >= len(methods), output


def test_a_private_key_in_place_of_its_path_is_not_shown(tmp_path: Path) -> None:
    output = validate(tmp_path, "dyndns_server", [{"dyndns_server_key_file": f"-----BEGIN PRIVATE KEY-----\n{MARKER}\n"}])

    assert (MARKER in output, "dyndns_server_key_file must be the path of a file" in output) == (False, True), output


def test_each_variable_with_the_name_of_a_secret_is_tested() -> None:
    secret = re.compile(r"(?<!hide)_(secrets?|(eab|transfer|update)_keys?|rclone_config|webhook|heartbeat\w*_urls?|proxy)$")
    untested = [name for role in SPECS for name in SPECS[role] if secret.search(name) and name not in SECRETS[role]]
    assert untested == ["vault_server_accept_damaged_secrets"]  # its value is a version
