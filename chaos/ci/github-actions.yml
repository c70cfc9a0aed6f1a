# SPDX-License-Identifier: GPL-2.0-only
#
# Copy this workflow to .github/workflows/ of your repository, and replace OWNER/chaos by the repository that you get
# chaos from. chaos/docs/ci.md has the inputs of the action.
name: chaos
on: [push, pull_request]
permissions:
  contents: read
jobs:
  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # Install or start what the experiment needs.
      - run: sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends redis-server
      - uses: OWNER/chaos/chaos/ci/action@v0.1.0
        with:
          experiment: chaos.yaml
