# Blocks or unblocks user_dns_person on this host. After a removal, it only reports what the user still has here.
- name: Update the user, and save any error for the next task
  block:
    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    - name: Block or unblock the user in the Dynamic DNS
      ansible.builtin.command:
        argv: >-
          {{ [__user_dns_command, {'blocked': 'block', 'unblocked': 'unblock', 'removed': 'kept'}[user_dns_person_state], '--json']
             + (['--check'] if ansible_check_mode and user_dns_person_state != 'removed' else []) + ['--', user_dns_person] }}
      register: __user_dns_person
      check_mode: false
      changed_when: __user_dns_person.rc | default(1) == 0 and (__user_dns_person.stdout | from_json).changed | length > 0
      failed_when: false  # the message below says what is still open
      ignore_unreachable: true
      when: reachability_contact is reachable
  rescue:
    # failed_when does not apply if sudo fails.
    - name: Save the error
      ansible.builtin.set_fact:
        __user_dns_person: { msg: "{{ ansible_failed_result.msg }}" }

- name: Check that the Dynamic DNS was changed
  ansible.builtin.fail:
    msg: >-
      {{ __user_dns_not_done[user_dns_person_state] }} the Dynamic DNS on {{ inventory_hostname }}.
      The cause: {{ __user_dns_cause | trim | trim('.') }}.
      {{ 'Start the host, and check your SSH login.' if __user_dns_error.unreachable | default(false)
         else 'If sudo needs a password, add --ask-become-pass. Otherwise run egi.secrets.deploy.user_dns, which installs or repairs it.' }}
      Then run this playbook again with -e person={{ user_dns_person }}.
  vars:
    __user_dns_not_done:
      blocked: "{{ user_dns_person }} is NOT blocked in"
      unblocked: "{{ user_dns_person }} is NOT unblocked in"
      removed: "It is not known whether {{ user_dns_person }} has hosts in"
    __user_dns_error: "{{ reachability_contact if __user_dns_person is skipped else __user_dns_person }}"
    __user_dns_cause: "{{ __user_dns_error.stderr_lines | default([]) | last | default(__user_dns_error.msg, true) }}"
  when: __user_dns_person.rc | default(1) != 0

- name: Report the result in the Dynamic DNS
  egi.secrets.show:
    msg: "{{ (__user_dns_person.stdout | from_json).changed + (__user_dns_person.stdout | from_json).notes }}"

- name: Revoke the user's host secrets and sessions, and remove their DNS records
  ansible.builtin.include_tasks: repair.yml
  when: user_dns_person_state == 'blocked'
