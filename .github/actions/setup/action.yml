name: Set up
description: Restores the downloads of a tier, and provides micromamba to the tiers that need it.

inputs:
  tier:
    description: A tier of .ci/run, or "long". Each has a cache of its own.
    required: true

runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory '*'
      shell: bash
    - uses: actions/cache@v5
      with:
        key: ${{ inputs.tier }}-${{ hashFiles('deno.lock', 'tools/task.mjs', '.ci/**') }}
        path: |
          ~/.npm
          ~/.cache/deno/npm
          ~/.cache/pylota-webhooks/*
          !~/.cache/pylota-webhooks/bundles
          !~/.cache/pylota-webhooks/checkouts
          !~/.cache/pylota-webhooks/postgres
    - if: inputs.tier == 'system' || inputs.tier == 'node' || inputs.tier == 'long'
      uses: mamba-org/setup-micromamba@v2 # .ci/install takes Node 22 and other tools from conda-forge
      with:
        init-shell: none
