# Runs the Go tests of your repository under many schedules. Put this into .gitlab-ci.yml. GYRE below is the git URL
# of Gyre. The job is red if a finding is new or still failing, or if a test has no verdict.
#
# A merge request is compared with its base, so that a bug which the base has too does not turn it red. A push gets the
# same search without that excuse, and a scheduled pipeline gets an hour of new seeds.
#
# Without namespaces, tests that need real time or a child process have no verdict. The runners of gitlab.com allow them.
# Your own runner needs, in config.toml below [runners.docker]: cap_add = ["SYS_ADMIN", "NET_ADMIN"] and
# security_opt = ["apparmor:unconfined", "seccomp:unconfined"].
gyre-test:
  image: golang:1.26
  timeout: 90 minutes
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "schedule"
      variables:
        GYRE_FOR: 1h
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  variables:
    GYRE: https://git.example.com/you/gyre.git
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache # the first run compiles the standard library
    GOMODCACHE: $CI_PROJECT_DIR/.cache/mod
    GOTOOLCHAIN: auto # lets go.mod select the toolchain, which the image forbids
  cache:
    key: gyre-test
    paths: [.cache]
  script:
    - git clone --quiet --depth 1 "$GYRE" /tmp/gyre
    - (cd /tmp/gyre && go install ./cmd/gyre)
    # Only a merge request has a base. A fork has that commit too, even if its copy of the target branch is old.
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
    - |
      for depth in ${base:+100 10000 2147483647}; do
        git fetch --quiet --no-tags --depth "$depth" origin "$(git rev-parse HEAD)" "$base"
        if git merge-base HEAD "$base"; then break; fi
      done
    - first=${CI_PIPELINE_IID}000000 # each scheduled pipeline has seeds of its own
    - gyre test --timing=warn --junit gyre.xml ${base:+--base "$base"} ${GYRE_FOR:+--for "$GYRE_FOR" --seeds "$first..$((first + 999999))"} ./...
  artifacts:
    when: always
    paths:
      - gyre.xml
      - "**/testdata/gyre/**" # schedules that failed, to be committed
    exclude:
      - ".cache/**/*"
    reports:
      junit: gyre.xml
