"""The manual's examples of variables are rendered and validated as in a playbook. A server accepts the declarations."""

import json

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.dataloader import DataLoader
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import known_variables
from testkit.inventories import Inventory
from testkit.local.configured import OPERATOR
from testkit.local.personas import running
from testkit.local.reconcile.review import declared
from testkit.manual import Page
from testkit.stand_ins.checkin import CLIENT

ACME, DNS, MONITORING = Page("docs/acme.md"), Page("docs/dns.md"), Page("docs/monitoring.md")
MIGRATION, PROMETHEUS, TEAMS = Page("docs/migration.md"), Page("docs/prometheus.md"), Page("docs/teams.md")
OPERATORS, USER_DNS = Page("docs/runbooks/operators.md"), Page("docs/runbooks/user-dns.md")
VO_FOLDER = Page("docs/declarations.md").section("A folder for a VO")
ENCRYPTED = "!vault |\n  $ANSIBLE_VAULT;1.1;AES256 …"
VOS_OF_THE_LAB = Inventory("lab").templar("vault-iisas").template(trust_as_template("{{ vault_config_vos }}"))
ADD_VO = VO_FOLDER.block(
    "vault_config_vos",
    {"# … the VOs that are there already": "\n  ".join(f"- {json.dumps(each)}" for each in VOS_OF_THE_LAB)},
)
PROGRAMS = Page("docs/runbooks/programs.md").block("vault_config_portals").replace("<client id>", "portal", 1)

DECLARATIONS = [
    ADD_VO,
    PROGRAMS.replace("<client id>", "monitor", 1).replace("<client id>", "pipeline"),
    OPERATORS.block("vault_config_operator_client_ids", {"oidc-agent": CLIENT}),
    OPERATORS.block("vault_config_operators:", {"4b96…@egi.eu": OPERATOR}),
    Page("docs/key-ceremony.md").block("vault_config_operators:", {"4b96…@egi.eu": OPERATOR}),
    Page("docs/runbooks/programs.md").section("Logins for jobs").block("vault_config_orchestrators"),
]
OTHERS = [
    ACME.block("tls_source: acme", {"!vault …": "a2V5", "…": "account"}),
    ACME.block("tls_source: node"),
    DNS.block("endpoint_secrets"),
    DNS.block("alias_of"),
    DNS.block("vault_node_extra_names"),
    MIGRATION.block("migration_until"),
    MIGRATION.block("vault_server_options"),
    MONITORING.block("monitoring_heartbeat_urls", {"!vault |": "|-", "$ANSIBLE_VAULT;1.1;AES256 …": "https://ping.test"}),
    MONITORING.block("monitoring_muted_warnings"),
    MONITORING.block("vault_newest_release_url"),
    PROMETHEUS.block("monitoring_clients"),
    PROMETHEUS.block("monitoring_server_mail_to", {ENCRYPTED: "https://ping.test"}),
    TEAMS.block("team_secrets_teams"),
    TEAMS.block("team_host_certificates"),
    USER_DNS.block("user_dns_blocked_hosts"),
    USER_DNS.block("user_dns_domains", {"<address of the Infrastructure Manager>": "192.0.2.7"}),
    Page("docs/audit.md").block("monitoring_audit_host"),
    Page("docs/auto-unseal.md").block("auto_unseal_enabled"),
    Page("docs/backup.md").block("[s3]", {"{{ backup_s3_secret_key }}": "horse"}),
    Page("docs/budgets.md").block("storage_limits_exceptions"),
    Page("docs/playbooks.md").block("egi_secrets_own_variables"),
    Page("docs/runbooks/change-setting.md").section("Server options").block("vault_server_listener_options"),
]


def variables(example):
    return DataLoader().load(trust_as_template(example))


def first_name(example):
    return next(iter(variables(example)))


@pytest.fixture(scope="module")
def specs():
    return known_variables.load().specs


@pytest.fixture(scope="module")
def templar():
    return Inventory("lab").templar("vault-iisas")


@pytest.mark.parametrize("example", DECLARATIONS + OTHERS, ids=first_name)
def test_an_example_has_known_variables_with_valid_values(specs, templar, example):
    values = templar.template(variables(example))

    assert values.keys() <= specs.keys()
    assert [each for name, value in values.items() for each in known_variables.problems(name, value, specs[name])] == []
    assert ArgumentSpecValidator({name: specs[name] for name in values}).validate(values).error_messages == []


@pytest.mark.parametrize(
    ("example", "host", "role"),
    [
        (ACME.block("tls_source: acme", {"!vault …": "a2V5", "…": "account"}), "vault-iisas", "node_certificate"),
        (ACME.block("tls_source: node"), "vault-iisas", "node_certificate"),
        (MONITORING.block("monitoring_muted_warnings"), "vault-iisas", "monitoring"),
        (Page("docs/auto-unseal.md").block("auto_unseal_enabled"), "vault-iisas", "auto_unseal"),
    ],
    ids=["acme", "own-certificate", "muted", "auto-unseal"],
)
def test_a_role_accepts_its_example(example, host, role):
    assert Inventory("lab", **variables(example)).preflight_problems(host, role) == []


@pytest.mark.parametrize(
    ("example", "group"),
    [
        (MIGRATION.block("old_vault:"), "old_vault"),
        (PROMETHEUS.block("monitor:"), "monitoring"),
        (TEAMS.block("team_hosts:\n  hosts"), "team_hosts"),
    ],
    ids=["old_vault", "monitoring", "team_hosts"],
)
def test_ansible_finds_the_hosts_of_an_example(tmp_path, example, group):
    (tmp_path / "hosts.yml").write_text(example)

    assert Inventory(tmp_path).hosts(group) == list(variables(example)[group]["hosts"])


@pytest.fixture(scope="module")
def service(tmp_path_factory):
    with running(tmp_path_factory.mktemp("examples")) as service:
        yield service


@pytest.mark.long
@pytest.mark.parametrize("example", DECLARATIONS, ids=first_name)
def test_a_server_accepts_a_declaration(service, example):
    declaration = declared(service, **variables(example))

    service.server.run(declaration).succeeded()

    assert service.server.run(declaration, check_mode=True).succeeded()["plan"] == []


@pytest.mark.long
def test_a_vo_is_removed(service):
    root, role = service.server.client(), "auth/jwt/role/vo.example.egi.eu"
    service.server.run(declared(service, **variables(ADD_VO))).succeeded()
    assert root.read(role)

    remove = variables(VO_FOLDER.block("vault_config_remove"))["vault_config_remove"]
    service.server.run(declared(service), remove=remove).succeeded()

    assert root.read(role) is None
