"""Renders the variables and templates of roles for a node of the lab."""

from typing import Any

from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.server_options import LISTENER, TOP_LEVEL, as_hcl
from testkit.inventories import Inventory
from testkit.paths import ROOT

TEMPLATES = ROOT / "roles/vault_server/templates"


def role_variable(role: str, name: str, **facts: Any) -> Any:
    """Return a variable of a role on a node of the lab."""
    return Inventory("lab", **facts).templar("vault-infn", role).evaluate_expression(trust_as_template(f"__{role}_{name}"))


def server_templates(**facts: Any) -> dict[str, str]:
    """Return the text of every template for a member of the lab with these variables."""
    hcl = {name: as_hcl(facts.get(name)) for name in (TOP_LEVEL, LISTENER)}  # as check-settings.yml registers it
    templar = Inventory("lab", __vault_server_settings={"hcl": hcl}, **facts).templar("vault-iisas", "vault_server")
    lookups = {file.stem: trust_as_template(f"{{{{ lookup('template', '{file}') }}}}") for file in TEMPLATES.glob("*.j2")}
    return {name: templar.template(lookup) for name, lookup in lookups.items()}
