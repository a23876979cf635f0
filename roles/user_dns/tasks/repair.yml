- name: Compare the zones with the database
  ansible.builtin.command:
    argv: ["{{ __user_dns_command }}", repair, --json]
  register: __user_dns_repaired
  changed_when: __user_dns_repaired.stdout | length > 0 and (__user_dns_repaired.stdout | from_json).changed | length > 0
  failed_when: not __user_dns_repaired.stdout  # the last task fails for errors of DNS, after the changes are shown
  when: not ansible_check_mode

- name: Report the result
  when: not ansible_check_mode
  vars:
    __user_dns_report: "{{ __user_dns_repaired.stdout | from_json }}"
    __user_dns_lines: "{{ __user_dns_report.changed + __user_dns_report.notes + (__user_dns_report.errors if __user_dns_outage else []) }}"
  block:
    - name: Show changes and notes
      egi.secrets.show:
        msg: "{{ __user_dns_lines }}"
      when: __user_dns_lines | length > 0

    - name: Check that all zones were compared
      ansible.builtin.fail:
        msg: >-
          {{ __user_dns_report.errors | join(' ') }} Check the DNS servers and user_dns_update_keys, and run
          egi.secrets.deploy.user_dns. The service also tries again every ten minutes.
      when: __user_dns_report.errors | length > 0 and not __user_dns_outage
