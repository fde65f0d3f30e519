# The libFuzzer targets of internal/ziti/testkit/fuzztarget, by ClusterFuzzLite: ten minutes for a pull request that touches what
# they try, an hour once a week, and a day later the corpus is pruned. The weekly runs need the variable GYRE_ALL_JOBS.
name: clusterfuzzlite

on:
  pull_request:
    paths: ["**.go", go.mod, go.sum, .clusterfuzzlite/**]
  schedule:
    - cron: "23 4 * * 6"
    - cron: "53 4 * * 0"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: clusterfuzzlite-${{ github.ref }}-${{ github.event.schedule }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  fuzz:
    if: github.event_name != 'schedule' || vars.GYRE_ALL_JOBS == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: read
      actions: read # builds and corpora of earlier runs
      security-events: write # alerts
    steps:
      - name: Build
        id: build
        uses: google/clusterfuzzlite/actions/build_fuzzers@884713a6c30a92e5e8544c39945cd7cb630abcd1 # v1
        with:
          language: go
          sanitizer: address
          bad-build-check: false # there is no address sanitizer in Go code
          github-token: ${{ secrets.GITHUB_TOKEN }}
      - name: Run
        uses: google/clusterfuzzlite/actions/run_fuzzers@884713a6c30a92e5e8544c39945cd7cb630abcd1 # v1
        with:
          language: go
          sanitizer: address
          mode: ${{ github.event_name == 'pull_request' && 'code-change' || github.event.schedule == '53 4 * * 0' && 'prune' || 'batch' }}
          fuzz-seconds: ${{ github.event_name == 'pull_request' && 600 || 3600 }}
          output-sarif: true
          github-token: ${{ secrets.GITHUB_TOKEN }}
      - name: Code scanning
        if: >-
          always() && steps.build.outcome == 'success' && hashFiles('cifuzz-sarif/results.sarif') != '' &&
          (github.event_name != 'pull_request' || github.event.pull_request.head.repo.full_name == github.repository)
        continue-on-error: true # private repositories without code scanning refuse it
        uses: github/codeql-action/upload-sarif@536ab0cf61cdc964bbc218ac93b5274e7c297b2c # v4.39.7
        with:
          sarif_file: cifuzz-sarif/results.sarif
          checkout_path: cifuzz-sarif
          category: clusterfuzzlite
