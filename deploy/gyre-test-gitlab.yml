# Runs the Go tests of your repository under many schedules. A merge request gets the default search, with the same seeds
# each time, so that old bugs do not turn it red. A scheduled pipeline gets an hour of new seeds. The job is red if
# a finding is new or still failing. Put it into .gitlab-ci.yml, and the address of your copy of Gyre below.
#
# Without namespaces, Gyre skips the tests that need real time or a child process. The runners of gitlab.com allow them.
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
    - first=${CI_PIPELINE_IID}000000 # each scheduled pipeline has seeds of its own
    - gyre test --timing=warn --junit gyre.xml ${GYRE_FOR:+--for "$GYRE_FOR" --seeds "$first..$((first + 999999))"} ./...
  artifacts:
    when: always
    paths:
      - gyre.xml
      - "**/testdata/gyre/**" # schedules that failed, to be committed
    exclude:
      - ".cache/**/*"
    reports:
      junit: gyre.xml
