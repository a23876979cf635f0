"""What `team-secrets approve` shows: the requester chooses the path and the parameters, and must not forge the rest."""

import pytest

from testkit.awkward_texts import each_awkward_text, unprintable
from testkit.unit.team_secrets import program


def request(name="cloud", data=None):
    return {
        "request_entity": {"aliases": [{"name": "ada@egi.eu", "metadata": {"role": "ada"}}]},
        "request_operation": "read",
        "request_path": f"teams/data/infra/master/{name}",
        "request_data": data,
    }


@each_awkward_text
def test_parameters_stay_in_one_short_line_and_out_of_the_question(text):
    for data in ({"note": text}, {text: "1"}, {"version": text}, {"version": [text]}, {f"{n}{text}": n for n in range(50)}):
        shown = program.describe(request(data=data))
        assert shown.startswith("ada (ada@egi.eu) asks to read teams/infra/master/cloud, ")
        assert (shown.isprintable(), len(shown) < 200) == (True, True)
        assert program.question([request(data=data)]) == "To let ada read teams/infra/master/cloud, type yes:"


@each_awkward_text
def test_an_unusual_path_is_quoted_and_shortened(text):
    shown = f"{program.describe(request(text))}\n{program.question([request(text)])}"
    assert (shown.count('read "teams/infra/master/a'), shown.count("\n"), unprintable(shown)) == (2, 1, set())
    assert len(shown) < 600


@pytest.mark.parametrize("others", [{}, {"a" * 500: "b"}])
def test_other_parameters_do_not_hide_the_version(others):
    assert "teams/infra/master/cloud, version 3" in program.describe(request(data=others | {"version": "3"}))


def test_repeated_requests_do_not_push_another_one_off_the_screen():
    assert program.question([request(), *[request("harmless")] * 99]).splitlines() == [
        "To let ada read teams/infra/master/cloud,",
        "and let ada read teams/infra/master/harmless (100 requests in total), type yes:",
    ]
