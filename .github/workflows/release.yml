# Builds the files of a release from its tag, and publishes them. See CONTRIBUTING.md, "Make a release".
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
          apt-get install --quiet=2 --yes --no-install-recommends ca-certificates git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0  # some tests run the code of an earlier release
      - name: Let git read the checkout, which belongs to the runner's user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/python
      - run: make release
        env:
          RELEASE_TAG: ${{ github.ref_name }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
        with:
          name: egi-secrets-${{ github.ref_name }}
          path: artefacts/release
          if-no-files-found: error
  # Only this job may write, so it installs nothing, and runs no code of the repository or of its dependencies.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      actions: read
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - name: Attach the files to a release, with the changelog's entry as its text
        shell: bash
        run: |
          gh run download "$GITHUB_RUN_ID" --name "egi-secrets-$GITHUB_REF_NAME" --dir release
          mv release/NOTES.md .
          (cd release && sha256sum --check SHA256SUMS)
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "egi.secrets ${GITHUB_REF_NAME#v}" --notes-file NOTES.md release/*
