# Installs a caching resolver on the users' VMs and the monitoring host. It respects TTLs like a real one. It sends queries for the generic
# names to their DNS servers, and all others to the host's earlier resolvers. Needs the hosts from create.yml.
---
- name: Install a caching resolver
  hosts: "{{ lab_resolver_hosts | default('clients:monitoring') }}"
  strategy: linear
  become: true
  gather_facts: false
  tasks:
    - name: Read and save the VM's original resolvers
      ansible.builtin.command:
        argv: [sh, -c, 'test -s /etc/resolv.conf.given || cp /etc/resolv.conf /etc/resolv.conf.given; cat /etc/resolv.conf.given']
      register: lab_resolv_conf
      changed_when: false
      check_mode: false

    - name: Install the resolver
      ansible.builtin.apt:
        name: [unbound, bind9-dnsutils]
        update_cache: true
        install_recommends: false
        policy_rc_d: 101  # do not start it yet: it fails with Debian's settings, and systemd then refuses further starts

    - name: Write the resolver's configuration
      ansible.builtin.template:
        src: unbound.conf.j2
        dest: /etc/unbound/unbound.conf
        mode: "0644"
        validate: unbound-checkconf %s
      vars:
        lab_resolvers: "{{ lab_resolv_conf.stdout | regex_findall('(?m)^nameserver\\s+([0-9.]+)') }}"
      register: lab_resolver_written

    # This always runs, because an interrupted run may have written the configuration without loading it.
    - name: Enable and restart the resolver
      ansible.builtin.systemd_service:
        name: unbound.service
        enabled: true
        state: restarted
      changed_when: lab_resolver_written is changed

    - name: Configure the VM to use the resolver
      ansible.builtin.copy:
        content: "nameserver 127.0.0.1\n"
        dest: /etc/resolv.conf
        mode: "0644"
        unsafe_writes: true  # podman mounts this file, so it cannot be replaced

    - name: Wait until the resolver resolves the generic names
      ansible.builtin.command:
        argv: [dig, +time=2, +tries=1, "@127.0.0.1", "{{ item }}", SOA]
      loop: "{{ lab_zones }}"
      until: "'status: NOERROR' in _task.result.stdout"
      retries: 60
      delay: 1
      changed_when: false
