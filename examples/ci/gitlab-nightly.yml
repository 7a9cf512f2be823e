# A nightly fault run on GitLab: include it in .gitlab-ci.yml, and add a schedule.
# The runner needs Docker-in-Docker, or "--world sim" below.
nightly:
  image: golang:1.27
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  services:
    - docker:dind
  variables:
    DOCKER_HOST: tcp://docker:2375
    DOCKER_TLS_CERTDIR: ""
    BUDGET: 30m
    PROGRAM: ./cmd/assay # your main package, which calls assay.Main
  timeout: 1h
  # The cache has the known failures, which run first, and the summaries for the trend. It has no
  # reports and no run directories, so only those of this job become artifacts.
  cache:
    key: nightly-summaries
    when: always
    paths:
      - results/nightly/failing.json
      - results/nightly/*/summary.json
  script:
    - CGO_ENABLED=0 go build -o assay "$PROGRAM"
    - ./assay nightly --for "$BUDGET" --keep 14
  artifacts:
    when: always
    paths:
      - results/nightly
    reports:
      junit: results/nightly/*/junit.xml
