# Searches for bugs each night, on several machines. The settings and the steps are in ci/simrun.sh.
name: simrun night

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency: simrun-night-${{ github.ref }} # each night begins with the store of the one before

env:
  NIGHT: ${{ github.run_id }} # it stays the same if you run a job again

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: "@GO@"
          cache: false # it would not save what later commits compile
      - uses: actions/cache@v5
        with:
          path: |
            ~/go/pkg/mod
            ~/.cache/go-build
          key: simrun-go-${{ github.sha }}
          restore-keys: simrun-go-
      - run: sh ci/simrun.sh build
        env:
          SIMRUN_GIT_LOGIN: ${{ secrets.SIMRUN_GIT_LOGIN }} # for private modules
      - uses: actions/upload-artifact@v7
        if: always() # if a server does not compile, the report still needs the program
        with:
          name: simrun-bundle
          path: |
            @WORK@/bundle.tar.gz
            @WORK@/replayed.txt
            @PROGRAM@
          overwrite: true
          retention-days: 7

  shard:
    needs: build
    continue-on-error: true
    runs-on: ubuntu-latest
    strategy: &shards
      fail-fast: false
      matrix:
        shard: [@SHARD_LIST@]
    steps: &search
      - uses: actions/checkout@v6
@WITH_GO@      - uses: actions/setup-go@v6
@WITH_GO@        with:
@WITH_GO@          go-version: "@GO@"
@WITH_GO@          cache: false # it would not save what later commits compile
@WITH_GO@      - uses: actions/cache/restore@v5
@WITH_GO@        with:
@WITH_GO@          path: |
@WITH_GO@            ~/go/pkg/mod
@WITH_GO@            ~/.cache/go-build
@WITH_GO@          key: simrun-go-${{ github.sha }}
@WITH_GO@          restore-keys: simrun-go-
      - uses: actions/download-artifact@v8
        with:
          name: simrun-bundle
          path: "@WORK@"
      - uses: actions/download-artifact@v8 # of an earlier attempt, if there was one
        with:
          pattern: simrun-shard-${{ matrix.shard }}
          path: "@WORK@/shards"
          merge-multiple: true
      - uses: actions/cache/restore@v5
        with:
          path: "@WORK@/store"
          key: simrun-store-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: simrun-store-
      # Findings do not fail this step. The job "report" has the verdict.
      - run: exec sh ci/simrun.sh shard "$NIGHT" "$SHARD" "$SHARDS"
        timeout-minutes: @LIMIT_MINUTES@
        env:
          SHARD: ${{ matrix.shard }}
          SHARDS: ${{ strategy.job-total }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: simrun-shard-${{ matrix.shard }}
          path: "@WORK@/shards"
          overwrite: true
          retention-days: 7

  # GitHub does not retry a lost runner, so each shard starts once more. If it has ended, it makes no new runs.
  retry:
    needs: shard
    runs-on: ubuntu-latest
    strategy: *shards
    steps: *search

  report:
    needs: retry
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      actions: read # to find the night before
      contents: read
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with:
          name: simrun-bundle
          path: "@WORK@"
      - uses: actions/cache/restore@v5
        with:
          path: "@WORK@/store"
          key: simrun-store-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: simrun-store-
      - uses: actions/download-artifact@v8
        with:
          pattern: simrun-shard-*
          path: "@WORK@/shards"
          merge-multiple: true
      # If a cache was not saved, an older one comes back, and the numbers show that. All branches share the numbers
      # of the runs, but each has its own caches. So the night before is the last run of this branch.
      - run: |
          before=$(gh run list --workflow "$GITHUB_WORKFLOW" --branch "$GITHUB_REF_NAME" --json number \
            --jq "[.[].number | select(. < $SIMRUN_NUMBER)] | max // 0") || before=$((SIMRUN_NUMBER - 1))
          [ "$before" != 0 ] || export SIMRUN_MAY_BE_FIRST=true
          SIMRUN_BEFORE=$before sh ci/simrun.sh report "$NIGHT"
        env:
          GH_TOKEN: ${{ github.token }}
          SIMRUN_NUMBER: ${{ github.run_number }}
      # A cache cannot be changed, so each attempt saves a new one, also after a red night.
      # GitHub deletes a cache that was not used for 7 days. The artifact has a copy of the store.
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: "@WORK@/store"
          key: simrun-store-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: simrun-report
          path: |
            @WORK@/report
            @WORK@/store
          overwrite: true
