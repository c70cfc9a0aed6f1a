# SPDX-License-Identifier: GPL-2.0-only
#
# table.awk: turns tab-separated samples (GROUP ROW ROUND VALUE) into a summary on stdout, a table per group in the file
# `tables`, and both as JSON in the file `json`. The samples of a group are preceded by the line
#
#	#group	NAME	TITLE	UNIT	ZERO	ONE
#
# ZERO is the baseline row, or "-" for a baseline of 0. `net` is the difference from it in the same round. ONE is the row whose
# net has the ratio 1. Each line of the summary is defined by a line
#
#	#target	TEXT	GROUP	ROW	PEER	LIMIT	ratio|net-ratio|value|net
#
# The limit, <= X or >= X, is for the ROW's value divided by that of the PEER, which is another row of the group (ratio), for
# the same with both nets (net-ratio), or for the ROW's own value or net. Then PEER may be "-". PEER=NAME sets its name in the
# summary.
#
# Runs in mawk and busybox as well.
BEGIN { FS = "\t" }

$1 == "#group" { order[++n_groups] = $2; title[$2] = $3; unit[$2] = $4; zero[$2] = $5; one[$2] = $6; next }
$1 == "#target" { target[++n_targets] = $0; next }
$1 == "#note" { note[++n_notes] = $2; next }
NF == 4 {
	if (!(($1, $2) in samples))
		rows[$1] = rows[$1] (rows[$1] == "" ? "" : FS) $2
	samples[$1, $2]++
	value[$1, $2, $3] = $4 + 0
	if ($3 + 0 > last[$1] + 0)
		last[$1] = $3
}

# Sorts list[1..n], sets low and high to its extremes, and returns its median.
function quantiles(n,    i, j, x)
{
	for (i = 2; i <= n; i++) {
		x = list[i]
		for (j = i - 1; j >= 1 && list[j] > x; j--)
			list[j + 1] = list[j]
		list[j + 1] = x
	}
	low = list[1]; high = list[n]
	return n % 2 ? list[(n + 1) / 2] : (list[n / 2] + list[n / 2 + 1]) / 2
}

function net_at(g, row, round)
{
	return zero[g] == "-" ? value[g, row, round] : value[g, row, round] - value[g, zero[g], round]
}

function both(g, a, b, round)
{
	return ((g, a, round) in value) && (b == "-" || ((g, b, round) in value))
}

# The minimum over all rounds.
function least(g, row,    round, x)
{
	x = "none"
	for (round = 1; round <= last[g]; round++)
		if (((g, row, round) in value) && (x == "none" || value[g, row, round] < x))
			x = value[g, row, round]
	return x
}

# Like result(), but computed from the minimums.
function least_result(g, what, a, b,    x, y, base)
{
	x = least(g, a)
	y = b == "-" ? 1 : least(g, b)
	base = what ~ /^net/ && zero[g] != "-" ? least(g, zero[g]) : 0
	if (x == "none" || y == "none" || base == "none")
		return "none"
	if (what !~ /ratio/)
		return x - base
	return y - base > 0 ? (x - base) / (y - base) : "none"
}

# Aggregates the rounds of row @a (relative to row @b), and sets low and high. `what` is as in a target. Times use the minimum,
# since other load only adds to them. Everything else uses the median.
function result(g, what, a, b,    round, n, x)
{
	n = 0
	for (round = 1; round <= last[g]; round++) {
		if (!both(g, a, b, round) || !both(g, a, zero[g], round))
			continue
		if (what == "value")
			list[++n] = value[g, a, round]
		else if (what == "net")
			list[++n] = net_at(g, a, round)
		else {
			x = what == "ratio" ? value[g, b, round] : net_at(g, b, round)
			if (x > 0)
				list[++n] = (what == "ratio" ? value[g, a, round] : net_at(g, a, round)) / x
		}
	}
	low = high = 0
	x = n ? quantiles(n) : "none"
	return n && unit[g] ~ /^(ns|us|ms|s)$/ ? least_result(g, what, a, b) : x
}

function text(s)
{
	gsub(/\\/, "\\\\", s)
	gsub(/"/, "\\\"", s)
	return "\"" s "\""
}

