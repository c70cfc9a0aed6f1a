#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-only
#
# A fault in a shell test: active once `chaos inject` returns, and removed however the script exits. Uses the network
# namespaces of README.md.
set -eu

# --for bounds the fault if the test is killed before it can stop it.
run=$(chaos inject partition --from netns:a --to netns:b --for 60s --detach)
trap 'chaos stop "$run"' EXIT
trap 'exit 1' INT TERM HUP

! ip netns exec a ping -q -c 1 -W 1 192.0.2.2
