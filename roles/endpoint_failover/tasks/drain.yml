# Moves the generic names and the active node away from a site. A held site gets no name until it is released.
- name: Make the checkers test all sites immediately
  ansible.builtin.import_tasks: read-status.yml

- name: Put the site into maintenance, and wait until the generic names and the leadership have moved
  ansible.builtin.import_tasks: hold.yml
