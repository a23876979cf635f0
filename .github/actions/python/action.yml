name: Install Python
description: Installs micromamba, and with it the Python of .python-version. The builds of setup-python do not run on Debian 12.
runs:
  using: composite
  steps:
    - name: Install micromamba, which the tests also use for HashiCorp Vault, SeaweedFS and actionlint
      uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - name: Install Python for all users
      shell: bash
      run: |
        version=$(< .python-version)
        micromamba create --yes --quiet --prefix /opt/python --channel conda-forge "python=$version"
        ln --symbolic "/opt/python/bin/python$version" /usr/local/bin
