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
    - uses: ./.github/actions/python
    - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce  # v7.2.0
      with:
        node-version-file: playbooks/lab/files/checkin/package.json
    - name: Put Node.js on the PATH of all users
      shell: bash
      run: ln --symbolic "$(command -v node)" "$(command -v npm)" /usr/local/bin
