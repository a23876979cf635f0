"""How many connections and requests the commands need, and what they do at the rate limit."""

import pytest
from egi_secrets_client.base import transport

from testkit.local.fedcloud.traffic import one_request_in, variables_for_port
from testkit.stand_ins import broken_network as network

PING = "/v1/sys/step-down"


@pytest.fixture
def user(quick_user):
    quick_user.store("db", {"k": "v"})
    return quick_user


@pytest.fixture
def no_failover(monkeypatch):
    """On a busy machine, a slow response must not start a failover."""
    monkeypatch.setattr(transport, "HEAD_START", 60)


@pytest.fixture
def relay(user, authority):
    with network.relay(user.service.server.cluster.servers[0], authority) as relay:
        user.variables |= variables_for_port(relay.server_port) | {"SSL_CERT_FILE": str(authority.ca_file)}
        yield relay


@pytest.mark.parametrize(
    "command_line", ["get db", "patch db a=b", "copy db new", "usage", "locker create", "secrets-for-vm db"]
)
def test_a_command_opens_one_connection(user, no_failover, command_line):
    with network.link(user.service.server.cluster.servers[0].port) as link:
        user.runs(*command_line.split(), **variables_for_port(link.port))
    assert link.connections == 1


def test_undo_and_its_copies_need_no_second_connection(user, no_failover):
    token = user.variables["OIDC_ACCESS_TOKEN"]
    commands = ["put db k=1", "patch db k=2", "delete db", "undo --list db", "undo db"]
    with network.link(user.service.server.cluster.servers[0].port) as link:
        user.caches_login(service=f"https://localhost:{link.port}")
        for command in commands:
            user.runs(*command.split(), **variables_for_port(link.port), OIDC_ACCESS_TOKEN=token, FEDCLOUD_UNDO="required")
    assert link.connections == len(commands)


def test_the_ping_is_skipped_only_for_plain_reads_with_an_unlimited_token(user, relay, no_failover):
    locker = user.locker()
    limited = user.service.server.client().write("auth/token/create", {"num_uses": 9, "display_name": "x"})["auth"]

    def requests(command_line, **variables):
        relay.seen.clear()
        user.tries(*command_line.split(), **variables)
        return " ".join("ping" if path == PING else path.rpartition("/")[2] for path in relay.seen)

    assert requests("get db") == "ping login db ping revoke-self"
    assert requests("put db k=v") == "ping login db ping db ping revoke-self"
    assert requests("secrets-for-vm db") == "ping login db ping db ping revoke-self"
    assert requests("get db", **locker) == "ping db"
    assert requests("get db", FEDCLOUD_VAULT_TOKEN=limited["client_token"]) == "ping lookup-self ping db"


@pytest.mark.parametrize(
    ("lifetime", "expected"),
    [
        (60, "ping auth secrets auth ping cubbyhole secrets auth"),
        (0, "ping auth secrets auth ping cubbyhole ping secrets ping auth"),
    ],
)
def test_only_a_write_that_has_just_succeeded_replaces_a_ping(user, no_failover, monkeypatch, lifetime, expected):
    variables = variables_for_port(user.service.server.cluster.servers[0].port)
    variables["OIDC_ACCESS_TOKEN"] = user.variables["OIDC_ACCESS_TOKEN"]
    user.caches_login()
    user.runs("put", "db", "k=1")  # creates the undo locker
    start, sent = transport.Connection.start, []

    def record(connection, request):
        sent.append("ping" if request is transport.PING else request.path.partition("/")[0])
        return start(connection, request)

    monkeypatch.setattr(transport.Connection, "start", record)
    monkeypatch.setattr(transport, "PROOF_LIFETIME", lifetime)
    user.runs("put", "db", "k=2", FEDCLOUD_UNDO="required", **variables)
    assert " ".join(sent) == expected


@pytest.mark.parametrize("fault", ["lost", "redirect", "hangs"])
def test_a_plain_read_is_sent_again_if_its_node_fails(user, relay, fault):
    relay.fault_on, relay.fault = "/db", fault
    assert (user.runs("get", "db", "k"), sum(path.endswith("/db") for path in relay.seen)) == ("v", 2)


