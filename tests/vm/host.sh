#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# cpus: 1
# retry: it measures delay quantiles and rates with the real clock
#
# host.sh: runs the suite of matrix.sh on the host's kernel.
KERNELS=host exec "$(dirname "$0")/matrix.sh"
