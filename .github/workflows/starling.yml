# Runs the tests. For a tag, it also makes the release's files. All logic is in the scripts.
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
      - run: script/bootstrap test
      - run: script/release --image
      - uses: actions/upload-artifact@v4
        with:
          name: starling-${{ github.ref_name }}
          path: .build/release-files
          include-hidden-files: true
          if-no-files-found: error
