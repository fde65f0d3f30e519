# Runs the Go tests of your repository under many schedules. Put this file into .github/workflows. GYRE below is the
# git URL of Gyre. The job is red if a finding is new or still failing, or if a test has no verdict.
#
# A pull request is compared with its base, so that a bug which the base has too does not turn it red. A push gets the
# same search without that excuse, and each night gets an hour of new seeds. What a night finds keeps later nights red
# until it is fixed or accepted.
name: gyre-test

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read
  actions: read # the findings of earlier nights

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }} # no later run has the seeds of a night

env:
  GYRE: https://git.example.com/you/gyre.git

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version-file: go.mod # if that names a Go before 1.27, write go-version: "1.27" instead
          cache: false # Gyre's action keeps more
      - name: Get Gyre and its action
        run: rm -rf .git/gyre && git clone --quiet --depth 1 -- "$GYRE" .git/gyre # where your tests and tools do not see it
      - uses: ./.git/gyre
        with:
          args: test -race ./...
          for: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '1h' || '' }}
          remember: true
      - uses: ./.git/gyre # gyre test varies the schedules of goroutines, and not the seeds of tests that use simtest
        if: ${{ !cancelled() && (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') }}
        with:
          name: gyre-simtest
          args: fuzz --simtest ./...
          for: 10m
          remember: true
