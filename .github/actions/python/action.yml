name: Install Python
description: Installs micromamba, and with it the Python of .python-version. The builds of setup-python do not run on Debian 12.
runs:
  using: composite
  steps:
    - name: Install micromamba, which the tests also use for HashiCorp Vault, SeaweedFS and actionlint
      uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39  # v3.2.1
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - name: Install Python for all users
      shell: bash
      run: |
        version=$(< .python-version)
        micromamba create --yes --quiet --prefix /opt/python --channel conda-forge "python=$version"
        ln --symbolic "/opt/python/bin/python$version" /usr/local/bin
