# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lib.sh: runs a shipped experiment and checks its summary. The expected outcomes are published ones, or were measured with
# other tools (iptables, interface down), so they are independent of chaos. Timing bounds allow for a busy host with two CPUs.
# shellcheck source=../lib/tap.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/tap.sh"
need_root
[ -x "$CHAOS" ] || { echo "Bail out! $CHAOS is not built"; exit 1; }

# run_experiment NAME [KEY=VALUE...]: sets run (its directory, which is kept until the next time) and status.
# shellcheck disable=SC2034
run_experiment()
{
	local name=$1 all=$*

	shift
	run=$O/test-runs/${all//[^a-z0-9]/-}
	mkdir -p "$O/test-runs"
	rm -rf "$run"
	"$CHAOS" run --out "$run" --example "$name" "${@/#/--set=}" >"$run.out" 2>&1
	status=$?
	sed 's/^/# /' "$run.out"
	[ -s "$run/summary.json" ] || { echo "Bail out! no summary"; exit 1; }
}

# holds NAME EXPRESSION [SHOWN]: checks a jq expression on summary.json. On failure it prints the jq expression SHOWN.
holds()
{
	if jq -e "$2" "$run/summary.json" >/dev/null 2>"$run.jq"; then
		pass "$1"
	else
		fail "$1" "expected: $2
$(cat "$run.jq")
found: $(jq -c "${3:-.}" "$run/summary.json" 2>&1)"
	fi
}

# Checks that apply to every complete run on a host that keeps up.
sanity_checks()
{
	holds "the run completed" '.status == "complete"' .status
	holds "no event was lost" '.recorder.lost_events == 0' .recorder
	holds "the fault hit packets on its edges, and was cleared" \
		'.faults | length > 0 and
		 all(([.hits[]] | add) > 0 and .armed_at_s != null and .first_hit_at_s >= .armed_at_s and .cleared_at_s != null)' .faults
	check "the report is a self-contained file" sh -c \
		"grep -qi '<html' '$run/report.html' && ! grep -qE '(src|href)=.?(https?:)?//' '$run/report.html'"
	check "there is junit.xml" grep -q '<testsuite' "$run/junit.xml"
}
