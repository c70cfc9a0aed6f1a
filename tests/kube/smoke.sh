#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1800
# cpus: 0.75
# retry: the control plane and the kubelets have leases and probes of their own, which a stall of the host can fail
#
# smoke.sh: the part of suite.sh that `make test` runs: the cluster comes up, the agents are deployed, a partition
# takes effect, and the tests that chaos/docs/security.md cites pass.
here=$(cd "$(dirname "$0")" && pwd)
exec "$here/suite.sh" "$here"/test_{partition,rbac,reach,tenant,probes,hostile}.sh
