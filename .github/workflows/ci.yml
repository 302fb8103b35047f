name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  lint:
    uses: ./.github/workflows/part.yml
    with:
      part: lint

  build:
    uses: ./.github/workflows/part.yml
    with:
      part: build

  test:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        part: [unit, e2e 1/3, e2e 2/3, e2e 3/3]
    uses: ./.github/workflows/part.yml
    with:
      part: ${{ matrix.part }}
