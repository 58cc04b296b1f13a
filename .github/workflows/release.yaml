name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

# Two runs for one tag would overwrite each other's image and chart.
concurrency: release-${{ github.ref_name }}

jobs:
  ci:
    uses: ./.github/workflows/pull-request.yaml

  build:
    needs: ci
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: .ci/release
        env:
          RELEASE_TAG: ${{ github.ref_name }}
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: .cache/release
          include-hidden-files: true
          overwrite: true

  # A job of its own, so that no npm package runs beside the token that can write. The runner has skopeo, helm and gh.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: ${{ runner.temp }}/release
      - run: .ci/publish "$RUNNER_TEMP/release"
        env:
          RELEASE_TAG: ${{ github.ref_name }}
          REGISTRY: ghcr.io
          GH_TOKEN: ${{ github.token }}
