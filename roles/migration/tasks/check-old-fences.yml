# migrate.move has written each host's name into its firewall file. If two names lead to one machine, one of them is missing.
- name: Read the firewall files of the old hosts
  ansible.builtin.slurp:
    src: /etc/secrets-migration-fence.nft
    armor: false
  delegate_to: "{{ item }}"
  loop: "{{ __migration_old_up }}"
  run_once: true
  register: __migration_fences

- name: Fail if an SSH connection reaches the wrong host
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
