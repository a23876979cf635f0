"""The action validate runs a list of checks."""

import re

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation import findings
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from testkit.paths import ROOT


def run(*results):
    def check(result):
        if isinstance(result, Exception):
            raise result
        return result

    return findings.run([lambda _, result=result: check(result) for result in results], None)


def test_all_problems_warnings_and_results_are_kept_in_order():
    found = run(Findings(["a"], ["w"], {"x": 1}), Findings(stops=True), Findings(["b"], ["v"], {"y": 2}))

    assert found == Findings(["a", "b"], ["w", "v"], {"x": 1, "y": 2})


def test_no_check_runs_after_one_that_has_refused_its_input():
    assert run(Findings(["a"]), Findings(["b"], stops=True), KeyError()).problems == ["a", "b"]
    assert run(Findings(["a"]), SecretsError("b"), KeyError()).problems == ["a", "b"]


def test_a_closing_sentence_stands_once_at_the_end():
    assert findings.distinct(["a", "Nothing was changed.", "b", "Nothing was changed."]) == [
        "a",
        "b",
        "Nothing was changed.",
    ]


def test_each_check_that_a_task_names_exists():
    modules = "|".join(file.stem for file in (ROOT / "plugins/plugin_utils/adapters/validation").glob("*.py"))
    texts = [file.read_text() for folder in ("roles", "playbooks") for file in (ROOT / folder).rglob("*.yml")]
    lists = [
        found
        for text in texts
        for found in re.findall(r"(?:\bwhat|_checks):(.*(?:\n +- [\w.]+(?:  #.*)?$)*)", text, re.MULTILINE)
    ]
    names = {name for text in lists for name in re.findall(rf"(?<![\w.])(?:{modules})\.\w+", text)}

    assert "server.settings" in names
    assert all(callable(findings.check_named(name)) for name in names)
