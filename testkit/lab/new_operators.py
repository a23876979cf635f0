"""New operators follow the README with the installed collection."""

import json
from collections.abc import Iterator

import pytest

from testkit.lab.checkin import ISSUER, Checkin
from testkit.lab.controller import Controller
from testkit.lab.hosts import Lab
from testkit.stand_ins.heartbeats import Receiver
from testkit.waiting import wait_for

NAME, ALIAS, VO = "vault.services.lab.test", "secrets.egi.lab.test", "vo.access.egi.eu"
UBUNTU, BEHIND_NAT = "vault-iisas", "vault-ifca"  # in the scenario `installed`


def controller_with_inventory(
    lab: Lab, factory: pytest.TempPathFactory, source: str, *, newest: bool = False
) -> Iterator[Controller]:
    """Yield a controller with the example filled in. Afterwards the installed collection must be unchanged."""
    controller, people = Controller(lab, factory.mktemp(source), source, newest=newest), Checkin(lab).people
    installed = controller.files()
    controller.set(
        service_zone="lab.test",
        endpoint_names=[{"name": NAME, "candidates": ["infn", "ifca"]}, {"name": ALIAS, "alias_of": NAME, "port": 443}],
        vault_config_issuer=ISSUER,
        vault_config_issuer_ca_file="{{ vault_cluster_ca_file }}",  # the lab's CA is not publicly trusted
        vault_config_client_ids=["fedcloud-cli"],
        vault_config_operator_client_ids=["fedcloud-cli"],
        vault_config_web_client_id="vault-web",
        vault_config_web_client_secret=controller.encrypt(lab.secret("checkin/web-client-secret").strip()),
        vault_config_operators=[{"name": name, "subject": people[name]} for name in ("alice", "bob", "carol")],
        vault_config_vos=[{"name": VO, "entitlement": f"urn:mace:egi.eu:group:{VO}:role=member#aai.egi.eu"}],
    )
    yield controller
    assert controller.files() == installed


def stand_up(lab: Lab, controller: Controller, receiver: Receiver) -> None:
    """Install the service with the three runs of the README. Each run must say who does the next one."""
    controller.set(monitoring_heartbeat_urls={node: controller.encrypt(url) for node, url in receiver.urls.items()})
    first = controller.play("site", password=True)
    second = controller.play("operate.unseal", operator="bob")
    last = controller.play("site", password=True, jwt=Checkin(lab).token("alice"))
    assert first.last_message.startswith("Next: bob or carol runs egi.secrets.operate.unseal. Then alice")
    assert second.last_message.startswith("Next: alice runs egi.secrets.site, with an access token")
    assert last.last_message.startswith("The key ceremony is complete.")
    assert [run.text.count("without a lock") for run in (first, second, last)] == [1, 0, 0]
    unwanted = ("new access token", "cannot connect", "cannot send", "Nobody is notified", "No notifications are configured")
    assert [words for words in unwanted if words in last.text] == []
    assert [words for words in ("uncommitted", "not committed") if words in first.text + last.text] == []
    assert receiver.called_since(0) == set(lab.nodes)
    assert sorted(lab.api(node, "GET", "sys/health").status for node in lab.nodes) == [200, 429, 429]
    assert json.loads((controller.service / ".state/unseal-bundle.json").read_text())["root_token"]["revoked_at"]


def assert_all_is_well(lab: Lab, controller: Controller) -> None:
    """Assert that the status finds no problem. Without the ansible-vault password, it must say what it has not checked."""
    jwt, output = Checkin(lab).token("alice"), [""]

    def well() -> bool:
        run = controller.run("operate.show_status", jwt=jwt)
        output[0] = run.output
        return run.returncode == 0

    try:
        wait_for(well, 180, "a status without problems")
    finally:
        print(output[0][-3000:])
    assert "\nNo problem was found. Not checked: a part of the configuration.\n" in output[0]
    complete = controller.play("operate.show_status", jwt=Checkin(lab).token("alice"), password=True)
    assert "\nNothing needs doing." in complete.output, complete.output[-3000:]
