# Runs the second tier of tests, each area on a machine of its own, and the soak. Both draw new seeds, and print them with
# the command that replays a failure. Also audits the bundled libraries, and measures the shards' threads.
name: daily

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test-all:
    strategy:
      fail-fast: false
      matrix:
        area: [units, simulation, fuzz, server, scripts, search, protocols, storage, cluster, library, bench, released]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # The tests need Debian's packages, the right to mount small disks, and a first process that reaps orphans.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: npm ci && SEED="$(shuf -i 3-999999999 -n 1)" npm run test:all -- ${{ matrix.area }}

  soak:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: npm ci && npm run peers && npm run soak -- --minutes 60 --out /tmp/soak
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: soak
          path: |
            /tmp/soak/*/output.log
            /tmp/soak/*/kept

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci && npm run audit

  # These runners have four cores, twice as many as the machines of the published figures.
  shards:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    container:
      image: node:26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: npm ci && npm run peers
      - run: PATH="$PWD/.cache/peers/bin:$PATH" npm run bench -- shards --markdown "$GITHUB_STEP_SUMMARY"
