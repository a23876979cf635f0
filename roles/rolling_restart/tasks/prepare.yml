---
- name: Read which sites are held
  egi.secrets.site_hold:
    state: read
  run_once: true
  register: rolling_restart_holds

- name: Refuse to restart nodes while another operator has drained a site
  ansible.builtin.fail:
    msg: >-
      {{ item.key }} is held by {{ item.value.by or 'somebody' }} ({{ item.value.why or 'no reason given' }}). The cluster could lose that
      site and another node at the same time. Nothing was changed. Ask the operator, or release the site first:
      playbooks/operate/restore-site.yml -e site={{ item.key }}
  loop: "{{ __rolling_restart_others_holds }}"
  loop_control: { label: "{{ item.key }}" }
  run_once: true

- name: Copy the newest unseal bundle to the controller and all nodes
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: compare-bundles

- name: Install the release and write the configuration
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: prepare-restart

- name: Start stopped servers, and unseal sealed nodes
  ansible.builtin.import_tasks: finish-interrupted-run.yml

- name: Check the nodes again
  ansible.builtin.import_tasks: check-again.yml

- name: Download the lists of Debian packages
  ansible.builtin.apt:
    update_cache: true
  changed_when: false
  check_mode: false
  when: rolling_restart_update_hosts

- name: Look for updates of the hosts
  ansible.builtin.include_tasks: read-updates.yml
  when: rolling_restart_update_hosts
