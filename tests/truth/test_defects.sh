#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# quiet
#
# Each known defect still fits the source. `make check-defects` builds them, and sees that they are caught.
. "$(dirname "$0")/../lib/tap.sh"

exec "$tap_root/tests/truth/defects.py" --fit
