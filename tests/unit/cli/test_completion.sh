#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_completion.sh: what bash offers for a command line.
. "$(dirname "$0")/../../lib/tap.sh"
. "$tap_root/user/cli/completion.bash"
compopt() { :; }

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 2
mkdir sub
touch one.yaml two.json three.txt

[ -x "$CHAOS" ] || skip_all "no $CHAOS"

# Stub `chaos targets` with fixed output; other commands run the real binary.
chaos()
{
	if [ "$1" != targets ] || [ "$2" = --help ]; then
		"$CHAOS" "$@"
		return
	fi
	cat <<'EOF'
      "selector": "unit:nginx.service",
          "selector": "pod:shop/web-0",
          "selector": "cgroup:/a\\x2db",
          "selector": null,
              "pid": 12,
              "comm": "nginx",
              "pid": 17,
              "comm": "my \"app\"",
              "pid": 200,
              "comm": "nginx",
EOF
}

# offers NAME EXPECTED LINE: words offered at the end of LINE, sorted. Words split at spaces and colons, as in bash.
offers()
{
	local rest

	COMP_WORDBREAKS=$' \t\n:'
	COMP_LINE=$3
	COMP_POINT=${#3}
	rest=${3//:/ : }
	read -ra COMP_WORDS <<<"$rest"
	[[ $3 != *' ' ]] || COMP_WORDS+=("")
	COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
	_chaos
	is "$1" "$2" "$(printf '%s\n' "${COMPREPLY[@]}" | sort | paste -sd ' ')"
}

offers "commands" "check clear" "chaos c"
offers "a command" "doctor" "chaos -v d"
offers "experiments and directories" "one.yaml sub two.json" "chaos run "
offers "options of run" "--out" "chaos run --o"
offers "run directories" "sub" "chaos report "
offers "faults" "rate reject reorder reset" "chaos inject r"
offers "a fault beside others" "ecn" "chaos inject delay 100ms loss 1% e"
offers "faults that are not there yet" "reject reorder reset" "chaos inject delay 10ms rate 1mbit --jitter 1ms mtu 1400 r"
offers "models of loss" "gemodel" "chaos inject loss g"
offers "no words for a value" "" "chaos inject delay "
offers "flags of the fault" "--jitter" "chaos inject delay 10ms --ji"
offers "distributions" "pareto paretonormal" "chaos inject delay 10ms 1ms --distribution p"
offers "states" "new" "chaos inject reset --state n"
offers "options of inject" "--from" "chaos inject partition --fr"
offers "kinds of selectors" "args: cgroup: cidr: comm: compose: container: exe: host: interface: netns: pid: pod: pods: tree: unit: user:" "chaos inject loss 1% --from "
offers "kinds after --not" "pid: pod: pods:" "chaos inject loss 1% --from unit:a --not p"
offers "units that run" "nginx.service" "chaos inject loss 1% --from unit:"
offers "names of processes, with blanks" "my\\ \\\"app\\\" nginx" "chaos inject loss 1% --from comm:"
offers "processes" "12 17" "chaos inject loss 1% --to pid:1"
offers "pods" "shop/web-0" "chaos targets pod:shop/w"
offers "a cgroup that systemd has escaped" "/a\\\\x2db" "chaos targets cgroup:/"
offers "users" "root" "chaos targets user:roo"
offers "programs" "sub" "chaos targets exe:s"
offers "no names for a network" "" "chaos targets cidr:"
offers "a device, after the colon" "lo" "chaos inject loss 1% --from interface:lo"
offers "modes" "auto" "chaos inject partition --attach a"
offers "no names for a time" "" "chaos inject partition --for "
offers "targets" "netns:" "chaos targets n"
offers "watch" "--once" "chaos watch --o"
offers "what is watched" "netns:" "chaos watch n"
offers "keys of an experiment" "faults.delay.jitter" "chaos help faults.delay.j"
offers "what an option takes" "both" "chaos inject reset --ends b"
offers "orders" "rate retransmits rtt" "chaos watch --sort r"

# Every option of every command is documented in chaos(1).
manual=$(awk -v chaos="$CHAOS" -f "$tap_root/user/cli/generate.awk" "$tap_root/user/cli/chaos.1" | grep -oE -- 'Fl -[a-z][a-z0-9-]+' | sed 's/^Fl /-/' | sort -u)
for verb in $(_chaos_commands); do
	options=$("$CHAOS" "$verb" --help | grep -oE -- '--[a-z][a-z0-9-]*' | grep -vxE -- '--(usage|help)' | sort -u)
	is "options of $verb are in chaos(1)" "" "$(grep -vxFf <(echo "$manual") <<<"$options")"
done
# The same for other shells.
mkdir bin
ln -s "$CHAOS" bin/chaos
export PATH=$PWD/bin:$PATH CHAOS_COMPLETION=$tap_root/user/cli/completion.bash
is "as a program" "reject reorder reset" "$(bash "$CHAOS_COMPLETION" "chaos inject re" | sort | paste -sd ' ')"
is "a directory ends in a slash" "sub/" "$(bash "$CHAOS_COMPLETION" "chaos run su")"
if command -v fish >/dev/null; then
	is "fish" "reject reorder reset" \
		"$(fish -c "source $tap_root/user/cli/completion.fish; complete -C 'chaos inject re'" | sort | paste -sd ' ')"
else
	skip "fish" "it is not installed"
fi
if command -v zsh >/dev/null; then
	check "zsh can read its file" zsh -n "$tap_root/user/cli/completion.zsh"
else
	skip "zsh" "it is not installed"
fi
finish
