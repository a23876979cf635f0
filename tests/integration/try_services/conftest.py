import pytest

from testkit.local.example_controller import ENTITLEMENT, OPERATOR, VO, WEB_SECRET, Example
from testkit.local.servers import free_ports
from testkit.stand_ins.checkin import CLIENT, WEB_CLIENT, checkin


@pytest.fixture(scope="session")
def release_cache(tmp_path_factory):
    return tmp_path_factory.mktemp("cache")


@pytest.fixture
def provider(authority):
    with checkin(authority, *free_ports(1)) as running:
        running.client_secret = WEB_SECRET
        yield running


@pytest.fixture
def unfinished(tmp_path, release_cache, provider, authority):
    """The example with only the provider's address: no operator, no web client, and Check-in's client IDs."""
    example = Example(tmp_path / "my-secrets", release_cache)
    example.set(vault_config_issuer=provider.issuer, vault_config_issuer_ca_file=str(authority.ca_file))
    return example


@pytest.fixture
def example(unfinished):
    unfinished.set(
        vault_config_client_ids=[CLIENT],
        vault_config_operator_client_ids=[CLIENT],
        vault_config_operators=[{"name": "alice", "subject": OPERATOR}],
        vault_config_vos=[{"name": VO, "entitlement": ENTITLEMENT}],
        vault_config_web_client_id=WEB_CLIENT,
        vault_config_web_client_secret=WEB_SECRET,
    )
    return unfinished
