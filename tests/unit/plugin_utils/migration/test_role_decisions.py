"""What the role migration concludes from the files on the hosts."""

import base64
import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import decisions


def file(text):
    return {"content": base64.b64encode(text.encode("latin-1")).decode()}


@pytest.mark.parametrize(
    ("states", "counts"), [(["copy", "copy"], 0), (["copy", "serving"], 1), (["serving", "returning", "copy"], 1)]
)
def test_the_state_that_protects_most_data_counts(states, counts):
    records = [{"state": state, "moved": number} for number, state in enumerate(states)]

    assert decisions.record({str(each["moved"]): file(json.dumps(each)) for each in records}) == records[counts]


@pytest.mark.parametrize("read", [{"msg": "File not found"}, {"unreachable": True}, {"skipped": True}, {"content": ""}])
def test_a_host_without_the_file_does_not_hide_the_state(read):
    assert decisions.record({"a": read, "b": file('{"state": "serving"}')}) == {"state": "serving"}
    assert decisions.record({"a": read}) == {"state": "none"}


def test_a_result_that_no_task_has_collected_is_an_error():
    with pytest.raises(MigrationError, match="on b"):
        decisions.record({"a": file('{"state": "copy"}'), "b": None})


def test_only_a_script_with_a_current_secret_is_found():
    reads = [{"item": path} | file(text) for path, text in {"current": "# é\ncurl -u s.1 ", "former": "curl -u sx1"}.items()]

    assert decisions.scripts_with_secrets(reads, {"a": "s.1\n", "b": "", "c": None}) == ["current"]
    assert decisions.scripts_with_secrets(reads, {"b": ""}) == []
