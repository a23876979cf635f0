"""We accept the policies that the server accepts, and read the same capabilities from them."""

import json

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import policies
from testkit.local.reconcile.declarations import running

READ = 'capabilities = ["read"]'
PATHS = ("a", "b", "c")
HIDDEN = (
    f'path "a" {{ {READ}\n comment = <<EOT\nsee TICKET-EOT\n/*\nEOT\n}}\npath "b" {{ {READ} }}\npath "c" {{ {READ}\n# */\n}}'
)


@pytest.fixture(scope="module")
def root(tmp_path_factory, authority):
    with running(tmp_path_factory.mktemp("syntax"), authority) as service:
        yield service.root


@pytest.fixture(scope="module")
def token(root):
    return root.write("auth/token/create", {"policies": ["own"]})["auth"]["client_token"]


def errors(text):
    return policies.problems("own", text) + policies.refusals("own", text)


def read_by_us(text):
    found = {(path.partition(" (")[0], capability) for path, capability in policies.capabilities("own", text)}
    return {each for each in found if each[0] in PATHS}


def read_by_the_server(root, token, text):
    root.write("sys/policies/acl/own", {"policy": text})
    granted = root.write("sys/capabilities", {"token": token, "paths": PATHS})["data"]
    return {(path, capability) for path in PATHS for capability in granted[path] if capability != "deny"}


@pytest.mark.parametrize(
    "text",
    [
        f'path "a"\n{{\n  {READ}\n}}',
        f'path "a" {{\n  {READ},\n  comment = "text",\n}}',
        'path "a" { "capabilities" = [\n  "read", # why\n  "list",\n] }',
        f'path "a" {{\n  {READ}\n  allowed_parameters {{\n    "*" = []\n    b = ["c", 1, true]\n  }}\n}}',
        f'path "a" {{\n  {READ}\n  denied_parameters = {{ policies = [[], ""] }}\n}}',
        f'/* why */ path a {{ {READ} // why <<END\n  comment = "<<END"\n}}',
        f'path "a" {{ {READ}\n  min_wrapping_ttl = 5\n  max_wrapping_ttl = "1h30m"\n  pagination_limit = 10 }}',
        f'path "a" {{ {READ}\n  expiration = "2999-01-31T00:00:00Z"\n  required_parameters = ["b"] }}',
        f'path "a" {{ capabilities = ["update"] }}\npath "b" {{ {READ} }}\npath "a" {{ {READ} }}',
        'path "\\u0061" { comment = "b\\\\"\n  capabilities = ["read"] # "\n}',
        f'path "a" {{ {READ}\n  denied_parameters = {{ true_name = [] }} }}',
        '{"path": {"a": {"capabilities": ["read"]}, "b": {"capabilities": ["update"]}}}',
        '{"path": [{"a": {"capabilities": ["read"]}}, {"a": {"capabilities": ["list"]}}]}',
        '{"path": {"a": {"capabilities": ["update"]}, "a": {"capabilities": ["read"]}}}',
    ],
)
def test_a_policy_is_read_as_the_server_reads_it(root, token, text):
    assert errors(text) == []
    assert read_by_us(text) == read_by_the_server(root, token, text)


@pytest.mark.parametrize(
    "text",
    [
        'path "a" { capabilities: ["read"] }',
        'path "a" { capabilities = [read] }',
        'path "a" { capabilities = ["read" "list"] }',
        'path "a" { capabilities = "read" }',
        f'path "a" {{ {READ}',
        f'path {{ "a" {{ {READ} }} }}',
        f'path "a" "b" {{ {READ} }} }}',
        'path = "a"',
        '{"path": "a"}',
        '{"path": {"a": {"capabilities": [read]}}}',
        f'path "a" {{ {READ}\n  pagination_limit = 1/0 }}',
    ],
)
def test_a_policy_that_the_server_refuses_is_refused_with_the_form_to_use(root, text):
    with pytest.raises(RefusedError):
        root.write("sys/policies/acl/own", {"policy": text})

    (problem,) = policies.problems("own", text)

    assert "Write each rule in the form" in problem


