name: Gyre
description: >-
  Installs Gyre, runs it, caches its builds and uploads its reports. It needs Go, and a checkout of your repository.
  docs/ci.md has examples.

# Inputs reach the scripts only as environment variables, so that the shell never takes them for commands.
inputs:
  address:
    description: The git URL from which to install Gyre. The default is the copy of Gyre that this action comes from.
    default: ""
  ref:
    description: The branch, tag or full commit hash to install from that address.
    default: HEAD
  args:
    description: The arguments of gyre, as in "fuzz kv.txt". Quotes group words, and nothing is expanded.
    default: test ./...
  build:
    description: The arguments of gyre build, as in "-o kv .", on one line for each program of a scenario.
    default: ""
  directory:
    description: The directory in which to run these commands.
    default: .
  for:
    description: How long to search, as in 1h. Each run of the workflow then has seeds of its own.
    default: ""
  remember:
    description: >-
      With true, a search with the input "for" also replays what earlier ones have found, until that is fixed or committed.
      It needs gh, and the permission actions: read.
    default: "false"
  base:
    description: The branch whose bugs do not fail the job. The default is the target of the pull request.
    default: ${{ github.base_ref }}
  token:
    description: The token with which to fetch that branch, and earlier findings. The code under test does not get it.
    default: ${{ github.token }}
  name:
    description: The name of the artifact. Each use of the action in a workflow needs its own.
    default: gyre-test

outputs:
  reports:
    description: The directory with gyre.xml (JUnit), gyre.sarif, gyre.md and the failures that Gyre has saved.
    value: ${{ steps.paths.outputs.reports }}

