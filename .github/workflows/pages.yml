# Publishes the main branch on GitHub Pages, once the quick tests pass.
# Its only setup is Settings → Pages → Source: GitHub Actions. docs/RELEASING.md has the steps.
name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read
  pages: read

concurrency: pages

jobs:
  # The README's command as written, which builds the starter page.
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: cargo xtask test

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    outputs:
      address: ${{ steps.address.outputs.address }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # This fails while Pages is off. The build goes ahead for the default address, so the owner can still turn Pages on.
      - id: pages
        uses: actions/configure-pages@v6
        continue-on-error: true
      - id: address
        name: Set the site's and the repository's addresses
        env:
          SITE_URL: ${{ steps.pages.outputs.base_url }}
        run: |
          address=${SITE_URL:-$(bash .github/scripts/site-address.sh "$GITHUB_REPOSITORY")}
          echo "address=$address" >> "$GITHUB_OUTPUT"
          echo "NETSPLIT_SITE_URL=$address" >> "$GITHUB_ENV"
          echo "NETSPLIT_REPOSITORY_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" >> "$GITHUB_ENV"
      - uses: ./.github/actions/setup
      - run: cargo xtask build
      # `.ci/run` leaves out link-time optimization, and so the size limits.
      - run: cargo xtask test full sizes
      - run: cp LICENSE-MIT LICENSE-APACHE assets/fonts/LICENSE-OFL.txt dist/
      - name: Download the releases
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: bash .github/scripts/download-releases.sh "$RUNNER_TEMP/releases"
      - name: Add the releases, and the files that open tabs still need
        run: node xtask/src/deploy.mjs dist "$NETSPLIT_SITE_URL" "$RUNNER_TEMP/releases"
      - run: node e2e/site-smoke.mjs dist
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
          # The time in which a failed deployment can be repeated without a new build.
          retention-days: 7

  deploy:
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/configure-pages@v6
        continue-on-error: true
      - name: Check that Pages is on, at the address that the site was built for
        env:
          BUILT_FOR: ${{ needs.build.outputs.address }}
          SITE_URL: ${{ steps.pages.outputs.base_url }}
        run: |
          if [ -z "$SITE_URL" ]; then
            echo "::error::Pages is off. Choose Settings → Pages → Source: GitHub Actions, and then Re-run failed jobs."
            exit 1
          fi
          if [ "${SITE_URL,,}" != "${BUILT_FOR,,}" ]; then
            echo "::error::The site was built for $BUILT_FOR, but is served at $SITE_URL. Choose Re-run all jobs."
            exit 1
          fi
      - id: deploy
        uses: actions/deploy-pages@v5
