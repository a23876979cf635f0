# One image for each Debian release. The playbooks install everything else.
- name: Create the directory for the results of the builds
  ansible.builtin.file:
    path: "{{ ansible_async_dir }}"
    state: directory
    mode: "0755"
  become: false  # if root created it, a user with sudo could not remove the cache

- name: Build an image of each Debian release (1 to 2 minutes the first time)
  ansible.builtin.command:
    argv:
      - "{{ playbook_dir }}/files/build-host-image"
      - "{{ item }}"
      - "{{ lab_cache_dir }}/{{ item }}-{{ lab_image_recipe }}.tar"
    creates: "{{ lab_cache_dir }}/{{ item }}-{{ lab_image_recipe }}.tar"
  loop: "{{ lab_image_releases }}"
  become: "{{ lab_become }}"
  async: 900
  poll: 0  # build all at the same time
  register: lab_image_builds
  changed_when: false  # the next task reports it

- name: Wait until all images are built
  ansible.builtin.async_status:
    jid: "{{ item.ansible_job_id }}"
  loop: "{{ lab_image_builds.results }}"
  loop_control:
    label: "{{ item.item }}"
  become: "{{ lab_become }}"
  until: _task.result is finished
  retries: 225
  delay: 4

- name: Check which images podman has
  ansible.builtin.command:
    argv: [podman, image, exists, "{{ lab_image }}:{{ item }}-{{ lab_image_recipe }}"]
  loop: "{{ lab_image_releases }}"
  environment: "{{ lab_environment }}"
  become: "{{ lab_become }}"
  register: lab_images_found
  changed_when: false
  failed_when: lab_images_found.rc > 1
  check_mode: false

- name: Import missing images into podman
  ansible.builtin.command:
    argv:
      - podman
      - import
      - --quiet
      - "{{ lab_cache_dir }}/{{ item.item }}-{{ lab_image_recipe }}.tar"
      - "{{ lab_image }}:{{ item.item }}-{{ lab_image_recipe }}"
  loop: "{{ lab_images_found.results | selectattr('rc', 'equalto', 1) }}"
  loop_control:
    label: "{{ item.item }}"
  environment: "{{ lab_environment }}"
  become: "{{ lab_become }}"
  changed_when: true
