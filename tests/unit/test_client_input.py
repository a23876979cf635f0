"""How `fedcloud secret` reads files of values and prints tables."""

import base64
import hashlib
import json
import os
import textwrap
from types import SimpleNamespace

import pytest
from egi_secrets_client.base import values
from egi_secrets_client.base.messages import ProblemError
from egi_secrets_client.formats import output, reading, yaml_values
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st


@pytest.fixture
def read(tmp_path):
    def read(name, content):
        (tmp_path / name).write_bytes(content if isinstance(content, bytes) else content.encode())
        return json.loads(values.as_json(reading.read([f"@{tmp_path / name}"], binary=False)))

    return read


@pytest.mark.parametrize(
    "text",
    ["012345", "NO", "on", "12:30:45", "1.10", "2026-01-02", "2026-13-45", "0x1F", "1_000", "+1", "-0", "1e5",
     ".inf", ".5", "", "=", "<<", "a#b", "0.10000000000000000001"],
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


SAVED = {"PASSWORD": "é: #ß=", "PIN": "0042", "KEY": "one\ntwo"}
DOCUMENTS = {
    ".json": '{\n\t"PASSWORD": "é: #ß=",\n\t"PIN": "0042",\n\t"KEY": "one\\ntwo"\n}\n',
    ".yaml": "# a=b\nPASSWORD: 'é: #ß='\nPIN: 0042\nKEY: |-\n  one\n  two\n",
    ".env": "# a: b\nPASSWORD='é: #ß='\nPIN=0042\nKEY=\"one\ntwo\"\n",
}


@pytest.mark.parametrize("suffix", DOCUMENTS)
@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize(("mark", "encoding"), [("", "utf-8"), *(("\ufeff", f"utf-{n}") for n in ("8", "16-le", "16-be"))])
def test_a_file_gives_the_same_values_however_it_was_saved(read, suffix, line_end, mark, encoding):
    clean = DOCUMENTS[suffix]
    for text in (clean, clean.rstrip(), f"\n \n{clean}\n\n"):
        for name in (f"f{suffix}", f"F{suffix.upper()}", f"f{suffix}.txt"):
            assert read(name, (mark + text.replace("\n", line_end)).encode(encoding)) == SAVED


@pytest.mark.parametrize("suffix", DOCUMENTS)
@pytest.mark.parametrize("encoding", ["cp1252", "utf-16-le", "utf-32"])
def test_another_encoding_is_refused_instead_of_guessed(read, suffix, encoding):
    with pytest.raises(ProblemError, match="Save it as UTF-8"):
        read(f"f{suffix}", DOCUMENTS[suffix].encode(encoding))


@pytest.mark.parametrize("name", [".env", "prod.env", ".env.local", "values.txt"])
def test_an_env_file_is_parsed(read, name):
    text = '# about\n\nexport A=012345\nB = a b # note\nC=\'$x \\n #\'\nD="1\n2\\n\\"\\d" # note\nE=\nF=#a=b#c\nG=${A}'
    expected = {"A": "012345", "B": "a b", "C": "$x \\n #", "D": '1\n2\n"\\d', "E": "", "F": "#a=b#c", "G": "012345"}
    assert read(name, text) == expected


@pytest.mark.parametrize(
    ("name", "text", "expected"),
    [
        ("f", "PASSWORD=abc: def\n", {"PASSWORD": "abc: def"}),
        ("f", "# note\nexport A=b:\nC=d: e", {"A": "b:", "C": "d: e"}),
        ("f", "url: a=b", {"url": "a=b"}),
        ("yaml.env", "a: b", {"a": "b"}),
        ("f.yaml", "A=b: c", {"A=b": "c"}),
        ("f", yaml_values.dump({"A=b": "c"}), {"A=b": "c"}),
    ],
)
def test_the_suffix_or_the_first_entry_selects_the_format(read, name, text, expected):
    assert read(name, text) == expected


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ('{"k": "1", "k": "2"}', "twice"),
        ('{"a": {"k": "1", "k": "2"}}', "twice"),
        ("k: a\n'k': b", "twice"),
        ("a: {<<: {k: 1, k: 2}}", "twice"),
        ('{"k": 1e400}', "beyond 1.8e308"),
        ('{"k": [NaN]}', "NaN"),
        (f"k: {'9' * 400}", "beyond 1.8e308"),
        ("# c\nexport A=x B=y", "line 2 exports several variables"),
        ("A='1\n2'\nB=one\\\nC=two", "line 3 has a backslash"),
        (r"A=pa\$\$word", "line 1 has a backslash"),
        (r"A=two\ words", "line 1 has a backslash"),
        ('{"request_id": "1", "lease_duration": 0, "data": {"k": "v"}}', "-field=data"),
        ("data: {k: v}\nlease_duration: 0\nrequest_id: a", "-field=data"),
        ("a:\n\tb: c", "not tabs"),
        ("MY KEY=abc: def", "line 1 is not KEY=VALUE"),
        ("k=`x` # a `note`", "backticks"),
        ("k=\u201cx\u201d", "typographic quotes"),
        ("{\u201ck\u201d: \u201cx\u201d}", "typographic quotes"),
    ],
)
def test_ambiguous_input_is_refused_with_its_cause(read, text, cause):
    with pytest.raises(ProblemError, match=cause):
        read("f", text)


def test_a_later_argument_and_a_key_beside_a_merge_override(read, tmp_path):
    text = "a: {b: &b {<<: {x: 1}, x: 2}}\nc: {<<: *b, y: 3}\nd: 1e400"
    assert read("f", text) == {"a": {"b": {"x": 2}}, "c": {"x": 2, "y": 3}, "d": "1e400"}
    assert reading.read([f"@{tmp_path}/f", "c=1", "c=2"], binary=False)["c"] == "2"


