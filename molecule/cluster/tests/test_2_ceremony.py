"""The first ceremony on new hosts, by operators in turn. No secret may be in the output, in a journal or on a disk."""

import base64

import pytest

from testkit.lab.hosts import Lab, Run, leaks


@pytest.fixture(scope="module")
def watched(lab: Lab) -> list[Run]:
    """Install the service on new hosts, as three operators in turn, with a high verbosity."""
    lab.ssh("vault-ifca", "dpkg --purge python3-apt")  # as on a minimal Debian
    return lab.stand_up("-vvv", "--diff")


@pytest.fixture(scope="module")
def secrets(lab: Lab, watched: list[Run]) -> list[str]:
    """All shares in clear text, in both formats that the server accepts, and the first root token."""
    shares = lab.clear_shares()
    other = [base64.b64encode(bytes.fromhex(share)).decode() for share in shares]
    return [*shares, *other, lab.root_token()]


def test_two_of_three_operators_unseal_the_cluster(lab: Lab, watched: list[Run]) -> None:
    assert "1 more" in watched[0].text
    assert "1 more" in watched[1].text
    assert all(lab.api(node, "GET", "sys/health").status in (200, 429) for node in lab.nodes)


def test_every_run_says_that_the_first_root_token_is_still_valid(watched: list[Run]) -> None:
    assert all("root token is still valid" in run.text for run in watched)


def test_the_output_contains_no_secret(lab: Lab, watched: list[Run], secrets: list[str]) -> None:
    assert [leaks(run.output, secrets) for run in watched] == [[], [], []]
    keys = [lab.secret(path) for path in lab.state.glob("tls/*.key")]
    lines = [line for key in keys for line in key.splitlines() if not line.startswith("-----")]
    assert [leaks(run.output, lines) for run in watched] == [[], [], []]


@pytest.mark.parametrize("node", Lab.nodes)
def test_a_host_keeps_no_secret(lab: Lab, secrets: list[str], node: str) -> None:
    assert lab.secrets_on_host(node, secrets) == ""


def test_the_controller_keeps_no_secret(lab: Lab, secrets: list[str]) -> None:
    assert lab.secrets_on_controller(secrets) == []


def test_the_controller_keeps_no_tls_key_in_a_temporary_file(lab: Lab) -> None:
    """Kill the run after a module has received all nodes' TLS keys, so that any temporary file would be left behind."""
    killed = lab.kill_at("deploy/vault.yml", lambda header, _: "Check that the TLS files of all nodes" in header)
    assert killed.returncode < 0, killed.output[-3000:]
    keys = [line for path in lab.state.glob("tls/*.key") for line in lab.secret(path).splitlines()]
    lines = [line for line in keys if not line.startswith("-----")]
    assert [path for path in lab.secrets_on_controller(lines) if not path.startswith(f"{lab.state}/tls/")] == []


def test_the_unseal_bundle_is_private_and_identical_on_all_hosts(lab: Lab) -> None:
    bundle = lab.state / "unseal-bundle.json"
    assert bundle.stat().st_mode & 0o777 == 0o600
    for node in lab.nodes:
        assert lab.ssh(node, "stat -c '%a %U' /etc/openbao/unseal-bundle.json").strip() == "600 root"
        assert lab.ssh(node, "cat /etc/openbao/unseal-bundle.json") == bundle.read_text()


@pytest.mark.long
def test_a_missing_unseal_bundle_is_copied_from_the_nodes(lab: Lab) -> None:
    bundle = lab.state / "unseal-bundle.json"
    text = bundle.read_text()
    bundle.unlink()
    lab.play("operate/unseal.yml")
    assert bundle.read_text() == text
