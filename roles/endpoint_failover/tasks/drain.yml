# Moves the generic names and the active node away from a site. A held site gets no name until it is released.
- name: Let the checkers test all sites at once
  ansible.builtin.import_tasks: read-status.yml

- name: Hold the site, and wait until names and leadership have left it
  ansible.builtin.import_tasks: hold.yml
