name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:
    inputs:
      long:
        description: Also run the long tier, as before a release
        type: boolean
        default: false

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.tier }}
    strategy:
      fail-fast: false
      matrix:
        # Only the tiers whose tests mount a small disk or create a network namespace are privileged.
        include:
          - { tier: check, options: --init }
          - { tier: fast, options: --init }
          - { tier: full, options: --init }
          - { tier: system, options: --init --privileged }
          - { tier: node, options: --init --privileged }
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: node:26-bookworm # .ci/packages names Debian's packages
      options: ${{ matrix.options }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade tests check out earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          tier: ${{ matrix.tier }}
      - run: bash .ci/run ${{ matrix.tier }}

  long:
    if: github.event_name == 'schedule' || github.ref_type == 'tag' || inputs.long
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: node:26-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          tier: long
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: bash .ci/install
      - run: node tools/task.mjs test:long

  # This job restores no cache, so that the published files come from the tag and the lock file alone.
  release:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    needs: [test, long]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - run: node tools/task.mjs release
      - name: Check that the tag holds this release
        run: |
          if [ ! -f "dist/release/pylota-webhooks-${GITHUB_REF_NAME#v}.tgz" ]; then
            echo "Cannot publish $GITHUB_REF_NAME: the commit has another version. Tag with: deno task release VERSION"
            exit 1
          fi
      - name: Attach the files to the tag
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" dist/release/* --verify-tag --title "${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
