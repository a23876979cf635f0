name: Prepare the runner
description: Provides what the tests need in a privileged Debian container on GitHub's Ubuntu 24.04.
runs:
  using: composite
  steps:
    - name: Let git read the checkout, which belongs to the runner's user
      shell: bash
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - name: Allow user namespaces, which the tests of firewalls use
      shell: bash
      run: |
        setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
        if [[ -e $setting ]]; then echo 0 > $setting; fi
    # The runner's profile also applies in privileged containers, and the lab's hosts cannot extend it.
    - name: Unload the runner's AppArmor profile of rsyslog
      shell: bash
      run: |
        mountpoint --quiet /sys/kernel/security || mount --types securityfs securityfs /sys/kernel/security
        if grep --quiet --no-messages '^rsyslogd ' /sys/kernel/security/apparmor/profiles; then
          printf rsyslogd > /sys/kernel/security/apparmor/.remove
        fi
    - name: Install micromamba, for HashiCorp Vault, SeaweedFS, actionlint and other versions of Python
      uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
