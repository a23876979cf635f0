"""Code that the Ansible modules run on hosts. Needs only the standard library."""
