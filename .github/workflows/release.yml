# Builds and tests a version tag, then publishes what was tested: the page on GitHub Pages, two packages on npm, and
# downloads on a GitHub release. Started by hand, it publishes nothing. docs/RELEASING.md has the setup and the checklist.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  workflow_dispatch:

permissions:
  contents: read

concurrency: release

defaults:
  run:
    shell: bash

env:
  CARGO_INCREMENTAL: "0"
  PROPTEST_RNG_SEED: "3"

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # Earlier engines are built from their commits.
          fetch-depth: 0
      # The tests hold Trunk.toml and the npm packages to the version in Cargo.toml.
      - name: Check that the tag is the version
        if: github.event_name == 'push'
        run: |
          set -x
          version="${GITHUB_REF_NAME#v}"
          grep -Fx "version = \"$version\"" Cargo.toml
          grep -Fx "version: $version" CITATION.cff
          grep -E "^## $version( |$)" CHANGELOG.md
      - uses: ./.github/actions/setup
      - run: cargo xtask test --published --install-system-packages
      - run: cargo xtask test full --install-system-packages
      # Before the site's addresses are added, because users host this page elsewhere.
      - name: Pack the npm packages
        run: |
          # npm checks this field against the provenance statement.
          repository="repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          npm pkg set repository.type=git "$repository"
          cargo xtask pack -o "release/netsplit-$(jq -r .version package.json).tgz"
          cd packages/embed
          npm pkg set repository.type=git "$repository" repository.directory=packages/embed
          npm pack --pack-destination ../../release
      # The tests and size limits are for a page without addresses. Adding them compiles nothing again.
      - name: Add the site's addresses and archive it
        env:
          NETSPLIT_SITE_URL: ${{ vars.NETSPLIT_SITE_URL }}
          NETSPLIT_ISSUES_URL: ${{ github.server_url }}/${{ github.repository }}/issues/new
        run: |
          cargo xtask bundle -o release/netsplit.html
          cargo xtask engines
          cp LICENSE-MIT LICENSE-APACHE assets/fonts/LICENSE-OFL.txt dist/
          tar -czf release/netsplit-site.tar.gz -C dist .
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: release
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist

  cli:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, target: x86_64-unknown-linux-gnu }
          - { os: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu }
          - { os: macos-15, target: aarch64-apple-darwin }
          - { os: macos-15-intel, target: x86_64-apple-darwin }
          - { os: windows-2025, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    env:
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - run: cargo build --locked --release --package netsplit-cli --target "$TARGET"
      - name: Run a lab and archive the binary
        run: |
          name="netsplit-$TARGET"
          program=netsplit
          if [ "$RUNNER_OS" = Windows ]; then program=netsplit.exe; fi
          mkdir release "$name"
          cp "target/$TARGET/release/$program" LICENSE-MIT LICENSE-APACHE assets/fonts/LICENSE-OFL.txt "$name"
          "$name/$program" run raft-election
          if [ "$RUNNER_OS" = Windows ]; then
            7z a "release/$name.zip" "$name"
          else
            tar -czf "release/$name.tar.gz" "$name"
          fi
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ matrix.target }}
          path: release

  page:
    if: github.event_name == 'push'
    needs: [build, cli]
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v5

  # After the page: a new loader must never meet an older app.
  npm:
    needs: page
    strategy:
      fail-fast: false
      matrix:
        include:
          - { package: netsplit, file: netsplit }
          - { package: "@netsplit/embed", file: netsplit-embed }
    runs-on: ubuntu-24.04
    permissions:
      # Trusted publishing: npm exchanges this job's OIDC token for a short-lived one of its own.
      id-token: write
    steps:
      # Trusted publishing needs npm 11.5.1 or later, which comes with Node.js 24.
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          package-manager-cache: false
      - uses: actions/download-artifact@v8
        with:
          name: release
      # A package's first version is published by hand, because only an existing package can have a trusted publisher.
      - name: Publish, unless this version is already there
        env:
          PACKAGE: ${{ matrix.package }}
          FILE: ${{ matrix.file }}
        run: |
          version="${GITHUB_REF_NAME#v}"
          if [ "$(npm view "$PACKAGE@$version" version 2>/dev/null)" = "$version" ]; then
            echo "::notice::$PACKAGE@$version is already published"
          else
            npm publish "./$FILE-$version.tgz" --access public
          fi

  downloads:
    needs: page
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: release*
          merge-multiple: true
      - run: |
          sha256sum -- * > "$RUNNER_TEMP/SHA256SUMS"
          gh release create "$GITHUB_REF_NAME" ./* "$RUNNER_TEMP/SHA256SUMS" --verify-tag --notes "See CHANGELOG.md and docs/INSTALL.md."
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
