#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# cpus: 1
# retry: it measures delay quantiles and rates with the real clock
#
# host.sh: what matrix.sh does on other kernels, on the one that runs here.
KERNELS=host exec "$(dirname "$0")/matrix.sh"
