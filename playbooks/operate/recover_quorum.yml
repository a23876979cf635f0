# Recovers the quorum after a majority of the members was permanently lost.
# Runbook: docs/runbooks/recover-quorum.md
#
# What it does    It stops the server on each surviving member, and makes a copy of its data. It then makes the survivors the only
#                 members of the Raft cluster, closes their cluster port to the lost hosts, and submits your shares.
# Requirements    Move the lost hosts to the group spare. You need your PGP key. With auto-unseal, the lost hosts must be wiped or
#                 isolated.
# Options         -e lost=<host>[,<host>] names the lost hosts (required).
#                 -e fenced=<host>[,<host>] confirms that they are wiped or isolated (required with auto-unseal).
#                 -e accept_data_loss=true continues although a verified backup has later data than the survivors.
# Safety checks   The run fails if a lost host still has its data, if its server responds, or if the cluster has an active node. It also
#                 fails if a verified backup has later data, or if --limit leaves out a member.
# Host down       Refuses to run if that host is in the group vault, and changes nothing.
# If interrupted  Run the playbook again. If more shares are needed, the next operator runs egi.secrets.operate.unseal.
---
# A play of its own, because the next one would end if a host is unreachable.
- name: Look for data on the lost hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'spare') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    member: "{{ hostvars[groups['vault'] | first] }}"  # the lost hosts are in another group, without its variables
    product_data_dir: "{{ (member.vault_product | egi.secrets.product_profile).paths.data_dir }}"
    data_dir: "{{ vault_server_data_dir | default(member.vault_server_data_dir | default(product_data_dir)) }}"
  tasks:
    - name: Search the host
      block:
        - name: Look for the Raft log
          ansible.builtin.stat:
            path: "{{ data_dir }}/raft/raft.db"
            get_checksum: false
          register: raft_log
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
    - name: Read the state of the backups
      ansible.builtin.import_role:
        name: backup
        tasks_from: read-status

    - name: Read the time of the last restore, which began a new Raft log
      ansible.builtin.command:
        argv: [grep, -hsxE, "[0-9]+([.][0-9]+)?", /var/lib/secrets-backup/restored, /var/lib/secrets-backup/restore-missed]
      register: last_restore
      changed_when: false
      failed_when: false  # without this time, all backups are compared
      check_mode: false
      ignore_unreachable: true
      when: backup_status.rc | default(1) == 0

