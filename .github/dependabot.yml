# The workflows pin each action by commit, and the requirements pin each Python package by hash. This proposes newer ones.
version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/prepare, /.github/actions/python]
    schedule:
      interval: monthly
  # Dependabot resolves a folder for the Python in its .python-version, or else in that of the repository. Run `make requirements` on the
  # branch of its pull request, because some files are for Python 3.9.
  - package-ecosystem: pip
    directories:
      - /.ci
      - /.config
      - /demo
      - /roles/dyndns_server/files
      - /roles/fedcloud_client/files
      - /roles/user_dns/files
    schedule:
      interval: weekly
    groups:
      python:
        patterns: ["*"]
  - package-ecosystem: npm
    directories: [/playbooks/lab/files/checkin]
    schedule:
      interval: monthly
