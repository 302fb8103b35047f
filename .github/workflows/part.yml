name: One part of .ci/run

on:
  workflow_call:
    inputs:
      part:
        type: string
        required: true

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/prepare installs Debian's packages, and the end-to-end tests create namespaces and run
    # Docker Engine, which cannot keep its data on the container's own overlay file system.
    container:
      image: debian:12
      options: --privileged --init
      volumes: [/tmp, /var/tmp]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git maven
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - if: inputs.part != 'lint' && inputs.part != 'build'
        uses: actions/download-artifact@v5
        with:
          name: build
      - run: if [ -e build.tar ]; then tar -xf build.tar && rm build.tar; fi
      - run: .ci/run ${{ inputs.part }}
      # An archive keeps the files' modes, and the times that the AOT caches check.
      - if: inputs.part == 'build'
        run: tar -cf build.tar ./*/target
      - if: inputs.part == 'build'
        uses: actions/upload-artifact@v4
        with:
          name: build
          path: build.tar
          retention-days: 1
      - if: failure()
        run: echo 'PART=${{ inputs.part }}' | tr ' /' __ >>"$GITHUB_ENV"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ env.PART }}
          path: |
            */target/*-reports*
            swarm-cli/target/e2e