- name: Recover the quorum
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    lost_hosts: "{{ lost | default('', true) | split(',') | map('trim') | select | list }}"
    profile: "{{ vault_product | egi.secrets.product_profile }}"
    data_dir: "{{ vault_server_data_dir | default(profile.paths.data_dir) }}"
    copy_dir: "{{ data_dir }}-before-recovery"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { lost: str, fenced: str, accept_data_loss: bool }
      run_once: true

    - name: Check that the operator has listed the lost hosts
      ansible.builtin.assert:
        that:
          - lost_hosts | length > 0
          - lost_hosts | difference(groups['spare'] | default([])) | length == 0
        fail_msg: >-
          In the inventory, move the lost hosts from the group vault to the group spare. Then name them: -e lost=<host>,<host>. Nothing was
          changed.
        quiet: true
      run_once: true

    - name: Require SSH to every surviving member
      ansible.builtin.import_role:
        name: reachability
        tasks_from: require
      vars:
        __reachability_why: >-
          Every host in the group vault must get the new list of members. If a host is lost too, move it to the group spare.

    - name: Check that the run includes all members
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: require-all-members

    - name: Check the inventory, the hosts and the release
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: preflight

    - name: Read the state of the server
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: read-state

    - name: Check that the server can use its data
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: refuse-damaged
      when: vault_server_state.damage is not none

    - name: Check that this host has the data of a member
      ansible.builtin.assert:
        that: vault_server_state.has_raft_data
        fail_msg: >-
          {{ inventory_hostname }} has no Raft data. Move it to the group spare. Add it again with egi.secrets.operate.replace_site
          afterwards. Nothing was changed.
        quiet: true

    - name: Read the configuration of the server
      ansible.builtin.slurp:
        src: "{{ profile.paths.config_dir }}/{{ profile.config_file }}"
      register: configuration

    - name: Check that all other members are listed as lost
      ansible.builtin.assert:
        that: unnamed | length == 0
        fail_msg: >-
          {{ inventory_hostname }} has further members in its configuration: {{ unnamed | join(', ') }}. If they are lost too, name them in
          -e lost=. If not, put them into the group vault. Nothing was changed.
        quiet: true
      vars:
        members: "{{ configuration.content | b64decode | regex_findall('leader_api_addr *= *\"([^\"]+)\"') }}"
        unnamed: "{{ members | difference((groups['vault'] + lost_hosts) | map('extract', hostvars, 'vault_api_address')) }}"

    - name: Check that this node is not active
      ansible.builtin.assert:
        that: not active
        fail_msg: >-
          {{ inventory_hostname }} is active, so the cluster has a quorum. To replace lost members, run egi.secrets.operate.replace_site.
          Nothing was changed.
        quiet: true
      vars:
        active: "{{ vault_server_state.server.leader.is_self | default(false) }}"

    - name: Check that each reachable lost host was searched for data
      ansible.builtin.assert:
        that: unknown | length == 0
        fail_msg: >-
          {{ unknown | join(', ') }} could not be examined, and may have the data of a member. Run this without --limit. If the host is
          reachable by SSH, make sudo work there, or switch it off. Nothing was changed.
        quiet: true
      run_once: true
      vars:
        unreachable: "{{ lost_hosts | map('extract', hostvars) | selectattr('raft_log.unreachable', 'defined') }}"
        examined: "{{ lost_hosts | map('extract', hostvars) | selectattr('raft_log.stat', 'defined') }}"
        unknown: "{{ lost_hosts | difference((unreachable + examined) | map(attribute='inventory_hostname')) }}"

    # Test from this host and from the controller, because a network failure may affect one of them.
    - name: Check whether the lost servers respond
      ansible.builtin.uri: &health
        url: "https://{{ '[' ~ address ~ ']' if ':' in address else address }}:{{ vault_api_port }}/v1/sys/seal-status"
        validate_certs: false  # any response counts, also one with a bad certificate. No token or share is sent
        timeout: 10
      vars: &address
        address: "{{ hostvars[item].vault_connect_address or hostvars[item].vault_node_fqdn }}"
      loop: "{{ lost_hosts }}"
      register: answers
      failed_when: false  # a lost server is expected not to respond
      check_mode: false

    - name: Check whether the lost servers respond to the controller
      ansible.builtin.uri: *health
      vars: *address
      loop: "{{ lost_hosts }}"
      register: answers_here
      failed_when: false  # a lost server is expected not to respond
      check_mode: false
      delegate_to: localhost
      become: false

    - name: Check that the lost hosts have no data
      ansible.builtin.assert:
        that: alive | length == 0
        fail_msg: >-
          {{ alive | join(', ') }} can be reached and has the data of a member. A majority may still exist, and it has all writes. Start the
          servers, put the hosts back into the group vault, and run egi.secrets.operate.unseal. If a host cannot be repaired, switch it
          off, and run this again. Nothing was changed.
        quiet: true
      vars:
        with_data: >-
          {{ lost_hosts | map('extract', hostvars) | selectattr('raft_log.stat.exists', 'defined') | selectattr('raft_log.stat.exists')
             | map(attribute='inventory_hostname') }}
        answering: >-
          {{ (answers.results + answers_here.results) | selectattr('json', 'defined') | selectattr('json.initialized')
             | map(attribute='item') }}
        alive: "{{ (with_data + answering) | unique }}"

    - name: Require that the lost hosts are wiped or isolated, if auto-unseal is installed
      ansible.builtin.include_role:
        name: auto_unseal
        tasks_from: require-fenced
      vars:
        auto_unseal_lost: "{{ lost_hosts }}"
        auto_unseal_unfenced: >-
          {{ lost_hosts | map('extract', hostvars) | selectattr('raft_log.unreachable', 'defined') | map(attribute='inventory_hostname')
             | reject('in', fenced | default('', true) | split(',') | map('trim') | list) }}

    - name: Check that no backup has later data than the surviving members
      egi.secrets.validate:
        what: survivors
        settings:
          accept_data_loss: "{{ accept_data_loss | default(false) }}"
          restored: >-
            {{ groups['all'] | map('extract', hostvars) | map(attribute='last_restore.stdout_lines', default=[]) | flatten
               | union([0]) | map('float') | max }}
      run_once: true

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Stop the server
      ansible.builtin.systemd_service:
        name: "{{ profile.unit }}"
        state: stopped

    # The server removes this file when it has read it.
    - name: Look for an interrupted recovery
      ansible.builtin.stat:
        path: "{{ data_dir }}/raft/peers.json"
      register: peers

    - name: Back up the Raft data, because no other copy may exist
      when: not peers.stat.exists
      block:
        - name: Remove the copy of an earlier recovery
          ansible.builtin.file:
            path: "{{ copy_dir }}"
            state: absent

        - name: Create the directory for the copy
          ansible.builtin.file:
            path: "{{ copy_dir }}"
            state: directory
            owner: root
            group: root
            mode: "0700"

        - name: Copy the data
          ansible.builtin.copy:
            src: "{{ data_dir }}/"
            dest: "{{ copy_dir }}/"
            remote_src: true
            mode: preserve

    - name: Write the list of members
      ansible.builtin.copy:
        content: |
          [
          {% for host in groups['vault'] | map('extract', hostvars) %}
            {
              "id": "{{ host.vault_node_id }}",
              "address": "{{ host.vault_cluster_address | urlsplit('netloc') }}",
              "non_voter": false
            }{{ '' if loop.last else ',' }}
          {% endfor %}
          ]
        dest: "{{ data_dir }}/raft/peers.json"
        owner: "{{ profile.user }}"
        group: "{{ profile.user }}"
        mode: "0600"

    # If the lost hosts come back, no playbook starts or unseals them.
    - name: Set the time of the recovery
      ansible.builtin.set_fact:
        recovery: { format: 1, time: "{{ now(utc=true, fmt='%Y-%m-%d %H:%M:%S UTC') }}", lost: "{{ lost_hosts }}" }
      run_once: true

    - name: Record the recovery
      ansible.builtin.copy:
        content: "{{ recovery | to_json }}\n"
        dest: "{{ profile.paths.config_dir }}/recovery.json"
        owner: root
        group: root
        mode: "0644"

    - name: Revoke the keys of the lost hosts, if the nodes unseal themselves
      ansible.builtin.include_role:
        name: auto_unseal
        tasks_from: follow-members

    # Also closes the cluster port to the lost hosts: with their old disks, they would outvote this one.
    - name: Configure and start the server
      ansible.builtin.include_role:
        name: vault_server
      vars:
        vault_server_members_changing: true

# Do this before the cluster is active, so that a repeated run does it too. The surviving node may be behind the backups.
- name: Update the hosts that store backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Record that the Raft index was reset
      ansible.builtin.import_role:
        name: backup
        tasks_from: record-restore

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
      ansible.builtin.debug:
        msg: >-
          {{ 'The checks have passed. Nothing was changed.' if ansible_check_mode else
             'The members are now: ' ~ groups['vault'] | join(', ') ~ '. Unseal them, commit the inventory, and keep the lost hosts off.
             The generic names may still point to a lost site, so change their candidates and host secrets, and run egi.secrets.site:
             see docs/runbooks/recover-quorum.md.' }}
          {{ 'Together, the disks of the lost hosts have a threshold of valid shares. Unless they are wiped, run egi.secrets.operate.rekey
             and egi.secrets.operate.rotate_encryption_key at once.' if auto_unseal_installed.stat.exists and not ansible_check_mode
             else '' }}
      run_once: true
