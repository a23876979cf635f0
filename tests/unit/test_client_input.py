"""How `fedcloud secret` reads files of values and prints tables."""

from __future__ import annotations

import json
import os
from types import SimpleNamespace

import pytest
from egi_secrets_client.base import values
from egi_secrets_client.base.messages import ProblemError
from egi_secrets_client.formats import output, reading


@pytest.fixture
def read(tmp_path):
    def read(name, content):
        (tmp_path / name).write_bytes(content if isinstance(content, bytes) else content.encode())
        return json.loads(values.as_json(reading.read([f"@{tmp_path / name}"], binary=False)))

    return read


@pytest.mark.parametrize(
    "text",
    ["012345", "NO", "on", "True", "12:30:45", "1.10", "2026-01-02", "2026-13-45", "0x1F", "1_000", "+1", "-0", "1e5",
     ".inf", ".5", "~", "", "=", "<<", "a#b", "0.10000000000000000001"],
)  # fmt: skip
def test_yaml_keeps_text_as_it_was_written(read, text):
    assert read("f.yaml", f"k: {text}\nlist: [{text or repr('')}]\n{text or 'x'}x: 1") == {
        "k": text,
        "list": [text],
        f"{text or 'x'}x": 1,
    }


def test_yaml_values_keep_their_type_if_they_round_trip_unchanged(read):
    text = "a: 5432\nb: -1.5\nc: true\nd: null\ne: '1'\nno: 1\n010: 2\nf: &f {x: 1}\ng: {<<: *f, y: !!str 2}\nh: # none\n"
    types = {"a": 5432, "b": -1.5, "c": True, "d": None, "e": "1"}
    assert read("f.yaml", text) == types | {"no": 1, "010": 2, "f": {"x": 1}, "g": {"x": 1, "y": "2"}, "h": ""}


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-be", "utf-32"])
@pytest.mark.parametrize(("name", "text"), [("f.json", '{"k":\r\n"é"}'), ("f.yaml", "k: é\r\n"), (".env", "k=é\r\n")])
def test_common_encodings_and_line_ends_are_accepted(read, name, text, encoding):
    assert read(name, text.encode(encoding)) == {"k": "é"}


@pytest.mark.parametrize("name", [".env", "prod.env", ".env.local", "values.txt"])
def test_an_env_file_is_parsed(read, name):
    text = '# about\n\nexport A=012345\nB = a b # note\nC=\'$x \\n #\'\nD="1\n2\\n\\"\\d" # note\nE=\nF=#a=b#c\nG=${A}'
    expected = {"A": "012345", "B": "a b", "C": "$x \\n #", "D": '1\n2\n"\\d', "E": "", "F": "#a=b#c", "G": "${A}"}
    assert read(name, text) == expected


def test_the_file_name_selects_the_format_of_ambiguous_content(read, capsys):
    assert (read(".env", "A=b: c"), read("yaml.env", "a: b"), capsys.readouterr().err) == ({"A": "b: c"}, {"a": "b"}, "")
    assert (read("f", "A=b: c"), "read as YAML" in capsys.readouterr().err) == ({"A=b": "c"}, True)


@pytest.mark.parametrize(("name", "text"), [("f.json", '{"k": "1", "k": "2"}'), ("f", "k: a\nk: '2'"), (".env", "k=1\nk=2")])
def test_a_duplicate_key_gets_a_warning(read, capsys, name, text):
    assert (read(name, text), "twice" in capsys.readouterr().err) == ({"k": "2"}, True)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        *(("f.yaml", f"k: {start}horse") for start in ("*", "!", "&", "#", "! ", "&a ", "@", "'", "a: ", "\x07", "!!map ")),
        ("f.yaml", "k: {{horse}}"),
        ("f.yaml", 'k: "\\UFFFFFFFF horse"'),
        ("f.yaml", "k: v\n---\nhorse: 1"),
        ("f.yaml", "horse"),
        ("f.yaml", "- ho\n- rs"),
        ("f.yaml", "# horse"),
        ("f.yaml", ""),
        ("f.json", '{"k": horse}'),
        ("f.json", '{"k": ["\\ud800horse"]}'),
        ("f.json", "{}"),
        ("f.json", b'{"k": "horse\xff"}'),
        ("f.yaml", "{user: ada, password:horse}"),
        ("f.yaml", "{password=horse}"),
        (".env", "k=`x #horse`"),
        (".env", "k='horse"),
        (".env", 'k="ho"rse'),
        (".env", "k=v\nhorse"),
    ],
)
def test_malformed_input_is_refused_without_being_quoted(read, name, text):
    with pytest.raises(ProblemError) as refused:
        read(name, text)
    assert "horse" not in str(refused.value).rpartition("/")[2]


@pytest.mark.parametrize("text", ["12345e67", "0012.50", "1_000", "nan", "1,000", " a ", "007"])
def test_the_table_shows_a_value_as_it_is_stored(text):
    assert output.table({text: text}).splitlines()[2].count(text) == 2


@pytest.mark.parametrize(("text", "warns"), [("False", True), ("~", True), ("'False'", False), ("false", False)])
def test_a_boolean_or_null_that_stays_text_gets_a_warning(read, capsys, text, warns):
    read("f.yaml", f"a: b\nk: {text}")
    assert ("Line 2 has a value that is stored as text" in capsys.readouterr().err) == warns


def test_backticks_are_stored_with_a_warning(read, capsys):
    assert (read(".env", "k=`x` # a `note`"), "backticks" in capsys.readouterr().err) == ({"k": "`x`"}, True)


def test_the_env_output_of_release_1_3_can_be_read(read):
    assert read("x.env", "SECRET_K='it'\\''s'\n") == {"SECRET_K": "it's"}


def test_windows_line_ends_do_not_become_part_of_a_quoted_value(read):
    assert read("x.env", "K='a\r\nb'\r\n") == read("x.env", "K='a\r\nb'") == {"K": "a\nb"}


def test_a_non_blocking_pipe_is_read_to_its_end(monkeypatch):
    reader, writer = os.pipe2(os.O_NONBLOCK)
    os.write(writer, b"first ")

    def write_the_rest(*_):
        os.write(writer, b"second")
        os.close(writer)

    monkeypatch.setattr(reading, "select", SimpleNamespace(select=write_the_rest))
    with os.fdopen(reader) as stdin:
        monkeypatch.setattr("sys.stdin", stdin)
        assert reading.read(["k=-"], binary=False) == {"k": "first second"}


def test_huge_yaml_is_refused_before_it_is_parsed(read, monkeypatch):
    monkeypatch.delattr("egi_secrets_client.formats.yaml_values.load")
    with pytest.raises(ProblemError, match="limited to 1 MiB"):
        read("f.yaml", f"key: {'v' * 94}\n" * 100_000)


def test_env_file_has_escapes_only_in_double_quotes(read):
    lines = [r'A="\n\r\t\"\\\$\x"', r"B='EGI\tom'", r"C=EGI\tom"]
    assert read(".env", "\n".join(lines)) == {"A": '\n\r\t"\\$\\x', "B": r"EGI\tom", "C": r"EGI\tom"}
