# Installs nsupdate.info, the DynDNS server of the generic names. Not needed if EGI's own DynDNS service has them.
---
- name: Deploy the DynDNS server
  hosts: "{{ lookup('egi.secrets.hosts', 'dyndns', expected=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  pre_tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true
      when: not __site_checked | default(false)  # site.yml begins with all checks

  roles:
    - role: dyndns_server
