# Replays the cases that the nights have stored, and runs new seeds. It does not change their store.
name: simrun change

on:
  pull_request:
  push:
    branches: [main, master]

permissions:
  contents: read

jobs:
  change:
    runs-on: ubuntu-latest
    timeout-minutes: @CHANGE_MINUTES@
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: "@GO@"
          cache: false # it would not save what later commits compile
      - uses: actions/cache/restore@v5
        with:
          path: |
            ~/go/pkg/mod
            ~/.cache/go-build
          key: simrun-go-${{ github.sha }}
          restore-keys: simrun-go-
      - run: sh ci/simrun.sh build
        env:
          SIMRUN_GIT_LOGIN: ${{ secrets.SIMRUN_GIT_LOGIN }} # for private modules
      - uses: actions/cache/restore@v5
        with:
          path: "@WORK@/store"
          key: simrun-store-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: simrun-store-
      - run: exec sh ci/simrun.sh change "$GITHUB_SHA"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: simrun-report
          path: |
            @WORK@/report
            @WORK@/change
          overwrite: true
