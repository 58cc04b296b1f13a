name: Prepare
description: Adds to a container of Node on Debian what the scripts do not install themselves.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        apt-get update -qq
        apt-get install -y -qq --no-install-recommends python3-pip
        git config --system --add safe.directory '*'
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
