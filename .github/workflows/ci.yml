name: CI

on:
  push:
    branches: [main]
  pull_request:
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
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.long && 360 || 40 }}
    container:
      # .ci/packages names Debian's packages. Some system tests mount a small disk or create a network namespace.
      image: node:20-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests check out earlier releases
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2 # .ci/install takes Node 24 and 26, helm and docker-compose from conda-forge
        with:
          init-shell: none
      - run: bash .ci/run
      - if: inputs.long
        run: bash .ci/install && npx -y deno@2.9.6 task test:long
