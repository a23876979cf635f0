# Recovers the quorum after a majority of the members was permanently lost.
# Runbook: docs/runbooks/recover-quorum.md
#
# What it does    It stops the server on each surviving member, and makes a copy of its data. It then makes the survivors the only
#                 members of the Raft cluster, closes their cluster port to the lost hosts, and submits your shares. It never replaces an
#                 earlier copy of the data.
# Requirements    Move the lost hosts to the group spare. You need your PGP key. With auto-unseal, the lost hosts must be wiped or
#                 isolated.
# Options         -e lost=<host>[,<host>] names the lost hosts (required).
#                 -e fenced=<host>[,<host>] confirms that they are wiped or isolated (required with auto-unseal).
#                 You can leave out a wiped host that SSH can reach.
#                 -e accept_data_loss=true continues although a verified backup has later data than the survivors.
# Safety checks   The run fails if a lost host still has its data, if its server responds, or if the cluster has an active node. It also
#                 fails if a verified backup has later data, or if --limit leaves out a member. It names the backup hosts that
#                 it has not read. It only warns if it finds no backup or cannot read the Raft log, and ignores copies in S3 or SFTP.
# Host down       Refuses to run if that host is in the group vault, and changes nothing.
# If interrupted  Run the playbook again. If more shares are needed, the next operator runs egi.secrets.operate.unseal.
---
# A play of its own, because the next one would end if a host is unreachable.
- name: Look for data on the lost hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'spare') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Search the host
      vars:
        member: "{{ hostvars[groups['vault'] | first] }}"  # the lost hosts are in another group, without its variables
        product_data_dir: "{{ (member.vault_product | egi.secrets.product_profile).paths.data_dir }}"
        data_dir: "{{ vault_server_data_dir | default(member.vault_server_data_dir | default(product_data_dir)) }}"
      block:
        - name: Look for the Raft log
          ansible.builtin.stat:
            path: "{{ data_dir }}/raft/raft.db"
            get_checksum: false
          register: __recovery_raft_log
          ignore_unreachable: true
          timeout: 300  # a host with a dead disk can accept SSH, and then hang
      rescue:
        - name: Continue to the check that names this host
          ansible.builtin.meta: noop

- name: List the backups on the remaining hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    ansible_ssh_retries: 0  # a lost host must not delay the recovery
  tasks:
    - name: List the backups
      ansible.builtin.import_role:
        name: recovery
        tasks_from: list-backups

    - name: Read the time of the last restore, which began a new Raft log
      ansible.builtin.import_role:
        name: backup
        tasks_from: read-restore-time
      ignore_unreachable: true
      when: backup_status.rc | default(1) == 0

- name: Recover the quorum
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    __recovery_lost: "{{ lost | default('', true) | split(',') | map('trim') | select | list }}"
    __recovery_fenced: "{{ fenced | default('', true) | split(',') | map('trim') | list }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { lost: str, fenced: str, accept_data_loss: bool }
      run_once: true

    - name: Check the surviving members
      ansible.builtin.import_role:
        name: recovery
        tasks_from: quorum-check-survivors

    - name: Check that the lost hosts cannot form a cluster
      ansible.builtin.import_role:
        name: recovery
        tasks_from: quorum-check-lost

    - name: Check that no backup has later data than the surviving members
      egi.secrets.validate:
        what: [recovery.survivors]
      run_once: true

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Stop the servers, copy their data, and start them as the only members
      ansible.builtin.import_role:
        name: recovery
        tasks_from: quorum-members

# Do this before the cluster is active, so that a repeated run does it too. The surviving node may be behind the backups.
- name: Update the hosts that store backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Record that the Raft index was reset
      ansible.builtin.import_role:
        name: recovery
        tasks_from: update-backup-hosts

- name: Unseal the cluster
  hosts: vault
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Submit shares to sealed nodes
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: unseal
      when: not ansible_check_mode

    - name: Print the next steps
      egi.secrets.show:
        last: true
        msg: >-
          {{ 'The checks have passed. Nothing was changed.' if ansible_check_mode else
             'The members are now: ' ~ groups['vault'] | join(', ') ~ '. Unseal them, commit the inventory, and keep the lost hosts off.
             The generic names may still point to a lost site, so change their candidates and host secrets, and run egi.secrets.site:
             see docs/runbooks/recover-quorum.md.' }}
          {{ 'Together, the disks of the lost hosts have a threshold of valid shares. Unless they are wiped, run egi.secrets.operate.rekey
             and egi.secrets.operate.rotate_encryption_key at once.' if auto_unseal_installed.stat.exists and not ansible_check_mode
             else '' }}
      run_once: true
