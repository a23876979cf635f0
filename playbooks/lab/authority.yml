# Replaces the lab's CA, to test egi.secrets.operate.rotate_tls. Changes only files on this machine.
#
# -e trust=both  creates a new CA, which issues all further certificates. ca.crt contains the new and the old CA.
# -e trust=new   removes the old CA from ca.crt.
#
# Run rotate_tls after each step: (1) -e trust=both; (2) certificates.yml -e only=vault; (3) -e trust=new.
# Before (3), renew Check-in and the DynDNS server, which use the same CA: certificates.yml -e only=dyndns:identity_provider,
# deploy/config.yml, deploy/dyndns.yml, checkin.yml.
---
- name: Replace the lab's CA
  hosts: localhost
  strategy: linear
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    trust: ""
    lab_ca: "{{ lab_state_dir }}/ca/ca"
    lab_next: "{{ lab_state_dir }}/ca/next"
    lab_trusted: >-
      {{ lookup('ansible.builtin.file', lab_ca ~ '.crt', rstrip=false) | regex_findall('(?s)-----BEGIN .+?-----END CERTIFICATE-----\n') }}
  tasks:
    - name: Validate the variable trust
      ansible.builtin.assert:
        that: trust in ['both', 'new']
        fail_msg: >-
          trust is '{{ trust }}', but must be 'both' or 'new'. Run this playbook with -e trust=both first, and with -e trust=new after
          rotate_tls.yml has installed the new certificates.
        quiet: true

    - name: Create a new CA
      when: trust == 'both' and lab_trusted | length == 1
      block:
        - name: Create the new CA's key and certificate
          ansible.builtin.include_tasks: tasks/authority.yml
          vars:
            lab_authority: "{{ lab_next }}"
            lab_authority_name: "{{ lab_resource }} CA of {{ now(utc=true, fmt='%Y-%m-%d %H:%M:%S') }}"

        - name: Trust both CAs and issue certificates with the new one
          ansible.builtin.shell:
            cmd: cat next.crt ca.crt > both.crt && mv next.key ca.key && mv both.crt ca.crt && rm next.crt
            chdir: "{{ lab_state_dir }}/ca"
          changed_when: true

    - name: Trust only the new CA
      ansible.builtin.copy:
        content: "{{ lab_trusted[0] }}"
        dest: "{{ lab_ca }}.crt"
        mode: "0644"
      when: trust == 'new'
