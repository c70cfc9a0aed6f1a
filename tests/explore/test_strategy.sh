#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# cpus: 1
# quiet
#
# The search finds each bug of the test store within a few trials, in virtual time.
. "$(dirname "$0")/../lib/tap.sh"

exec "$O/tools/strategies" test
