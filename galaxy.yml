namespace: egi  # noqa: galaxy[no-repository] - it is installed from git
name: secrets
version: 3.0.0  # the version of the whole project
readme: README.md
authors: [EGI Foundation and contributors]
description: The secret management service of the EGI Cloud
license_file: LICENSE
tags: [infrastructure, security, vault, openbao]
dependencies:
  community.general: "*"
  ansible.posix: "*"  # docs/runbooks/operators.md adds SSH keys with it
# Files that only developers need. The controller's Python packages are in meta/requirements.txt.
build_ignore:
  - ".?*"
  - "*.tar.gz"
  - ansible.cfg
  - artefacts
  - bench
  - collections
  - demo
  - docs/*.py
  - docs/_build
  - inventories
  - Makefile
  - molecule
  - playbooks/lab
  - pyproject.toml
  - requirements.txt
  - requirements.yml
  - testkit
  - tests
