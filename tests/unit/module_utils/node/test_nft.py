from collections.abc import Sequence
from subprocess import CompletedProcess

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import nft

TABLE = nft.Table("inet", "peers")


class Recorder:
    def __init__(self, returncode: int = 0, stdout: str = "", stderr: str = "") -> None:
        self.answer = (returncode, stdout, stderr)
        self.calls: list[tuple[list[str], str]] = []

    def __call__(self, command: Sequence[str], text: str) -> CompletedProcess[str]:
        self.calls.append((list(command), text))
        return CompletedProcess(list(command), *self.answer)


def test_a_table_is_replaced_in_one_transaction() -> None:
    runner = Recorder()

    nft.load(TABLE, "table inet peers { }\n", runner)

    assert runner.calls == [
        (["nft", "-f", "-"], "table inet peers\ndelete table inet peers\ntable inet peers { }\n"),
    ]


def test_a_missing_table_is_empty() -> None:
    assert nft.live(TABLE, Recorder(1, stderr="Error: No such file or directory\n")) == ""


def test_a_permission_error_is_not_mistaken_for_a_missing_table() -> None:
    with pytest.raises(nft.NftError, match="Operation not permitted"):
        nft.live(TABLE, Recorder(1, stderr="Operation not permitted"))


def test_rules_are_normalised_in_a_separate_network_namespace() -> None:
    runner = Recorder(stdout="as the kernel prints it")

    assert nft.normalised(TABLE, "definition", runner) == "as the kernel prints it"
    assert runner.calls[0][0][:2] == ["unshare", "--net"]


@pytest.mark.parametrize("name", ["peers; flush ruleset", "", "Ünicode", "a" * 40])
def test_an_invalid_table_name_is_refused(name: str) -> None:
    with pytest.raises(nft.NftError, match="not a valid table name"):
        nft.Table("inet", name)
