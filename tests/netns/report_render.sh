#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
# quiet
#
# report_render.sh: report.html in a browser. It draws every lane without errors for runs of every shape, responds to
# keyboard, wheel and mouse, and never executes a name as code. Needs neither root nor a network: make_events.py
# generates the runs.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/lib/browser.sh
. "$tap_root/tests/lib/browser.sh"

tmp=$(mktemp -d)
trap 'stop_browser; rm -rf "$tmp"' EXIT
start_browser

# render NAME ARGUMENTS-OF-make_events...: writes a run to $tmp/NAME, and sets page to its DOM.
render()
{
	local name=$1 out

	shift
	python3 "$tap_root/tests/lib/make_events.py" "$1" "$tmp/$name" "${@:2}" || return 1
	# Ignore the exit status, which is the verdict of the synthetic run.
	out=$("$CHAOS" report "$tmp/$name" 2>&1)
	[ -s "$tmp/$name/report.html" ] || { diag "$out"; return 1; }
	page=$(dom "$tmp/$name/report.html")
}

# shape NAME LANES VERDICT ARGUMENTS...: expects such a run to render with LANES lanes, this verdict and no error.
shape()
{
	local name=$1 lanes=$2 verdict=$3

	shift 3
	if ! render "$name" "$@"; then
		fail "$name: rendered"
		return
	fi
	is "$name: no value is NaN or undefined" "" "$(grep -oE '<(dd|td)[^>]*>[^<]*(NaN|undefined|null)[^<]*' <<<"$page")"
	is "$name: lanes, errors, verdict" "$lanes 0 $verdict" \
		"$(attr lanes "$page") $(attr errors "$page")$(attr error "$page") $(grep -oE 'class="badge [a-z]+' <<<"$page" | cut -d' ' -f2)"
}

# Lanes: one per fault; role, writes and traffic per node; two for latency.
shape redis 12 fail redis
like "redis: the headline" 'class="lead">Split brain, in which both sides accepted writes.*: n1 and n2 both claimed redis for 22\.5' "$page"
like "redis: lost writes can be navigated" 'id="lost-label">765 lost writes' "$page"
like "redis: that navigation is not hidden" '<span class="lost" id="lost">' "$page"
like "redis: lost writes are shown next to the lane" '765 of them lost' "$page"
like "redis: the requests that were scheduled" '<dt>scheduled</dt><dd>[1-9]' "$page"
like "redis: p95" '<td>p95</td><td class="n">[0-9]' "$page"
shape etcd 12 pass etcd
like "etcd: nothing was lost, so the lost-write navigation is hidden" 'id="lost" hidden' "$page"
shape nine-nodes 31 fail redis --nodes 9 --faults 2
shape cluster 12 unknown redis --cluster
like "cluster: a lane names its host" 'class="lab" title="n2, on worker-b">' "$page"
like "cluster: missing records are reported before the findings" 'class="banner">The run is not complete: failed, no record came from node worker-d' "$page"
like "cluster: and come first in the table of nodes" '<tbody><tr><td class="id">worker-d</td><td[^>]*><b class="lv-error">none: it has not reported' "$page"
like "cluster: the clock skew" 'Certain, with a clock skew of up to 42&nbsp;ms' "$page"
shape no-roles 9 fail redis --no-roles
shape no-workload 7 unknown redis --no-workload
shape bare 4 unknown etcd --no-workload --no-roles
shape no-final-read 12 unknown etcd --no-final
like "no-final-read: an unknown metric has its reason" 'Lost writes</dt><dd class="v">unknown</dd><dd class="w">There was no final read' "$page"
shape unprobed 12 unknown etcd --gap --nohit
shape long 12 pass etcd --duration 1800 --rate 5
shape many-operations 12 fail redis --rate 1700
size=$(stat -c %s "$tmp/many-operations/report.html")
check "102,000 operations: a page below 300 kB ($size)" [ "$size" -lt 300000 ]
diag "102,000 operations: drawn in $(attr draw-ms "$page") ms"

shape hostile-names 22 fail redis --hostile --nodes 6 --faults 2
is "hostile names: none became an element" 0 "$(grep -c '<img' <<<"$page")"
like "hostile names: the title is the name" '<title>&lt;/script&gt;&lt;script&gt;document' "$page"
is "hostile names: none was executed" 0 "$(grep -c '<title>owned' <<<"$page")"

sed -E 's/"bounds": ?\{[^}]*\}/"bounds":{"writes.lost":"at most"}/; s/"time_s": ?[^,]*/"time_s":"never"/' \
	"$tmp/redis/report.html" >"$tmp/bounds.html"
page=$(dom "$tmp/bounds.html")
like "a bound has its sign" 'Lost writes</dt><dd class="v">≤&nbsp;765<' "$page"
like "a time can be never" 'Recovery time</dt><dd class="v">never<' "$page"

