"""Variables in .env files, for `put` and for `run --env-file`."""

import io
import os
import re
import subprocess
from unittest import mock

import dotenv
import pytest
from egi_secrets_client.base.messages import ProblemError
from egi_secrets_client.formats import env_files, reading
from egi_secrets_client.formats.expansion import EnvFiles
from hypothesis import HealthCheck, assume, example, given, settings
from hypothesis import strategies as st

INHERITED = {"SET": "a $A ${B} \\n'", "EMPTY": "", "STAGE": "dev", "_": "/bin/fedcloud"}


def files_of(*texts):
    return EnvFiles([(f"{number}.env", env_files.parse(text)) for number, text in enumerate(texts, 1)], INHERITED)


def for_run(*texts, arguments=None, stored="horse"):
    files = files_of(*texts)
    return files.expanded(arguments or {}, dict.fromkeys(files.references([]), stored))


def references(*texts):
    return [(*each.place, each.key) for each in files_of(*texts).references([])]


@pytest.fixture
def put(tmp_path, monkeypatch):
    def put(text, *arguments, force=False):
        (tmp_path / ".env").write_text(text)
        return reading.read([f"@{tmp_path}/.env", *arguments], binary=False, force=force)

    monkeypatch.setenv("STAGE", "dev")
    return put


# These cannot form a command for bash: they have no parenthesis, backtick or semicolon, and spaces only inside quotes.
NAMES = st.sampled_from(["A", "B", "SET", "EMPTY"])
WORDS = st.text("xy1/:@-=#}{$", max_size=3)
VARIABLES = st.builds("${{{}}}".format, NAMES) | st.builds("${{{}:-{}}}".format, NAMES | st.just("UNSET"), WORDS)
PLAIN = st.lists(VARIABLES | WORDS, max_size=4).map("".join)
QUOTED = st.lists(VARIABLES | WORDS | st.sampled_from([" ", "\n", "é", "\\\\", '\\"', "\\$"]), max_size=4).map("".join)
LINES = st.builds("{}={}\n".format, NAMES, PLAIN | QUOTED.map('"{}"'.format) | QUOTED.map("'{}'".format))


@settings(max_examples=100, deadline=None, database=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(text=st.lists(LINES, min_size=1, max_size=4).map("".join))
@example(text='A=x\nB="${A} ${UNSET:-y}"\nA=${A}${SET}\nSET=${SET}:z\n')
def test_the_expansion_is_that_of_bash_and_python_dotenv_where_they_agree(text):
    assume("$${" not in text)
    text = f"A=first\nB=\n{text}"
    with mock.patch.dict(os.environ, INHERITED, clear=True):
        expected = dotenv.dotenv_values(stream=io.StringIO(text))
    script = f"set -u\n{text}" + "".join(f'printf "%s\\0" "${name}"\n' for name in expected)
    shell = subprocess.run(["/bin/bash", "--norc", "-c", script], env=INHERITED, capture_output=True, check=False)
    assume(shell.stdout.decode().split("\0")[:-1] == [*expected.values()] and not shell.stderr)

    assert for_run(text) == expected


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("'${A} $A ${A:?}'", "${A} $A ${A:?}"),
        (r'"\${A} \$A \\${A}"', "${A} $A \\1"),
        (r'"\$${A}"', "$1"),
        ("$$2y$$05$$abc", "$$2y$$05$$abc"),
        ("${A:?no}${STAGE:?}", "1dev"),
        ("${A:?set $STAGE first}", "1"),
        ("vos://cadc.nrc.ca~vault/ada", "vos://cadc.nrc.ca~vault/ada"),
        ("pa$$word$1$_$", "pa$$word$1$_$"),
        (r'"${UNSET:-a\tb$c}"', "a\tb$c"),
    ],
)
def test_other_dollar_signs_stay(value, expected):
    assert for_run(f"A=1\nB={value}")["B"] == expected


def test_an_entry_outranks_an_argument_which_outranks_the_environment():
    result = for_run("A=${STAGE}\nEMPTY=entry", "B=${A} ${EMPTY} ${SET}", arguments={"SET": "argument"})
    assert result == {"A": "dev", "EMPTY": "entry", "B": "dev entry argument"}


def test_an_empty_value_gets_the_default_as_in_a_shell():
    assert for_run("A=secret://x:k\nB=${A:-1}${EMPTY:-2}", stored="")["B"] == "12"