def test_command_succeeds_silently_if_revoking_its_token_fails(user, relay):
    relay.fault_on, relay.fault = "revoke-self", "unsent"
    result = user.tries("get", "db", "k")
    assert (result.code, result.out, result.stderr, relay.fault_on) == (0, b"v", "", "")


@pytest.mark.parametrize("fault", ["unsent", "lost"])
def test_an_undo_copy_survives_a_dropped_connection(user, relay, fault):
    user.caches_login()
    relay.fault_on, relay.fault = "POST /v1/cubbyhole/", fault
    assert (user.tries("put", "db", "k=new").stderr, relay.fault_on) == ("", "")
    user.runs("undo", "db")
    assert user.stored("db") == {"k": "v"}


def test_a_write_whose_response_is_lost_can_be_undone(user, relay):
    user.caches_login()
    relay.fault_on, relay.fault = "POST /v1/secrets/", "lost"
    assert ("may have been carried out" in user.tries("put", "db", "k=new").stderr, user.stored("db")) == (
        True,
        {"k": "new"},
    )
    user.runs("undo", "db")
    assert user.stored("db") == {"k": "v"}


def test_rate_limited_request_is_retried_and_consumes_no_extra_token_use(user, relay):
    locker, commands = user.locker("--num-uses", "100"), 0
    with one_request_in(user, "1s", "requests-lockers"):
        while relay.seen.count("/v1/cubbyhole/job") == commands:
            user.runs("put", "job", "k=v", **locker)
            commands += 1
    assert user.look_up(locker["FEDCLOUD_LOCKER_TOKEN"])["num_uses"] == 100 - commands


@pytest.fixture
def retry_after(user):
    """Make the server send the header Retry-After, which it does not by default."""
    root = user.service.server.client()
    before = root.read("sys/quotas/config")
    root.write("sys/quotas/config", before | {"enable_rate_limit_response_headers": True})
    yield
    root.write("sys/quotas/config", before)


@pytest.mark.usefixtures("retry_after")
@pytest.mark.parametrize(("blocked", "code", "expected"), [("4s", 0, "Waiting for"), ("1h", 1, "The limit ends in 3")])
def test_a_blocked_address_waits_as_long_as_the_service_says_up_to_a_limit(user, monkeypatch, blocked, code, expected):
    monkeypatch.setattr(transport, "RATE_LIMIT_PAUSES", ())
    locker = user.locker("--num-uses", "0")
    with one_request_in(user, "3s", "requests-lockers", blocked):
        result = next(each for each in (user.tries("put", "job", "k=v", **locker) for _ in range(5)) if each.stderr)
    assert (result.code, expected in result.stderr) == (code, True), result.stderr


def test_rate_limit_retries_end_with_a_message_that_does_not_blame_the_credentials(user, monkeypatch):
    monkeypatch.setattr(transport, "RATE_LIMIT_PAUSES", (0, 0))
    with one_request_in(user, "1h", "logins-approle"):
        wrong, limited = (
            user.tries("secrets-for-vm", "db", VAULT_ROLE_ID="a", VAULT_SECRET_ID="b").stderr for _ in range(2)
        )
    assert ("new secret ID" in wrong, "new secret ID" in limited, "Too many requests" in limited) == (True, False, True)


def test_server_error_does_not_leak_a_secret_value_given_as_the_path(user, monkeypatch):
    monkeypatch.setattr(transport, "RATE_LIMIT_PAUSES", ())
    locker = user.locker()
    with one_request_in(user, "1h", "requests-lockers"):
        _, limited = (user.tries("get", "db/password=horse", **locker).stderr for _ in range(2))
    assert ("HTTP 429" in limited, "horse" in limited) == (True, False), limited


@pytest.mark.long
def test_sixty_commands_at_once_are_all_served(user):
    started = [user.start("get", "db", "k") for _ in range(60)]
    assert {process.communicate(timeout=300) for process in started} == {(b"v", b"")}
