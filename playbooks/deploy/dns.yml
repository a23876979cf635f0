# Installs BIND for the zones of the generic names: a primary, which the DynDNS server updates, and secondaries. Not needed if
# EGI's own DNS servers have these zones.
---
- name: Deploy the DNS servers
  hosts: "{{ lookup('egi.secrets.hosts', 'dns', expected=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  pre_tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true
      when: not __site_checked | default(false)  # site.yml begins with all checks

  roles:
    - role: dns_server
