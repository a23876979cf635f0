"""The comments in inventories/production give a valid inventory for EGI's migration. No host or DNS server is contacted."""

import itertools
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.template import trust_as_template

from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.system_programs import need_user_namespaces

SITES = ("iisas", "infn", "ifca")
PUBLISHED = [f"vault-{site}.services.fedcloud.eu" for site in SITES]
VALUES = {"<address of a controller>": "192.0.2.10", "<date>": "2099-03-01", "<subject>": "probe@egi.eu"}


def uncommented(directory: Path, *, filled_in: bool = True) -> Path:
    """Copy the inventory. The indented lines of its comments replace the variables that have the same names."""
    copy, clients = shutil.copytree(ROOT / "inventories/production", directory / "inventory"), itertools.count()
    for file in copy.rglob("*.yml"):
        if example := "".join(re.findall(r"(?m)^#   (.*\n)", file.read_text())):
            if filled_in:
                example = re.sub("<client id>", lambda _: f"client-{next(clients)}", example)
                example = re.sub("<.+?>", lambda found: VALUES[found[0]], example)
            file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text()) | yaml.safe_load(example), sort_keys=False))
    return copy


def validate(inventory: Path, people: dict[str, PgpHome]) -> str:
    """Add the operators and the CA, which only EGI has, and return the output of validate_inventory without a network."""
    need_user_namespaces()
    for site, home in zip(SITES, people.values(), strict=True):
        (inventory / f"files/pgp/{site}.asc").write_bytes(home.gpg("--armor", "--export"))
    shutil.copy(Authority(inventory.parent, "ca").ca_file, inventory / "files/tls/ca.crt")
    operators = {"vault_config_operators": [{"name": site, "subject": f"{site}@egi.eu"} for site in SITES]}
    (inventory / "group_vars/vault/with_operators.yml").write_text(yaml.safe_dump(operators))
    command = ["unshare", "--user", "--map-root-user", "--net", str(Path(sys.executable).with_name("ansible-playbook"))]
    result = subprocess.run(
        [*command, "-i", inventory, "egi.secrets.operate.validate_inventory"],
        env=os.environ | {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    return " ".join((result.stdout + result.stderr).split())


def test_the_uncommented_inventory_is_valid(tmp_path: Path, people: dict[str, PgpHome]) -> None:
    output = validate(uncommented(tmp_path), people)

    assert "No mistake was found" in output, output


@pytest.mark.long
def test_a_client_id_that_was_not_filled_in_is_refused(tmp_path: Path, people: dict[str, PgpHome]) -> None:
    output = validate(uncommented(tmp_path, filled_in=False), people)

    assert "im-dashboard has the client_id '<client id>'" in output, output


def test_the_role_migration_accepts_the_uncommented_settings(tmp_path: Path) -> None:
    variables = Inventory(uncommented(tmp_path)).variables("secrets-infn")
    settings = {name: value for name, value in variables.items() if name.startswith("migration_")}
    specs = yaml.safe_load((ROOT / "roles/migration/meta/argument_specs.yml").read_text())["argument_specs"]
    options = {name: option for spec in specs.values() for name, option in spec.get("options", {}).items()}

    assert settings.keys() == {"migration_operator_addresses", "migration_until"}
    assert ArgumentSpecValidator({name: options[name] for name in settings}).validate(settings).error_messages == []


def test_each_published_name_passes_from_an_old_host_to_the_new_node_of_its_site(tmp_path: Path) -> None:
    inventory = Inventory(uncommented(tmp_path))

    def of_group(group: str, expression: str) -> list[object]:
        return [
            inventory.templar(host).evaluate_expression(trust_as_template(expression)) for host in inventory.hosts(group)
        ]

    assert of_group("old_vault", "vault_node_fqdn") == PUBLISHED
    assert of_group("vault", "vault_node_extra_names") == [[name] for name in PUBLISHED]
    assert of_group("vault", "site_name") == list(SITES)
    assert set(of_group("vault", "vault_node_fqdn")).isdisjoint(PUBLISHED)
