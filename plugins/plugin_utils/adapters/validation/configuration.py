"""Checks of the role vault_config that need the state of the service. declarations.py has those that do not."""

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import report

_SEALED = (
    "The cluster has no active node, so nothing was configured. Let the operators unseal the nodes "
    "(egi.secrets.operate.unseal). Then run egi.secrets.site again."
)
_NO_ISSUER = (
    "vault_config_issuer is empty, so nobody can log in, and nothing was configured. To configure the service, set it in "
    "group_vars."
)
_NO_LOGIN = (
    "No login found. Set OIDC_AGENT_ACCOUNT to your account in oidc-agent, OIDC_ACCESS_TOKEN to an access token of an "
    "operator (vault_config_operators), or VAULT_TOKEN, and run this again. See docs/playbooks.md. The configuration was "
    "not changed. To deploy only the nodes, run egi.secrets.deploy.vault, which needs no login."
)


def check_issuer(task: Operation) -> Findings:
    """Check that the inventory has an identity provider."""
    return Findings([] if task.variable("vault_config_issuer") else [_NO_ISSUER])


def check_ready(task: Operation) -> Findings:
    """Return `ready`, or print why a deployment skips the configuration. Check that a service that is ready has a login."""
    if (has_issuer := task.variable("vault_config_issuer")) and task.variable("__vault_config_available"):
        # The agent's token is not tried, because it is refused until the run has created the operators' login.
        return Findings([] if task.login.has_credentials else [_NO_LOGIN], returned={"ready": True})
    terminal.say(_SEALED if has_issuer else _NO_ISSUER)
    return Findings(returned={"ready": False})


def check_drift(task: Operation) -> Findings:
    """Judge the results of find_drift and find_bypasses, and print what site.yml would not change."""
    found, checkout = task.variable("vault_config_outcome"), task.variable("vault_config_applied_inventory")
    if notes := [*report.foreign_objects(found["foreign"]), *found["kept"], *found["notes"], *found["not_compared"]]:
        terminal.say("\n".join(notes))
    problems = []
    if found["changed"]:
        problems = [f"{step['action']} {step['id']}" for step in found["plan"]] or ["update the ledger of managed objects"]
        problems.append(checkout["message"] if checkout.get("outdated") else "To correct these, run egi.secrets.site.")
    bypasses = task.variables.get("team_secrets_compared", {}).get("bypasses", ())
    problems += [*found["problems"], *found["grants"], *found["open_blocks"], *bypasses]
    if not problems:
        terminal.conclude(
            f"The service is as in the inventory{', as far as it was compared' if found['not_compared'] else ''}."
        )
    return Findings(problems)
