# A hunt in shards on GitLab: include it in .gitlab-ci.yml, and add a schedule.
# Commit the cases that you want run first to testdata/known.
.hunt:
  image: golang:1.27
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"

# All jobs use one build, so that the shards' failures recur in the merge.
hunt-build:
  extends: .hunt
  variables:
    PROGRAM: ./cmd/assay # your main package, which calls assay.Main
  script:
    - CGO_ENABLED=0 go build -o assay "$PROGRAM"
  artifacts:
    paths: [assay]

hunt-shard:
  extends: .hunt
  needs: [hunt-build]
  parallel: 4
  timeout: 1h
  allow_failure: true # the verdict is that of hunt-merge
  script:
    # A shard writes its report when it ends. The interrupt ends it before the job is killed.
    - >-
      timeout --foreground --preserve-status --signal INT 50m
      ./assay hunt --seed "${CI_PIPELINE_IID}000000" --runs 100000 --shrink-time 0
      --shard "$((CI_NODE_INDEX - 1))/$CI_NODE_TOTAL" --known testdata/known --out shards
  artifacts:
    when: always
    paths: [shards]

hunt-merge:
  extends: .hunt
  needs: [hunt-build, hunt-shard]
  script:
    - ./assay merge shards --out merged
  artifacts:
    when: always
    paths: [merged]
