# SPDX-License-Identifier: GPL-2.0-only
#
# chaos/docs/ci.md shows how to use this action. Inputs reach the scripts only as environment variables, so that none of
# them is interpreted by the shell.
name: chaos
description: Runs a fault-injection experiment, and fails the job unless its verdict is pass.
inputs:
  experiment:
    description: The experiment file. Without one, the action only adds chaos to PATH.
    default: ""
  set:
    description: Values for the file's vars, one KEY=VALUE on each line.
    default: ""
  version:
    description: The version of chaos.
    default: 0.1.0
  source:
    description: >-
      The URL or directory that has the files of that release, or the URL or path of its archive. By default, the
      releases of the repository that this action comes from.
    default: ""
  sha256:
    description: The checksum of the archive. By default, it is read from the file SHA256SUMS beside the archive.
    default: ""
  out:
    description: The run directory.
    default: chaos-run
  artifact:
    description: The name of the artifact that keeps the run directory; it must be unique in a workflow run.
    default: chaos-run
outputs:
  verdict:
    description: pass, fail or unknown; empty if the experiment did not run.
    value: ${{ steps.summary.outputs.verdict }}
runs:
  using: composite
  steps:
    - name: Fetch chaos
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        SOURCE: ${{ inputs.source }}
        SHA256: ${{ inputs.sha256 }}
        REPOSITORY: ${{ github.action_repository }}
      run: |
        if [ -z "$SOURCE" ]; then
          SOURCE=$GITHUB_SERVER_URL/${REPOSITORY:?this action is a local copy, so it needs the input source}/releases/download/v$VERSION
        fi
        case $SOURCE in
        *.tar.gz) archive=$SOURCE ;;
        *) archive=$SOURCE/chaos-$VERSION-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz ;;
        esac
        get() { case $1 in *://*) curl -fsSL --retry 3 "$1" ;; *) cat "$1" ;; esac; }
        dir=$(mktemp -d "$RUNNER_TEMP/chaos.XXXXXX")
        get "$archive" >"$dir/archive"
        [ -n "$SHA256" ] || SHA256=$(get "$(dirname "$archive")/SHA256SUMS" | awk -v name="${archive##*/}" '$2 == name { print $1 }')
        if [ "$(sha256sum <"$dir/archive")" != "$SHA256  -" ]; then
          echo "::error::$archive does not have the checksum ${SHA256:-of any line in SHA256SUMS}"
          exit 1
        fi
        tar -xzf "$dir/archive" -C "$dir" chaos
        echo "$dir" >>"$GITHUB_PATH"
    - name: Run the experiment
      if: inputs.experiment != ''
      shell: bash
      env:
        EXPERIMENT: ${{ inputs.experiment }}
        SET: ${{ inputs.set }}
        OUT: ${{ inputs.out }}
      run: |
        command=("$(command -v chaos)" run --out "$OUT")
        while IFS= read -r line; do
          [ -z "$line" ] || command+=(--set "$line")
        done <<<"$SET"
        # Servers and commands of the experiment need the job's PATH and variables.
        [ "$(id -u)" = 0 ] || command=(sudo --preserve-env env "PATH=$PATH" "${command[@]}")
        "${command[@]}" -- "$EXPERIMENT"
    - name: Write the job summary
      id: summary
      if: always() && inputs.experiment != ''
      shell: bash
      env:
        OUT: ${{ inputs.out }}
      run: |
        if [ -d "$OUT" ] && [ "$(id -u)" != 0 ]; then
          sudo chown -hR "$(id -u):$(id -g)" "$OUT"
        fi
        # The directory may be that of an earlier step, which chaos refuses to overwrite.
        if [ -f "$OUT/summary.md" ] && [ ! -e "$OUT/.summarized" ]; then
          touch "$OUT/.summarized"
          cat "$OUT/summary.md" >>"$GITHUB_STEP_SUMMARY"
          sed -n 's/^  "verdict": "\(.*\)",\?$/verdict=\1/p' "$OUT/summary.json" >>"$GITHUB_OUTPUT"
        else
          echo "## chaos: no verdict; the log of the job says why" >>"$GITHUB_STEP_SUMMARY"
        fi
    - name: Keep the run directory
      if: always() && inputs.experiment != ''
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ inputs.out }}
        if-no-files-found: ignore
