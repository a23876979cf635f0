# The workflows pin each action by commit. This proposes newer ones.
version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/prepare]
    schedule:
      interval: monthly
