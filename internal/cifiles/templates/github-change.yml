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
    timeout-minutes: 40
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
      - run: sh ci/simrun.sh change "$GITHUB_SHA"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: simrun-report
          path: |
            @WORK@/report
            @WORK@/change
          overwrite: true
