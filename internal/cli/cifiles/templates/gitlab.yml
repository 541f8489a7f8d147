# Searches for bugs in scheduled pipelines, and briefly for each change. The settings and the steps
# are in ci/simrun.sh. The store is in the cache, so all runners must share one cache.
# For private modules, add the masked variable SIMRUN_GIT_LOGIN.

.simrun:
  stage: test # if your pipeline lacks this stage, name another one
  image:
    name: golang:@GO@
    docker: { platform: linux/amd64 } # a store needs one architecture; if some runners have another one, also add tags
  variables: # GitLab caches only folders of the project
    GOMODCACHE: "$CI_PROJECT_DIR/@WORK@/.go/mod"
    GOCACHE: "$CI_PROJECT_DIR/@WORK@/.go/build"
  retry:
    max: 2
    when: [runner_system_failure, stuck_or_timeout_failure]
    exit_codes: [75, 137, 143]
  cache:
    - &store
      key: simrun-store
      paths: ["@WORK@/store"]
      policy: pull
      unprotect: true # so that merge requests can read the store of the default branch
    - &go
      key: simrun-go
      paths: ["@WORK@/.go"]

simrun-build:
  extends: .simrun
  needs: []
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  cache: [*go]
  script:
    - sh ci/simrun.sh build
  artifacts:
    when: always # if a server does not compile, the report still needs the program
    paths: ["@WORK@/bundle.tar.gz", "@WORK@/replayed.txt", "@PROGRAM@"]
    expire_in: 7 days

# Findings do not fail this job. simrun-report has the verdict.
simrun-shard:
  extends: .simrun
  needs: [simrun-build]
  cache:
    - *store
@WITH_GO@    - { <<: *go, policy: pull }
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  parallel: @SHARDS@
  timeout: @JOB_MINUTES@ minutes
  variables:
    RUNNER_SCRIPT_TIMEOUT: @LIMIT_MINUTES@m # leaves time to upload the results of a shard that hangs
  script:
    - sh ci/simrun.sh shard "$CI_PIPELINE_ID" "${CI_NODE_INDEX:-1}" "$CI_NODE_TOTAL"
  artifacts:
    when: always
    paths: ["@WORK@/shards"]
    expire_in: 7 days

simrun-report:
  extends: .simrun
  stage: .post
  dependencies: [simrun-build, simrun-shard]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: always
  resource_group: simrun-store
  script:
    # If a cache was not saved, an older one comes back. Pipelines have no numbers without gaps, so the
    # day stands in. Remove SIMRUN_NUMBER if the schedule leaves out days.
    - SIMRUN_NUMBER=$(($(date -d "${CI_PIPELINE_CREATED_AT:-now}" +%s) / 86400)) sh ci/simrun.sh report "$CI_PIPELINE_ID"
  cache:
    - <<: *store
      policy: pull-push
      when: always # also after a red night
  artifacts:
    when: always
    paths: ["@WORK@/report", "@WORK@/store"]
    reports:
      junit: "@WORK@/report/**/junit.xml"

# This job joins the pipelines of branches, or those that your "workflow" selects. A pipeline without your own jobs could decide
# about a merge alone, but GitLab makes none that has only the stage .post. With "needs", the job still begins at once.
simrun-change:
  extends: .simrun
  stage: .post
  needs: []
  except: [schedules, tags]
  script:
    - sh ci/simrun.sh build
    - sh ci/simrun.sh change "$CI_COMMIT_SHA"
  artifacts:
    when: on_failure
    paths: ["@WORK@/report", "@WORK@/change"]
    reports:
      junit: "@WORK@/report/**/junit.xml"
