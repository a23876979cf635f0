"""Reads certificates or a private key from PEM files on the controller."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import is_dir, is_file
from ansible_collections.egi.secrets.plugins.module_utils.errors import PemError
from ansible_collections.egi.secrets.plugins.module_utils.node import pem

DOCUMENTATION = """
name: pem
author: EGI Cloud secret management
version_added: 1.0.0
short_description: Read certificates or a private key from PEM files
description:
  - Accepts every variant of PEM, and returns a normalised form without any text around the certificates.
  - Fails if the file contains no certificate or key, or a damaged one. The error message names the variable that holds the
    path.
options:
  _terms: {description: Paths on the controller. A private key may be encrypted with ansible-vault., required: true}
  variable: {description: "Variable with the path, for messages.", type: str, required: true}
  key: {description: Read a private key instead of certificates., type: bool, default: false}
"""

EXAMPLES = """
- name: Write the CAs
  ansible.builtin.copy:
    content: "{{ lookup('pem', vault_cluster_ca_file, variable='vault_cluster_ca_file') }}"
    dest: /etc/ca.crt
    mode: "0644"
"""

RETURN = """
_raw: {description: PEM of each file., type: list, elements: str}
"""


class LookupModule(LookupBase):
    """The lookup `egi.secrets.pem`."""

    def run(self, terms: Sequence[str], variables: Mapping[str, object] | None = None, **kwargs: object) -> list[str]:
        """Return the PEM of each file.

        Args:
            terms: paths.
            variables: variables of the host.
            kwargs: options of the lookup.
        """
        self.set_options(var_options=variables, direct=kwargs)
        read = pem.private_key if self.get_option("key") else pem.certificates
        found = []
        for path in terms:
            if "-----BEGIN" in str(path):  # the other messages show the path
                raise AnsibleError(f"{self.get_option('variable')} must be the path of a file, not its content.")
            named = f"{self.get_option('variable')} ({path})"
            file = self.find_file_in_search_path(variables, "files", path, ignore_missing=True)
            if not file:
                raise AnsibleError(f"{named} {self._not_found_message(Path(path), variables or {})}")
            try:
                # latin-1 keeps all bytes, because the file can have any encoding. The loader decrypts ansible-vault.
                text = self._loader.get_text_file_contents(file, encoding="latin-1")  # type: ignore[union-attr]
                content = text.encode("latin-1")
                found.append(read(content))
            except PemError as error:
                raise AnsibleError(f"{named} {error}") from None
            except AnsibleError as error:
                advice = "Correct the variable, or give the password of ansible-vault."
                raise AnsibleError(f"{named} cannot be read: {error}. {advice}") from None
        return found

    def _not_found_message(self, path: Path, variables: Mapping[str, Any]) -> str:
        """Explain why a file was not found, and suggest a path.

        Ansible resolves relative paths against the role and the playbook.
        """
        if path.expanduser().is_absolute():
            return "does not exist. Copy the file there, or correct the variable."
        problem = (
            f"is a relative path, and Ansible has not found it beside the playbook, in {variables.get('playbook_dir')}."
        )
        sources = map(Path, variables.get("ansible_inventory_sources") or ())
        inventories = [each if is_dir(each) else each.parent for each in sources]
        folders = [each for inventory in inventories for each in (inventory.parent, inventory, inventory / "group_vars")]
        for folder in (*folders, Path.cwd()):
            if is_file(file := folder / path):
                base = self._templar.template(variables.get("vault_files_dir"))  # type: ignore[union-attr]
                path_hint = (
                    f"{{{{ vault_files_dir }}}}/{file.relative_to(base)}" if base and file.is_relative_to(base) else file
                )
                return f'{problem} For the file {file}, write "{path_hint}".'
        return f"{problem} Write the whole path."
