"""Returns whether credentials for the cluster are available."""

from collections.abc import Mapping, Sequence

from ansible.plugins.lookup import LookupBase

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import login_options, terminal

DOCUMENTATION = """
name: has_login
author: EGI Cloud secret management
version_added: 1.0.0
short_description: Check whether a token is set for operations on the cluster
description:
  - Returns true if C(VAULT_TOKEN) or C(OIDC_ACCESS_TOKEN) is set. The lookup does not test whether the token is valid.
  - Otherwise, if C(OIDC_AGENT_ACCOUNT) is set, returns whether oidc-agent gives a token. If the agent fails, or if the
    latest login of this run with its token has failed, the lookup shows a warning and returns false.
"""

EXAMPLES = """
- name: Read which sites are in maintenance
  egi.secrets.site_hold:
    state: read
  when: lookup('egi.secrets.has_login')
"""

RETURN = """
_raw: {description: Whether a token is available., type: list, elements: bool}
"""


class LookupModule(LookupBase):
    """The lookup `egi.secrets.has_login`."""

    def run(self, terms: Sequence[str], variables: Mapping[str, object] | None = None, **kwargs: object) -> list[bool]:
        """Return a one-element list that says whether credentials are available."""
        del terms, variables, kwargs
        login = login_options.from_environment()
        given, agent = bool(login.token or login.jwt), login.agent
        if given or not agent:
            return [given]
        problem = agent.refusal if agent.token() else agent.failure
        if problem:
            terminal.warn(f"Steps that need a login are skipped. {problem}")
        return [not problem]
