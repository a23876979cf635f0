"""Which service the settings select. No test here sends a request, because the default is EGI's service."""

import os
import sys
from unittest import mock

import pytest
from egi_secrets_client.base import addresses, settings
from egi_secrets_client.base.messages import ProblemError

OTHER = "https://other.invalid"


@pytest.fixture(autouse=True)
def config(tmp_path):
    (file := tmp_path / "config.yaml").touch()
    with mock.patch.dict(os.environ, {"FEDCLOUD_CONFIG_FILE": str(file)}, clear=True):
        yield file


@pytest.mark.parametrize("variable", ["VAULT_ADDR", "FEDCLOUD_VAULT_ENDPOINT"])
def test_an_empty_address_does_not_select_the_default_service(variable):
    assert addresses.service_url() == addresses.DEFAULT_SERVICE
    os.environ[variable] = ""
    with pytest.raises(ProblemError, match=f"{variable} is empty"):
        addresses.service_url()


@pytest.mark.parametrize(
    ("vault_addr", "url", "is_sent"),
    [
        (None, addresses.DEFAULT_SERVICE, True),
        (None, "https://secrets.egi.eu", True),
        (None, OTHER, False),
        ("", addresses.DEFAULT_SERVICE, False),
        (OTHER, addresses.DEFAULT_SERVICE, False),
        ("Other.invalid/ui/", OTHER, True),
    ],
)
def test_vault_token_belongs_to_vault_addr_or_else_to_the_default_service(vault_addr, url, is_sent):
    if vault_addr is not None:
        os.environ["VAULT_ADDR"] = vault_addr
    assert addresses.is_service_of_vault_token(url) == is_sent


def test_the_addresses_of_egi_are_one_service(config):
    config.write_text("vault_endpoint: https://secrets.egi.eu\n")
    os.environ["VAULT_ADDR"] = addresses.DEFAULT_SERVICE
    assert addresses.undisputed_service_url() == "https://secrets.egi.eu"
    os.environ["FEDCLOUD_VAULT_ENDPOINT"] = OTHER
    with pytest.raises(ProblemError, match=f"but FEDCLOUD_VAULT_ENDPOINT is {OTHER}"):
        addresses.undisputed_service_url()


@pytest.fixture(params=["with PyYAML", "without PyYAML"])
def parser(request, monkeypatch):
    if request.param == "without PyYAML":
        monkeypatch.setitem(sys.modules, "yaml", None)


@pytest.mark.usefixtures("parser")
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_settings_that_windows_has_saved_are_read(config, encoding):
    config.write_text(f"# mine\r\n\r\nvault_role: ''\r\nvault_endpoint: '{OTHER}' # é\r\nmytoken: null\r\n", encoding)
    assert (addresses.service_url(), settings.places_of("mytoken")) == (OTHER, {})


@pytest.mark.usefixtures("parser")
@pytest.mark.parametrize("text", [f"vault_endpoint={OTHER}", f"vault_endpoint: '{OTHER}", "a: b\n\tc: d", "a: [b"])
def test_a_broken_file_does_not_select_the_default_service(config, text):
    config.write_text(text)
    with pytest.raises(ProblemError, match="Correct or delete it"):
        addresses.service_url()