function print_group(g, comma,    n, i, row, names, m, net, net_low, net_high, r)
{
	n = split(rows[g], names, FS)
	printf "\n%s\n  %-42s %10s %10s %10s", title[g], "", unit[g], "min", "max" >tables
	if (zero[g] != "-")
		printf " %10s", "net" >tables
	printf " %8s\n", "ratio" >tables
	printf "%s    {\"name\": %s, \"title\": %s, \"unit\": %s, \"zero\": %s, \"one\": %s, \"rows\": [\n", comma,
		text(g), text(title[g]), text(unit[g]), (zero[g] == "-" ? "null" : text(zero[g])), text(one[g]) >json
	for (i = 1; i <= n; i++) {
		row = names[i]
		net = result(g, "net", row, "-"); net_low = low; net_high = high
		r = result(g, "net-ratio", row, one[g])
		m = result(g, "value", row, "-")
		printf "  %-42s %10.2f %10.2f %10.2f", row, m, low, high >tables
		printf "%s      {\"name\": %s, \"rounds\": %d, \"value\": %.3f, \"min\": %.3f, \"max\": %.3f", \
			(i > 1 ? ",\n" : ""), text(row), samples[g, row], m, low, high >json
		if (zero[g] != "-") {
			printf " %10.2f", net >tables
			printf ", \"net\": %.3f, \"net_min\": %.3f, \"net_max\": %.3f", net, net_low, net_high >json
		}
		if (r == "none") {
			printf " %8s\n", "-" >tables
			printf ", \"ratio\": null}" >json
		} else {
			printf " %8.3f\n", r >tables
			printf ", \"ratio\": %.4f}" , r >json
		}
	}
	printf "\n    ]}" >json
}

function number(x)
{
	x = sprintf(x >= 1000 ? "%.0f" : x >= 100 ? "%.1f" : "%.2f", x)
	sub(/\.0+$/, "", x)
	return x
}

# Formats a value with its group's unit, or "-" for "none".
function amount(x, g)
{
	return x == "none" ? "-" : number(x) " " unit[g]
}

# Writes one line of the summary to cell[] and to the JSON file.
function print_target(i, line, comma,    f, g, label, m, ours, theirs, ratio, op, met, own, net, peer)
{
	split(line, f, FS)
	g = f[3]
	split(f[6], op, " ")
	peer = split(f[5], label, "=") > 1 ? label[2] : f[5]
	f[5] = label[1]
	own = f[7] == "value" || f[7] == "net" # the limit is for this row alone
	net = f[7] ~ /^net/
	ratio = f[5] == "-" ? "none" : result(g, net ? "net-ratio" : "ratio", f[4], f[5])
	ours = result(g, net ? "net" : "value", f[4], "-")
	theirs = f[5] == "-" ? "none" : result(g, net ? "net" : "value", f[5], "-")
	m = own ? ours : ratio
	met = m == "none" ? "not measured" : (op[1] == "<=" ? m <= op[2] + 0 : m >= op[2] + 0) ? "yes" : "NO"

	cell[i, 1] = f[2]
	cell[i, 2] = amount(ours, g)
	cell[i, 3] = f[5] == "-" ? "" : theirs == "none" ? peer ": unavailable" : peer ": " amount(theirs, g)
	cell[i, 4] = ratio == "none" ? "" : sprintf("%.2f", ratio)
	cell[i, 5] = f[6] (own ? " " unit[g] : " x")
	cell[i, 6] = met
	printf "%s    {\"target\": %s, \"limit\": %s, \"measured\": %s, \"met\": %s}", comma, text(f[2]), text(f[6]), \
		(m == "none" ? "null" : sprintf("%.4f", m)), (met == "yes" ? "true" : met == "NO" ? "false" : "null") >json
}

# Prints cell[0..n] in columns, with numbers right-aligned.
function print_cells(n,    i, k, wide, line)
{
	for (k = 1; k <= 6; k++)
		for (i = 0; i <= n; i++)
			if (length(cell[i, k]) > wide[k])
				wide[k] = length(cell[i, k])
	for (i = 0; i <= n; i++) {
		line = ""
		for (k = 1; k <= 6; k++)
			line = line sprintf("%" (k == 2 || k == 4 ? "" : "-") wide[k] "s  ", cell[i, k])
		sub(/ +$/, "", line)
		print line
	}
}

END {
	printf "{\n  \"kernel\": %s, \"cpus\": %d,\n  \"notes\": [", text(kernel), cpus >json
	for (i = 1; i <= n_notes; i++)
		printf "%s%s", (i > 1 ? ", " : ""), text(note[i]) >json
	printf "],\n  \"groups\": [\n" >json
	shown = 0
	for (i = 1; i <= n_groups; i++)
		if (rows[order[i]] != "")
			print_group(order[i], shown++ ? ",\n" : "")
	printf "\n  ],\n  \"targets\": [\n" >json
	split("|chaos|reference|ratio|limit|met", head, "|")
	for (i = 1; i <= 6; i++)
		cell[0, i] = head[i]
	for (i = 1; i <= n_targets; i++)
		print_target(i, target[i], i > 1 ? ",\n" : "")
	print_cells(n_targets)
	print "\nratio: chaos divided by the reference. A limit that ends with x applies to the ratio, any other to the value."
	printf "\n  ]\n}\n" >json
	for (i = 1; i <= n_notes; i++)
		print note[i]
}
