name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    # Only a native build can create the AOT caches.
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Temurin needs an older glibc than the distributions' own JDKs.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: ./build exec mvn -B package -DskipTests
      - name: Collect the packages, which must have the tag's version
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir packages
          cp "swarm-cli/target/swarm_${version}_$ARCHITECTURE".{deb,tar.gz} packages
          if [ "$ARCHITECTURE" = amd64 ]; then
            cp "swarm-cli/target/swarm-client_$version.zip" packages
          fi
      - name: Install the package, and query its daemon
        run: |
          sudo apt-get update
          sudo apt-get install -y ./packages/*.deb
          test -s /usr/lib/swarm/lib/daemon.aot
          sudo swarm version
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.architecture }}
          path: packages

  upload:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          pattern: packages-*
          merge-multiple: true
          path: packages
      - run: sha256sum swarm* >SHA256SUMS
        working-directory: packages
      - name: Create a draft release with the changelog's section
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          awk -v heading="## $version" '/^## / { inside = ($0 == heading); next } inside' CHANGELOG.md >notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Swarm $version" \
            --notes-file notes.md packages/*
