# SPDX-License-Identifier: GPL-2.0-only
# The installed guides have ci/ beside them, but not the rest of the source, so links to that become text.
s,\]\(\.\./ci,](ci,g
s,\[([^]]*)\]\(\.\./\.\./([^)#]*)[^)]*\),\1 (`\2` in the source),g
s,\[([^]]*)\]\(\.\./([^)#]*)[^)]*\),\1 (`chaos/\2` in the source),g
