name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+*']
  # A manual run builds and tests everything, and publishes nothing.
  workflow_dispatch:

permissions:
  contents: read

concurrency: release-${{ github.event_name }}

jobs:
  test:
    uses: ./.github/workflows/full.yml

  build:
    name: Tarball, executables, kits and playground
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - run: npm ci
      - run: npm run release -- ${TAG:+--tag "$TAG"} npm executable python java spring maven-zip go playground
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
      - name: Install the wheel
        run: |
          python3 -m venv "$RUNNER_TEMP/venv"
          "$RUNNER_TEMP/venv/bin/pip" install --no-index release/*manylinux*_x86_64.whl
          "$RUNNER_TEMP/venv/bin/samsa" --version
      - uses: actions/upload-artifact@v7
        with:
          name: files
          path: release/samsa*
          if-no-files-found: error
      - run: unzip release/samsa-playground-*.zip -d site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site
          # A job can be rerun for 30 days.
          retention-days: 30

  executable:
    name: Executable on ${{ matrix.os }}
    needs: build
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/download-artifact@v7
        with:
          name: files
          path: release
      - run: node scripts/release/smoke.ts executable release

  image:
    name: Image for ${{ matrix.architecture }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      matrix:
        include:
          - { architecture: amd64, os: ubuntu-24.04 }
          - { architecture: arm64, os: ubuntu-24.04-arm }
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm ci
      - run: npm run release -- image --image "samsa:$ARCHITECTURE"
      - run: node scripts/release/smoke.ts image "samsa:$ARCHITECTURE"
      - run: docker save --output "$ARCHITECTURE.tar" "samsa:$ARCHITECTURE"
      - uses: actions/upload-artifact@v7
        with:
          name: image-${{ matrix.architecture }}
          path: ${{ matrix.architecture }}.tar
          if-no-files-found: error

  publish:
    name: Publish the release and the image
    needs: [test, executable, image]
    if: ${{ github.event_name == 'push' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/download-artifact@v7
        with:
          name: files
          path: release
      - uses: actions/download-artifact@v7
        with:
          pattern: image-*
          merge-multiple: true
          path: release/images
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
      - run: node scripts/release/publish.ts --repository "$GITHUB_REPOSITORY" --tag "$GITHUB_REF_NAME" release

  pages:
    name: Publish the playground
    needs: publish
    if: ${{ !contains(github.ref_name, '-') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v5
