# Runs scenarios with the real controllers and routers of each pull request of OpenZiti, beside Gyre's model. Red if the
# branch fails where the model does not, or no longer hosts a service. Put it into .github/workflows of OpenZiti.
name: gyre

on:
  pull_request:
  push:
    branches: [main] # Pull requests can use only a cache that their target branch has saved.

permissions:
  contents: read

jobs:
  gyre:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # with all tags: they say which version the branch has
      - uses: actions/checkout@v7
        with: { repository: you/gyre, path: gyre } # your copy of Gyre
      - uses: actions/setup-go@v7
        with: { go-version-file: go.mod, cache: false }
      - uses: actions/cache@v6 # the first build takes eight minutes
        with:
          path: |
            ~/.cache/go-build
            ~/.cache/gyre
          key: gyre-${{ hashFiles('go.sum') }}-${{ hashFiles('gyre/**/*.go') }} # not one for each commit
          restore-keys: gyre-${{ hashFiles('go.sum') }}-
      - run: cd gyre && go install ./cmd/gyre
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 # Gyre runs programs in namespaces of its own
      - run: |
          code=0
          for s in leader-spin leader-crash rolling-restart; do
            ~/go/bin/gyre run $s --code . --junit $s.xml --summary $s.md || code=$?
            cat $s.md >>"$GITHUB_STEP_SUMMARY"
          done
          exit $code
