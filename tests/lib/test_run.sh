#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_run.sh: tests/run reports failures correctly. Each case is a test program, the last line that tests/run must
# print for it, and the exit status. The results are checked here, not by tests/run.
set -u
run=$(cd "$(dirname "$0")/.." && pwd)/run
dir=$(mktemp -d) || exit 2
trap 'rm -rf "$dir"' EXIT
n=0 bad=0

check()
{
	n=$((n + 1))
	if [ "$2" = "$3" ]; then
		echo "ok $n - $1"
	else
		echo "not ok $n - $1"
		echo "# expected: $2"
		echo "#    found: $3"
		bad=1
	fi
}

# expect NAME LAST_LINE STATUS BODY: checks that a script with BODY gives this last line and exit status.
expect()
{
	local out status

	printf '#!/bin/bash\n%s\n' "$4" >"$dir/t"
	chmod +x "$dir/t"
	out=$("$run" -l "$dir/logs" "$dir/t" 2>&1)
	status=$?
	check "$1" "$2 [$3]" "$(tail -n 1 <<<"$out") [$status]"
}

expect "passes are counted" "2 passed, 0 failed" 0 \
	'echo "ok 1 - a"; echo "ok 2 - b"; echo 1..2'
expect "a plan may come first" "2 passed, 0 failed" 0 \
	'echo 1..2; echo "ok 1 - a"; echo "ok 2 - b"'
expect "a failure is counted" "1 passed, 1 failed" 1 \
	'echo 1..2; echo "ok 1 - a"; echo "not ok 2 - b"'
expect "a failure counts once, with its exit status too" "0 passed, 1 failed" 1 \
	'echo 1..1; echo "not ok 1 - b"; exit 1'
expect "a skip is counted" "1 passed, 0 failed, 1 skipped" 0 \
	'echo 1..2; echo "ok 1 - a # SKIP no fq"; echo "ok 2 - b"'
expect "cmocka writes a skip as not ok" "1 passed, 0 failed, 1 skipped" 0 \
	'echo 1..2; echo "not ok 1 # SKIP a"; echo "ok 2 - b"'
expect "a skipped file is a skip, and no pass" "0 passed, 0 failed, 1 skipped" 1 \
	'echo "1..0 # SKIP not root"'
expect "cmocka's groups are several plans" "2 passed, 0 failed" 0 \
	'echo 1..1; echo "ok 1 - a"; echo "# ok - g"; echo 1..1; echo "ok 1 - b"'
expect "no plan" "1 passed, 1 failed" 1 'echo "ok 1 - a"'
expect "no output" "0 passed, 1 failed" 1 'true'
expect "an exit before all tests ran" "1 passed, 1 failed" 1 'echo 1..2; echo "ok 1 - a"'
expect "more results than planned" "2 passed, 1 failed" 1 \
	'echo 1..1; echo "ok 1 - a"; echo "ok 2 - b"'
expect "a status other than 0 after passes (a leak that ASan found)" "1 passed, 1 failed" 1 \
	'echo 1..1; echo "ok 1 - a"; exit 23'
expect "a crash" "1 passed, 1 failed" 1 'echo 1..1; echo "ok 1 - a"; kill -SEGV $$'
expect "bail out" "1 passed, 1 failed" 1 \
	'echo 1..1; echo "ok 1 - a"; echo "Bail out! no root"; exit 0'
expect "the timeout" "1 passed, 1 failed" 1 \
	'# timeout: 1
echo 1..1; echo "ok 1 - a"; exec sleep 60'
expect "the timeout also ends a script that waits for a child" "0 passed, 1 failed" 1 \
	'# timeout: 1
sleep 60 & wait'

# The shell test helpers must not report a failure as a pass.
cat >"$dir/t" <<EOF
#!/bin/bash
. "$(dirname "$run")/lib/tap.sh"
check "true holds" true
check "false does not" false
is "equal" a a
is "different" a b
skip "something" "not here"
finish
EOF
chmod +x "$dir/t"
out=$("$run" -l "$dir/logs" "$dir/t" 2>&1)
check "tap.sh counts" "2 passed, 2 failed, 1 skipped" "$(tail -n 1 <<<"$out")"
check "a failing file's output is shown" 1 "$(grep -c '| not ok 4 - different' <<<"$out")"

