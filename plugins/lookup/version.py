"""Returns the version of this collection."""

from collections.abc import Mapping, Sequence

from ansible.plugins.lookup import LookupBase

from ansible_collections.egi.secrets.plugins.module_utils.node.version import VERSION

DOCUMENTATION = """
name: version
author: EGI Cloud secret management
version_added: 1.1.0
short_description: Return the version of this collection
description: [It works in a clone and in an installed collection.]
"""

EXAMPLES = """
- name: Print the version
  ansible.builtin.debug:
    msg: "{{ lookup('egi.secrets.version') }}"
"""

RETURN = """
_raw: {description: The version., type: list, elements: str}
"""


class LookupModule(LookupBase):
    """The lookup `egi.secrets.version`."""

    def run(self, terms: Sequence[str], variables: Mapping[str, object] | None = None, **kwargs: object) -> list[str]:
        """Return a one-element list with the version."""
        del terms, variables, kwargs
        return [VERSION]
