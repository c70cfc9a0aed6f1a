# SPDX-License-Identifier: GPL-2.0-only
#
# Fault injection as a stage of GitLab CI: `include` it, or copy it to .gitlab-ci.yml.
#
# To build chaos, set the CI/CD variables CHAOS_URL (the Git URL of your copy of it) and CHAOS_REF (the commit
# that you have reviewed). EXPERIMENT is a file in your repository, PACKAGES lists the servers it needs.
# It needs root and BPF on the runner's kernel. Use a dedicated runner, tagged `chaos`, whose Docker executor has
# cap_add = ["BPF", "NET_ADMIN", "NET_RAW", "PERFMON", "SYS_ADMIN", "SYS_PTRACE", "SYS_RESOURCE"] and
# security_opt = ["apparmor:unconfined", "seccomp:unconfined"]; or a shell executor in a virtual machine.
# Merge requests show junit.xml by test case; the report is an artifact.
chaos:
  stage: test
  image: debian:bookworm
  tags: [chaos]
  timeout: 20 minutes
  interruptible: false
  variables:
    CHAOS: chaos/.output/chaos
    EXPERIMENT: chaos.yaml
    PACKAGES: redis-server
    GIT_DEPTH: "1"
  before_script:
    - apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git make $PACKAGES
    - git clone -q "$CHAOS_URL" chaos && git -C chaos checkout -q "$CHAOS_REF"
    - make -C chaos deps
    - make -C chaos
  script:
    - $CHAOS check "$EXPERIMENT"
    - $CHAOS run --out chaos-run "$EXPERIMENT"
  artifacts:
    when: always
    expire_in: 4 weeks
    # the report, each event, the logs of all servers, and the experiment with its seed
    paths: [chaos-run]
    reports:
      junit: chaos-run/junit.xml
