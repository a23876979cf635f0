"""Checks what the inventory declares: members, logins and storage quotas. They need no result from a host."""

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import inventory
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import generic_names
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import programs, settings
from ansible_collections.egi.secrets.plugins.plugin_utils.users import budgets


def check_members(task: Operation) -> Findings:
    """Check the names, addresses, ports and audit devices of the members."""
    hosts = {host["inventory_hostname"]: host for host in task.hosts()}
    # Invalid candidates are only a warning here, because an error would block replace_site. If failover checkers are
    # configured, the validation of their settings rejects them.
    warnings = [] if _has_checkers(task) else _candidate_problems(task)
    problems = [*inventory.problems(hosts), *inventory.audit_problems(hosts, task.variable("vault_server_audit_devices"))]
    # A restore must not stop for a value with which the lost servers have run.
    (warnings if task.optional_variable("__vault_server_restoring") else problems).extend(inventory.template_problems(hosts))
    return Findings(problems, warnings)


def check_declared_members(task: Operation) -> Findings:
    """Check the members and candidates, as far as that is possible without DNS."""
    hosts = {host["inventory_hostname"]: host for host in task.hosts()}
    problems = [*inventory.problems(hosts, with_addresses=False), *inventory.template_problems(hosts)]
    if _has_checkers(task):
        return Findings(problems + _candidate_problems(task))
    return Findings(problems, warnings=_candidate_problems(task))


def _candidate_problems(task: Operation) -> list[str]:
    sites = [str(host.get("site_name")) for host in task.hosts()]
    return generic_names.candidate_problems(task.optional_variable("endpoint_failover_names") or (), sites)


def _has_checkers(task: Operation) -> bool:
    names, url = (
        task.optional_variable("endpoint_failover_names"),
        task.optional_variable("endpoint_failover_dyndns_url"),
    )
    return bool(generic_names.movable_names(names, url))


def check_logins(task: Operation) -> Findings:
    """Check the settings and token lifetimes of the role vault_config."""
    login = ("vault_config_operators", "vault_config_issuer", "vault_config_client_ids", "vault_config_subjects")
    bounds = {
        "vault_config_configurator_ttl": ("5m", "1h"),
        "vault_config_operator_ttl": ("10m", "24h"),
        "vault_config_login_ttl": ("1m", task.variable("vault_config_vo_max_ttl")),
        "vault_config_vo_max_ttl": ("10m", task.variable("vault_config_locker_max_ttl")),
        "vault_config_web_max_ttl": (task.variable("vault_config_login_ttl"), "24h"),
        "vault_config_locker_max_ttl": ("1h", "768h"),
        "vault_config_secrets_lease_ttl": ("10s", "768h"),
    }
    lifetimes = [(name, task.variable(name), *limits) for name, limits in bounds.items()]
    of_programs = programs.problems(
        task.variable(programs.PORTALS),
        task.variable(programs.ACCOUNTS),
        operators=task.variable("vault_config_operators"),
        clients=task.variable("vault_config_operator_client_ids") or task.variable("vault_config_client_ids"),
        vos=task.variable("vault_config_vos"),
    )
    problems = [
        *settings.login_problems(*map(task.variable, (*login, "vault_config_operator_client_ids"))),
        *of_programs,
        *settings.lifetime_problems(lifetimes),
        # Each extra name becomes a redirect URI of the login.
        *inventory.extra_name_problems({host["inventory_hostname"]: host for host in task.hosts()}),
    ]
    product = product_named(task.variable("vault_product"))
    version = str(task.variable("vault_version")) if "vault_version" in task.variables else ""
    problems += settings.case_problems(product, version, task.variable("vault_config_case_sensitive_subjects"))
    if not values.boolean(task.variable("vault_config_plain_subjects")):
        problems += settings.folder_problems(
            product,
            version,
            task.variable("vault_config_subjects"),
            older_folders=values.boolean(task.variable("vault_config_older_folders")),
        )
    if (repository := str(task.variable("vault_config_review_repository_id") or "")) and not repository.isdecimal():
        problems.append(
            f"vault_config_review_repository_id is '{repository}', but must be a number. This command prints it: "
            "gh api repos/<owner>/<name> --jq .id"
        )
    if (claim := task.variable("vault_config_user_claim")) != "sub" and task.variables["groups"].get("user_dns"):
        problems.append(
            f"vault_config_user_claim is {claim}, but the Dynamic DNS for users identifies users by sub, so a block "
            "would miss them there. Set it to sub, or empty the group user_dns."
        )
    return Findings(problems)


def check_web_client(task: Operation) -> Findings:
    """Check that the service's own client at Check-in has a secret."""
    if not task.variable("__vault_config_web") or task.variable("__vault_config_has_web_secret"):
        return Findings()
    client = task.variable("vault_config_web_client_id")
    problem = f"vault_config_web_client_secret is empty, but vault_config_web_client_id is '{client}'."
    return Findings([f"{problem} Set both, or neither (docs/runbooks/stand-up.md)."])


def check_vo_logins(task: Operation) -> Findings:
    """Say which login the members of VOs cannot use. That is no mistake, so it is no warning either."""
    product = product_named(task.variable("vault_product"))
    if not task.variable("vault_config_vos"):
        return Findings()
    if not task.variable("__vault_config_web"):
        terminal.say(
            "vault_config_web_client_id is empty, so members of VOs can only log in with access tokens that have the claim "
            f"{task.variable('vault_config_claim')}. Those of EGI Check-in do not. Register a client: "
            "docs/runbooks/stand-up.md."
        )
    elif not product.device_login:
        terminal.say(
            f"{product.title} has no login with a device code, so members of VOs need a browser on their machine, or a "
            "token from the web UI: docs/client.md."
        )
    return Findings()


def check_limits(task: Operation) -> Findings:
    """Check the settings of the role storage_limits."""
    return Findings(list(budgets.problems({name: task.variable(budgets.PREFIX + name) for name in budgets.SETTINGS})))
