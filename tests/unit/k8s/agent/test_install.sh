#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_install.sh: the dashboard and the alerts query only metrics that the agents export, and Prometheus accepts the alerts.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../../../lib/tap.sh"

for f in alerts.yaml dashboard.json; do
	is "$f queries only exported metrics" '' "$({ grep -oE '\bchaos_[a-z_]+' "$tap_root/chaos/k8s/monitoring/$f" ||
		echo "no metric at all"; } | sort -u |
		while read -r name; do
			grep -q "\"$name\"" "$tap_root/user/k8s/agent/server/metrics.c" || echo "$name"
		done)"
done
if command -v promtool >/dev/null && /usr/bin/python3 -c 'import yaml' 2>/dev/null; then
	rules=$(mktemp)
	python3 -c 'import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin)["spec"], sys.stdout)' \
		<"$tap_root/chaos/k8s/monitoring/alerts.yaml" >"$rules"
	check "Prometheus accepts the alert rules" promtool check rules "$rules"
	rm "$rules"
else
	skip "the rules of the alerts" "no promtool or python3-yaml"
fi
finish
