# A campaign every night. What it finds keeps it red until that is fixed or accepted, also once its file is in the
# corpus. By default one machine runs for twenty minutes, which is some 900 minutes a month. For more, set the
# repository's variables GYRE_SHARDS, as in [1,2,3,4,5,6,7,8], and GYRE_FOR, as in 4h. With the variable GYRE_ISSUES,
# true, a red night files an issue, later nights keep it current, and a green one closes it. An alert closes with the
# first night that no longer has the failure.
name: nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
    inputs:
      for:
        description: How long each shard runs, as in 4h (empty is the variable GYRE_FOR, or 20m)
        default: ""
      algorithm:
        description: What is run, as in all (empty is the newest release, the reference and ziti-fixed)
        default: ""

permissions:
  contents: read

concurrency:
  group: nightly
  cancel-in-progress: false

jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(vars.GYRE_SHARDS || '[1]') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # to tell whether an edit has caused a finding
          persist-credentials: false
      - uses: ./.github/actions/go
      - name: Canary
        run: .ci/campaign canary
      - name: Campaign
        env:
          GYRE_FOR: ${{ inputs.for || vars.GYRE_FOR || '20m' }}
          GYRE_ALGORITHM: ${{ inputs.algorithm }}
          GYRE_SEED: ${{ github.run_id }}000000 # one for all shards, another one every night
        run: .ci/campaign shard ${{ matrix.shard }}/${{ strategy.job-total }}
      - name: Findings
        if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: shard-${{ matrix.shard }}
          path: campaign
          if-no-files-found: warn
          retention-days: 14

  merge:
    needs: shard
    if: always() && !cancelled()
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      actions: read # the findings of the last night; private repositories need it for alerts, too
      contents: read
      security-events: write # alerts
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # to tell whether an edit has caused a finding
          persist-credentials: false
      - uses: ./.github/actions/go
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: shard-*
          path: shards
      - name: Findings of earlier nights
        if: always() && !cancelled() # also if the shards could not be downloaded
        env:
          GH_TOKEN: ${{ github.token }}
        run: .ci/earlier-nights github earlier nightly.yml
      - name: Merge
        if: always() && !cancelled()
        env:
          GYRE_EARLIER: earlier
          GYRE_FETCH: gh run download ${{ github.run_id }} --name nightly --dir campaign
        run: .ci/campaign merge shards
      - name: Findings
        if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: nightly # found/, and issue.md, ready to be filed
          path: campaign
          if-no-files-found: warn
          retention-days: 90
      - name: Code scanning
        if: always() && hashFiles('campaign/gyre.sarif') != ''
        continue-on-error: true # private repositories without code scanning refuse it
        uses: github/codeql-action/upload-sarif@536ab0cf61cdc964bbc218ac93b5274e7c297b2c # v4.39.7
        with:
          sarif_file: campaign/gyre.sarif
          category: gyre # as in pull-request.yml, which is compared with this

  issue:
    needs: merge
    if: always() && !cancelled() && vars.GYRE_ISSUES == 'true' && (github.event_name == 'schedule' || github.ref_name == github.event.repository.default_branch)
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read # whether a later night has run
      issues: write # one open issue at a time, if the repository wants it (variable GYRE_ISSUES)
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: nightly
          path: campaign
      - name: Issue
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          MERGE: ${{ needs.merge.result }}
          RUN: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
        run: |
          newest=$(gh run list --workflow nightly.yml --branch "$GITHUB_REF_NAME" --status completed --limit 100 \
            --json databaseId,conclusion --jq 'map(select(.conclusion != "cancelled").databaseId) | max // 0')
          if [ "$newest" -gt "$GITHUB_RUN_ID" ]; then
            echo "This repeats an older night, on its commit. The issue stays as run $newest has left it."
            exit
          fi
          issue=$(gh issue list --state open --search '"Found by the night of" in:title' --json number --jq '.[0].number // empty')
          if [ -z "$issue" ]; then
            [ ! -f campaign/issue.md ] || gh issue create --title "Found by the night of $(date -u +%F)" --body-file campaign/issue.md
            exit
          fi
          [ ! -f campaign/news.md ] || gh issue comment "$issue" --body-file campaign/news.md
          if [ -f campaign/issue.md ]; then
            gh issue edit "$issue" --body-file campaign/issue.md
          elif [ "$MERGE" = success ]; then
            gh issue close "$issue" --comment "The night is green: $RUN"
          fi
