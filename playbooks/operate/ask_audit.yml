# Searches the audit logs of all nodes.
# Runbook: docs/audit.md#search-the-log
#
# What it does    It searches the current and the rotated audit files on each node, and prints a summary, the period that the files
#                 cover, and the newest matching entries. It shows no secrets and changes nothing.
# Requirements    You need SSH and sudo on the nodes, and one of the first four options.
# Options         -e path=<path> shows who accessed this path or a path below it. Add -e changes=true to omit reads, or
#                 -e refused=true to show only failed requests. In a KV version 2 mount, you can omit data/ from the path.
#                 -e person=<subject or name> shows what this user did. Add -e rotate=true to list each secret that the user has read
#                 or written, from all audit files.
#                 -e policy=<name> shows who changed this policy.
#                 -e tokens=true shows lockers and wrapped responses that were opened twice, too late or never. The period may
#                 contain up to 50,000 token uses on each node.
#                 -e since=2026-12-01 -e before=2026-12-02T12:00 set the period, in UTC. The default is the last 24 hours.
#                 -e lines=200 shows more than the newest 15 entries (at most 20,000), and -e page=2 shows the entries before them.
#                 path and person also accept the shortened subjects of the result.
# Safety checks   The run fails if the query is missing, a time is invalid, or a log cannot be read or parsed. An unreachable
#                 node is reported, but is not an error.
# Host down       Reports in its result what is missing because of that host.
---
- name: Search the audit logs
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options:
          { path: secret, person: str, policy: str, changes: bool, refused: bool, tokens: bool, since: time, before: time, page: int,
            lines: int, rotate: bool }
      run_once: true

    - name: Validate the search options
      egi.secrets.audit_question:
        path: "{{ path | default(omit) }}"
        person: "{{ person | default(omit) }}"
        policy: "{{ policy | default(omit) }}"
        changes: "{{ changes | default(omit) }}"
        refused: "{{ refused | default(omit) }}"
        tokens: "{{ tokens | default(omit) }}"
        rotate: "{{ rotate | default(omit) }}"
        since: "{{ since | default(omit) }}"
        before: "{{ before | default(omit) }}"
        page: "{{ page | default(omit) }}"
        lines: &lines "{{ lines | default(15) }}"
        people: "{{ vault_config_operators | default([]) }}"
      run_once: true
      register: question

    - name: Look up the audit files
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: declare-audit

    - name: Check that an audit device writes to a file
      ansible.builtin.assert:
        that: vault_server_audit_files | length > 0
        fail_msg: vault_server_audit_devices has no device with a file_path. Search where its devices log to, such as syslog.
        quiet: true
      run_once: true

    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    # All audit files of a node have the same entries, so one is enough.
    - name: Search the audit file and its rotated files
      egi.secrets.run_module:
        module: egi.secrets.audit_log
        options: "{{ question.search | combine({'file': vault_server_audit_files | first, 'methods': methods}) }}"
      vars:
        methods: "{{ vault_config_auth_methods | default([]) | map(attribute='path') | select('contains', '-') | list }}"
      register: audit_log
      failed_when: false  # the report lists the nodes that could not be searched
      ignore_unreachable: true
      when: reachability_contact is reachable

    - name: Print the results of all nodes
      egi.secrets.audit_answer:
        search: "{{ question.search }}"
        lines: *lines
        people: "{{ vault_config_operators | default([]) }}"
      run_once: true
