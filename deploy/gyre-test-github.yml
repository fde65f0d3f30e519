# Runs the Go tests of your repository under many schedules. A pull request gets the default search, with the same seeds
# each time, so that old bugs do not turn it red. Each night gets an hour of new seeds. The job is red if a finding
# is new or still failing. Put this file into .github/workflows, and the address of your copy of Gyre below.
name: gyre-test

on:
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: gyre-test-${{ github.ref }}
  cancel-in-progress: true

env:
  GYRE: https://git.example.com/you/gyre.git
  GYRE_FOR: ${{ github.event_name != 'pull_request' && '1h' || '' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.26"
          cache: false # the next step keeps more
      - uses: actions/cache@v5 # the first run compiles the standard library
        with:
          path: |
            ~/.cache/go-build
            ~/.cache/gyre
            ~/go/pkg/mod
          key: gyre-test-${{ hashFiles('**/go.sum') }}-${{ github.run_id }}
          restore-keys: |
            gyre-test-${{ hashFiles('**/go.sum') }}-
            gyre-test-
      - name: Install Gyre
        run: |
          git clone --quiet --depth 1 "$GYRE" "$RUNNER_TEMP/gyre"
          (cd "$RUNNER_TEMP/gyre" && go install ./cmd/gyre)
      - name: Allow the namespaces in which Gyre runs tests
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Run the tests
        run: |
          first=${GITHUB_RUN_NUMBER}000000 # each night has seeds of its own
          "$(go env GOPATH)/bin/gyre" test --timing=warn --junit gyre.xml --summary gyre.md \
            ${GYRE_FOR:+--for "$GYRE_FOR" --seeds "$first..$((first + 999999))"} ./...
      - name: Summary
        if: always()
        run: cat gyre.md >>"$GITHUB_STEP_SUMMARY"
      - name: Schedules that failed, to be committed
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: gyre-test
          path: |
            gyre.xml
            **/testdata/gyre/**
