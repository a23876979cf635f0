from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import PgpError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import connect, in_parallel
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Secret
from testkit.authority import Authority


@pytest.fixture
def ca_file(tmp_path: Path) -> str:
    return str(Authority(tmp_path).ca_file)


@pytest.mark.parametrize("url", ["http://vault.test:8200", "vault.test:8200", "https://", ""])
def test_a_node_url_without_https_or_a_host_is_refused(url: str) -> None:
    with pytest.raises(SecretsError, match="verified TLS only"):
        Node("n1", url)


@pytest.mark.parametrize(
    ("address", "connect_url"),
    [
        ("", "https://vault.test:8200"),
        ("192.0.2.1", "https://192.0.2.1:8200"),
        ("2001:db8::1", "https://[2001:db8::1]:8200"),
    ],
)
def test_connect_address_replaces_the_host_and_keeps_the_port(address: str, connect_url: str) -> None:
    node = Node("n1", "https://vault.test:8200", address)
    assert (node.host, node.port, node.connect_url) == ("vault.test", 8200, connect_url)


def test_each_node_needs_its_own_name_and_address(ca_file: str) -> None:
    with pytest.raises(SecretsError, match="list of nodes is empty"):
        connect([], ca_file, 5)
    with pytest.raises(SecretsError, match="Several nodes have the name n1"):
        connect([Node("n1", "https://a.test:8200"), Node("n1", "https://b.test:8200")], ca_file, 5)
    with pytest.raises(SecretsError, match="Several nodes have the connect_url"):
        connect([Node("n1", "https://a.test:8200"), Node("n2", "https://a.test:8200")], ca_file, 5)


def test_a_ca_file_without_a_certificate_is_refused(tmp_path: Path) -> None:
    (tmp_path / "empty").write_text("")
    for file, reason in (("empty", "contains no certificate"), ("missing", "cannot be read")):
        with pytest.raises(SecretsError, match=rf"vault_cluster_ca_file .* {reason}"):
            connect([Node("n1", "https://a.test:8200")], str(tmp_path / file), 5)


def test_environment_variables_do_not_change_requests(ca_file: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("VAULT_TOKEN", "from the shell")
    monkeypatch.setenv("VAULT_ADDR", "https://elsewhere.test")
    (api,) = connect([Node("n1", "https://a.test:8200")], ca_file, 5)
    client = api._transport
    assert client.token is None
    assert client.base_uri == "https://a.test:8200"
    assert client.session.trust_env is False


def test_parallel_results_keep_their_order() -> None:
    def halve(number: int) -> int:
        if number % 2:
            raise PgpError(f"{number} is odd")
        return number // 2

    four, odd, eight = in_parallel([4, 5, 8], halve)
    assert (four, str(odd), eight) == (2, "5 is odd", 4)
    assert in_parallel([], halve) == []


def test_reveal_returns_the_value_of_a_secret() -> None:
    assert Secret("hush").reveal() == "hush"
