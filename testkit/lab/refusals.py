"""Assert that a run is refused before it changes anything."""

import json

from testkit.lab.hosts import Lab


def refused(lab: Lab, *arguments: str, says: list[str]) -> None:
    """Run deploy/vault.yml. Assert that it fails with these words and changes nothing."""
    run = lab.run("deploy/vault.yml", *arguments)
    assert run.returncode != 0, run.output[-3000:]
    assert [word for word in says if word not in run.text] == [], run.output[-3000:]
    assert run.recap("changed") == 0


def extra(**variables: object) -> list[str]:
    return ["-e", json.dumps(variables)]
