name: CI
on:
  push:
  pull_request:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      # .ci/run installs Debian's packages, as root.
      image: node:20-bookworm
      # Tests leave orphans for init to reap, run strace, and keep their files in /dev/shm.
      options: --init --cap-add SYS_PTRACE --shm-size 4g
    steps:
      - uses: actions/checkout@v6
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
      - name: Trust the checkout, which belongs to the runner's user
        run: |
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          git config --system --add safe.directory "$GITHUB_WORKSPACE/.git"
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Presubmit tier
        if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: bash .ci/run
      - name: Full tier
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: bash .ci/run --full