@pytest.mark.parametrize(
    ("name", "text", "message"),
    [
        ("own", f"path {{ {READ} }}", "a rule without a path"),
        ("own", f'path "a" {{ capabilities = ["update"], {READ} }}', "capabilities twice"),
        ("default", '{"path": {"a": {"capabilities": ["read"]}}}', "Write it in HCL"),
    ],
)
def test_a_misleading_policy_is_refused(name, text, message):
    assert message in policies.problems(name, text)[0]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (f'path "a/+*" {{ {READ} }}', "refuses +*"),
        (f'path "a/{{{{identity.entity.id" {{ {READ} }}', "each {{ needs one }}"),
        (f'path "a/}}}}" {{ {READ} }}', "each {{ needs one }}"),
        (f'path "a" {{ {READ}, max_wrapping_ttl = "soon" }}', "max_wrapping_ttl is not valid"),
        (f'path "a" {{ {READ}, min_wrapping_ttl = "1w" }}', "min_wrapping_ttl is not valid"),
        (f'path "a" {{ {READ}, min_wrapping_ttl = "1h", max_wrapping_ttl = 60 }}', "is longer than"),
        (f'path "a" {{ {READ}, allowed_parameters = {{"a" = "b"}} }}', "allowed_parameters is not valid"),
        (f'path "a" {{ {READ}, denied_parameters = ["a"] }}', "denied_parameters is not valid"),
        (f'path "a" {{ {READ}, required_parameters = "a" }}', "required_parameters is not valid"),
        (f'path "a" {{ {READ}, expiration = "2030-13-01T00:00:00Z" }}', "expiration is not valid"),
        (f'path "a" {{ {READ}, pagination_limit = "all" }}', "pagination_limit is not valid"),
        (f'path "a" {{ {READ}, response_keys_filter_path = "{{{{ .key }}}}" }}', "unknown field"),
        (f'path "a" {{ {READ}, list_scan_response_keys_filter_path = "{{{{ .key }}}}" }}', "needs the capability list"),
        ('path "a" { capabilities = ["list"], list_scan_response_keys_filter_path = "b" }', "is not valid"),
        (f'path "a\\/b" {{ {READ} }}', "has an escape at line 1"),
        (f'path "a" {{ {READ} }}\n# \0', "at line 2"),
        pytest.param(f'path "a" {{ {READ} }}\n' * 40_000, "the limit is 500,000", id="large"),
    ],
)
def test_a_value_that_the_server_refuses_is_refused(root, text, message):
    if "limit is" not in message:  # that depends on the server's max_request_size
        with pytest.raises(RefusedError):
            root.write("sys/policies/acl/own", {"policy": text})

    (problem,) = errors(text)

    assert message in problem


@pytest.mark.parametrize("text", ['{"path": ' + "[" * 100_000, 'path "a" { capabilities = ' + "[" * 5000 + "]" * 5000 + "}"])
def test_a_deeply_nested_policy_is_refused(text):
    assert "more than 20 levels" in errors(text)[0]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (HIDDEN, "has a heredoc (<<) at line 2"),
        ('{"path": {"b": {"denied_parameters": {"capabilities": ["read"]}}}}', "has no capabilities"),
    ],
)
def test_a_policy_that_hides_a_rule_is_refused(root, token, text, message):
    assert ("b", "read") in read_by_the_server(root, token, text)
    assert message in errors(text)[0]


# What can begin or end a comment, a text, an escape or a heredoc.
ODD = [
    "#",
    "//",
    "/*",
    "*/",
    "/",
    "*",
    '"',
    "'",
    "\\",
    "\\\\",
    '\\"',
    "\\n",
    "\\/",
    "\\u0022",
    "$",
    "${",
    "{",
    "}",
    "\n",
    "\r",
]
ODD += ["\r\n", "\f", "\x85", "\u2028", " ", "é", "<<EOT\n", "<<-EOT\n", "\nEOT\n", "-EOT\n", f'path "c" {{ {READ} }}']
NOISE = st.lists(st.sampled_from(ODD), max_size=4).map("".join)
LABELS = st.sampled_from(['"a"', '"b"', "b", '"\\u0062"', '"c"'])
CAPABILITIES = st.lists(st.sampled_from(["read", "update", "sudo"]), min_size=1, max_size=2)


def noise_in(*forms):
    return st.builds(str.replace, st.sampled_from(forms), st.just("…"), NOISE)


GAPS = noise_in("", "\n", "# …\n", "// …\n", "/* … */", "/*…*/")
COMMENTS = noise_in("", 'comment = "…"', 'comment = "${…}"', "comment = <<EOT\n…\nEOT\n")
HCL_RULES = st.builds(
    "{}path {} {{ capabilities = {} {}\n{} }}".format, GAPS, LABELS, CAPABILITIES.map(json.dumps), COMMENTS, GAPS
)
JSON_RULES = st.builds(
    '"{}": {{"comment": "{}", "capabilities": {}}}'.format, st.sampled_from(PATHS), NOISE, CAPABILITIES.map(json.dumps)
)
POLICIES = st.one_of(
    st.lists(HCL_RULES, min_size=1, max_size=3).map("\n".join),
    st.lists(JSON_RULES, min_size=1, max_size=2).map(lambda rules: '{"path": {' + ", ".join(rules) + "}}"),
)


def test_we_refuse_a_generated_policy_or_read_the_same_rules_as_the_server(root, token):
    accepted = []

    @settings(max_examples=600)
    @given(POLICIES)
    @example(HIDDEN)
    def compare(text):
        if not errors(text):
            assert read_by_us(text) == read_by_the_server(root, token, text)
            accepted.append(text)

    compare()

    assert len(accepted) > 100
