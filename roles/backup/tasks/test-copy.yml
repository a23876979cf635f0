# The role user_dns uses this too. __backup_copy has the `command` that tests the upload, and its `destination`.
# The command uploads nothing once an upload with these settings has succeeded. The status reports later failures.
- name: Upload a test file and read it back, unless an upload has succeeded (at most 60 s each)
  ansible.builtin.command:
    argv: "{{ __backup_copy.command }}"
    chdir: /
  register: __backup_upload
  changed_when: __backup_upload.stdout | default('') | trim | length > 0
  failed_when: false  # the run fails at its end

- name: Show the result of the test  # noqa: no-handler - it belongs beside the test, and not at the end of the play
  egi.secrets.show:
    msg: "{{ inventory_hostname }}: {{ __backup_upload.stdout | trim }}"
  when: __backup_upload is changed

- name: Record a failed upload for the end of the run
  ansible.builtin.set_fact:
    __later_upload: "{{ __later_upload | default([]) + [__backup_failure] }}"
  when: __backup_upload.rc | default(1) != 0
  vars:
    __backup_failure: >-
      {{ inventory_hostname }} cannot copy to {{ __backup_copy.destination }}:
      {{ __backup_upload.stderr | default(__backup_upload.msg | default(''), true) | trim | regex_replace('[.]$', '') }}.
      Correct that, and run this playbook again. See docs/backup.md#if-the-upload-fails.
