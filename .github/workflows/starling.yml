# Runs the tests. For a tag, it also makes the release's files, and publishes them.
name: Starling

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: swift:6.3-bookworm
      # The tests make network namespaces of their own.
      options: --privileged
    steps:
      - uses: actions/checkout@v4
        with:
          # The compatibility checks read earlier releases.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

  release:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: swift:6.3-bookworm
      # debootstrap and buildah mount file systems.
      options: --privileged
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: script/bootstrap package
      - run: script/release --image --tag "$GITHUB_REF_NAME" --sources-url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: starling-${{ github.ref_name }}
          path: .build/release-files/${{ github.ref_name }}
          include-hidden-files: true
          if-no-files-found: error

  # Only this job may write, and it runs no code of the project or its tools.
  publish:
    needs: release
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: starling-${{ github.ref_name }}
      - run: sha256sum --check --strict SHA256SUMS
      # The release stays a draft until all its files have arrived.
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --title "Starling $GITHUB_REF_NAME" --notes-file NOTES.md ./*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
