# Runs two jobs as a user with sudo: .ci/run, and the Molecule scenario `site`. The scenarios need Debian's podman and mmdebstrap, so
# the jobs run in a privileged Debian container. /var/lib/containers is a volume, because on the container's own overlay filesystem
# podman would fall back to the storage driver vfs, which copies the whole image for each host.
name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: test
            command: .ci/run
          - name: site
            command: make tools test-image && . .venv/bin/activate && molecule test --scenario-name site
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged --cgroupns=host --volume /sys/fs/cgroup:/sys/fs/cgroup:rw --volume /var/lib/containers
    timeout-minutes: 60
    steps:
      - name: Install what the README asks for
        run: |
          apt-get update --quiet=2
          apt-get install --quiet=2 --yes --no-install-recommends ca-certificates git libatomic1 make sudo
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0  # some tests run the code of an earlier release
      - uses: ./.github/actions/prepare
      - name: Create a user with sudo, as on a developer's machine
        run: |
          useradd --create-home --shell /bin/bash developer
          echo 'developer ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/developer
          cp --recursive --no-dereference "$GITHUB_WORKSPACE" ~developer/checkout
          chown --recursive --no-dereference developer: ~developer/checkout
      # A login shell has the PATH of a user, without /usr/sbin.
      - run: runuser --login developer --command 'cd checkout && ${{ matrix.command }}'
