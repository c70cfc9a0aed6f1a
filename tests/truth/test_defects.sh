#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# quiet
#
# The patch of each known defect still applies and compiles. `make check-defects` builds them, and checks that they are caught.
. "$(dirname "$0")/../lib/tap.sh"

exec "$tap_root/tests/truth/defects.py" --fit
