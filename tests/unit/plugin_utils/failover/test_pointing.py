"""Updating the generic names directly, without the failover checkers."""

from types import SimpleNamespace

from ansible_collections.egi.secrets.plugins.plugin_utils.failover import pointing


def test_check_mode_sends_no_update_and_waits_for_none(monkeypatch):
    monkeypatch.setattr(pointing, "_answers", lambda _: [("192.0.2.1",)])
    wanted, sent = {"right.test": ["192.0.2.1"], "wrong.test": ["192.0.2.2"]}, []
    names = [SimpleNamespace(name=name) for name in wanted]

    moved = pointing.point(names, wanted, lambda *update: sent.append(update), check_mode=True)

    assert (moved, sent) == (["wrong.test"], [])


def test_a_url_that_a_deployment_refuses_does_not_stop_a_restore():
    settings = {
        "names": [{"dyndns": {"url": "https://dyndns.test/nic/update?hostname=x&system=a b&myip=&t=%FF;u&flag#top"}}]
    }

    (name,) = pointing.with_usable_urls(settings)["names"]

    assert name["dyndns"]["url"] == "https://dyndns.test/nic/update?system=a%20b&t=%FF;u&flag"
