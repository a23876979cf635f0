---
- name: Rotate the encryption key
  egi.secrets.rotate_encryption_key:
  run_once: true
