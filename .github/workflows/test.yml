# Runs .ci/run for each change, and the model's property tests every night. If the repository's variable GYRE_ALL_JOBS
# is true, it also runs the rest of .ci/nightly, .ci/weekly on Sundays, and a smoke test on macOS and Windows.
#
# We estimate that a private repository is billed 1,400 runner minutes a month for the default schedule of all workflows,
# and up to 10,000 with GYRE_ALL_JOBS. Each push adds the time of .ci/run.
name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "43 2 * * *"
    - cron: "13 5 * * 0"
  workflow_dispatch:
    inputs:
      script:
        description: The checks to run besides .ci/run
        type: choice
        options: [nightly, weekly]

env:
  SCRIPT: ${{ inputs.script || (github.event.schedule == '13 5 * * 0' && 'weekly' || 'nightly') }}

permissions:
  contents: read

concurrency:
  group: test-${{ github.event_name }}-${{ github.event.schedule }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # .ci/released takes the released revision from git
          persist-credentials: false
      - uses: ./.github/actions/go
      - name: Allow the user namespaces that Gyre's sandbox needs
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run

  parts:
    if: >-
      github.event_name == 'workflow_dispatch' || github.event.schedule == '43 2 * * *' ||
      github.event_name == 'schedule' && vars.GYRE_ALL_JOBS == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    outputs:
      plane: ${{ steps.plane.outputs.cache-primary-key }}
      names: ${{ steps.list.outputs.names || '["properties"]' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        if: github.event_name == 'workflow_dispatch' || vars.GYRE_ALL_JOBS == 'true'
        run: echo "names=$(".ci/$SCRIPT" --list | jq --raw-input . | jq --slurp --compact-output .)" >>"$GITHUB_OUTPUT"
      # Most parts need the control plane of Kubernetes. It is built here, once for each version of its sources.
      - id: plane
        if: steps.list.outcome == 'success'
        uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/gyre/kubernetes-*
          key: control-plane-${{ hashFiles('internal/gosim/kube/**', 'internal/gosim/overlay/_std/**', 'internal/gosim/embedded/**') }}
          lookup-only: true
      - id: go
        if: steps.plane.outcome == 'success' && steps.plane.outputs.cache-hit != 'true'
        uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27" # its newest patch release, which some nested modules need
          check-latest: true
          cache: false
      - id: build
        name: Build the control plane
        if: steps.go.outcome == 'success'
        continue-on-error: true # the parts that need it then fail, and the others still run
        run: |
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          source .ci/lib.sh
          build_control_plane
      - if: steps.build.outcome == 'success'
        uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/gyre/kubernetes-*
          key: ${{ steps.plane.outputs.cache-primary-key }}

  part:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # some parts clone the checkout
          persist-credentials: false
      - uses: ./.github/actions/go
        with:
          part: ${{ env.SCRIPT }}-${{ matrix.part }}
      - name: Allow the user namespaces that Gyre's sandbox needs
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - if: needs.parts.outputs.plane
        uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/gyre/kubernetes-*
          key: ${{ needs.parts.outputs.plane }}
      - run: '".ci/$SCRIPT" ${{ matrix.part }}'

  # gyre test on the systems where it is experimental, and on Linux without a sandbox: see docs/portability.md.
  smoke:
    if: vars.GYRE_ALL_JOBS == 'true'
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, macos-15-intel, windows-2025, ubuntu-24.04]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    steps:
      - run: git config --global core.autocrlf false # bash cannot run a script with the line ends of Windows
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/go
      - run: go build -o bin/ ./cmd/gyre
      - run: .ci/smoke "$PWD/bin/gyre"
