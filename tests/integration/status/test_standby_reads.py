"""A standby that serves reads also logs the requests that it forwards. They do not count if the server marks them."""

import re
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import audit_files
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Transport
from testkit.authority import Authority
from testkit.local.audit_logs import ADA, search
from testkit.local.configured import Configured
from testkit.local.monitoring import mtail_counters
from testkit.local.servers import Cluster
from testkit.unit.audit_entries import audit_line, search_output
from testkit.waiting import wait_for

# All nodes need the same options, so they cannot have a file each.
AUDIT = 'audit "file" "file" {\n  options {\n    file_path = "stdout"\n  }\n}\n'


def counted(log: Path) -> dict[str, float]:
    return {name: value for name, _, value in mtail_counters(log) if value}


@pytest.mark.long
def test_which_logins_through_a_standby_count_as_failed(tmp_path: Path) -> None:
    """The description of vault_server_standby_reads says that they all do before OpenBao 2.8."""
    cluster = Cluster(tmp_path, ["active", "standby"], Authority(tmp_path), patience=5)
    for server in cluster.servers:
        settings = server.directory / "server.hcl"
        settings.write_text(re.sub("disable_standby_reads.*", "", settings.read_text()) + AUDIT)
    standby, log = cluster["standby"], tmp_path / "audit.log"
    session, api = Transport(standby.node, str(cluster.ca_file), 30).session, f"{standby.url}/v1"

    def entries() -> list[str]:
        return re.findall(r"(?m)^{.*\n", (standby.directory / "server.log").read_text())

    with Configured.running(cluster) as service:
        service.run().succeeded()
        service.unseal(standby)
        root = {"X-Vault-Token": service.root}
        wait_for(lambda: session.get(f"{api}/auth/jwt/role/personal", headers=root).ok and bool(entries()), 60)
        before = len(entries())
        for _ in range(3):
            assert session.post(f"{api}/auth/jwt/login", json={"jwt": service.provider.token(ADA), "role": "personal"}).ok
        version = session.get(f"{api}/sys/seal-status").json()["version"]
        assert not session.post(f"{api}/auth/jwt/login", json={"jwt": "wrong", "role": "personal"}).ok
    log.write_text("".join(entries()[before:]))

    failed = 4 if version.startswith("2.7.") else 1
    assert counted(log) == {"secrets_logins_failed_total": failed}
    assert sum(row.endswith(" auth/jwt/login") for row in search(tmp_path, path="auth/jwt", refused=True)) == failed


def test_an_entry_with_the_mark_of_openbao_2_8_is_left_out(tmp_path: Path) -> None:
    """It has neither an error nor a response: see FormatResponse in OpenBao's internal/audit/format.go."""
    log = tmp_path / "audit.log"
    login, change = (audit_line(path, forwarding=True) for path in ("auth/jwt/login", "sys/policies/acl/extra"))
    log.write_bytes(login + change.replace(b'"read"', b'"update"'))

    assert counted(log) == {}
    assert search_output(login, path="auth") == search_output(path="auth")
    assert list(audit_files.new_entries(log, {}, 0, [], re.compile(b""))) == []
