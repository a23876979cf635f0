"""We accept the policies that the server accepts, and read the same capabilities from them."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.reconcile import policies
from tests.integration.reconcile.declarations import running

READ = 'capabilities = ["read"]'


@pytest.fixture(scope="module")
def root(tmp_path_factory, authority):
    with running(tmp_path_factory.mktemp("syntax"), authority) as service:
        yield service.root


@pytest.mark.parametrize(
    "text",
    [
        f'path "a"\n{{\n  {READ}\n}}',
        f'path "a" {{\n  {READ},\n  comment = "text",\n}}',
        'path "a" { "capabilities" = [\n  "read", # why\n  "list",\n] }',
        f'path "a" {{\n  {READ}\n  allowed_parameters {{\n    "*" = []\n    b = ["c", 1, true]\n  }}\n}}',
        f'path "a" {{\n  {READ}\n  denied_parameters = {{ policies = [[], ""] }}\n}}',
        f"/* why */ path a {{ {READ} // why\n  comment = <<END\ntext\nEND\n}}",
        f'path "a" {{ capabilities = ["update"] }}\npath "b" {{ {READ} }}\npath "a" {{ {READ} }}',
        'path "\\u0061" { comment = "b\\\\"\n  capabilities = ["read"] # "\n}',
        f'path "a" {{ {READ}\n  denied_parameters = {{ true_name = [] }} }}',
        '{"path": {"a": {"capabilities": ["read"]}, "b": {"capabilities": ["update"]}}}',
        '{"path": [{"a": {"capabilities": ["read"]}}, {"a": {"capabilities": ["list"]}}]}',
        '{"path": {"a": {"capabilities": ["update"]}, "a": {"capabilities": ["read"]}}}',
    ],
)
def test_a_policy_is_read_as_the_server_reads_it(root, text):
    root.write("sys/policies/acl/own", {"policy": text})
    token = root.write("auth/token/create", {"policies": ["own"]})["auth"]["client_token"]
    granted = root.write("sys/capabilities", {"token": token, "paths": ["a"]})["data"]["a"]

    assert policies.problems("own", text) == []
    assert {each for path, each in policies.capabilities("own", text) if path.split()[0] == "a"} == set(granted)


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