runs:
  using: composite
  steps:
    - name: Find the caches
      id: paths
      shell: bash
      run: |
        if ! command -v go >/dev/null; then
          echo "::error::Gyre needs Go. Add a step with actions/setup-go before this one."
          exit 2
        fi
        case $RUNNER_OS in
        macOS) cache=$HOME/Library/Caches ;;
        Windows) cache=$LOCALAPPDATA ;;
        *) cache=${XDG_CACHE_HOME:-$HOME/.cache} ;;
        esac
        reports=$RUNNER_TEMP/gyre-reports
        [ -d "$reports" ] || echo first=true >>"$GITHUB_OUTPUT"
        rm -rf "$reports" "$RUNNER_TEMP/gyre-began" "$RUNNER_TEMP/gyre-night"
        mkdir "$reports"
        workflow=${GITHUB_WORKFLOW_REF%%@*}
        key=gyre-${workflow##*/}-$GITHUB_JOB-$RUNNER_OS-$RUNNER_ARCH-$(go env GOVERSION)
        printf '%s\n' "reports=$reports" "key=$key" \
          "caches<<END" "$(go env GOCACHE GOMODCACHE)" "$cache/gyre" END >>"$GITHUB_OUTPUT"

    - name: Restore the builds
      if: steps.paths.outputs.first == 'true' # a job may use the action several times
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ steps.paths.outputs.caches }}
        key: ${{ steps.paths.outputs.key }} # No cache has it, so the newest of the next line is restored.
        restore-keys: ${{ steps.paths.outputs.key }}-

    - name: Install Gyre
      id: install
      shell: bash
      env:
        ADDRESS: ${{ inputs.address }}
        REF: ${{ inputs.ref }}
      run: |
        source=$GITHUB_ACTION_PATH
        if [ -n "$ADDRESS" ]; then
          source=$RUNNER_TEMP/gyre-source
          rm -rf "$source"
          git init --quiet "$source"
          git -C "$source" fetch --quiet --depth 1 -- "$ADDRESS" "$REF"
          git -C "$source" checkout --quiet FETCH_HEAD
        elif [ "$REF" != HEAD ]; then
          echo "::error::The input ref needs the input address."
          exit 2
        fi
        # The job's settings for Go are meant for the module under test.
        GOBIN=$RUNNER_TEMP/gyre-bin GOWORK=off GOFLAGS=-trimpath CGO_ENABLED=0 go install -C "$source" ./cmd/gyre
        echo "$RUNNER_TEMP/gyre-bin" >>"$GITHUB_PATH"
        "$RUNNER_TEMP/gyre-bin/gyre" version

    - name: Allow the namespaces of Gyre's sandbox
      # Your own runners keep their settings. A container cannot change them, and seldom has sudo.
      if: runner.environment == 'github-hosted' && runner.os == 'Linux' && job.container.id == ''
      shell: bash
      run: sudo sysctl --ignore kernel.apparmor_restrict_unprivileged_userns=0

    - name: Trust the checkout
      # In a container it belongs to another user, so git refuses it, also when go build asks for its revision.
      if: job.container.id != ''
      shell: bash
      run: |
        if command -v git >/dev/null; then git config --global --add safe.directory '*'; fi

    - name: Fetch the base
      if: inputs.base != ''
      shell: bash
      working-directory: ${{ inputs.directory }}
      env:
        BASE: ${{ inputs.base }}
        TOKEN: ${{ inputs.token }}
      run: |
        # If the checkout has kept its credentials, a second header would be refused.
        if ! git config --get-regexp '^http\..*extraheader$' >/dev/null; then
          export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=http.$GITHUB_SERVER_URL/.extraHeader
          GIT_CONFIG_VALUE_0="Authorization: Basic $(printf 'x-access-token:%s' "$TOKEN" | base64 | tr -d '\n')"
          export GIT_CONFIG_VALUE_0
        fi
        base=refs/remotes/origin/$BASE
        for depth in 100 10000 2147483647; do
          [ "$(git rev-parse --is-shallow-repository)" = true ] || depth= # a complete history stays complete
          git fetch --quiet --no-tags --no-recurse-submodules ${depth:+--depth "$depth"} \
            origin "$(git rev-parse HEAD)" "+refs/heads/$BASE:$base"
          if git merge-base HEAD "$base"; then break; fi
        done
        # A shallow submodule lacks the commit that the base has. Gyre says so if it needs one that cannot be fetched.
        if git update-ref refs/gyre/base "$(git merge-base HEAD "$base")"; then
          # shellcheck disable=SC2016 # git sets these variables in each submodule
          git submodule --quiet foreach --recursive '
            old=$(git -C "$toplevel" config --blob refs/gyre/base:.gitmodules "submodule.$name.path") &&
              commit=$(git -C "$toplevel" rev-parse "refs/gyre/base:$old") &&
              { git cat-file -e "$commit" || git fetch --quiet --no-tags --no-recurse-submodules --depth 1 origin "$commit"; } &&
              git update-ref refs/gyre/base "$commit" || true' || true
        fi

    - name: Restore the findings of earlier nights
      id: night
      if: inputs.remember == 'true' && inputs.for != ''
      shell: bash
      working-directory: ${{ inputs.directory }}
      env:
        GH_TOKEN: ${{ inputs.token }}
        GH_REPO: ${{ github.repository }}
        NAME: ${{ inputs.name }}
      run: |
        workflow=${GITHUB_WORKFLOW_REF%%@*}
        "$GITHUB_ACTION_PATH/.ci/earlier-nights" github "$RUNNER_TEMP/gyre-night/earlier" "${workflow##*/}" "$NAME"
        "$GITHUB_ACTION_PATH/deploy/night" begin "$RUNNER_TEMP/gyre-night"

    - name: Run Gyre
      shell: bash
      working-directory: ${{ inputs.directory }}
      env:
        GYRE_ACTION_ARGS: ${{ inputs.args }}
        GYRE_ACTION_BUILD: ${{ inputs.build }}
        GYRE_ACTION_FOR: ${{ inputs.for }}
        GYRE_ACTION_BASE: ${{ inputs.base }}
      run: |
        # split sets words to the words of its argument. xargs removes quotes as a shell does, but expands nothing.
        split() {
          xargs printf '%s\n' <<<"$1" >"$RUNNER_TEMP/gyre-words"
          words=()
          while IFS= read -r word; do words+=("$word"); done <"$RUNNER_TEMP/gyre-words"
        }
        reports=$RUNNER_TEMP/gyre-reports
        flags=(--junit "$reports/gyre.xml" --sarif "$reports/gyre.sarif" --summary "$reports/gyre.md")
        if [ -n "$GYRE_ACTION_FOR" ]; then
          first=${GITHUB_RUN_NUMBER}000000
          flags+=(--for "$GYRE_ACTION_FOR" --seeds "$first..$((first + 999999))")
        fi
        [ ! -d "$RUNNER_TEMP/gyre-night" ] || flags+=(--partial-report "$RUNNER_TEMP/gyre-night/shard/report.json")

        build_base=
        while IFS= read -r line; do
          [[ $line = *[![:space:]]* ]] || continue
          split "$line"
          gyre build "${words[@]}" </dev/null
          build_base+="${build_base:+ && }gyre build$(printf ' %q' "${words[@]}")"
        done <<<"$GYRE_ACTION_BUILD"
        if [ -n "$GYRE_ACTION_BASE" ]; then
          flags+=(--base "refs/remotes/origin/$GYRE_ACTION_BASE" ${build_base:+--build "$build_base"})
        fi

        split "$GYRE_ACTION_ARGS"
        touch "$RUNNER_TEMP/gyre-began"
        # If the job is canceled, only this process gets the signal with which Gyre saves what it has found.
        exec gyre "${words[0]}" "${flags[@]}" "${words[@]:1}"

    - name: Compare with earlier nights
      if: always() && steps.night.outcome == 'success'
      shell: bash
      working-directory: ${{ inputs.directory }}
      env:
        NAME: ${{ inputs.name }}
      run: |
        reports=$RUNNER_TEMP/gyre-reports
        trap 'cp "$reports/night/summary.md" "$reports/gyre.md"' EXIT
        "$GITHUB_ACTION_PATH/deploy/night" end "$RUNNER_TEMP/gyre-night" --out "$reports/night" \
          --fetch "d=\$(mktemp -d) && gh run download $GITHUB_RUN_ID --name ${NAME// /\\ } --dir \$d && cp -R \$d/night/found/. ."

    - name: Collect the summary and the saved failures
      if: always() && steps.install.outcome == 'success'
      shell: bash
      run: |
        reports=$RUNNER_TEMP/gyre-reports
        [ -f "$RUNNER_TEMP/gyre-began" ] || exit 0
        # A search that was killed has written no reports, but its failures are saved.
        [ ! -f "$reports/gyre.md" ] || cat "$reports/gyre.md" >>"$GITHUB_STEP_SUMMARY"
        find . -name .git -prune -o -type f -newer "$RUNNER_TEMP/gyre-began" \
          \( -path '*/testdata/gyre/*' -o -path '*/testdata/simtest/*' -o -name '*-found*.txt' -o -path '*/corpus/*' \) -print |
          while IFS= read -r file; do
            mkdir -p "$reports/${file%/*}"
            cp "$file" "$reports/$file"
          done

    - name: Upload the reports
      if: always() && steps.install.outcome == 'success'
      uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
      with:
        name: ${{ inputs.name }}
        path: ${{ steps.paths.outputs.reports }}

    # A cache cannot be changed, and all caches of a repository share 10 GB. So the builds are saved once a week, and
    # when Gyre or the dependencies have changed. GitHub deletes a cache that has not been used for a week.
    - name: Name the builds
      id: builds
      if: ${{ !cancelled() && steps.install.outcome == 'success' }}
      shell: bash
      working-directory: ${{ inputs.directory }}
      env:
        KEY: ${{ steps.paths.outputs.key }}-${{ inputs.name }}
      run: |
        module=$(go env GOMOD)
        sum=$({ gyre version; cat "${module%.mod}.sum" 2>/dev/null || true; } | cksum)
        echo "key=$KEY-$(date -u +%G-%V)-${sum%% *}" >>"$GITHUB_OUTPUT"

    - name: Look for these builds
      id: saved
      if: ${{ !cancelled() && steps.builds.outcome == 'success' }}
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ steps.paths.outputs.caches }}
        key: ${{ steps.builds.outputs.key }}
        lookup-only: true

    # This is a step of its own, because actions/cache saves nothing after a job that has found a bug.
    - name: Save the builds
      if: ${{ !cancelled() && steps.builds.outcome == 'success' && steps.saved.outputs.cache-hit != 'true' }}
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ steps.paths.outputs.caches }}
        key: ${{ steps.builds.outputs.key }}
