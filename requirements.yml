# To install the required collections from Galaxy: ansible-galaxy collection install -r requirements.yml
# The PyPI package `ansible` in requirements.txt also contains them, for machines that cannot reach Galaxy.
collections:
  - name: ansible.posix
    version: ">=2.1.0,<3.0.0"
  - name: community.general
    version: ">=11.4.0,<12.0.0"
  - name: containers.podman
    version: ">=1.18.0,<2.0.0"
