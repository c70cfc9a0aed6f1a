# SPDX-License-Identifier: GPL-2.0-only
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5 # reads .python-version
      # The cluster tests install Kubernetes with it.
      - uses: mamba-org/setup-micromamba@v2
      - name: make test
        run: sudo --preserve-env=CI env "PATH=$PATH" make test ALLOWED_SKIPS=.ci/allowed-skips
      - name: Upload the logs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: .output/test-logs
          include-hidden-files: true
