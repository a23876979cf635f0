- name: Install the library that Node.js needs
  ansible.builtin.apt:
    name: libatomic1
    update_cache: true

# package-lock.json has the hashes of all packages.
- name: Pack Node.js, and download the provider's packages
  ansible.builtin.command:
    argv: ["{{ checkin_build_runtime }}", "{{ checkin_runtime_tarball }}"]
    creates: "{{ checkin_runtime_tarball }}"
  delegate_to: localhost
  become: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Create the directory for the packages
  ansible.builtin.file:
    path: "{{ checkin_runtime_dir }}"
    state: directory
    mode: "0755"

- name: Unpack the packages on the host
  ansible.builtin.unarchive:
    src: "{{ checkin_runtime_tarball }}"
    dest: "{{ checkin_runtime_dir }}"
    creates: "{{ checkin_runtime_dir }}/complete"  # the last file of the archive
