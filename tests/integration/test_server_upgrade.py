"""For `make test-server`: the server under test starts with the data of the tested release, as in an upgrade."""

import pytest

from testkit.local import binaries
from testkit.local.configured import Configured
from testkit.local.servers import Cluster
from testkit.paths import ROOT
from testkit.server_versions import TESTED
from testkit.waiting import wait_for

SECRET, VALUE = "secrets/users/ada@egi.eu/db", {"password": "before the upgrade"}


@pytest.mark.long
def test_the_data_directory_of_the_tested_release_is_opened(tmp_path, authority, request):
    cluster = Cluster(tmp_path, ["one"], authority)
    request.addfinalizer(cluster.stop)
    (server,) = cluster.servers
    server.binary = binaries.wheel(TESTED)
    service = Configured.start(cluster, ROOT / "files/policies")
    service.run().succeeded()
    ada = service.log_in("personal", "ada@egi.eu")
    ada.write(SECRET, VALUE)
    created = ada.write("auth/token/create", {"policies": ["default"], "ttl": "1h", "renewable": False})
    locker = service.client(created["auth"]["client_token"])
    locker.write("cubbyhole/db", VALUE)

    server.binary = None
    server.restart()
    service.unseal(server)
    wait_for(lambda: service.is_active(service.client()), 60, server.journal)

    new_login = service.log_in("personal", "ada@egi.eu")
    assert [ada.read(SECRET), new_login.read(SECRET), locker.read("cubbyhole/db")] == [VALUE] * 3
    assert service.run(check_mode=True).succeeded()["plan"] == []
