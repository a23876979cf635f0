# Builds the collection, the client's wheel and the manual from a tag. It publishes nothing: see CONTRIBUTING.md, "Make a release".
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 30
    steps:
      - name: Install what the README asks for
        run: |
          apt-get update --quiet=2
          apt-get install --quiet=2 --yes --no-install-recommends ca-certificates git make python3 python3-venv
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          fetch-depth: 0  # some tests run the code of an earlier release
      - name: Let git read the checkout, which belongs to the runner's user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make release
        env:
          RELEASE_TAG: ${{ github.ref_name }}
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a  # v7.0.1
        with:
          name: egi-secrets-${{ github.ref_name }}
          path: artefacts/release
          if-no-files-found: error
