# A campaign in GitLab, for .gitlab-ci.yml. Red if the corpus does not have what was found. Start it by a schedule.
#
# Findings stay from night to night. Set the masked variable GYRE_TOKEN to an access token with the scope read_api, so
# that they come from the artifacts of earlier pipelines. Without it they come from the cache, which lacks those of
# cancelled pipelines, and whose loss looks like a first night.
stages: [campaign, merge]
variables:
  GIT_DEPTH: 0 # to tell whether an edit has caused a finding

shard:
  stage: campaign
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  image: golang:1.27
  parallel: 2
  script:
    - export GYRE_OUT=shard-$CI_NODE_INDEX # artifacts of all shards end in one folder
    - GYRE_FOR=20m GYRE_SEED=${CI_PIPELINE_ID}000000 .ci/campaign shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"
  artifacts:
    when: always
    paths: ["shard-*"]

merge: # red if the shards found something that the corpus does not have
  stage: merge
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  when: always # also if a shard has no verdict
  image: golang:1.27
  resource_group: gyre-night
  cache:
    - key: gyre-night-$CI_COMMIT_REF_SLUG
      paths: [campaign]
      when: always
  script:
    - |
      if [ -n "$GYRE_TOKEN" ]; then
        rm -rf campaign
        .ci/earlier-nights gitlab earlier 'merge|shard.*'
      fi
    - GYRE_EARLIER=earlier .ci/campaign merge shard-*
  artifacts:
    when: always
    expire_in: 90 days
    paths: [campaign]
    reports:
      junit: campaign/junit.xml
