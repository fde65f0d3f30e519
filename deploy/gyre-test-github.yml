# Runs the Go tests of your repository under many schedules. Put this file into .github/workflows, and the address of
# your copy of Gyre below. The job is red if a finding is new or still failing, or if a test has no verdict.
#
# A pull request is compared with its base, so that a bug which the base has too does not turn it red. A push gets the
# same search without that excuse, and each night gets an hour of new seeds.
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

concurrency:
  group: gyre-test-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

env:
  GYRE: https://git.example.com/you/gyre.git
  GYRE_FOR: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '1h' || '' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Fetch the base
        if: github.event_name == 'pull_request'
        env:
          TOKEN: ${{ github.token }} # only this step has it, and not the tests
        run: |
          base=refs/remotes/origin/$GITHUB_BASE_REF
          header="Authorization: Basic $(printf 'x-access-token:%s' "$TOKEN" | base64 -w0)"
          for depth in 100 10000 2147483647; do
            git -c http.extraHeader="$header" fetch --quiet --no-tags --depth "$depth" origin \
              "$(git rev-parse HEAD)" "+refs/heads/$GITHUB_BASE_REF:$base"
            if git merge-base HEAD "$base"; then break; fi
          done
          echo "GYRE_BASE=$base" >>"$GITHUB_ENV"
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
          "$(go env GOPATH)/bin/gyre" test --timing=warn --junit gyre.xml --summary gyre.md ${GYRE_BASE:+--base "$GYRE_BASE"} \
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
