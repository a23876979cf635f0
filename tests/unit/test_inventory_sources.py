"""The directory of the inventory among several sources, and the files that Ansible reads from them."""

from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.inventory_sources import directories, files


def create(folder, *names):
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text("plugin: egi.secrets.defaults" if name.endswith("defaults.yml") else "")
    return [folder / name for name in names]


@pytest.mark.parametrize("others", [["inventory/group_vars/all.yml"], ["inventory/defaults.yml", "own/group_vars/all.yml"]])
def test_the_inventory_comes_before_a_file_that_only_mentions_a_member(tmp_path, others):
    ssh, *_ = create(tmp_path, "own/ssh.yml", "inventory/hosts.yml", *others)
    assert directories([ssh, ssh, tmp_path / "inventory"]) == [tmp_path / "inventory", tmp_path / "own"]


def test_a_second_source_with_variables_does_not_replace_the_first(tmp_path):
    hosts, *_ = create(tmp_path, "inventory/hosts.yml", "inventory/group_vars/all.yml", "more/group_vars/all.yml")
    assert directories([hosts, tmp_path / "more", tmp_path / "inventory"]) == [tmp_path / "inventory"]


@pytest.mark.parametrize("ssh_first", [False, True])
def test_a_link_to_the_hosts_file_is_followed(tmp_path, ssh_first):
    hosts, _, ssh = create(tmp_path, "clone/hosts.yml", "own/defaults.yml", "ssh.yml")
    (link := tmp_path / "own/hosts.yml").symlink_to(hosts)
    assert directories([ssh if ssh_first else link, link.parent])[:2] == [link.parent, hosts.parent]


def test_a_list_of_hosts_has_no_directory_and_no_files():
    assert (directories([Path("a,b")]), files([Path("a,b")], {"vault": ["a", "b"]}, DataLoader())) == ([], set())


def test_only_the_files_that_ansible_reads_are_listed(tmp_path):
    folder = tmp_path / "inventory"
    read = create(folder, "hosts.yml", "more/dns.yml", "group_vars/vault/main_BACKUP_1234.yml", "host_vars/a.yml")
    create(folder, "README.md", "hosts.yml.orig", ".state/bundle.json", "host_vars/b.yml", "group_vars/all_BACKUP_1234.yml")
    create(folder, "group_vars/vault/main.yml.orig", "group_vars/vault/main.yml~", "group_vars/vault/.main.yml.swp")
    (link := folder / "group_vars/all.yml").symlink_to(create(tmp_path, "shared.yml")[0])

    assert files([folder], {"all": ["a"], "vault": ["a"]}, DataLoader()) == {*read, link}
