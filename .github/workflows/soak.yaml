name: Soak

on:
  schedule:
    - cron: "17 5 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      - run: npm ci
      - run: npm run test:tools
      - run: npm run test:soak -- --shard ${{ matrix.shard }}/${{ strategy.job-total }}
