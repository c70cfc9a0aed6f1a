#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 3600
# background
#
# The first thousand scenarios in virtual time agree with the truth, and cover every metric and finding.
. "$(dirname "$0")/../lib/tap.sh"

exec "$tap_root/tests/truth/run.py" --seeds 0..999 --gate