# Logs, a link from a finding, the wall clock, and two runs on one axis.
mkdir "$tmp/logs"
{
	head -n 1 "$tmp/redis/events.jsonl"
	echo '{"t_ns":2000000000,"type":"log","node":"n2","source":"sentinel","text":"ping 1"}'
	echo '{"t_ns":12000000000,"type":"log","node":"n2","source":"sentinel","text":"+odown </script><img src=x>"}'
	echo '{"t_ns":12500000000,"type":"log","node":"n1","source":"server","text":"sync failed","omitted":9}'
	echo '{"t_ns":13000000000,"type":"log","node":"n2","source":"sentinel","text":"ping 2"}'
	tail -n +2 "$tmp/redis/events.jsonl"
} >"$tmp/logs/events.jsonl"
"$CHAOS" report "$tmp/logs" >/dev/null
sed "s|</body>|<script>document.querySelector('li.lead .timestamp').click(); R.clock = 'UTC'; R.draw();</script></body>|" \
	"$tmp/logs/report.html" >"$tmp/logs.html"
page=$(dom "$tmp/logs.html")
is "logs: lanes, errors, elements" "14 0 0" "$(attr lanes "$page") $(attr errors "$page")$(attr error "$page") $(grep -c '<img' <<<"$page")"
is "logs: the lines of all nodes are in one order, and marked" ",new,error," "$(grep -o 'class="flag">[a-z]*' <<<"$page" | cut -d'>' -f2 | paste -sd,)"
like "logs: a finding leads to its timestamp, here on the wall clock" 'Lines of all logs around [0-9][0-9]:[0-9][0-9]:[0-9][0-9]\.' "$page"
like "goodput says what it leaves out" '<dt>goodput without reads</dt>' "$page"
like "defaults that passed are folded" '<details id="passed"><summary>[0-9]* default expectations passed' "$page"
"$CHAOS" report --compare "$tmp/etcd" "$tmp/logs" >/dev/null
page=$(dom "$tmp/logs/compare.html")
is "comparison: the lanes of both runs, no error" "24 0" "$(attr lanes "$page") $(attr errors "$page")$(attr error "$page")"
like "comparison: the headline" 'class="lead">The verdict went from pass to fail' "$page"
like "logs: with omitted lines, the marked ones are a lower bound" '>≥&nbsp;1 new, ≥&nbsp;1 error<' "$(dom "$tmp/logs/report.html")"

# driven SCRIPT: sets page to the DOM of the redis report after SCRIPT has run in it and it has been redrawn.
driven()
{
	sed "s|</body>|<script>var B = document.getElementById('tlbody'), X = document.querySelector('.axisplot').getBoundingClientRect();$1;R.draw();</script></body>|" \
		"$tmp/redis/report.html" >"$tmp/driven.html"
	page=$(dom "$tmp/driven.html")
}

driven "document.title = [[1, 5], [4.9, 5]].map((r) => R.metric('t', String, {t: 5, ranges: {t: r}}))"
like "only a coarse range takes the place of a time" '<title>1 to 5,5</title>' "$page"

key() { echo "B.dispatchEvent(new KeyboardEvent('keydown', {key: '$1', shiftKey: ${2:-false}, bubbles: true}));"; }
mouse() { echo "B.dispatchEvent(new PointerEvent('$1', {clientX: X.left + X.width * $2, clientY: X.top + 20, button: 0, pointerId: 1, bubbles: true}));"; }
finger() { echo "B.dispatchEvent(new PointerEvent('$1', {clientX: X.left + X.width * $3, clientY: X.top + 20, button: 0, pointerId: $2, pointerType: 'touch', bubbles: true}));"; }