out=$("$run" -l "$dir/logs" "$dir/missing" 2>&1; echo "status $?")
check "a missing program" "0 passed, 1 failed;status 1" "$(tail -n 2 <<<"$out" | paste -sd ';')"
out=$("$run" 2>&1; echo "status $?")
check "nothing to run is not a success" "0 passed, 0 failed;status 1" \
	"$(tail -n 2 <<<"$out" | paste -sd ';')"
printf '#!/bin/bash\necho 1..1; echo "not ok 1 - x"; echo "# expected: 1"\n' >"$dir/a"
printf '#!/bin/bash\necho 1..1; echo "ok 1 - x"\n' >"$dir/b"
chmod +x "$dir/a" "$dir/b"
out=$("$run" -l "$dir/logs" "$dir/a" "$dir/b" 2>&1)
check "a failure is not masked by later passes" "1 passed, 1 failed" "$(tail -n 1 <<<"$out")"

# Two tests that pass only if they run concurrently.
for i in 1 2; do
	printf '#!/bin/bash\n# timeout: 10\necho here >"%s/%s" &\nread -r _ <"%s/%s" && echo "ok 1 - met"; echo 1..1\n' \
		"$dir" "p$i" "$dir" "p$((3 - i))" >"$dir/j$i"
	chmod +x "$dir/j$i"
	mkfifo "$dir/p$i"
done
out=$("$run" -l "$dir/logs" -j 2 "$dir/j1" "$dir/j2" 2>&1)
check "-j 2 runs two at a time" "2 passed, 0 failed" "$(tail -n 1 <<<"$out")"
check "each has its own time" 2 "$(grep -cE '^  ok .* [0-9]?[0-9]\.[0-9] s$' <<<"$out")"
check "and its cost is recorded" "$(printf '%s\n' "$dir/j1" "$dir/j2")" \
	"$(sort "$dir/logs/costs" | grep -oE '^.* [0-9]+\.[0-9] [0-9]+\.[0-9]$' | cut -d ' ' -f 1)"

# A background test that ends only after an `alone` test has run.
printf '#!/bin/bash\n# background\n# timeout: 10\nread -r _ <"%s/p3" && echo "ok 1 - met"; echo 1..1\n' "$dir" >"$dir/k1"
printf '#!/bin/bash\n# alone\n# timeout: 10\necho x >"%s/p3"; echo "ok 1 - met"; echo 1..1\n' "$dir" >"$dir/k2"
mkfifo "$dir/p3"
chmod +x "$dir/k1" "$dir/k2"
out=$("$run" -l "$dir/logs" -j 1 "$dir/b" "$dir/k1" "$dir/k2" 2>&1)
check "# background" "3 passed, 0 failed" "$(tail -n 1 <<<"$out")"

# A `quiet` test runs concurrently with an `alone` test: each waits for the other.
printf '#!/bin/bash\n# alone\n# timeout: 10\necho x >"%s/p4"; echo "ok 1 - met"; echo 1..1\n' "$dir" >"$dir/q1"
printf '#!/bin/bash\n# quiet\n# timeout: 10\nread -r _ <"%s/p4" && echo "ok 1 - met"; echo 1..1\n' "$dir" >"$dir/q2"
mkfifo "$dir/p4"
chmod +x "$dir/q1" "$dir/q2"
out=$("$run" -l "$dir/logs" -j 1 "$dir/b" "$dir/q1" "$dir/q2" 2>&1)
check "# quiet" "3 passed, 0 failed" "$(tail -n 1 <<<"$out")"
check "the total CPU time is printed" 1 "$(grep -cE '^ +[0-9]+\.[0-9] +[0-9]+\.[0-9]  all 3$' <<<"$out")"