@pytest.mark.parametrize(
    ("value", "advice"),
    [
        *(
            (f"${{{form}}}", "Write a variable as")
            for form in ("A-horse", "A?horse", "A:+horse", "A:-${A}horse", "A:?${A}horse", "", "1", "a.b")
        ),
        ("${A:-horse", "Write a variable as"),
        ("horse$${A}", "put the value in single quotes. For a dollar sign before a variable"),
        ("horse${UNSET:?see the README}", "UNSET is empty or not set: see the README"),
        ("horse${EMPTY:?}", "EMPTY is empty or not set"),
        ("pg://u:secret://horse:k@h", "give it a line of its own, and write ${NAME}"),
        ("$A/horse", "Write ${A}"),
        ('"horse:$STAGE"', "Write ${STAGE}"),
        ("${UNSET:-horse$A}", "Write ${A}"),
        ("horse${LATER}", "LATER is not set"),
        ("${UNSET:-secret://horse:k}", "must be the whole value"),
        ("secret://${STAGE}", "must be the whole value"),
        ("secret://${UNSET:-horse}", "must be the whole value"),
        ("vo://${UNSET:-a/horse}/x:k", "must be the whole value"),
        ("secret://horse${EMPTY}/db:k", "EMPTY is empty"),
        ("secret://x:k${UNSET:-}", "UNSET is empty"),
        ("secret://${UNSET:-../horse}/db:k", "`..`"),
        ("secret://${A}/db:k", "A stored value cannot"),
        ("secret://x:${A:-horse}", "A stored value cannot"),
        ("vo://${COPY}/x:k", "A stored value cannot"),
        ("secret:read,secret:horse", "single quotes"),
    ],
)
def test_an_error_names_the_line_and_its_key_but_no_value(value, advice):
    with pytest.raises((ProblemError, env_files.FormatError)) as refused:
        for_run(f"A=secret://x:k\nCOPY=${{A:-plain}}\nKEY={value}\nLATER=1")
    message = str(refused.value)
    assert ("line 3, key KEY: " in message, advice in message, "horse" in message) == (True, True, False), message


def test_a_reference_is_recognised_and_split_before_the_expansion():
    text = "S=secret\nK=a:b\nA=${S}://x:k\nB=vo://${UNSET:-one}.eu/${STAGE}/db:${K}"
    assert (references(text), for_run(text)["A"]) == ([("one.eu", "dev/db", "a:b")], "secret://x:k")


def test_an_overridden_reference_is_read_only_if_another_variable_needs_it():
    base = "A=secret://x:k\nURL=u:${A}"
    assert (references(f"{base}\nA=1"), references(base, "A=1\nURL=2")) == ([("", "x", "k")], [])


def test_a_demanded_secret_is_checked_when_it_has_been_read():
    assert for_run("A=secret://x:k\nB=${A:?}")["B"] == "horse"
    with pytest.raises(ProblemError, match="A is empty"):
        for_run("A=secret://x:k\nB=${A:?}", stored="")


@pytest.mark.parametrize(
    ("base", "later"),
    [
        ("H=staging\nU=pg://${H}/x", "H=prod"),
        ("U=pg://${H:-staging}/x", "H=prod"),
        ("H=staging\nU=secret://${H}/db:k", "H=prod"),
        ("H=secret://a:k\nU=${H}", "H=secret://b:k"),
        ("H=staging\nV=${H}\nU=${V}", "H=prod\nV=${H}"),
    ],
)
def test_a_later_file_cannot_outdate_a_value_unless_it_repeats_the_line(base, later):
    with pytest.raises(ProblemError, match=r"1.env: line ., key U: It is built from H, which 2.env changes. Repeat"):
        references(base, later)
    assert for_run(base, f"{later}\n{base.splitlines()[-1]}")


@pytest.mark.parametrize(
    ("later", "place", "remedy", "corrected"),
    [
        ("U=${H}\nH=prod", "2.env: line 1", "Move this line below line 2", "H=prod\nU=${H}?ssl"),
        (
            "H=prod\nU=${U}?ssl",
            "1.env: line 2",
            "Repeat this line in 2.env, below line 1, followed by the lines that extend it",
            "H=prod\nU=${H}\nU=${U}?ssl",
        ),
        ("H=prod\nV=${U}", "1.env: line 2", "Repeat this line in 2.env, below line 1", "H=prod\nU=${H}?ssl\nV=${U}"),
    ],
)
def test_the_remedy_names_the_line_that_has_inserted_the_old_value(later, place, remedy, corrected):
    with pytest.raises(ProblemError) as refused:
        references("H=staging\nU=${H}", later)
    assert str(refused.value) == f"{place}, key U: It is built from H, which 2.env changes. {remedy}. Nothing was started"
    assert for_run("H=staging\nU=${H}", corrected)["U"] == "prod?ssl"


