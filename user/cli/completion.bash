# bash completion for chaos(1)                                 -*- shell-script -*-
# SPDX-License-Identifier: GPL-2.0-only
# shellcheck shell=bash disable=SC2207

# _chaos_words WORDS: complete from this list.
_chaos_words()
{
	COMPREPLY+=($(compgen -W "$1" -- "$cur"))
}

# Files with these extensions, and directories.
_chaos_files()
{
	local f

	while IFS= read -r f; do
		if [[ -d $f || $f =~ \.($1)$ ]]; then
			COMPREPLY+=("$f")
		fi
	done < <(compgen -f -- "$cur")
	compopt -o filenames
}

# The targets on this host as KIND:NAME, one per line, without JSON quoting.
_chaos_targets()
{
	"${COMP_WORDS[0]}" targets --json 2>/dev/null |
		sed -nE 's/^ *"selector": "(.*)",?$/\1/p; s/^ *"comm": "(.*)",?$/comm:\1/p; s/^ *"pid": ([0-9]+),?$/pid:\1\ntree:\1/p' |
		sed -E 's/\\(["\\])/\1/g' | grep -F -- "${1%%:*}:" | sort -u
}

# Complete a selector, including its name where the names can be listed.
_chaos_selector()
{
	local word=$1

	case $word in
	netns:*)
		_chaos_after "$word" "$(find /run/netns -mindepth 1 -printf 'netns:%f\n' 2>/dev/null)"
		;;
	interface:*)
		_chaos_after "$word" "$(find /sys/class/net -mindepth 1 -printf 'interface:%f\n' 2>/dev/null)"
		;;
	user:*)
		_chaos_after "$word" "$(compgen -P user: -u)"
		;;
	exe:*)
		_chaos_after "$word" "$(compgen -P exe: -f -- "${word#exe:}")"
		compopt -o filenames
		;;
	pid:* | tree:* | comm:* | cgroup:* | unit:* | container:* | pod:*)
		_chaos_after "$word" "$(_chaos_targets "$word")"
		;;
	*:*) ;;
	*)
		_chaos_words "pid: tree: comm: exe: args: user: cgroup: unit: container: compose: pod: pods: netns: interface: cidr: host:"
		compopt -o nospace
		;;
	esac
}

# _chaos_after WORD CHOICES: complete WORD from the lines of CHOICES. If bash splits words at colons, return only the
# part after the last colon.
_chaos_after()
{
	local choice prefix=

	if [[ $COMP_WORDBREAKS == *:* ]]; then
		prefix=${1%"${1##*:}"}
	fi
	while IFS= read -r choice; do
		if [[ -n $choice && $choice == "$1"* ]]; then
			choice=${choice#"$prefix"}
			COMPREPLY+=("$(printf %q "$choice")")
		fi
	done <<<"$2"
}

# The output of `chaos COMMAND --help`, from which commands, options and faults are taken.
_chaos_help()
{
	"${COMP_WORDS[0]}" "$@" --help 2>/dev/null | sed '/^Examples:/,/^$/d'
}

# The commands.
_chaos_commands()
{
	_chaos_help | sed -nE 's/^  ([a-z]+) .*/\1/p'
}

# The names of the examples.
_chaos_examples()
{
	"${COMP_WORDS[0]}" examples --json 2>/dev/null | sed -nE 's/^ *"name": "(.*)",$/\1/p'
}

# The syntax of each fault, one per line.
_chaos_faults()
{
	_chaos_help inject | sed -n '/^FAULT is one of/,/^P is/s/^  //p'
}

# The next argument of inject: a fault that has not been given yet, or a keyword of the last one.
_chaos_fault_words()
{
	local faults names word left=

	faults=$(_chaos_faults)
	if grep -q "^$prev [a-z]" <<<"$faults"; then
		_chaos_words "$(sed -nE "s/^$prev ([a-z]+).*/\1/p" <<<"$faults")"
		return
	fi
	# its value comes next
	if grep -qE "^([a-z]+ )?$prev [A-Z]" <<<"$faults"; then
		return
	fi
	names=$(cut -d ' ' -f 1 <<<"$faults" | sort -u)
	for word in $names; do
		[[ " $line " == *" $word "* ]] || left+=" $word"
	done
	if [[ " $line " == *" delay "* ]]; then
		left+=" distribution"
	fi
	_chaos_words "$left"
}

# Complete the argument of option $prev of command $1. Returns 1 if it takes none.
_chaos_value()
{
	local value

	case $prev in
	--from | --to | --isolate | --not) _chaos_selector "$word" ;;
	--queue-backend) _chaos_words "auto fq tap" ;;
	--rcu-expedited) _chaos_words "auto on off" ;;
	--attach) _chaos_words "auto tcx clsact" ;;
	--tcp-flags) _chaos_words "fin syn rst psh ack urg" ;;
	--dscp) _chaos_words "ef af11 af12 af13 af21 af22 af23 af31 af32 af33 af41 af42 af43 cs0 cs1 cs2 cs3 cs4 cs5 cs6 cs7" ;;
	--proto) _chaos_words "tcp udp icmp icmpv6 sctp vrrp" ;;
	--sort) _chaos_words "fault rate packets retransmits rtt connections new name" ;;
	--netns) _chaos_words "$(find /run/netns -mindepth 1 -printf '%f\n' 2>/dev/null)" ;;
	--example) _chaos_words "$(_chaos_examples)" ;;
	--table) _chaos_files dist ;;
	--history | --export) _chaos_files "edn|json|jsonl" ;;
	--kubeconfig) _chaos_files "yaml|yml|conf|config" ;;
	--dir | --out | -o)
		compopt -o filenames
		COMPREPLY=($(compgen -d -- "$cur"))
		;;
	--*)
		# --order=free|keep in the help; an option without = has no value
		value=$(_chaos_help "$1" | sed -nE "s/^.* $prev=([^ ]+).*/\1/p")
		[[ -n $value ]] || return 1
		[[ $value != *"|"* ]] || _chaos_words "${value//|/ }"
		;;
	*) return 1 ;;
	esac
}

