# Runs `make test-full` once a week. Each of its parts is a job, because a job may last only six hours. .ci/parts.txt lists the
# parts, and ci.yml explains the container. Another job tests the newest release of OpenBao.
name: Full tests
on:
  schedule:
    - cron: "17 1 * * 6"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: test-full
jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - name: List the parts
        id: list
        shell: bash
        run: make test-parts | jq --raw-input --raw-output '"parts=" + (split(" ") | tojson)' >> "$GITHUB_OUTPUT"
  test:
    name: ${{ matrix.part }}
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.parts) }}
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged --cgroupns=host --volume /sys/fs/cgroup:/sys/fs/cgroup:rw --volume /var/lib/containers
    timeout-minutes: 350
    steps:
      - name: Install what the README asks for
        run: |
          apt-get update --quiet=2
          apt-get install --quiet=2 --yes --no-install-recommends ca-certificates git libatomic1 make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0  # some tests run the code of an earlier release
      - uses: ./.github/actions/prepare
      - run: make test-part PART=${{ matrix.part }}
        env:
          KILLS_SINGLE: all  # see molecule/every-kill/molecule.yml
          SIMULATED_HISTORIES: 10000  # see .ci/long-simulation
  newest-server:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with:
          python-version-file: .python-version
      # With a token, because all runners at one address share GitHub's rate limit for anonymous requests.
      - name: Read the list of OpenBao's releases
        env:
          TOKEN: ${{ github.token }}
        run: |
          curl --fail --silent --show-error --max-time 60 --retry 5 --retry-all-errors --output "$RUNNER_TEMP/releases.json" \
            --header @- "$GITHUB_API_URL/repos/openbao/openbao/releases" <<< "Authorization: Bearer $TOKEN"
          echo "vault_newest_release_url: file://$RUNNER_TEMP/releases.json" > "$RUNNER_TEMP/releases.yml"
      - run: make test-server VERSION=newest VARS="$RUNNER_TEMP/releases.yml"
