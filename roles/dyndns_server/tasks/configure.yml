- name: Copy the additions to nsupdate.info
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "/usr/local/lib/dyndns/{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop: [dyndns_urls.py, dyndns_declare.py, dyndns_gunicorn.py]

- name: Write the settings, and the units and commands for dumps
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - { src: settings.py.j2, dest: /usr/local/lib/dyndns/dyndns_settings.py, mode: "0644" }
    - { src: dump.service.j2, dest: /etc/systemd/system/dyndns-dump.service, mode: "0644" }
    - { src: dump.timer.j2, dest: /etc/systemd/system/dyndns-dump.timer, mode: "0644" }
    - { src: dump.sh.j2, dest: /usr/local/sbin/dyndns-dump, mode: "0755" }
    - { src: restore.sh.j2, dest: /usr/local/sbin/dyndns-restore, mode: "0755" }
  loop_control: { label: "{{ item.dest }}" }
