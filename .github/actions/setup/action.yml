# The tools that `.ci/run` needs on an Ubuntu runner. It installs the remaining system packages itself, with sudo.
name: Set up the tools
description: Installs Rust, Node.js and Playwright's Chromium

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 24
        package-manager-cache: false
    - shell: bash
      run: |
        rustup toolchain install
        npm ci
        npx playwright install --with-deps --only-shell chromium
        echo "NETSPLIT_CHROMIUM=$(find ~/.cache/ms-playwright -type f -name '*headless?shell' -print -quit)" >> "$GITHUB_ENV"