@pytest.mark.parametrize(
    "texts",
    [
        ("H=staging\nU=${H}", "H=staging"),
        ("U=${H:-staging}", "H=staging"),
        ("H=staging\nU=${H}\nH=prod", "A=1"),
        ("STAGE=${STAGE}:a", "STAGE=${STAGE}:b\nU=${STAGE}"),
    ],
)
def test_other_overrides_are_accepted(texts):
    assert for_run(*texts)["U"] in ("staging", "dev:a:b")


def test_each_malformed_reference_is_named():
    with pytest.raises(ProblemError) as refused:
        references("A=secret://x\nB=${A}\nC=vo://x:k")
    assert re.findall(r"key (\w):", str(refused.value)) == ["A", "C"]


@pytest.mark.parametrize("text", ["secret:read,secret:write", "vos://cadc.nrc.ca~vault/ada", "secrets:/run/secrets"])
def test_single_quotes_pass_on_what_only_resembles_a_reference(text):
    assert for_run(f"A='{text}'\nB='secret://x:k'") == {"A": text, "B": "horse"}


def test_the_expansion_stops_at_one_mebibyte(put):
    text = "A=x\n" + "A=${A}${A}\n" * 60
    for expand in (for_run, put):
        with pytest.raises(ProblemError, match=r"line 21, key A: .* 1 MiB"):
            expand(text)


def test_put_expands_earlier_lines_and_names_the_keys(put, capsys):
    text = 'A=horse\nB=${A}/x\nC="${B:-y}"\nD=\'${A}\'\nE="\\${A}"\n'
    assert put(text) == {"A": "horse", "B": "horse/x", "C": "horse/x", "D": "${A}", "E": "${A}"}
    assert capsys.readouterr().err == "Expanded the variables in 'B', 'C'\n"


@pytest.mark.parametrize(
    ("value", "advice"),
    [
        ("${STAGE}/horse", "No earlier line defines STAGE"),
        ("${PORT:-horse}", "No earlier line defines PORT"),
        ("${ARGUMENT}", "No earlier line defines ARGUMENT"),
        ("horse:${REFERENCE}", "REFERENCE is a reference"),
        ("$STAGE/horse", "Write the full value"),
        ("$ARGUMENT", "Write the full value"),
        ("$A", "Write ${A}"),
    ],
)
def test_put_refuses_any_other_variable(put, value, advice):
    with pytest.raises(ProblemError, match=r"line 3, key KEY: .*single quotes") as refused:
        put(f"A=1\nREFERENCE=secret://x:k\nKEY={value}", "ARGUMENT=1")
    assert (advice in str(refused.value), "horse" in str(refused.value)) == (True, False)


BUILT = "PW=changethis\nLOGIN=u:${PW}\nURL=pg://${LOGIN}@h\n"


@pytest.mark.parametrize("more", [["PW=horse"], ["PW=horse", "LOGIN=u:horse"], ["@other.json"]])
def test_put_refuses_to_replace_a_variable_that_the_file_has_inserted(put, more, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "other.json").write_text('{"PW": "horse"}')
    with pytest.raises(ProblemError, match=r"'(LOGIN|URL)' would keep the file's value of .*'PW'.*--env-file"):
        put(BUILT, *more)
    with pytest.raises(ProblemError, match="would keep"):  # before the prompt
        reading.read(["@.env"], ["PW"], binary=False)


def test_put_accepts_arguments_that_outdate_nothing(put):
    assert put(BUILT, "PW=changethis", "URL=own")["URL"] == "own"
    assert put(BUILT, "URL=c", "PW=a", "LOGIN=b") == {"PW": "a", "LOGIN": "b", "URL": "c"}
    assert put("A=\nB=${A:-1}\nB=${B}2\nA=\nC=secret://x:k", force=True) == {"A": "", "B": "12", "C": "secret://x:k"}


def test_put_refuses_a_later_line_that_replaces_an_inserted_variable(put):
    with pytest.raises(ProblemError, match="would keep the file's value of 'PW', which a later line"):
        put(f"{BUILT}PW=horse")
