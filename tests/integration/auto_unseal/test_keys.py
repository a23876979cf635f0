"""The nodes' auto-unseal keys and tang servers, without OpenBao."""

import base64
import json
import shutil
import signal
import subprocess
from collections.abc import Iterator

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.auto_unseal import node_key
from ansible_collections.egi.secrets.plugins.module_utils.programs.auto_unseal.errors import UnsealError
from ansible_collections.egi.secrets.plugins.module_utils.programs.auto_unseal.settings import Settings
from testkit.local.auto_unseal import ADDRESSES, STRANGER, Site, Sites, sites_with_keys
from testkit.messages import Mentions
from testkit.paths import ROOT

pytestmark = pytest.mark.long


@pytest.fixture
def sites(tmp_path) -> Iterator[Sites]:
    with sites_with_keys(tmp_path) as sites:
        yield sites


def can_decrypt(site: Site, *helpers: str, key: node_key.NodeKey | None = None) -> bool:
    """Return whether the key can be decrypted from the site's address. Default: the key on the site's disk."""
    settings = Settings.load(site.directory / "settings.json")
    key = key or node_key.read(node_key.file(settings))
    assert key
    try:
        with node_key.opened(settings, key, helpers) as home:
            return bool(list(home.glob("private-keys-v1.d/*.key")))
    except UnsealError:
        return False


def test_key_decryption_works_with_each_peer_is_logged_and_leaves_no_files(sites):
    before = sites.releases("n1")

    assert (can_decrypt(sites["n1"], "n2"), can_decrypt(sites["n1"], "n3")) == (True, True)
    assert sites.releases("n1") == before + 2
    assert f"Released the key of n1 to {ADDRESSES['n1']}." in sites["n3"].log("serve")
    assert [path.name for path in (sites["n1"].directory / "runtime").iterdir()] == ["lock"]
    processes = subprocess.run(["ps", "-eo", "args"], capture_output=True, text=True, check=True).stdout
    assert f"{sites['n1'].directory}/runtime" not in processes
    assert sites.bind() == {"n1": [], "n2": [], "n3": []}


def test_tang_serves_only_members_and_decrypts_only_their_own_key(sites):
    one, two = sites["n1"], sites["n2"]
    key = node_key.read(one.state / "key.json")
    path, before = f"/rec/{key.key_ids['n2']}", sites.releases("n1")

    assert [two.ask(STRANGER, *each) for each in (("GET", "/member"), ("GET", "/adv"), ("POST", path))] == [403] * 3
    assert not can_decrypt(sites["n3"], "n2", key=key), "another member has a copy of the disk"
    one.configure(address=STRANGER)
    assert not can_decrypt(one, "n2", "n3"), "the disk is at another address"
    assert sites.releases("n1") == before
    assert "which is not a member" in two.log("serve")


def test_invalid_requests_of_a_member_decrypt_no_key(sites):
    path, before = f"/rec/{node_key.read(sites['n1'].state / 'key.json').key_ids['n2']}", sites.releases("n1")
    requests = [("POST", path, "no key"), ("POST", path, "x" * 3000), ("GET", path), ("POST", "/rec/../n3"), ("GET", "/adv")]

    assert [sites["n2"].ask(ADDRESSES["n1"], *request) for request in requests] == [400, 400, 404, 404, 404]
    assert sites.releases("n1") == before


def test_only_the_member_itself_can_set_or_clear_its_pause_on_a_peer(sites):
    kept = sites["n2"].state / "holds"
    assert [sites["n2"].ask(each, "PUT", "/hold") for each in (STRANGER, ADDRESSES["n1"])] == [403, 200]
    assert [sites["n2"].ask(each, "DELETE", "/hold") for each in (STRANGER, ADDRESSES["n3"])] == [403, 200]
    assert [path.name for path in kept.iterdir()] == ["n1"]

    sites["n2"].ask(ADDRESSES["n1"], "DELETE", "/hold")

    assert list(kept.iterdir()) == []


def test_a_revoked_key_cannot_be_decrypted_and_other_nodes_keep_their_keys(sites):
    stolen, other = node_key.read(sites["n1"].state / "key.json"), sites["n2"].key["fingerprint"]
    stolen_tang = {file.name for file in sites["n1"].state.glob("tang/*/*")}
    for site in sites.values():
        site.run_ok("revoke", "n1")
    assert not can_decrypt(sites["n1"], "n2", "n3", key=stolen)

    sites.bind()

    assert not can_decrypt(sites["n1"], "n2", "n3", key=stolen)
    assert sites["n1"].key["fingerprint"] != stolen.fingerprint
    assert stolen_tang.isdisjoint(file.name for file in sites["n1"].state.glob("tang/*/*"))
    assert (sites["n2"].key["fingerprint"], can_decrypt(sites["n2"], "n1")) == (other, True)


def test_a_revocation_while_a_member_is_down_gives_a_warning_until_that_member_is_back(sites):
    fingerprint = sites["n2"].key["fingerprint"]
    sites["n1"].stop()
    for name in ("n2", "n3"):
        sites[name].run_ok("revoke", "n3")

    for _ in range(2):
        result = json.loads(sites["n2"].run_ok("bind", stdin=sites.advertise("n2", "n3")))
        assert result["warnings"] == [Mentions("n2 cannot unseal itself", "only n1 can decrypt", "revoke_node_key")]

    sites["n1"].start("serve")
    assert json.loads(sites["n2"].run_ok("bind", stdin=sites.advertise()))["warnings"] == []
    assert (sites["n2"].key["fingerprint"], can_decrypt(sites["n2"], "n3")) == (fingerprint, True)


def test_a_former_member_loses_its_keys_at_tang(sites):
    sites["n2"].configure(peers={"n3": [ADDRESSES["n3"]]})
    sites.advertise("n2")
    sites["n2"].configure(peers={name: [ADDRESSES[name]] for name in ("n1", "n3")})  # a new host gets the address

    assert not can_decrypt(sites["n1"], "n2")


def test_a_hanging_site_keeps_its_key_binding_and_is_skipped_for_decryption(sites):
    before = sites["n1"].key
    sites["n2"].processes["serve"].send_signal(signal.SIGSTOP)

    assert sites.bind("n1", "n3") == {"n1": [], "n3": []}
    assert sites["n1"].key == before
    assert can_decrypt(sites["n1"], "n2", "n3")


def test_node_key_is_not_stored_if_a_tang_server_is_unreachable(sites):
    (sites["n1"].state / "key.json").unlink()
    sites["n3"].stop()

    result = sites["n1"].run("bind", stdin=sites.advertise())

    assert result.returncode == 2
    assert "The tang server of n3 at 127.0.0.13" in result.stderr
    assert "firewalls allow port" in result.stderr
    assert not (sites["n1"].state / "key.json").exists()


def test_the_stored_key_of_format_1_can_be_decrypted(sites):
    sample = ROOT / "tests/samples/auto-unseal"
    shutil.copy(sample / "key.json", sites["n1"].state)
    shutil.copytree(sample / "tang", sites["n2"].state / "tang/n1", dirs_exist_ok=True)
    share = {"fingerprint": sites["n1"].key["fingerprint"], "message": base64.b64encode((sample / "share.gpg").read_bytes())}
    (sites["n1"].directory / "bundle").write_text(json.dumps({"threshold": 1, "shares": [share]}, default=bytes.decode))

    assert "n1 can decrypt" in sites["n1"].run_ok("test")
