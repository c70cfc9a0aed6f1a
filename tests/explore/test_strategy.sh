#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cpus: 1
# quiet
#
# Which trials the search makes, in virtual time: it finds each bug of the test store with few of them.
. "$(dirname "$0")/../lib/tap.sh"

exec "$O/tools/strategies" test
