# The checks of `make check` that are quick enough for every commit, with the same tools at the same pinned versions:
# they run from .venv (`make tools` creates it), so pre-commit downloads no hooks.
default_install_hook_types: [pre-commit]
fail_fast: false
repos:
  - repo: local
    hooks:
      - id: yamllint
        name: yamllint
        language: system
        entry: .venv/bin/yamllint --strict
        types: [yaml]
      - id: ruff-check
        name: ruff check
        language: system
        entry: .venv/bin/ruff check --quiet
        types_or: [python, pyi]
      - id: ruff-format
        name: ruff format
        language: system
        entry: .venv/bin/ruff format --quiet --check
        types_or: [python, pyi]
      - id: mypy
        name: mypy
        language: system
        entry: .venv/bin/mypy
        types_or: [python, pyi]
        pass_filenames: false
      - id: shellcheck
        name: shellcheck
        language: system
        entry: shellcheck
        types: [shell]
      - id: ansible-lint
        name: ansible-lint
        language: system
        entry: env PATH=.venv/bin:/usr/bin:/bin .venv/bin/ansible-lint --offline -q
        files: ^(inventories|molecule|playbooks|roles)/
        pass_filenames: false
      - id: variables
        name: docs/variables.md is fresh
        language: system
        entry: .venv/bin/python docs/make_variables.py --check
        files: ^(docs/|roles/[^/]+/(defaults|meta)/)
        pass_filenames: false
