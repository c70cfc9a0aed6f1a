# SPDX-License-Identifier: GPL-2.0-only
#
# A GitLab CI/CD component; chaos/docs/ci.md shows how to include it. Merge requests show each expectation as a test
# case, and link to the report.
spec:
  inputs:
    experiment:
      description: The experiment file.
      default: chaos.yaml
    set:
      description: Values for the file's vars, one KEY=VALUE on each line.
      default: ""
    packages:
      description: Debian packages that the experiment needs, separated by spaces.
      default: ""
    version:
      description: The version of chaos.
      default: 0.1.0
    source:
      description: The URL or directory that has the files of that release, or the URL or path of its archive.
    sha256:
      description: The checksum of the archive. By default, it is read from the file SHA256SUMS beside the archive.
      default: ""
    job:
      description: The name of the job.
      default: chaos
    stage:
      description: Its stage.
      default: test
    image:
      description: Its image.
      default: debian:bookworm-slim
    tags:
      description: The tags of a runner that has the privileges.
      type: array
      default: []
---
"$[[ inputs.job ]]":
  stage: $[[ inputs.stage ]]
  image: $[[ inputs.image ]]
  tags: $[[ inputs.tags ]]
  variables:
    CHAOS_EXPERIMENT: $[[ inputs.experiment ]]
    CHAOS_SET: $[[ inputs.set ]]
    CHAOS_PACKAGES: $[[ inputs.packages ]]
    CHAOS_VERSION: $[[ inputs.version ]]
    CHAOS_SOURCE: $[[ inputs.source ]]
    CHAOS_SHA256: $[[ inputs.sha256 ]]
  script:
    - |
      # Install the packages.
      case $CHAOS_SOURCE in *://*) command -v curl >/dev/null || CHAOS_PACKAGES="$CHAOS_PACKAGES ca-certificates curl" ;; esac
      if [ -n "$CHAOS_PACKAGES" ]; then
        apt-get update -q
        echo "$CHAOS_PACKAGES" | DEBIAN_FRONTEND=noninteractive xargs apt-get install -qy --no-install-recommends
      fi
    - |
      # Fetch chaos.
      case $CHAOS_SOURCE in
      *.tar.gz) archive=$CHAOS_SOURCE ;;
      *) archive=$CHAOS_SOURCE/chaos-$CHAOS_VERSION-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz ;;
      esac
      get() { case $1 in *://*) curl -fsSL --retry 3 "$1" ;; *) cat "$1" ;; esac; }
      dir=$(mktemp -d)
      get "$archive" >"$dir/archive"
      [ -n "$CHAOS_SHA256" ] || CHAOS_SHA256=$(get "$(dirname "$archive")/SHA256SUMS" | awk -v name="${archive##*/}" '$2 == name { print $1 }')
      if [ "$(sha256sum <"$dir/archive")" != "$CHAOS_SHA256  -" ]; then
        echo "$archive does not have the checksum ${CHAOS_SHA256:-of any line in SHA256SUMS}" >&2
        exit 1
      fi
      tar -xzf "$dir/archive" -C "$dir" chaos
    - |
      # Run the experiment.
      set --
      while IFS= read -r line; do
        [ -z "$line" ] || set -- "$@" --set "$line"
      done <<END
      $CHAOS_SET
      END
      "$dir/chaos" run --out chaos-run "$@" -- "$CHAOS_EXPERIMENT"
  artifacts:
    when: always
    expire_in: 4 weeks
    expose_as: chaos run
    paths: [chaos-run/]
    reports:
      junit: chaos-run/junit.xml
