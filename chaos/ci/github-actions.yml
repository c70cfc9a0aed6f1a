# SPDX-License-Identifier: GPL-2.0-only
#
# Fault injection as a stage of GitHub Actions: copy it to .github/workflows/ of your repository.
#
# To build chaos, set the repository variable CHAOS_REPOSITORY to OWNER/NAME of your copy of it, and
# CHAOS_REF to the commit that you have reviewed. EXPERIMENT is a file in your repository, PACKAGES lists the servers it needs.
# A step needs root for the kernel (BPF, network namespaces): a hosted runner has sudo. The token of the job can only
# read the repository.
name: chaos
on: [push, pull_request]
permissions:
  contents: read
jobs:
  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    env:
      CHAOS: chaos/.output/chaos
      EXPERIMENT: chaos.yaml
      PACKAGES: redis-server
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/checkout@v4
        with:
          repository: ${{ vars.CHAOS_REPOSITORY }}
          ref: ${{ vars.CHAOS_REF }}
          path: chaos
          persist-credentials: false
      - name: Build
        run: |
          sudo make -C chaos deps
          make -C chaos
          sudo apt-get install -qy --no-install-recommends $PACKAGES
      # Validates the file before anything is changed.
      - name: Check
        run: sudo "$CHAOS" check "$EXPERIMENT"
      # Exit status 0: every expectation passed; 1: one failed, or is unknown.
      - name: Run
        run: sudo "$CHAOS" run --out chaos-run "$EXPERIMENT"
      # Root owns the run directory. This also runs after a failure, when the report matters most.
      - name: Take ownership of the run directory
        if: always()
        run: sudo chown -R "$(id -u)" chaos-run
      # Writes the job summary. JUnit reporters show the same as test cases.
      - name: Show the expectations
        if: always()
        run: |
          jq -r '"| expectation | verdict | found |", "|---|---|---|",
            ((.expectations + .defaults)[] | "| `\(.expr)` | \(.verdict) | \(.value) |"), "",
            (.findings[] | "- " + .)' chaos-run/summary.json >> "$GITHUB_STEP_SUMMARY"
      # The report, junit.xml, each event, the logs of all servers, and the experiment with its seed.
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: chaos-run
          path: chaos-run
          if-no-files-found: warn