def doubling(entry):
    return "a0: &a0 {k: v}\n" + "".join(f"a{n + 1}: &a{n + 1} {entry.replace('*', f'*a{n}')}\n" for n in range(40))


@pytest.mark.parametrize(
    ("text", "limit"),
    [
        pytest.param(doubling("[*, *]"), "1 MiB, with all aliases", id="aliases"),
        pytest.param(doubling("{<<: [*, *]}"), "1 MiB, with all aliases", id="merges"),
        pytest.param("a: &a [*a]", "1 MiB, with all aliases", id="cycle"),
        pytest.param("a: " + "[" * 100_000, "100 levels", id="depth"),
        pytest.param(f'A="{"x" * 15_000_000}"\n', "2 MiB", id="env"),
        pytest.param(f'{{"k": [{"0," * 8_000_000}0]}}', "1 MiB", id="json"),
    ],
)
def test_input_that_would_exhaust_the_machine_is_refused_with_its_limit(read, text, limit):
    with pytest.raises(ProblemError, match=limit):
        read("f", text)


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

    monkeypatch.setattr("egi_secrets_client.formats.input_files.select", SimpleNamespace(select=write_the_rest))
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


def test_yaml_has_the_booleans_and_null_of_version_1_2(read):
    assert read("f.yaml", "k: [True, TRUE, False, FALSE, Null, NULL, ~, 'False', tRUE, yes, Off]") == {
        "k": [True, True, False, False, None, None, None, "False", "tRUE", "yes", "Off"]
    }


def test_the_last_value_of_a_key_in_an_env_file_wins(read):
    assert read(".env", "DEBUG=true\nA=1\nDEBUG=false\n") == {"DEBUG": "false", "A": "1"}


@pytest.mark.parametrize(
    "value",
    ["C:\\data\\", r"c:\$Recycle.Bin", r"\\server\c$\(x)", r"^a\.b$", "host=db user=ada", "-Xmx1g -Da=b", "pa$$word"],
)
def test_unquoted_value_stays_as_it_is(read, value):
    assert read(".env", f"A={value}\nexport B=x # C=y\n") == {"A": value, "B": "x"}


def refusal(read, *arguments):
    with pytest.raises(ProblemError) as refused:
        read(*arguments)
    return str(refused.value)


def from_arguments(*arguments):
    return reading.read(arguments, binary=False)


@settings(deadline=None, database=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(data=st.binary(min_size=16, max_size=100), encode=st.sampled_from([base64.b64encode, base64.b32encode]))
def test_encoded_secret_never_becomes_a_key(read, data, encode):
    text = encode(data).decode()
    for message, place in [
        (refusal(read, "f", f"{text}\n"), "Nothing was stored"),
        (refusal(read, "f", f"A=1\n{text}\n"), "line 2"),
        (refusal(from_arguments, "key=ssh-rsa", text), "Argument 2"),
    ]:
        assert (place in message, text[:8] in message) == (True, False)


def test_url_safe_secret_does_not_become_a_key(read):
    for seed in range(50):
        assert "line 1" in refusal(read, "f", base64.urlsafe_b64encode(hashlib.shake_128(bytes([seed])).digest(32)))


@pytest.mark.parametrize(("encode", "width"), [(base64.b64encode, 64), (base64.b64encode, 76), (base64.b32encode, 76)])
def test_wrapped_value_is_not_cut(read, encode, width):
    for size in range(58 if width == 76 else 49, 130):
        lines = textwrap.wrap(encode(hashlib.shake_128(bytes([size])).digest(size)).decode(), width)
        assert "line 2" in refusal(read, ".env", "KEY=" + "\n".join(lines))
        assert "Argument 2" in refusal(from_arguments, f"KEY={lines[0]}", *lines[1:])


def test_empty_values_of_ordinary_keys_are_accepted(read):
    keys = [
        "URL",
        "PGPASSWORD",
        "AWS_SECRET_ACCESS_KEY",
        "ConnectionStrings__DefaultConnection",
        "spring.datasource.password",
        "Azure__AdB2C__OAuth2ClientId",
    ]
    text = f"HEX={'0f' * 32}\n" + "".join(f"{key}=\n" for key in keys) + "averylongnamewithoutanyseparator=''\nSIGN='='"
    others = {"HEX": "0f" * 32, "averylongnamewithoutanyseparator": "", "SIGN": "="}
    assert read(".env.example", text) == dict.fromkeys(keys, "") | others


def test_json_that_is_large_only_through_its_spaces_and_escapes_is_accepted(read):
    secret = {"text": "é" * 400_000, "list": [[[0] * 50_000]]}
    assert read("f.json", json.dumps(secret, indent=8)) == secret


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("app.properties", "url=jdbc\\:pg\\://h\n"),
        ("app.properties", "a=1\nname=Ren\\u00e9\n"),
        ("app.properties", "url: jdbc\\:pg\n"),
        ("app.properties", "password=a #b\n"),
        ("app.properties", "password='a'\n"),
        ("piped", "url=jdbc\\:pg\\://h\n"),
        ("credentials", "[default]\naws_access_key_id = horse\n"),
        ("my.cnf", "; note\n\n[client]\npassword=horse\n"),
    ],
)
def test_a_file_of_another_format_is_to_be_stored_as_one_value(read, name, text):
    assert "KEY=@FILE" in refusal(read, name, text)


def test_properties_that_mean_the_same_as_an_env_file_are_stored(read):
    assert read("app.properties", "# C:\\ isn't used\ndb.url=jdbc:pg://h\n") == {"db.url": "jdbc:pg://h"}