# apart NAME LINE: runs two tests with this header line, which fail if they run concurrently.
apart()
{
	local i

	for i in 1 2; do
		printf '#!/bin/bash\n%s\necho 1..1; mkdir "%s/only" && sleep 0.3 && rmdir "%s/only" && echo "ok 1 - x"\n' \
			"$2" "$dir" "$dir" >"$dir/o$i"
		chmod +x "$dir/o$i"
	done
	out=$("$run" -l "$dir/logs" -j 2 "$dir/o1" "$dir/o2" 2>&1)
	check "$1" "2 passed, 0 failed" "$(tail -n 1 <<<"$out")"
}
apart "# alone" "# alone"
apart "# cpus: no more tests at a time than the CPUs allow" "# cpus: 1.1"
sed -i '2a # timeout: 200' "$dir/o1"
out=$("$run" -l "$dir/logs" -j 1 "$dir/b" "$dir/o2" "$dir/o1" 2>&1)
check "the longest first" "$dir/o1" "$(awk '$1 == "ok" { print $2; exit }' <<<"$out")"
out=$("$run" -l "$dir/logs" -j 2 "$dir/a" "$dir/missing" "$dir/b" 2>&1; echo "status $?")
check "failures among several" "1 passed, 2 failed;status 1" "$(tail -n 2 <<<"$out" | paste -sd ';')"
check "the failures are listed at the end, with the command to repeat them" \
	"  $dir/a;    not ok 1 - x;    # expected: 1;    repeat: tests/run $dir/a" \
	"$(sed -n '/^Failed:/,$p' <<<"$out" | grep -A 3 "^  $dir/a" | paste -sd ';')"

# flaky_script NAME FAILURES HEADER: a script that fails its first FAILURES attempts, and counts them in NAME.attempts.
flaky_script()
{
	cat >"$dir/$1" <<-END
	#!/bin/bash
	$3
	echo >>"\$0.attempts"
	echo 1..1
	[ "\$(wc -l <"\$0.attempts")" -gt $2 ] && echo "ok 1 - x" || echo "not ok 1 - late"
	END
	chmod +x "$dir/$1"
}

# retried NAME EXPECTED FAILURES HEADER [OPTION...]: the last two lines, the exit status and the number of attempts.
retried()
{
	rm -f "$dir/f.attempts"
	flaky_script f "$3" "$4"
	out=$("$run" -l "$dir/logs" "${@:5}" "$dir/f" "$dir/b" 2>&1; echo "status $?")
	check "$1" "$2" "$(tail -n 3 <<<"$out" | paste -sd ';');$(wc -l <"$dir/f.attempts")"
}
retried "without a reason there is no retry" "0 flaky;1 passed, 1 failed;status 1;1" 1 ""
retried "nor with an empty reason" "0 flaky;1 passed, 1 failed;status 1;1" 1 "# retry:"
retried "a test that passes at once is not flaky" "0 flaky;2 passed, 0 failed;status 0;1" 0 "# retry: why"
retried "there is one retry" "0 flaky;1 passed, 1 failed;status 1;2" 2 "# retry: why"
retried "and only one in parallel too" "0 flaky;1 passed, 1 failed;status 1;2" 2 "# retry: why" -j 2
retried "a background test is retried" "1 flaky;2 passed, 0 failed;status 0;2" 1 $'# retry: why\n# background' -j 1
retried "a test that needs its retry is flaky" "1 flaky;2 passed, 0 failed;status 0;2" 1 "# retry: why"
check "it is listed with its reason and with what failed" "  $dir/f: why;    not ok 1 - late" \
	"$(grep -A 2 '^Flaky' <<<"$out" | tail -n 2 | paste -sd ';')"

# skips NAME EXPECTED TAP ALLOWED
skips()
{
	printf '#!/bin/bash\nprintf "%s"\n' "$3" >"$dir/s"
	chmod +x "$dir/s"
	printf '# A comment and an empty line allow nothing.\n\n%s\n' "$4" >"$dir/allowed"
	out=$("$run" -l "$dir/logs" -s "$dir/allowed" "$dir/s" "$dir/b" 2>&1; echo "status $?")
	check "$1" "$2" "$(tail -n 2 <<<"$out" | paste -sd ';')"
}
skips "an allowed skip" "1 passed, 0 failed, 1 skipped;status 0" '1..1\nok 1 - a # SKIP no fq\n' '/s: .*no fq'
skips "another reason fails" "1 passed, 1 failed, 1 skipped;status 1" '1..1\nok 1 - a # SKIP no jq\n' '/s: .*no fq'
skips "another program fails" "1 passed, 1 failed, 1 skipped;status 1" '1..1\nok 1 - a # SKIP no fq\n' '/t: .*no fq'
skips "a skipped script fails" "1 passed, 1 failed, 1 skipped;status 1" '1..0 # SKIP no jq\n' ''
skips "a skip of cmocka fails" "1 passed, 1 failed, 1 skipped;status 1" '1..1\nnot ok 1 # SKIP test_a\n' ''

echo "1..$n"
exit $bad
