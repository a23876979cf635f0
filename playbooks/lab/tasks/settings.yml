- name: Write the lab's podman configuration
  ansible.builtin.template:
    src: containers.conf.j2
    dest: "{{ lab_state_dir }}/containers.conf"
    mode: "0644"

- name: Write the delays of the sites
  ansible.builtin.template:
    src: sites.j2
    dest: "{{ lab_state_dir }}/sites"
    mode: "0644"

- name: Write the operators' SSH configuration
  ansible.builtin.template:
    src: ssh-config.j2
    dest: "{{ lab_state_dir }}/ssh/config"
    mode: "0644"

- name: Write the names of the lab's hosts
  ansible.builtin.template:
    src: hosts.j2
    dest: "{{ lab_state_dir }}/hosts.new"
    mode: "0644"
  register: lab_hosts_file

- name: Update the hosts file that all hosts mount
  ansible.builtin.command:
    argv: [cp, --no-preserve=all, "{{ lab_state_dir }}/hosts.new", "{{ lab_state_dir }}/hosts"]  # it is mounted, so it must not be replaced
  when: lab_hosts_file is changed or not (lab_state_dir ~ '/hosts') is file
  changed_when: true

- name: Allow all users to read the hosts file
  ansible.builtin.file:
    path: "{{ lab_state_dir }}/hosts"
    mode: "0644"

# The script start-host creates these files.
- name: Update the hosts files that have a loopback name  # noqa: command-instead-of-module - mounted, so written in place
  ansible.builtin.shell:
    cmd: sed -E 's/^[0-9.]+ ({{ item }}\.)/127.0.1.1 \1/' hosts > hosts-{{ item }}
    chdir: "{{ lab_state_dir }}"
  loop: "{{ groups['lab'] }}"
  when: lab_hosts_file is changed and (lab_state_dir ~ '/hosts-' ~ item) is file
  changed_when: true
