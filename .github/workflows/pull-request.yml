# Ten minutes for each pull request. Red at the first finding that neither the corpus nor the base commit has.
# GitHub shows an alert only on a line that the change touches, so all stand on the first one (--sarif-at).
name: pull-request

on:
  pull_request:

permissions:
  contents: read

concurrency:
  group: pull-request-${{ github.ref }}
  cancel-in-progress: true

jobs:
  campaign:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      actions: read # private repositories need it for alerts
      contents: read
      security-events: write # alerts; what comes from a fork has no such right and sends none
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 2 # HEAD is the merge of the pull request, and its first parent the base
          persist-credentials: false
      - uses: ./.github/actions/go
      - name: Campaign
        env:
          GYRE_BASE: HEAD^1
          GYRE_FOR: 10m
          GYRE_SEED: ${{ github.event.pull_request.head.sha }}
        run: .ci/campaign pull-request
      - name: Findings
        if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: campaign
          path: campaign
          if-no-files-found: warn
          retention-days: 30
      - name: Code scanning
        if: always() && hashFiles('campaign/gyre.sarif') != '' && github.event.pull_request.head.repo.full_name == github.repository
        continue-on-error: true # private repositories without code scanning refuse it
        uses: github/codeql-action/upload-sarif@536ab0cf61cdc964bbc218ac93b5274e7c297b2c # v4.39.7
        with:
          sarif_file: campaign/gyre.sarif
          category: gyre # as in nightly.yml: an alert that the main branch has is not the pull request's
