# Runs the Go tests of your repository under many schedules. Put this into .gitlab-ci.yml. GYRE below is the git URL
# of Gyre. The job is red if a finding is new or still failing, or if a test has no verdict.
#
# A branch is compared with its base, so that a bug which the base has too does not turn it red. The default branch gets
# the same search without that excuse, and a scheduled pipeline gets an hour of new seeds.
#
# What a night finds keeps later nights red until it is fixed or accepted. Set the masked variable GYRE_TOKEN to an access
# token with the scope read_api, so that findings come from the artifacts of earlier pipelines. Without it they come from
# the cache, whose loss looks like a first night.
#
# The job has no rules, and so runs in the pipelines that you have. A rule for merge requests would create a pipeline
# with only this job, which then decides alone whether a request may be merged. Add one only if your own jobs have it.
#
# Without namespaces, tests that need real time or a child process have no verdict. The runners of gitlab.com allow them.
# Your own runner needs, in config.toml below [runners.docker]: cap_add = ["SYS_ADMIN", "NET_ADMIN"] and
# security_opt = ["apparmor:unconfined", "seccomp:unconfined"].
gyre-test:
  stage: test # it must be one of your stages, if you list them
  image: golang:1.27
  timeout: 100 minutes
  variables:
    GYRE: https://git.example.com/you/gyre.git
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache # the first run compiles the standard library
    GOMODCACHE: $CI_PROJECT_DIR/.cache/mod
    GOTOOLCHAIN: auto # lets go.mod select the toolchain, which the image forbids
    RUNNER_SCRIPT_TIMEOUT: 95m # a job that runs into its own timeout uploads nothing
  cache:
    - key: gyre-test
      paths: [.cache]
      when: always # a red job has compiled just as much
    - key: $CI_JOB_NAME_SLUG-$CI_PIPELINE_SOURCE-$CI_COMMIT_REF_SLUG
      paths: [.gyre-night]
      when: always
  script:
    - rm -rf /tmp/gyre ${GYRE_TOKEN:+.gyre-night} && git clone --quiet --depth 1 "$GYRE" /tmp/gyre
    - (cd /tmp/gyre && go install ./cmd/gyre)
    # A fork has the base of a merge request too, even if its copy of the target branch is old.
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
    - |
      if [ "$CI_PIPELINE_SOURCE" = schedule ]; then
        GYRE_FOR=${GYRE_FOR:-1h}
      elif [ -z "$base" ] && [ -n "$CI_COMMIT_BRANCH" ] && [ "$CI_COMMIT_BRANCH" != "$CI_DEFAULT_BRANCH" ]; then
        base=$(git ls-remote origin "refs/heads/$CI_DEFAULT_BRANCH" | cut -f1)
      fi
      for depth in ${base:+100 10000 2147483647}; do
        [ "$(git rev-parse --is-shallow-repository)" = true ] || depth= # a complete history stays complete
        git fetch --quiet --no-tags --no-recurse-submodules ${depth:+--depth "$depth"} origin "$(git rev-parse HEAD)" "$base"
        if git merge-base HEAD "$base"; then break; fi
      done
      # A shallow submodule lacks the commit that the base has. Gyre says so if it needs one that cannot be fetched.
      [ -n "$base" ] && git update-ref refs/gyre/base "$(git merge-base HEAD "$base")" && git submodule --quiet foreach --recursive '
        old=$(git -C "$toplevel" config --blob refs/gyre/base:.gitmodules "submodule.$name.path") &&
          commit=$(git -C "$toplevel" rev-parse "refs/gyre/base:$old") &&
          { git cat-file -e "$commit" || git fetch --quiet --no-tags --no-recurse-submodules --depth 1 origin "$commit"; } &&
          git update-ref refs/gyre/base "$commit" || true' || true
    - first=${CI_PIPELINE_IID}000000 # each scheduled pipeline has seeds of its own
    - |
      code=0
      search() { # NAME COMMAND...: the other searches run even if this one fails
        if [ -n "$GYRE_FOR" ]; then /tmp/gyre/deploy/night gitlab "$@"; else GYRE_TOKEN= "${@:2}"; fi || code=$?
      }
    - search tests gyre test -race --junit "$CI_PROJECT_DIR/gyre.xml" ${base:+--base "$base"} ${GYRE_FOR:+--for "$GYRE_FOR" --seeds "$first..$((first + 999999))"} ./...
    # gyre test varies the schedules of goroutines, and not the seeds of tests that use simtest.
    - test -z "$GYRE_FOR" || search simtest gyre fuzz --simtest --for 10m --seeds "$first..$((first + 999999))" ./...
    - exit "$code"
  artifacts:
    when: always
    paths:
      - gyre.xml
      - "**/testdata/gyre/**" # schedules that failed, to be committed
      - "**/testdata/simtest/**"
      - .gyre-night # the summary and the open findings of each search
    exclude:
      - ".cache/**/*"
    reports:
      junit: gyre.xml
