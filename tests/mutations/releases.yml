# Signing keys, and servers that are newer than the tested release.
- fault: A revocation certificate in the key file is ignored
  promise: docs/security.md, "Release verification"
  file: plugins/module_utils/cluster/releases.py
  old: _ARMORED_BLOCK_RE.findall(keys)
  new: ()
  test: tests/unit/module_utils/cluster/test_releases.py::test_a_revocation_certificate_in_the_key_file_is_applied
- fault: With case-sensitive aliases, a block with another spelling blocks nobody and is reported as verified
  promise: docs/security.md, "Advisories for OpenBao"
  file: plugins/module_utils/users/blocks.py
  old: if not spellings and (others
  new: if False and (others
  test: tests/integration/users/test_people.py::test_another_spelling_is_named_if_aliases_are_case_sensitive
