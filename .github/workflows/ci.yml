# GitHub's machines run Ubuntu, so each job has a Debian container. It is privileged because the tests and the packages'
# builds need mounts and namespaces. Its /tmp is a volume, because the tests cannot put an overlay on another overlay.
# The tests keep their chains in /dev/shm, if that has 7 GiB and allows programs.
#
# A push or a pull request runs .ci/run. Once a week, and on request, each part of the whole suite runs, and the
# packages are built. The tests use GCC 16, and the packages Debian's compiler.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 18 * * 6'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  LANG: C.UTF-8

jobs:
  plan:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: |
          case $GITHUB_EVENT_NAME in
          push | pull_request) parts=ci ;;
          *) parts=$(tests/parts.py list) ;;
          esac
          echo "parts=$(echo "$parts" | jq -cR 'split(" ")')" >>"$GITHUB_OUTPUT"

  tests:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        suite: [bookworm, trixie]
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:${{ matrix.suite }}
      options: --privileged --init --tmpfs /dev/shm:rw,exec,size=8g --volume /tmp
    steps:
      - name: Install git, without which the checkout is no repository
        run: apt-get -qq update && apt-get -qq install bzip2 ca-certificates git sudo
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0 # the age of a part is a number of commits
      - run: chown -R root:root .
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-root-path: /opt/micromamba
          environment-name: gcc
          create-args: gcc_impl_linux-64=16
          init-shell: none
      - name: Let GCC 16 use Debian's headers and libraries
        run: |
          printf '#!/bin/sh\nexec %s --sysroot=/ "$@"\n' /opt/micromamba/envs/gcc/bin/x86_64-conda-linux-gnu-gcc \
            >/usr/local/bin/gcc
          chmod +x /usr/local/bin/gcc
      - if: matrix.part == 'ci'
        run: .ci/run
      - if: matrix.part != 'ci'
        run: tests/run --all --seeds=${{ github.run_number }}000 ${{ matrix.part }}
      - name: Upload the logs of failed and flaky tests
        if: always()
        uses: actions/upload-artifact@v6
        with:
          name: failures-${{ matrix.suite }}-${{ matrix.part }}
          path: build/failures
          if-no-files-found: ignore

  packages:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        suite: [bookworm, trixie]
        arch: [amd64, arm64]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:${{ matrix.suite }}
      options: --privileged --init --volume /tmp
    steps:
      - name: Install git, without which the checkout is no repository
        run: apt-get -qq update && apt-get -qq install ca-certificates git
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: chown -R root:root .
      - run: deploy/package --check --suite ${{ matrix.suite }} --arch ${{ matrix.arch }} build-repository
      # Each chain signs its own repository, so this job's key and indexes are not kept.
      - uses: actions/upload-artifact@v6
        with:
          name: packages-${{ matrix.suite }}-${{ matrix.arch }}
          path: build-repository/pool/*/*.deb
          if-no-files-found: error
