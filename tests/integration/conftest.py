from collections.abc import Iterator
from pathlib import Path

import pytest

from testkit.authority import Authority
from testkit.local.cluster.ceremony import OPERATORS, Ceremony
from testkit.local.cluster.copies import Original, leave_n2_behind, start_with_n1_active
from testkit.local.recipes.shells import SHELL
from testkit.local.servers import Cluster
from testkit.pgp_homes import PgpHome
from testkit.quick_tests import is_left_out, is_slow
from testkit.system_programs import need


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """`make test` does not even import the files that it leaves out."""
    return (config.option.markexpr == "not long and not slow" and is_left_out(collection_path)) or None


def pytest_itemcollected(item: pytest.Function) -> None:
    if is_slow(item.path, item.originalname):
        item.add_marker("slow")


@pytest.fixture(scope="session")
def authority(tmp_path_factory: pytest.TempPathFactory) -> Authority:
    return Authority(tmp_path_factory.mktemp("ca"))


@pytest.fixture(scope="session")
def people(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, PgpHome]]:
    """Three operators with a keyring each; bob's key is RSA, the others' are ed25519 with cv25519."""
    homes = {name: PgpHome.create() for name in OPERATORS}
    try:
        for name, home in homes.items():
            algorithm, encryption = ("rsa2048", "rsa2048") if name == "bob" else ("ed25519", "cv25519")
            home.make_key(name, algorithm=algorithm, encryption=encryption)
        yield homes
    finally:
        for home in homes.values():
            home.destroy()


@pytest.fixture(params=["bash", "zsh"])
def each_shell(request: pytest.FixtureRequest) -> dict[str, str]:
    """Repeats the test of a recipe for users in each of their shells. Add it to the variables for `run` or `terminal`."""
    if request.param == "zsh":
        need("zsh")
    return {SHELL: request.param}


@pytest.fixture
def ceremony(tmp_path: Path, authority: Authority, people: dict[str, PgpHome]) -> Iterator[Ceremony]:
    """Three servers that are not initialised, with the operators' keys."""
    cluster = Cluster(tmp_path / "servers", ["n1", "n2", "n3"], authority)
    cluster.start()
    try:
        yield Ceremony(cluster, people, tmp_path / "controller")
    finally:
        cluster.stop()


@pytest.fixture(scope="session")
def three_voters(tmp_path_factory: pytest.TempPathFactory, authority: Authority, people: dict[str, PgpHome]) -> Original:
    return Original(tmp_path_factory, authority, people, ["n1", "n2", "n3"], leave_n2_behind)


@pytest.fixture
def unsealed(tmp_path: Path, three_voters: Original) -> Iterator[Ceremony]:
    """Three unsealed voters, of which n1 is active. They run on a copy of data that is initialised once."""
    ceremony = three_voters.copy(tmp_path / "servers", tmp_path / "controller")
    try:
        start_with_n1_active(ceremony)
        yield ceremony
    finally:
        ceremony.cluster.stop()
