# migration_side: old or new. migration_closed: whether user access to that side is blocked.
- name: Check that each old host has its own firewall file
  when: migration_side == 'old' and migration_closed
  block:
    # migrate.move has written each host's name into its firewall file. If two names lead to one machine, one of them is missing.
    - name: Read the firewall files of the old hosts
      ansible.builtin.slurp:
        src: /etc/secrets-migration-fence.nft
        armor: false
      delegate_to: "{{ item }}"
      loop: "{{ __migration_old_up }}"
      run_once: true
      register: __migration_fences

    - name: Check that each SSH connection reaches its own host
      ansible.builtin.assert:
        that: __migration_reached == [item.item]
        fail_msg: >-
          The SSH connection to {{ item.item }} has reached {{ __migration_reached | first | default('another host') }}. Correct its
          ansible_host, its DNS record or your ~/.ssh/config. No old host was closed.
        quiet: true
      loop: "{{ __migration_fences.results }}"
      loop_control: { label: "{{ item.item }}" }
      run_once: true
      vars:
        __migration_reached: "{{ item.content | regex_findall('(?m)^# Host: (.+)$') }}"

- name: Block or allow user access to the service
  ansible.builtin.systemd_service:
    name: "{{ __migration_fence }}"
    state: "{{ 'reloaded' if migration_closed else 'stopped' }}"
    enabled: "{{ migration_closed }}"
    daemon_reload: true
  delegate_to: "{{ item }}"
  loop: "{{ __migration_old_up if migration_side == 'old' else __migration_new_up }}"
  run_once: true
  failed_when: _task.result is failed and (migration_closed or 'not find' not in _task.result.msg | default(''))

# Each node checks itself, without delegation. Only the firewall of a new node has this chain.
- name: Check that each new node has loaded its firewall
  when: migration_side == 'new' and migration_closed
  block:
    - name: Read the loaded firewall
      ansible.builtin.command:
        argv: [/usr/sbin/nft, list, chain, inet, secrets_migration, server]
      register: __migration_loaded
      changed_when: false
      failed_when: false  # the next task says what to do

    - name: Check that the node's firewall blocks users
      ansible.builtin.assert:
        that: __migration_loaded.rc == 0
        success_msg: "{{ inventory_hostname }} is closed to users."
        fail_msg: >-
          {{ inventory_hostname }} has not loaded the firewall that blocks user access. Check that ansible_host and DNS lead to a different
          machine for each old and new host. Then run egi.secrets.migrate.prepare again.
