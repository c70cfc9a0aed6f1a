#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 3600
# background
#
# The next 500 scenarios in virtual time agree with the truth.
. "$(dirname "$0")/../lib/tap.sh"

exec "$tap_root/tests/truth/run.py" --seeds 1000..1499
