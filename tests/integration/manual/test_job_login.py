"""The login with `bao` of docs/runbooks/programs.md uses and revokes only its own token, also if it fails."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.api import accessors
from testkit.authority import Authority
from testkit.local.configured import OPERATOR, Configured
from testkit.local.recipes.shells import PRODUCTION, environment, run, terminal
from testkit.local.servers import Cluster
from testkit.manual import Page

PAGE = Page("docs/runbooks/programs.md").section("Logins for jobs")
CREDENTIALS = PAGE.section("Create the credentials").block()


@pytest.fixture(scope="module")
def service(tmp_path_factory):
    directory = tmp_path_factory.mktemp("job-login")
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    authority.issue(cluster.servers[0].fqdn, "localhost")
    with Configured.running(cluster) as service:
        service.run().succeeded()
        service.client().write("auth/approle/role/im", {"token_ttl": "10m"})
        yield service


@pytest.fixture
def function(service):
    return PAGE.section("Log in with bao").block(values={PRODUCTION: f"https://localhost:{service.cluster.servers[0].port}"})


@pytest.fixture
def earlier(service, tmp_path):
    """The token of an earlier login, in ~/.vault-token. It would have the permissions for the commands."""
    token = service.log_in("configurator")._token.reveal()
    (tmp_path / ".vault-token").write_text(token)
    return token


def shell(service, home, oidc_token):
    return environment(home, **{"oidc-token": oidc_token}) | {"VAULT_CACERT": str(service.cluster.ca_file)}


def tokens(service):
    """Return the accessors of the valid tokens. A used wrapping token stays for a moment, with -1 uses."""
    return {token["accessor"] for token in accessors.look_up_all(service.client()).tokens if token["num_uses"] >= 0}


@pytest.mark.parametrize("variable", ["UNRELATED", "VAULT_TOKEN", "BAO_TOKEN"])
def test_the_credentials_are_printed_and_only_the_new_tokens_are_revoked(service, function, earlier, tmp_path, variable):
    variables = shell(service, tmp_path, f"echo {service.provider.token(OPERATOR)}") | {variable: earlier}
    before = tokens(service)

    with terminal(tmp_path, variables) as reader:
        role_id, wrapped, afterwards = reader.paste(f'{function}{CREDENTIALS}echo "${variable}"').split()

    secret_id = service.client(wrapped).write("sys/wrapping/unwrap", {})["data"]["secret_id"]
    assert (tokens(service), afterwards) == (before, earlier)
    assert service.client().write("auth/approle/login", {"role_id": role_id, "secret_id": secret_id})["auth"]


@pytest.mark.parametrize("case", [("false", "UNRELATED"), ("echo expired", "VAULT_TOKEN"), ("echo expired", "BAO_TOKEN")])
def test_after_a_failed_login_no_other_token_is_used_or_revoked(service, function, earlier, tmp_path, case):
    oidc_token, variable = case
    variables, before = shell(service, tmp_path, oidc_token) | {variable: earlier}, tokens(service)

    result = run(f'{function}{CREDENTIALS}echo "the shell continues after $?"', tmp_path, variables)

    assert (result.stdout, tokens(service)) == ("the shell continues after 2\n", before), result.stderr


def test_a_failed_command_keeps_its_exit_code_and_its_token_is_revoked(service, function, tmp_path):
    variables, before = shell(service, tmp_path, f"echo {service.provider.token(OPERATOR)}"), tokens(service)

    result = run(f"{function}with_login operator sh -c 'cat; exit 7'", tmp_path, variables, typed="input")

    assert (result.returncode, result.stdout, tokens(service)) == (7, "input", before), result.stderr
