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
  shard:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [@SHARD_LIST@]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: "@GO@"
          cache-dependency-path: "**/go.sum"
      - run: sh ci/simrun.sh build
      - uses: actions/cache/restore@v5
        with:
          path: "@WORK@/store"
          key: simrun-store-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: simrun-store-
      # Findings do not fail this step. The job "report" has the verdict.
      - run: sh ci/simrun.sh shard "$NIGHT" "$SHARD" "$SHARDS"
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

  report:
    needs: shard
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: "@GO@"
          cache-dependency-path: "**/go.sum"
      - run: sh ci/simrun.sh program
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
      - run: sh ci/simrun.sh report "$NIGHT"
        env:
          SIMRUN_MAY_BE_FIRST: ${{ github.run_number == 1 }}
          SIMRUN_NUMBER: ${{ github.run_number }} # if a cache was not saved, an older one comes back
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
