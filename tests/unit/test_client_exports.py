"""How `put --recursive` reads a document."""

import io
import json
import os
from contextlib import nullcontext
from pathlib import Path

import pytest
from egi_secrets_client.base.messages import ProblemError
from egi_secrets_client.base.values import as_json
from egi_secrets_client.formats import exports
from egi_secrets_client.store.encryption import decrypted

from testkit.awkward_texts import each_awkward_text, unprintable

DOCUMENT = '{"format": 1,\r\n"secrets": %s}'


@pytest.fixture
def read(tmp_path):
    def read(text, encoding="utf-8"):
        (tmp_path / "file").write_text(text, encoding)
        return exports.read(str(tmp_path / "file"))

    return read


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_encodings(read, encoding):
    assert read(DOCUMENT % '{"é": {"k": "é"}}', encoding) == {"é": {"k": "é"}}


@pytest.mark.parametrize("path", ["", ".", "..", "../a", "a/../../b", "/a", "a/", "a//b", "./a", "a\n", "\ud800"])
def test_path_that_is_not_plain_is_refused(read, path):
    with pytest.raises(ProblemError, match="must have the form app/db"):
        read(DOCUMENT % json.dumps({path: {"k": "v"}}))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", "is empty"),
        ('["horse"]', "must have the form"),
        ('{"db": {"k": "horse"}}', "must have the form"),
        ('{"format": 2, "other": []}', "newer format"),
        (DOCUMENT % "{}", "no secrets"),
        (DOCUMENT % '{"a": {"k": "horse"}', "Line 2"),
        (DOCUMENT % '{"a": null}', "at least one key"),
        (DOCUMENT % '{"a": {}}', "at least one key"),
        (DOCUMENT % '{"a": {"k": "horse"}, "a": {"k": 2}}', "'a' appears twice"),
        (DOCUMENT % r'{"a": {"k": "horse\ud800"}}', "not valid UTF-8"),
        (DOCUMENT % '{"a": {"k": 1e400}}', "beyond 1.8e308"),
    ],
)
def test_wrong_document_is_refused_without_showing_a_value(read, text, expected):
    with pytest.raises(ProblemError, match=expected) as error:
        read(text)
    assert "horse" not in str(error.value).partition("cannot be imported")[2]


@each_awkward_text
def test_paths_in_errors_are_escaped_and_shortened(read, text):
    with pytest.raises(ProblemError) as error:
        read(DOCUMENT % json.dumps({text: None}))
    message = str(error.value)
    assert (unprintable(message), "\n" in message, len(message) < 1000) == (set(), False, True)


def test_document_above_the_limit_is_refused(tmp_path):
    (tmp_path / "file").touch()
    os.truncate(tmp_path / "file", 900_000_000)
    with pytest.raises(ProblemError, match="limited to 500 MB"):
        exports.read(str(tmp_path / "file"))


def test_export_with_a_path_that_the_import_refuses_is_complete_and_warns(capsys):
    file, secrets = io.BytesIO(), {"a\U000e0fff": {"k": "v"}}
    exports.write(file, secrets)
    assert json.loads(file.getvalue())["secrets"] == secrets
    assert "cannot be imported until you rename" in capsys.readouterr().err


def test_version_that_another_tool_has_saved_as_a_float(read):
    assert read('{"format": 1.0, "secrets": {"a": {"k": "v"}}}') == {"a": {"k": "v"}}


def test_sample_of_format_1():
    secrets = exports.read(str(Path(__file__).parents[1] / "samples/9b729da3/export.json"))
    assert decrypted(secrets.pop("web/sealed"), "phrase", "") == {"k": "horse"}
    assert as_json(secrets) == r'{"db": {"more": [true, null], "password": "p\u00e9\r\n", "ratio": 1.10}}'


def test_document_with_too_many_secrets_is_refused_before_its_end_is_parsed(read):
    lines = "".join(f'"{number}": {{"k": "v"}},' for number in range(exports.MAX_OBJECTS + 3))
    with pytest.raises(ProblemError, match="250,000 secrets"):
        read(DOCUMENT % f"{{{lines} not JSON")


@pytest.mark.parametrize(("limit", "fits"), [(3, True), (2, False)])
def test_export_warns_exactly_if_the_import_would_refuse_its_objects(read, monkeypatch, capsys, limit, fits):
    monkeypatch.setattr(exports, "MAX_OBJECTS", limit)
    file = io.BytesIO()
    exports.write(file, {"a": {"k": [{}]}, "b": {"k": "v"}})
    assert ("cannot be imported" not in capsys.readouterr().err) == fits
    with nullcontext() if fits else pytest.raises(ProblemError, match="limited to"):
        read(file.getvalue().decode())
