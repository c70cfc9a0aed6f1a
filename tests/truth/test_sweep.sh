#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# The results of `chaos explore --links` agree with how the scripted server calls another one.
. "$(dirname "$0")/../lib/tap.sh"
need_root

exec "$tap_root/tests/truth/run.py" --real --family sweep --seeds 0..4 --jobs 5 --gate
