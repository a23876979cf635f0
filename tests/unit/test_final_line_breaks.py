"""`echo VALUE | ansible-vault encrypt_string` adds a line break, which must not reach the hosts."""

import pytest
from ansible.template import trust_as_template

from testkit.inventories import Inventory
from testkit.paths import ROOT

URL, KEY, ZONE = "https://hook.lab.test/a", "k" * 43 + "=", "services.lab.test"
OTHERS = {
    "ansible_managed": "",
    "dns_server_transfer_key": "other",
    "dns_server_update_keys": {},
    "__dns_server_key_file": {"content": ""},
    "monitoring_server_heartbeat_url": "https://other.lab.test",
}


@pytest.mark.parametrize(
    ("role", "source", "name", "value"),
    [
        ("monitoring_server", "alertmanager.yml.j2", "webhook", URL),
        ("monitoring_server", "alertmanager.yml.j2", "heartbeat_url", URL),
        ("monitoring_server", "alertmanager.yml.j2", "heartbeat_proxy", URL),
        ("dns_server", "named.conf.j2", "transfer_key", KEY),
        ("dns_server", "named.conf.j2", "update_keys", KEY),
        ("dyndns_server", "{{ __dyndns_server_declaration.update_keys }}", "update_keys", KEY),
        ("dyndns_server", "{{ __dyndns_server_declaration.secrets }}", "secrets", KEY),
        ("user_dns", "{{ __user_dns_settings.web_client_secret }}", "web_client_secret", KEY),
        ("user_dns", "{{ __user_dns_settings.acme_eab_key }}", "acme_eab_key", KEY),
        ("user_dns", "{{ __user_dns_settings.acme_directory }}", "acme_directory", URL),
    ],
)
def test_a_final_line_break_is_ignored(monkeypatch, role, source, name, value):
    monkeypatch.setenv("LAB_HOSTS", "dns")
    template = (ROOT / "roles" / role / "templates" / source).read_text() if source.endswith(".j2") else source

    def rendered(text):
        variables = OTHERS | {f"{role}_{name}": {ZONE: text} if name in ("update_keys", "secrets") else text}
        return str(Inventory("lab", **variables).templar("ns-iisas", role).template(trust_as_template(template)))

    expected = rendered(value)
    assert value in expected
    assert rendered(f"{value}\n") == expected
