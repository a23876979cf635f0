# egi.secrets.site updates a host that misses this.
- name: Continue without hosts that are down or hang
  ansible.builtin.import_role:
    name: reachability

- name: Record that the Raft index was reset
  ansible.builtin.import_role:
    name: backup
    tasks_from: record-restore
