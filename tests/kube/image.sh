#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 3600
# alone
#
# image.sh: agents from the image of `make dist` work with the privileges, the user and the read-only root file system of
# daemonset.yaml. `make check-image` runs it; tests/dist/test_files.sh checks the contents of the image.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
here=$(cd "$(dirname "$0")" && pwd)

image=("$O"/dist/chaos-*-image.oci.tar)
[ -f "${image[0]}" ] || { fail "make dist has written the image"; finish; }
AGENT_IMAGE=${image[0]} exec "$here/suite.sh" "$here"/test_{partition,reach,reports}.sh
