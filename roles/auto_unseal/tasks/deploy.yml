# Gives the node a key, and sets auto_unseal_public_key. The node unseals itself once a rekey has given shares to that key.
- name: Check that the host is supported
  egi.secrets.platform:

- name: Install the program and its units
  ansible.builtin.include_role:
    name: host_program
    public: true
  vars:
    __host_program_spec: "{{ __auto_unseal_program }}"
    __host_program_files:
      - { path: "{{ __auto_unseal_config_dir }}", state: directory }
      - { path: "{{ __auto_unseal_state_dir }}", state: directory, group: _tang, mode: "0750" }
      - { path: "{{ __auto_unseal_state_dir }}/tang", state: directory, group: _tang, mode: "0750" }
      - { path: "{{ __auto_unseal_state_dir }}/holds", state: directory, group: _tang, mode: "0770" }
      - { path: "{{ __auto_unseal_metrics_dir | dirname }}", state: directory }
      - { path: "{{ __auto_unseal_metrics_dir }}", state: directory }
      - { path: "{{ __auto_unseal_fence_dir }}", state: directory }
      - { path: "{{ __auto_unseal_fence_dir }}/auto-unseal.conf", content: "{{ lookup('ansible.builtin.template', 'fence.conf.j2') }}" }

- name: Update the member list of tang
  ansible.builtin.import_tasks: write-members.yml
  when: not (ansible_check_mode and __host_program_changed)  # no directory yet

- name: Start the services, and give the node its key
  when: not ansible_check_mode
  block:
    - name: Start the tang and auto-unseal services, or restart them if their files changed
      egi.secrets.units:
        units:
          - { name: auto-unseal-tang.service, files: "{{ __auto_unseal_files }}" }
          - { name: auto-unseal.service, files: "{{ __auto_unseal_files }}" }

    # The public keys of tang are read over SSH, because tang's own protocol has no TLS.
    - name: Encrypt the node's key for the tang server of each other member
      ansible.builtin.command:
        argv: ["{{ __auto_unseal_command }}", bind]
        stdin: "{{ __auto_unseal_advertisements | to_json }}"
      register: __auto_unseal_bound
      changed_when: __auto_unseal_bound.rc == 0 and (__auto_unseal_bound.stdout | from_json).changes | length > 0

    - name: Report that the node cannot unseal itself
      egi.secrets.show:
        msg: "WARNING: {{ (__auto_unseal_bound.stdout | from_json).warnings | join(' ') }}"
      when: (__auto_unseal_bound.stdout | from_json).warnings | length > 0

- name: Read the node's public key
  ansible.builtin.command:
    argv: ["{{ __auto_unseal_command }}", public-key]
    removes: "{{ __auto_unseal_config_dir }}/settings.json"  # missing in check mode on a new host
  register:
    auto_unseal_public_key: _task.result.stdout if 'BEGIN PGP' in _task.result.stdout | default('') else ''
  changed_when: false
  check_mode: false
