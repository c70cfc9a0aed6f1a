#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# cpus: 1
#
# Scenarios of every family agree with the truth when they run in a lab, with real clients, faults and packets.
. "$(dirname "$0")/../lib/tap.sh"
need_root

exec "$tap_root/tests/truth/run.py" --real --seeds 0..47 --jobs 8
