# SPDX-License-Identifier: GPL-2.0-only
#
# Fault injection in a cluster as a stage of GitHub Actions: copy it to .github/workflows/ of your repository, and keep one
# of the two jobs. The cluster has the agents (kubectl apply -k chaos/k8s).
#
# The secret KUBECONFIG is a kubeconfig of a service account that may create, get, list, watch, patch and delete
# experiments.netchaos.dev and get results.netchaos.dev in its namespace, and nothing else. EXPERIMENT is a file in your repository.
# Replace OWNER/chaos by the repository that you get chaos from.
name: chaos in the cluster
on: [push, pull_request]
permissions:
  contents: read
env:
  EXPERIMENT: chaos.yaml
jobs:
  # The run is followed in the job's log, and its record and report are artifacts.
  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: OWNER/chaos/chaos/ci/action@v0.1.0
      # Exit status 0: every expectation passed; 1: one failed, or is unknown; 2: the file is invalid, or the agents refused it.
      # A run of the same name left by an earlier job is deleted first.
      - name: Run
        env:
          KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG }}
        run: |
          (umask 077 && printf '%s' "$KUBECONFIG_TEXT" > "$RUNNER_TEMP/kubeconfig")
          chaos run --kubeconfig "$RUNNER_TEMP/kubeconfig" --replace --out chaos-run "$EXPERIMENT"
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: chaos-run
          path: chaos-run
          if-no-files-found: warn

  # The same with nothing but kubectl: the verdict is a condition, the report is in a Result.
  kubectl:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      NAME: experiment-name
      TIMEOUT: 15m
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Run
        env:
          KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG }}
        run: |
          (umask 077 && printf '%s' "$KUBECONFIG_TEXT" > "$RUNNER_TEMP/kubeconfig")
          export KUBECONFIG="$RUNNER_TEMP/kubeconfig"
          kubectl apply -f "$EXPERIMENT"
          kubectl wait --for=condition=Complete --timeout="$TIMEOUT" "experiment/$NAME"
          kubectl get "experiment/$NAME" -o jsonpath='{.status.conditions[?(@.type=="Complete")]}'
          kubectl wait --for=condition=Passed --timeout=1s "experiment/$NAME"
      - name: Download the report
        if: always()
        run: |
          export KUBECONFIG="$RUNNER_TEMP/kubeconfig"
          mkdir chaos-run
          kubectl get result "$NAME-chaos" -o go-template='{{index .data "junit.xml"}}' > chaos-run/junit.xml
          kubectl get result "$NAME-chaos" -o go-template='{{index .data "summary.json"}}' > chaos-run/summary.json
          kubectl get result "$NAME-chaos" -o go-template='{{index .binaryData "report.html.gz"}}' |
            base64 -d | gunzip > chaos-run/report.html
          kubectl delete -f "$EXPERIMENT"
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: chaos-run-kubectl
          path: chaos-run
          if-no-files-found: warn