# All steps run in one page. After each, the script records the visible time range and resets the view.
drag="B.setPointerCapture = function () {};$(mouse pointerdown .25)$(mouse pointermove .4)$(mouse pointerup .5)"
pinch="$(finger pointerdown 1 .4)$(finger pointerdown 2 .6)$(finger pointermove 1 .3)$(finger pointermove 2 .7)$(finger pointerup 1 .3)$(finger pointerup 2 .7)"
wheel() { echo "B.dispatchEvent(new WheelEvent('wheel', {deltaY: $1, ctrlKey: $2, clientX: X.left + X.width / 2, clientY: X.top + 20, bubbles: true, cancelable: true}));"; }
steps=""
step() { steps+="$2;observed.push('$1 ' + R.axis.view.map(Math.round).join());$(key 0)"; }
step first ""
step + "$(key +)"
step +right "$(key +)$(key ArrowRight)"
step ++0 "$(key +)$(key +)$(key 0)"
step -left "$(key -)$(key ArrowLeft)"
step +End "$(key +)$(key End)"
step +EndHome "$(key +)$(key End)$(key Home)"
step drag "$drag"
step pinch "$pinch"
step wheel "$(wheel 60 false)"
step button "document.getElementById('z-in').click()"
steps+="$(wheel -60 true)observed.push('ctrl+wheel ' + (R.axis.view[1] - R.axis.view[0] < 6e7));$(key 0)"
steps+="$(key n)observed.push('n ' + document.documentElement.dataset.lost);$(key p)observed.push('p ' + document.documentElement.dataset.lost);$(key n)"
# Count the pixels with the colour of lost writes, in a time range that has such writes and in one that has none.
steps+="var ink = function () { var c = [].find.call(document.querySelectorAll('.g-writes canvas'), function (e) { return e.row.label === 'n1'; }), d = c.getContext('2d').getImageData(0, 0, c.width, c.height).data, n = 0; for (var i = 0; i < d.length; i += 4) n += d[i] > 170 \\&\\& d[i + 1] < 60 \\&\\& d[i + 2] < 80 \\&\\& d[i + 3] > 200; return n; };"
steps+="R.axis.view = [12e6, 20e6]; R.draw(); observed.push('lost ' + (ink() > 1000)); R.axis.view = [40e6, 50e6]; R.draw(); observed.push('kept ' + ink());$(key n)"
driven "var observed = [];$steps;document.documentElement.dataset.observed = observed.join('; ')"
whole=0,60500000
for is in "first $whole" "+ 12100000,48400000" "+right 19360000,55660000" "++0 $whole" "-left $whole" "+End 24200000,60500000" \
	"+EndHome 0,36300000" "drag 15125000,30250000" "pinch 15125000,45375000" "wheel $whole" "button 12100000,48400000" "ctrl+wheel true" \
	"n 0" "p 759" "lost true" "kept 0"; do
	check "keyboard, mouse, touch: $is" grep -qF "; $is; " <<<"; $(attr observed "$page"); "
done
diag "$(attr observed "$page")"
like "the selected lost write is described" 'id="lost-label">A write acknowledged on n1 at 10\.[0-9]* s, lost later' "$page"
is "none of it caused an error" 0 "$(attr errors "$page")"
driven "document.querySelector('.g-writes .fold').click();"
like "a lane folds" 'aria-expanded="false" aria-controls="g2"' "$page"
driven "document.querySelector('.g-roles .whatis').click();"
like "a lane has a tooltip" 'id="tip" role="note" style[^>]*><b>Leadership claims: redis</b><p>A probe polled each node' "$page"
driven "$(mouse pointermove .3)"
like "the readout follows the mouse" 'at <b>18\.1' "$page"
driven "$(key ArrowRight true)"
like "Shift and an arrow key announce the readout" 'id="announce"[^>]*>At 30\.25 seconds\. Faults: cut inactive' "$page"
is "none of it caused an error" 0 "$(attr errors "$page")"

# flood NAME ARGUMENTS...: renders a run with every kind of event, and sets page to its DOM.
flood()
{
	python3 "$tap_root/tests/tools/make_herd.py" "$tmp/$1" "${@:2}" || return 1
	"$CHAOS" report "$tmp/$1" >"$tmp/$1.out" 2>&1
	page=$(dom "$tmp/$1/report.html")
}
flood flood
is "flood: lanes, errors" "22 0" "$(attr lanes "$page") $(attr errors "$page")$(attr error "$page")"
for id in vrrp attempts connections retransmits timing queues drops traffic; do
	like "flood: a lane of $id" "class=\"grp g-${id}[ \"]" "$page"
done
like "flood: the histogram of arrivals" 'class="wedge high"' "$page"
like "flood: the kind of herd is explained" 'class="kind">Clients re-established their broken connections all at once' "$page"
is "report prints the path of the page" "Report: $tmp/flood/report.html" "$(grep ^Report: "$tmp/flood.out")"
flood hostile --server '<img src=x onerror=window.owned=1>'
is "flood: a hostile server name stays text" "0 0" "$(grep -c '<img' <<<"$page") $(attr errors "$page")"
like "flood: that name is shown" '&lt;img src=x onerror=window.owned=1&gt;' "$page"
flood many --rate 1700
size=$(stat -c %s "$tmp/many/report.html")
check "a flood of $(wc -l <"$tmp/many/events.jsonl") events: a page below 400 kB ($size)" [ "$size" -lt 400000 ]
is "... drawn without an error" "22 0" "$(attr lanes "$page") $(attr errors "$page")"
diag "... in $(attr draw-ms "$page") ms"

for width in 390 900 1900; do
	page=$(dom "$tmp/nine-nodes/report.html" $width 1000)
	is "$width px wide: all lanes, no error" "31 0" "$(attr lanes "$page") $(attr errors "$page")"
done
browse pdf "$tmp/redis/report.html" "$tmp/p.pdf"
check "it prints" test -s "$tmp/p.pdf"
# Screenshots for manual inspection.
log=${O:-$tmp}/logs
if mkdir -p "$log" 2>/dev/null; then
	browse shot "$tmp/redis/report.html" "$log/report.png" 1400 2600
	browse shot "$tmp/flood/report.html#dark" "$log/report-flood-dark.png" 1400 2600
	diag "screenshots: $log/report.png, $log/report-flood-dark.png"
fi
[ "$tap_bad" = 0 ] || diag "$(tail -n 5 "$tmp/browser")"
finish