_chaos()
{
	local cur prev word line command='' i

	COMPREPLY=()
	cur=${COMP_WORDS[COMP_CWORD]}
	# The word up to the cursor with its colons, and the one before it.
	line=${COMP_LINE:0:COMP_POINT}
	word=${line##*[[:space:]]}
	line=${line%"$word"}
	line=${line%"${line##*[![:space:]]}"}
	prev=${line##*[[:space:]]}

	for ((i = 1; i < COMP_CWORD; i++)); do
		if [[ ${COMP_WORDS[i]} != -* ]]; then
			command=${COMP_WORDS[i]}
			break
		fi
	done
	if [[ -z $command ]]; then
		_chaos_words "$(_chaos_commands) --verbose --quiet --version --help"
		return
	fi
	if _chaos_value "$command"; then
		return
	fi
	if [[ $cur == -* ]]; then
		_chaos_words "$(_chaos_help "$command" | grep -oE -- '--[a-z][a-z0-9-]*' | grep -vx -- --usage | sort -u)"
		return
	fi
	case $command in
	run | check | explore) _chaos_files "yaml|yml|json" ;;
	examples) _chaos_words "$(_chaos_examples)" ;;
	inject) _chaos_fault_words ;;
	init | targets | watch) _chaos_selector "$word" ;;
	stop) _chaos_words "$(ls /run/chaos 2>/dev/null)" ;;
	help) _chaos_words "$(_chaos_commands) $("${COMP_WORDS[0]}" help --keys 2>/dev/null)" ;;
	report)
		compopt -o filenames
		COMPREPLY=($(compgen -d -- "$cur"))
		;;
	esac
}

if [[ ${BASH_SOURCE[0]} != "$0" ]]; then
	complete -F _chaos chaos
	return
fi

# When executed by another shell (completion.zsh, completion.fish), print the completions of the line $1, one per line.
files=
compopt() { [[ $* != *filenames* ]] || files=yes; }
COMP_WORDBREAKS=$' \t\n'
COMP_LINE=$1
COMP_POINT=${#1}
read -ra COMP_WORDS <<<"$1"
[[ $1 != *[[:space:]] ]] || COMP_WORDS+=("")
COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
_chaos
for word in "${COMPREPLY[@]}"; do
	[[ -z $files || ! -d $word ]] || word+=/
	printf '%s\n' "$word"
done
