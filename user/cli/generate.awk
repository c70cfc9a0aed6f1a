# SPDX-License-Identifier: GPL-2.0-only
#
# generate.awk: replaces the lines between `BEGIN chaos ARGUMENT...` and `END chaos` with the output of chaos for those
# arguments. Used for the man pages and by `make generate`: awk -v chaos=PROGRAM -f generate.awk FILE
/BEGIN chaos / {
	print
	indent = $0
	sub(/[^ ].*/, "", indent)
	command = $0
	sub(/.*BEGIN chaos/, "", command)
	sub(/ *-->$/, "", command)
	command = "'" chaos "'" command
	while ((command | getline line) > 0)
		print (line == "" ? "" : indent line)
	if (close(command))
		exit 1
	skip = 1
}
/END chaos/ { skip = 0 }
!skip
