"""Test each cell of the access matrix on the service: persona, path and capability."""

from collections.abc import Iterator

import pytest

from testkit.access_matrix import Row, read_matrix
from testkit.lab.checkin import SERVICE_SUBJECT
from testkit.lab.hosts import Lab
from testkit.lab.personas import NODE, Personas, Request
from testkit.paths import ROOT

MATRIX = read_matrix(ROOT / "files/access-matrix.yml")
DENIED = (403, 405)  # forbidden for this token; not supported for any token
METHODS = {"c": "PUT", "r": "GET", "u": "PUT", "d": "DELETE", "l": "LIST"}
SEEDER = "matrix-seeder"  # made for this test and removed after it


@pytest.fixture(scope="module")
def seeder(lab: Lab, personas: Personas) -> Iterator[str]:
    """A token that may write all keys. Only a configurator can create such a policy."""
    configurator = personas.token("configurator")
    everything = 'path "secrets/*" { capabilities = ["create", "update", "delete"] }\n' \
                 'path "operations/*" { capabilities = ["create", "update", "delete"] }\n'  # fmt: skip
    role = lab.api(NODE, "GET", "auth/jwt/role/operator", token=configurator).body["data"]
    wanted = {key: role[key] for key in ("role_type", "user_claim", "bound_claims_type", "bound_claims")}
    responses = [
        lab.api(NODE, "PUT", f"sys/policies/acl/{SEEDER}", {"policy": everything}, token=configurator),
        lab.api(NODE, "PUT", f"auth/jwt/role/{SEEDER}", wanted | {"token_policies": [SEEDER]}, token=configurator),
    ]
    assert [response.status for response in responses] == [204, 200] or all(
        200 <= response.status < 300 for response in responses
    ), responses
    yield personas.login("alice", SEEDER)
    configurator = personas.fresh("configurator")
    lab.api(NODE, "DELETE", f"auth/jwt/role/{SEEDER}", token=configurator)
    lab.api(NODE, "DELETE", f"sys/policies/acl/{SEEDER}", token=configurator)


@pytest.fixture(scope="module", autouse=True)
def stopped(lab: Lab, personas: Personas) -> Iterator[None]:
    """Give eve the policies of users over their quota. Use a separate group, from which the quota job won't remove her."""
    personas.token("locker-stopped")
    entity = lab.api(NODE, "GET", "auth/token/lookup-self", token=personas.token("stopped")).body["data"]["entity_id"]
    group, content = (
        "identity/group/name/matrix-stopped",
        {"policies": ["egi-secrets-stopped", "egi-secrets-paused-lockers"], "member_entity_ids": [entity]},
    )
    assert lab.api(NODE, "PUT", group, content, token=personas.token("configurator")).status == 200
    yield
    lab.api(NODE, "DELETE", group, token=personas.fresh("configurator"))


def test_the_access_matrix_lists_exactly_the_test_personas(personas: Personas) -> None:
    assert list(MATRIX.personas) == personas.names


@pytest.mark.parametrize("every", [False, pytest.param(True, marks=pytest.mark.long)])
def test_real_requests_match_the_access_matrix(lab: Lab, personas: Personas, seeder: str, every: bool) -> None:
    """Unless `every` is set, try only the cells that sys/capabilities cannot show. The next test checks the others."""
    subjects = personas.checkin.people | {"account": SERVICE_SUBJECT}
    rows = [row for row in MATRIX.rows if (every or row.refused_body or row.stopped) and not row.needs_wrapping_token]
    chains, cells = [], []
    for persona in MATRIX.personas:
        for row in rows:
            chain, tried = chain_of(row, persona, personas, subjects, seeder)
            chains.append(chain)
            cells.append((persona, row, tried))
    responses = personas.from_node(chains)
    personas.from_node([clearing(rows, persona, subjects, seeder) for persona in MATRIX.personas])
    wrong = []
    for (persona, row, tried), chain_responses in zip(cells, responses, strict=True):
        for capability, place in tried.items():
            response = chain_responses[place]
            assert response.status, f"{persona}, {row.what}: no answer {response.body.get('errors')}"
            if (response.status not in DENIED) != (capability in row.may(persona)):
                words = f"{response.status} {response.body.get('errors') or ''}"
                wrong.append(f"{persona}: {row.what} ({row.path}): {capability} was answered {words}")
    assert not wrong, "\n".join(wrong)


def test_reported_capabilities_match_the_access_matrix(lab: Lab, personas: Personas) -> None:
    subjects = personas.checkin.people | {"account": SERVICE_SUBJECT}
    words = {"create": "c", "read": "r", "update": "u", "delete": "d", "list": "l"}
    configurator, wrong = personas.token("configurator"), []
    for persona in MATRIX.personas:
        if persona == "anonymous":
            continue  # sys/capabilities needs a token to examine
        token = personas.fresh(persona) if persona == "locker-once" else personas.token(persona)
        rows = [row for row in MATRIX.rows if not row.refused_body]
        places = [place for row in rows for place in (row.place(subjects), row.list_place(subjects))]
        response = lab.api(NODE, "POST", "sys/capabilities", {"token": token, "paths": places}, token=configurator)
        assert response.status == 200, response
        for row in rows:
            here, listed = (response.body["data"][place] for place in (row.place(subjects), row.list_place(subjects)))
            has = {words[one] for one in here if one in words and one != "list"} | ({"l"} if "list" in listed else set())
            if has & set(row.tries) != set(row.reported(persona)):
                wrong.append(f"{persona}: {row.what} ({row.path}): the server says {here}, and of the list {listed}")
    assert not wrong, "\n".join(wrong)


def clearing(rows: list[Row], persona: str, subjects: dict[str, str], seeder: str) -> list[Request]:
    """Return the requests that delete the test keys of a persona."""
    return [
        ("DELETE", row.key(subjects, f"matrix-{persona}-{capability}").replace("/data/", "/metadata/", 1), None, seeder)
        for row in rows
        if row.kind == "kv" and not row.path.startswith("cubbyhole/")
        for capability in "crud"
    ]


def chain_of(
    row: Row, persona: str, personas: Personas, subjects: dict[str, str], seeder: str
) -> tuple[list[Request], dict[str, int]]:
    """Return the requests that test a matrix row as one persona, and the index of the request for each capability."""
    chain: list[Request] = []
    tried: dict[str, int] = {}

    def token() -> str:
        # Some rows need a new token: a single-use locker allows one request, and a token may revoke itself.
        # A user who is over the quota cannot create a new locker.
        single = persona == "locker-once" or (row.path == "auth/token/revoke-self" and persona != "locker-stopped")
        return personas.fresh(persona) if single else personas.token(persona)

    for capability in row.tries:
        if capability in row.untried and capability in row.may(persona):
            continue
        if row.kind == "kv":
            key, body = row.key(subjects, f"matrix-{persona}-{capability}"), row.content
            if capability in "rud" and not row.path.startswith("cubbyhole/"):
                chain.append(("PUT", key, body, seeder))
            place = row.list_place(subjects) if capability == "l" else key
        else:
            place, body = row.place(subjects), row.body
        tried[capability] = len(chain)
        chain.append((METHODS[capability], place, body if capability in "cu" else None, token()))
    return chain, tried
