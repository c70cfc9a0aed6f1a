# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# browser.sh: one headless Chromium for all pages of a test. Source it after tap.sh.
# shellcheck disable=SC2154
chromium=$(command -v chromium || command -v chromium-browser || command -v google-chrome) ||
	skip_all "no chromium; apt-get install chromium"
command -v python3 >/dev/null || skip_all "no python3"

# Needs the directory $tmp. Call stop_browser before removing it.
start_browser()
{
	coproc browser {
		exec python3 "$tap_root/tests/lib/browser.py" "$chromium" --headless --no-sandbox --disable-gpu --disable-quic \
			--no-first-run --disable-background-networking --disable-component-update --disable-sync \
			--no-proxy-server --user-data-dir="$tmp/profile" 2>"$tmp/browser"
	}
}

stop_browser()
{
	local requests=${browser[1]-}

	if [ "$requests" ]; then
		exec {requests}>&-
		wait "$browser_PID"
	fi
}

# browse dom|pdf|shot|paint PAGE FILE [WIDTH HEIGHT]: PAGE is a path or a URL.
browse()
{
	local written

	[ -n "${browser[1]-}" ] || return
	echo "$1 ${4:-1400} ${5:-1000} ${2/#\//file:///} $3" >&"${browser[1]}" && read -r written <&"${browser[0]}" && [ "$written" = "$3" ]
}

# dom PAGE [WIDTH HEIGHT]: prints the rendered DOM.
dom()
{
	browse dom "$1" "$tmp/dom" "${@:2}" && cat "$tmp/dom"
}

# attr NAME DOM: a data attribute of the page
attr()
{
	grep -o '<html[^>]*>' <<<"$2" | head -1 | sed -n "s/.* data-$1=\"\([^\"]*\)\".*/\1/p"
}
