#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Read the state of a node, on the node."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import state, version

DOCUMENTATION = r"""
---
module: node_state
version_added: 1.0.0
short_description: Read the state of a node of the secrets service
description:
  - Reads what the server runs, whether a restart or reload is pending and why, the server's state from its Unix socket, and
    the state of TLS files, audit files, filesystems, firewall and limits.
  - Changes nothing, and needs no token.
options:
  unit: {description: Name of the server's systemd unit., type: str, required: true}
  install_dir: {description: "Directory of the releases, with a subdirectory for each.", type: path, required: true}
  binary: {description: Name of the server's binary., type: str, required: true}
  version: {description: Version in the inventory., type: str, required: true}
  started_dir: {description: "Directory of the copies that the unit makes of O(started_files).", type: path, required: true}
  started_files: {description: Files that the server reads only when it starts., type: list, elements: path, required: true}
  socket: {description: Path of the server's Unix socket., type: path, required: true}
  name: {description: DNS name that the listeners' certificate must have., type: str, required: true}
  ports: {description: Ports of the TLS listeners., type: list, elements: int, required: true}
  listen_address: {description: Address that the listeners bind to., type: str, required: true}
  cluster_port: {description: Port for the other members., type: int, required: true}
  certificate: {description: Path of the certificate on the host., type: path, required: true}
  ca: {description: Path of the CA file on the host., type: path, required: true}
  audit_files: {description: Audit files to check., type: list, elements: path, required: true}
  filesystems: {description: Paths whose filesystems to check., type: list, elements: path, required: true}
  tls_files: {description: PEM files whose content and mode to check., type: list, elements: path, required: true}
  raft_log: {description: "The Raft log, C(raft/raft.db) in the server's data directory.", type: path, required: true}
  firewall_table: {description: Name of the nftables table for the cluster port., type: str}
  firewall_definition: {description: "Expected definition of that table. Empty: it is not compared.", type: str}
  recovery_record: {description: Path of the record that recover_quorum writes., type: path}
  previous_dir: {description: Directory in which a restart keeps the files for a rollback., type: path, version_added: 3.0.0}
  checksum: {description: "Whether to return C(binary), which takes most of the time.", type: bool, default: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Read the state of the node
  egi.secrets.node_state: "{{ __vault_server_state_options }}"
  register: node
"""

RETURN = r"""
state:
  description:
    - C(time) seconds since the epoch; C(unit); C(running); C(starts_at_boot); C(process) with pid, exe, exe_deleted,
      started; C(versions) with installed, current, running; C(binary) with sha256, uid, gid, mode;
      C(restart_pending) and C(reload_pending), lists of reasons; C(started_files_known), whether there are copies of the
      files that the server was started with; C(has_raft_data), whether the disk has data of a member; C(ports) with pid
      and command of the process that listens on each port; C(server) with health, seal, leader, autopilot, applied_index;
      C(tls) with file, served, error, trust (certificates of the CA file), authorities (SHA-256 of those that verify the
      served certificate) and listeners, each with port, certificate (sha256, serial, issuer, subject, not_before,
      not_after, days_left), status and errors; C(audit) with modified and open, C(filesystems) with free_percent and
      free_inodes_percent, both by path;
      C(tls_files) with sha256, owner, group, mode, in the order of the option; C(firewall_correct), whether the
      table in the kernel has the expected rules; C(firewall_removed), whether it is missing or empty; C(recovery), the
      text of O(recovery_record).
    - C(settings) has what the server runs with, or would start with. It has audit (devices by name), api_ports,
      raft_address, other_data_dir (its data directory, if O(raft_log) is not in it), writable and writable_by_drop_ins
      (directories in its unit), and admitted (addresses in the file of its firewall).
    - C(has_previous_dir) says whether O(previous_dir) exists. It is null without that option.
    - C(cluster_peers) has the remote addresses of the open connections on the cluster port.
    - C(damage) is null, or has C(why) and C(kind). V(damaged) cannot use its data; V(crashed) crashes, or fails to start.
    - C(write_problem) says why the running server cannot write its data, or is empty.
    - C(server.missing_key) is the term of an encryption key that the server reports as missing, or 0. C(sealed_itself) says
      whether the running process has sealed itself because it was elected without that key.
    - C(raft_index) is the last Raft entry on the disk. C(restore) describes an unfinished restore on this node.
    - C(restored_keys) has the ids of unseal bundles that a restore has written for the data on the disk (C(of_data)), or
      for data that is no longer there (C(left_behind)).
    - C(restore_ids) has the ids of these restores, under the same names. C(left_behind) becomes C(abandoned) when the other
      data is unsealed.
    - C(daemon_reload_pending) says whether any unit file may have changed since systemd has loaded it.
    - C(account) has comment, home, shell, group and password (V(!) if it is locked) of the user that is named like the unit.
      It is empty if there is no such user.
    - C(raft_key_written) is the date of the last TLS key of Raft that this server has written in the last days.
    - C(tls.renewal) has source, interval, and time and error of the last run, if the role C(node_certificate) is installed.
    - Unknown values are null, such as C(autopilot) on a standby.
  returned: success
  type: dict
"""

ARGUMENTS: dict[str, dict[str, object]] = {
    "unit": {"type": "str", "required": True},
    "install_dir": {"type": "path", "required": True},
    "binary": {"type": "str", "required": True},
    "version": {"type": "str", "required": True},
    "started_dir": {"type": "path", "required": True},
    "started_files": {"type": "list", "elements": "path", "required": True},
    "socket": {"type": "path", "required": True},
    "name": {"type": "str", "required": True},
    "ports": {"type": "list", "elements": "int", "required": True},
    "listen_address": {"type": "str", "required": True},
    "cluster_port": {"type": "int", "required": True},
    "certificate": {"type": "path", "required": True},
    "ca": {"type": "path", "required": True},
    "audit_files": {"type": "list", "elements": "path", "required": True},
    "filesystems": {"type": "list", "elements": "path", "required": True},
    "tls_files": {"type": "list", "elements": "path", "required": True},
    "raft_log": {"type": "path", "required": True},
    "firewall_table": {"type": "str"},
    "firewall_definition": {"type": "str"},
    "recovery_record": {"type": "path"},
    "previous_dir": {"type": "path"},
    "checksum": {"type": "bool", "default": True},
}


def main() -> None:
    module = AnsibleModule(
        argument_spec=ARGUMENTS,
        required_together=[["firewall_table", "firewall_definition"]],
        supports_check_mode=True,
    )
    if problem := version.problem(version.deployed()):  # only a warning: an older controller must still be able to unseal
        module.warn(problem)
    node = state.Node.from_options(module.params)
    module.exit_json(changed=False, state=state.read_state(node, with_binary=module.params["checksum"]))


if __name__ == "__main__":
    main()
