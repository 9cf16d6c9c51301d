# GitHub's machines run Ubuntu, so each job has a Debian container. It is privileged because the tests and the packages'
# builds need mounts and namespaces. Its /tmp is a volume, because the tests cannot put an overlay on another overlay.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  LANG: C.UTF-8

jobs:
  tests:
    strategy:
      fail-fast: false
      matrix:
        suite: [bookworm, trixie]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:${{ matrix.suite }}
      options: --privileged --init --shm-size 2g --volume /tmp
    steps:
      - name: Install git, without which the checkout is no repository
        run: apt-get -qq update && apt-get -qq install ca-certificates git sudo
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: chown -R root:root .
      - run: .ci/run

  packages:
    strategy:
      fail-fast: false
      matrix:
        suite: [bookworm, trixie]
        arch: [amd64, arm64]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:${{ matrix.suite }}
      options: --privileged --init --volume /tmp
    steps:
      - name: Install git, without which the checkout is no repository
        run: apt-get -qq update && apt-get -qq install ca-certificates git
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: chown -R root:root .
      - run: deploy/package --suite ${{ matrix.suite }} --arch ${{ matrix.arch }} build-repository
      # Each chain signs its own repository, so this job's key and indexes are not kept.
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.suite }}-${{ matrix.arch }}
          path: build-repository/pool/*/*.deb
          if-no-files-found: error
