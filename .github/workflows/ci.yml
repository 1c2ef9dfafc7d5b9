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
    timeout-minutes: 150
    name: ${{ matrix.part || 'presubmit' }}
    strategy:
      fail-fast: false
      matrix:
        # Presubmit takes no argument. The weekly run and a manual one add both parts of the full tier.
        part: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch')
          && '["", "--large-runs", "--rest"]' || '[""]') }}
    container:
      # .ci/run installs Debian's packages, as root.
      image: node:20-bookworm
      # Tests leave orphans for init to reap, run strace, and keep their files in /dev/shm.
      # They use it only if it has 8 GiB free and can run programs; with --shm-size, Docker mounts it noexec.
      options: --init --cap-add SYS_PTRACE --tmpfs /dev/shm:rw,exec,size=10g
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
      - run: bash .ci/run ${{ matrix.part }}
