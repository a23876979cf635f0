"""Logs in to a node as an operator, for one task or as long as the node is active."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress

from ...module_utils.errors import ReconcileError, RefusedError, SecretsError, UnreachableError
from .api import Api
from .login import Credentials, access_token, logged_in, temporary_approle
from .nodes import NodeState
from .operator_login import Login
from .server import Server
from .transport import Secret

_CONCURRENCY = 4  # parallel requests
_BULK_CONCURRENCY = 16  # parallel requests for operations on all tokens or all secrets of a folder


@contextmanager
def as_operator(login: Login, api: Api) -> Iterator[Server]:
    """Log in at a node as an operator, and log out afterwards.

    Args:
        login: the operator's credentials and role.
        api: API of the node.

    Yields:
        The API of the node, with the operator's token.

    Raises:
        ReconcileError: no login was found, or it was refused.
    """
    credentials = Credentials(Secret(login.token), access_token(login), login.role)
    with Server(api.node, api.ca_file, api.timeout, _CONCURRENCY) as server, logged_in(server, credentials):
        yield server


@contextmanager
def with_temporary_policy(login: Login, api: Api, name: str, policy: str) -> Iterator[Server]:
    """Log in with temporary permissions that operators normally lack, and remove them afterwards.

    Args:
        login: that of a configurator.
        api: API of the active node.
        name: name of the temporary AppRole and its policy. They remain if the run is killed.
        policy: text of the policy.
    """
    rules = f'{policy}\npath "auth/token/revoke-self" {{ capabilities = ["update"] }}\n'
    with as_operator(login, api) as operator, temporary_approle(operator, name, rules) as approle:
        token = Secret(operator.write("auth/approle/login", approle)["auth"]["client_token"])
        with Server(api.node, api.ca_file, api.timeout, _BULK_CONCURRENCY) as server:
            server.act_with(token)
            try:
                yield server
            finally:
                with suppress(SecretsError):  # the token is harmless once its policy is deleted
                    server.write("auth/token/revoke-self", {})


class ActiveNode:
    """The active node, with an operator's login that lasts as long as the node is active.

    Attributes:
        name: Raft node id; empty if there is none.
        refusal: why the last login failed. A node that has just become active can refuse logins briefly.
        read_error: why the last failed request of `read` failed; empty if none has.
    """

    def __init__(self, login: Login) -> None:
        self.name = ""
        self.refusal: ReconcileError | None = None
        self.read_error = ""
        self._login = login
        self._stack = ExitStack()
        self._server: Server | None = None

    def __enter__(self) -> ActiveNode:
        return self

    def __exit__(self, *_: object) -> None:
        self._log_out()

    @property
    def login_expired(self) -> bool:
        """Whether the operator's access token has expired, or oidc-agent gives no new one, so that waiting cannot help."""
        agent = self._login.agent
        return "token is expired" in str(self.refusal) or bool(self.refusal and agent and agent.failure)

    def read[Result](
        self, apis: list[Api], states: Sequence[NodeState], reader: Callable[[Server], Result]
    ) -> Result | None:
        """Call `reader` on the active node, and return its result. Return None if no node is active or the read fails.

        Args:
            apis: APIs of all members.
            states: their current states.
            reader: gets the API of the active node, logged in as an operator.
        """
        active = [each.name for each in states if each.role == "active"]
        if len(active) != 1:
            return None
        if active[0] != self.name:
            self._log_out()
            api = next(api for api in apis if api.node.name == active[0])
            try:
                self._server = self._stack.enter_context(as_operator(self._login, api))
            except ReconcileError as error:
                self.refusal = error
                return None
            except UnreachableError:
                return None
            self.refusal = None
            self.name = active[0]
        try:
            return reader(self._server) if self._server else None
        except (RefusedError, UnreachableError) as error:  # the node may have stepped down, so log in again next time
            self.read_error = str(error)
            self._log_out()
        except KeyError, TypeError, ValueError:
            pass
        return None

    def _log_out(self) -> None:
        self.name = ""
        self._server = None
        with suppress(SecretsError):  # if the node does not respond, the token expires by itself
            self._stack.close()
        self._stack = ExitStack()
