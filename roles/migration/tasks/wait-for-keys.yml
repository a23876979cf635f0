# migration_given_snapshot: a file on the controller. Empty: one is taken of the old service.
- name: Install the program
  ansible.builtin.include_role:
    name: host_program
  vars:
    __host_program_spec: "{{ __migration_program | combine({'units': []}) }}"

- name: Start the program that holds the old unseal keys
  when: inventory_hostname == __migration_first
  block:
    - name: Copy the snapshot to the first node
      ansible.builtin.copy:
        src: "{{ migration_given_snapshot or migration_snapshot_file }}"
        dest: "{{ __migration_dir }}/first.snap"
        owner: root
        group: root
        mode: "0600"

    # Without a network, its temporary servers cannot reach other systems.
    - name: Start the program with a time limit of one day
      ansible.builtin.command:
        argv:
          - systemd-run
          - --unit=secrets-migration-keys
          - --collect
          - --property=RuntimeDirectory=secrets-migration
          - --property=RuntimeDirectoryMode=0700
          - --property=Environment=TMPDIR={{ __migration_dir }}
          - --property=PrivateNetwork=yes
          - --property=RuntimeMaxSec=1d
          - --property=UMask=0077
          - --property=LimitCORE=0
          - --property=MemorySwapMax=0
          - /usr/local/bin/secrets-migration
          - hold
          - "{{ __migration_profile.paths.install_dir }}/current/{{ __migration_profile.binary }}"
          - "{{ __migration_dir }}/first.snap"
      changed_when: true

    - name: Wait until the program has read the snapshot
      ansible.builtin.wait_for:
        path: /run/secrets-migration/socket
        timeout: 120
        msg: The snapshot cannot be read. Read `journalctl -u secrets-migration-keys` on {{ inventory_hostname }}.

    - name: Read how many keys are needed
      egi.secrets.old_keys:
        request: {do: status}
      register: __migration_keys

    - name: Print the next steps
      egi.secrets.show:
        last: true
        msg:
          - "The new hosts are ready. Within a day, {{ __migration_keys.threshold }} holders of old keys must run this on their computers:"
          - "  ssh -t {{ vault_node_fqdn }} sudo secrets-migration key"
          - Then run egi.secrets.migrate.rehearse or egi.secrets.migrate.move.
