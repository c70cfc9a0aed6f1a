#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# discover_podman.sh: real containers and a real pod are discovered without calling podman.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root

# shellcheck source=tests/netns/tools/podman.sh
. "$(dirname "$0")/tools/podman.sh"

run="run -d --network none --cgroup-parent /$parent"
check "a container" inside "podman_ $run --label tier=web$$ --label com.docker.compose.project=shop$$ \
	--label com.docker.compose.service=front --name one$$ localhost/bb nc -l -p 7001"
check "another" inside "podman_ $run --name two$$ localhost/bb sh -c 'sleep 1000 & sleep 2000; true'"
check "a pod" inside "podman_ pod create --name pod$$ --cgroup-parent /$parent --network none \
	--infra-image localhost/bb --infra-command '/bin/sleep 3000'"
check "a container in it" inside "podman_ run -d --pod pod$$ --name in$$ localhost/bb sleep 4000"
one=$(inside "podman_ inspect -f '{{.Id}} {{.State.Pid}}' one$$")
in=$(inside "podman_ inspect -f '{{.State.Pid}}' in$$")
infra=$(inside "podman_ pod inspect pod$$" | jq -r .InfraContainerID)
pod=$(inside "podman_ pod inspect pod$$" | jq -r .Id)

json()
{
	"$CHAOS" targets --json "$@"
}
found()
{
	json "$1" | jq -r '[.namespaces[].groups[].processes[].pid] | sort | join(" ")'
}

is "by name" "${one#* }" "$(found "container:one$$")"
is "by an id prefix" "${one#* }" "$(found "container:${one:0:12}")"
is "by its label" "${one#* }" "$(found container:tier=web$$)"
is "as a service of podman-compose" "${one#* }" "$(found compose:shop$$/front)"
# podman 5 uses an SQLite database, whose long records continue in overflow pages.
python3 - "$tmp/store/db.sql" "${one% *}" <<'EOF'
import json, sqlite3, sys
db = sqlite3.connect(sys.argv[1])
db.execute("CREATE TABLE ContainerConfig(ID TEXT PRIMARY KEY NOT NULL, Name TEXT, PodID TEXT, JSON TEXT NOT NULL)")
db.execute("CREATE TABLE PodConfig(ID TEXT PRIMARY KEY NOT NULL, Name TEXT, JSON TEXT NOT NULL)")
for id in ["0" * 64, sys.argv[2], "1" * 64]:
    config = {"spec": {"env": ["x" * 20000]}, "id": id, "name": "n" + id, "labels": {"tier": "sql" + id[0] * 2}}
    db.execute("INSERT INTO ContainerConfig VALUES (?, ?, '', ?)", (id, "n" + id, json.dumps(config, separators=(",", ":"))))
db.commit()
EOF
is "by its label in SQLite" "${one#* }" "$(found "container:tier=sql${one:0:1}${one:0:1}")"
rm "$tmp/store/db.sql"
is "its runtime and name" '["podman","one'$$'"]' \
	"$(json "container:one$$" | jq -c '.namespaces[0].groups[0].container | [.runtime, .name]')"
listens()
{
	json "container:one$$" | jq -en 'input | .namespaces[0].groups[0].processes[0].listens == ["tcp:7001"]'
}
check "its port" wait_until 60 listens
forked()
{
	[ "$(found "container:two$$" | wc -w)" = 3 ]
}
check "all processes of a container" wait_until 60 forked
is "a pod's containers are distinguished" "$in" "$(found "container:in$$")"
is "a pod by name" 2 "$(found "pod:pod$$" | wc -w)"
is "a pod by its id" "$(found "pod:pod$$")" "$(found "pod:${pod:0:12}")"
is "the infra container is identified" "$infra" \
	"$(json "pod:pod$$" | jq -r '.namespaces[0].groups[].container | select(.infra) | .id')"
is "a pod has one network namespace, its conmon is not in it" 1 "$(json "pod:pod$$" | jq '.namespaces | length')"
like "the tree" "container:one$$ podman" "$("$CHAOS" targets)"
like "the tree has the pod" "pod:pod$$ container:in$$ podman" "$("$CHAOS" targets)"
out=$("$CHAOS" targets "container:onee$$" 2>&1)
like "a misspelt name gets a suggestion" "did you mean .one$$." "$out"
check "a second project with the same service" inside "podman_ $run --label com.docker.compose.project=blog$$ \
	--label com.docker.compose.service=front --name three$$ localhost/bb nc -l -p 7001"
names_both()
{
	"$CHAOS" inject loss 1% --to front --dry-run 2>&1 | grep "compose:shop$$/front" | grep -q "compose:blog$$/front"
}
check "a bare service name gets a suggestion for each project" wait_until 60 names_both
like "a misspelt service gets one in the same form" "did you mean .compose:shop$$/front." "$("$CHAOS" targets "compose:shop$$/frontx" 2>&1)"

before=$(found "container:one$$")
check "podman restarts it" inside "podman_ restart -t 0 one$$"
again()
{
	local now

	now=$(found "container:one$$") && [ -n "$now" ] && [ "$now" != "$before" ]
}
check "after a restart it is found with its new process" wait_until 60 again
check "podman removes it" inside "podman_ rm -f -t 0 one$$"
"$CHAOS" targets "container:one$$" >/dev/null 2>&1
is "a removed container is not found" 2 $?
finish
