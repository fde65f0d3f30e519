# Runs the Go tests of your repository under many schedules: five minutes for each merge request, an hour in a scheduled
# pipeline. The job is red if a finding is new or still failing. Put it into .gitlab-ci.yml, and the address of your
# copy of Gyre below.
#
# Without namespaces, Gyre skips the tests that need real time or a child process. The runners of gitlab.com allow them.
# Your own runner needs, in config.toml below [runners.docker]: cap_add = ["SYS_ADMIN", "NET_ADMIN"] and
# security_opt = ["apparmor:unconfined", "seccomp:unconfined"].
gyre-test:
  image: golang:1.26
  timeout: 90 minutes
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
      variables:
        GYRE_FOR: 5m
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
    - first=${CI_PIPELINE_IID}000000 # each pipeline has seeds of its own
    - gyre test --timing=warn --for "$GYRE_FOR" --seeds "$first..$((first + 999999))" --junit gyre.xml ./...
  artifacts:
    when: always
    paths:
      - gyre.xml
      - "**/testdata/gyre/**" # schedules that failed, to be committed
    exclude:
      - ".cache/**/*"
    reports:
      junit: gyre.xml
