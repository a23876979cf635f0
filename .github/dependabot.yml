# The workflows pin each action by commit, and the requirements pin each Python package by hash. This proposes newer ones.
version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/prepare, /.github/actions/python]
    schedule:
      interval: monthly
  # Run `make requirements` on the branch of such a pull request, because Dependabot does not know the Python versions of the hosts.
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
