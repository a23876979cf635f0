"""The warning about ignored variable files lists exactly the files that Ansible does not read."""

from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import unread_files

GROUPS = {"all": ["one.test"], "vault": ["one.test"]}


@pytest.mark.parametrize(
    "files",
    [
        ["group_vars/vault/", "group_vars/vault.yml"],
        ["group_vars/all/a.yml", "group_vars/all.yaml"],
        ["group_vars/all.yml", "group_vars/all.yaml", "group_vars/all.json"],
        ["host_vars/one.test/", "host_vars/one.test.yml"],
        ["group_vars/vaults.yml"],
        ["group_vars/vault/a.yml", "group_vars/vault/b.yml", "group_vars/all.yml", "host_vars/one.test"],
    ],
)
def test_each_variable_file_that_ansible_ignores_is_reported(tmp_path, files):
    for name in files:
        (tmp_path / name.rpartition("/")[0]).mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    places = [("group_vars", "all"), ("group_vars", "vault"), ("host_vars", "one.test")]
    read = {Path(each) for kind, name in places for each in DataLoader().find_vars_files(str(tmp_path / kind), name)}

    named = {path for path, _ in unread_files.variables([str(tmp_path)], GROUPS)}

    assert named == {path for path in tmp_path.rglob("*") if path.is_file()} - read


@pytest.mark.parametrize(
    ("text", "ours"),
    [("backup_copy_to: x", True), ("$ANSIBLE_VAULT;1.1;AES256\n6162", True), ("vault_db_password: x", False)],
)
def test_an_ignored_file_or_folder_matters_if_it_may_set_one_of_our_variables(tmp_path, text, ours):
    (file := tmp_path / "main.yml").write_text(text)

    assert [unread_files.may_set(path, {"backup_copy_to"}) for path in (file, tmp_path)] == [ours, ours]
