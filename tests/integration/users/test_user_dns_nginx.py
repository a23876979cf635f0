"""The nginx of the Dynamic DNS for users, with the role's locations, while gunicorn is stopped."""

import ssl
from http.client import HTTPSConnection

import pytest
from ansible.template import trust_as_template

from testkit.inventories import Inventory
from testkit.local.renewal import PACKAGES, running
from testkit.local.servers import LOOPBACK, free_ports
from testkit.local.user_dns.browser import started

pytestmark = pytest.mark.long

NAME = "names.test"
DOWN = "The Dynamic DNS service does not respond"
SUBMIT = """
document.body.innerHTML = '<form method="post" action="/hosts/web.vm.test"><button>Save</button></form>';
"""


@pytest.fixture(scope="module")
def port(authority, tmp_path_factory):
    home, (port,), (certificate, key) = tmp_path_factory.mktemp("nginx"), free_ports(1), authority.issue(NAME, "localhost")
    role = Inventory("lab").templar("names-iisas", "user_dns")
    role.available_variables = {**role.available_variables, "__user_dns_settings": {"url": f"https://{NAME}:{port}"}}
    locations = role.template(trust_as_template("{{ __user_dns_locations }}")).replace("/run/dyndns", "/nonexistent")
    folders = "".join(f"{each}_temp_path {home};" for each in ("client_body", "proxy", "fastcgi", "scgi", "uwsgi"))
    (home / "nginx.conf").write_text(f"""
        daemon off; master_process off; pid {home}/nginx.pid; events {{}}
        http {{
          access_log off; {folders}
          limit_req_zone $binary_remote_addr zone=updates:1m rate=10r/s;
          server {{
            listen {LOOPBACK}:{port} ssl; ssl_certificate {certificate}; ssl_certificate_key {key};
            {locations}
          }}
        }}
    """)
    command = [PACKAGES / "usr/sbin/nginx", "-e", "stderr", "-c", home / "nginx.conf"]
    with running(command, home / "nginx.log", (LOOPBACK, port)):
        yield port


def test_a_page_and_a_form_say_what_is_down_and_what_to_do(authority, port, tmp_path):
    with started(NAME, f"https://{NAME}:{port}", authority, tmp_path) as browser:
        browser.open("/")
        page = browser.text()
        browser.driver.execute_script(SUBMIT)
        browser.click_words("Save")

        browser.wait_for_text(DOWN, "nginx")
        assert browser.text() == page
        browser.driver.execute_script(SUBMIT.replace("<button>", f'<input name="comment" value="{"/" * 6000}"><button>'))
        browser.click_words("Save")
        assert browser.wait_for_text("shorten the text", "nginx") == "shorten the text"
    assert DOWN in page
    assert "Try again" in page


def test_a_client_gets_an_error_status_with_the_reason(authority, port):
    connection = HTTPSConnection("localhost", port, context=ssl.create_default_context(cafile=authority.ca_file))
    connection.request("GET", "/nic/update")

    with connection.getresponse() as response:
        assert (response.status, response.headers["X-Reason"]) == (502, f"{DOWN}. Try again later.")
    connection.close()
