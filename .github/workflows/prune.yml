# Once a week, a pull request adds the findings of the last night to the corpus and removes files that add nothing.
# It needs the setting "Allow GitHub Actions to create and approve pull requests" (Actions, General),
# and the repository's variable GYRE_ALL_JOBS set to true.
name: prune

on:
  schedule:
    - cron: "41 9 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: prune
  cancel-in-progress: false

jobs:
  prune:
    if: github.event_name != 'schedule' || vars.GYRE_ALL_JOBS == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      actions: read # the findings of the night
      contents: write # a branch
      pull-requests: write # and the request to merge it
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: ./.github/actions/go
      - name: Findings of the last night
        run: |
          mkdir -p nights
          run=$(gh run list --workflow nightly.yml --branch "$GITHUB_REF_NAME" --status completed --limit 30 \
            --json databaseId,conclusion --jq 'map(select(.conclusion != "cancelled"))[0].databaseId // empty')
          if [ -n "$run" ]; then
            gh run download "$run" --name nightly --dir nights || echo "that night has no findings to download"
          fi
          rm -rf nights/fixed
      - name: Prune
        run: .ci/campaign prune nights || [ $? -eq 1 ] # The pull request shows the regression tests that fail.
      - name: Pull request
        run: |
          git add corpus
          if git diff --cached --quiet; then
            echo "the corpus is as it should be"
            exit 0
          fi
          branch=corpus-${{ github.run_id }}
          git config user.name "github-actions[bot]"
          git config user.email "41898282+github-actions[bot]@users.noreply.github.com"
          git checkout -b "$branch"
          git commit -m "corpus: what the nights found, without what adds nothing"
          git push origin "$branch"
          {
            echo "Each new file is a regression test, and fails until its bug is fixed or accepted (gyre replay --accept REASON FILE)."
            echo
            head -c 60000 campaign/summary.md
          } >body.md
          gh pr create --title "Corpus: what the nights found" --body-file body.md --head "$branch" || {
            echo "::error::The branch $branch is pushed. To let this workflow open the pull request, allow it in Settings, Actions, General: Allow GitHub Actions to create and approve pull requests."
            exit 1
          }
