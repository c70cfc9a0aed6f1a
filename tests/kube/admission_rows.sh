# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# admission_rows.sh: writes valid and wrong objects of the namespace $ns to $work/rows. test_admission.sh gives them to the API
# server, and tests/netns/agent_admission.sh to an agent whose API server checks nothing.
# shellcheck disable=SC2154,SC2016
mkdir "$work/rows"
specs=() patterns=()

# row KIND SPEC [PATTERN]: the object is rejected with a message that matches PATTERN, or without one accepted. It gets the
# $annotations.
row()
{
	local group=chaos-mesh.org

	[[ $1 != Experiment* ]] || group=netchaos.dev
	# Without the marker, kubectl 1.30 takes the file for JSON.
	printf '%s\n' --- "{apiVersion: $group/v1alpha1, kind: $1, metadata: {name: row-${#specs[@]}-x, annotations: {${annotations:-}}}, spec: {$2}}" \
		>"$work/rows/row-${#specs[@]}-x.yaml"
	specs+=("$1 $2${annotations:+, $annotations}") patterns+=("${3:-}")
}
all='mode: all, selector: {}'
cut="action: partition, $all"
http="$all, target: Request, port: 80"
net()
{
	row NetworkChaos "$all, $1" "${2:-}"
}
# selector FIELDS [PATTERN]
selector()
{
	row PodChaos "action: pod-kill, mode: all, selector: {$1}" "${2:-}"
}
# workflow TEMPLATES [PATTERN]: the entry is `a`, and `cut` is a valid fault.
workflow()
{
	row Workflow "entry: a, templates: [{name: cut, templateType: NetworkChaos, deadline: 5s, networkChaos: {$cut}}, $1]" "${2:-}"
}
# cron EXPRESSION [PATTERN]
cron()
{
	row Schedule "schedule: '$1', type: NetworkChaos, networkChaos: {$cut, duration: 5s}" "${2:-}"
	row ExperimentSchedule "schedule: '$1', experiment: {$experiment}" "${2:-}"
}
experiment='duration: 5s, endpoints: {a: {pods: {name: a}}}, faults: [{at: 0s, from: a, loss: 5%}]'

net 'action: delay, delay: {latency: 1m, jitter: 0ms, correlation: "0"}, direction: "", value: "", duration: 1h30m'
net 'action: loss, loss: {loss: "5", correlation: "0"}, direction: to, partitionBehavior: drop'
net 'action: bandwidth, bandwidth: {rate: 100 Kbps, limit: 1, buffer: 1}, partitionBehavior: drop'
net 'action: netem, rate: {rate: 0.5mbps}, loss: {loss: "5"}'
net 'action: loss, loss: {loss: "100", correlation: "100"}'
net 'action: partition, externalTargets: [10.0.0.0/8, "10.0.0.1:80", "[fd00::1]:80", "fd00::/8", example.org]'
net 'action: delay' 'needs .delay'
net 'action: netem' 'needs one of'
net 'action: bandwidth' 'needs .bandwidth'
net 'action: partition, loss: {loss: "5"}' 'do not use'
net 'action: loss, loss: {loss: "5"}, partitionBehavior: reject' 'only action partition'
net 'action: loss, loss: {loss: "0"}' 'no effect'
net 'action: loss, loss: {loss: "5", correlation: "100"}' 'correlation 100'
net 'action: delay, delay: {latency: 50s, jitter: 5s}' 'more than 60s'
net 'action: delay, delay: {latency: 0s, reorder: {reorder: "5"}}' 'requires a delay'
net 'action: netem, rate: {rate: 0mbps}' 'spec.rate.rate.*e.g. 1mbps'
net 'action: partition, duration: 0s' 'out of range'
net 'action: partition, device: lo' 'within a pod'
net 'action: partition, value: "2"' 'take none'
net 'action: partition, targetDevice: eth0' 'without .target'
net 'action: partition, target: {mode: fixed, selector: {}}' 'need .value'
net 'action: partition, target: {mode: fixed-percent, value: "101", selector: {}}' 'out of range'
net 'action: partition, externalTargets: ["http://example.org"]' 'externalTargets.*expected an address'
net 'action: loss, loss: {loss: "5%"}' 'without %'
net 'action: delay, delay: {latency: "100"}' 'expected a duration with a unit'
net 'action: loss, loss: {loss: "5."}' 'spec.loss.loss'
net 'action: netem, loss: {loss: "100"}, delay: {latency: 1s}' 'cannot be combined'
net 'action: netem, loss: {loss: "100"}, delay: {latency: 0s}, corrupt: {corrupt: "0"}'
net 'action: partition, externalTargets: ["255.249.199.0/32:65535", "::1", db1, "10.example.org.:8080"]'
for bad in 10.0.0.256 10.0.0 10.0.0.0/33 example.org:0 10.0.0.1:99999; do
	net "action: partition, externalTargets: ['$bad']" 'externalTargets.*expected an address'
done
annotations='netchaos.dev/node-traffic: fault, netchaos.dev/seed: "7", netchaos.dev/duration: 1h, netchaos.dev/max-endpoints: "9"' \
	net 'action: partition'
for bad in 'node-traffic: "true"' 'seed: abc' 'duration: 1d' 'max-endpoints: "0"'; do
	annotations=netchaos.dev/$bad net 'action: partition' "netchaos.dev/${bad%%:*}"
done
net 'action: partition, remoteCluster: far' 'remoteCluster'
net 'action: partition, scheduler: {cron: "@every 1m"}' 'the kind Schedule'

selector "namespaces: [$ns], pods: {$ns: [a]}"
selector 'fieldSelectors: {metadata.name: a}, podPhaseSelectors: [Running], expressionSelectors: [{key: a, operator: Exists}]'
selector "pods: {$ns: [a]}, labelSelectors: {a: b}" 'would ignore'
selector 'fieldSelectors: {spec.hostname: a}' 'may have metadata.name'
selector 'podPhaseSelectors: [running]' 'podPhaseSelectors'
selector 'expressionSelectors: [{key: a, operator: In}]' 'need .values'
selector "pods: {$ns: []}" 'at least 1 items'
selector "expressionSelectors: [$(printf '{key: a, operator: Exists}, %.0s' {1..65})]" 'at most 64'
selector "labelSelectors: {$(printf 'a%d: b, ' {0..4096})}" 'at most 4096'
selector "namespaces: ['*']" 'spec.selector.namespaces'
selector "pods: {$ns: [pod/a]}" 'spec.selector.pods'
selector 'fieldSelectors: {status.phase: running}' 'status.phase may be'
selector 'namespaces: [default]' 'may not select'

row PodChaos "$all, action: container-kill, containerNames: [c]"
row PodChaos "$all, action: pod-kil" 'spec.action'
row PodChaos "$all, action: container-kill" 'needs .containerNames'
row DNSChaos "$all, action: error, patterns: ['a.*', example.org]"
row DNSChaos "$all, action: error, patterns: ['exampl?.org']" 'spec.patterns.*expected a name'
row DNSChaos "$all, action: error, containerNames: [c]" 'share a network namespace'
row HTTPChaos "$all, target: Response, port: 80, delay: 1s, abort: false, path: '*', request_headers: {Host: a}"
row HTTPChaos "$http, abrot: true" 'unknown field.*abrot'
row HTTPChaos "$http" 'needs either'
row HTTPChaos "$http, abort: true, delay: 1s" 'needs either'
row HTTPChaos "$http, delay: 61s" 'out of range'
row HTTPChaos "$http, abort: true, path: '/*/a/*'" 'spec.path.*expected a path'
row HTTPChaos "$http, abort: true, request_headers: {a: b, c: d}" 'spec.request_headers'
row HTTPChaos "$http, abort: true, request_headers: {Accept: '*/*'}" 'spec.request_headers'
row HTTPChaos "$http, abort: true, request_headers: {a: ''}" 'spec.request_headers'
row HTTPChaos "$http, abort: true, path: '/a/\${id}'" 'no tool has replaced'
row HTTPChaos "$http, abort: true, path: /$(printf 'a%.0s' {1..200})" 'spec.path'
row HTTPChaos "$http, abort: true, method: ABCDEFGHIJKLMNOPQ" 'spec.method'
for field in 'replace: {code: 503}' 'patch: {headers: [[a, b]]}' 'code: 200' 'response_headers: {a: b}' 'tls: {secretName: a}'; do
	row HTTPChaos "$http, abort: true, $field" "spec.${field%%:*}.*not supported"
done

for good in '*/5 * * * *' '0 30 3,15 1-5 JAN-jun mon-fri' 'CRON_TZ=Europe/Berlin 0 3 ? * 0' @daily '@every 1h30m'; do
	cron "$good"
done
for bad in '61 * * * *' '* 24 * * *' '* * 0 * *' '* * * * 8' '* * * *' '*/0 * * * *' @often; do
	cron "$bad" 'spec.schedule.*expected minute'
done
row Schedule "schedule: '@every 0m0s', type: PodChaos, podChaos: {$all, action: pod-kill}" 'less than 1s'
cron '@every 500ms' 'less than 1s'
cron '@every 1500ms'
for field in 'concurrencyPolicy: Replace' 'historyLimit: 0' 'startingDeadlineSeconds: -1'; do
	row Schedule "schedule: '@daily', $field, type: PodChaos, podChaos: {$all, action: pod-kill}" "spec.${field%%:*}"
done
row Schedule "schedule: '@daily', type: PodChaos" 'needs .podChaos'
row Schedule "schedule: '@daily', type: PodChaos, podChaos: {$all, action: pod-kil}" 'podChaos.action'
row Schedule "schedule: '@daily', type: StressChaos, stressChaos: {}" 'spec.type'
row ExperimentSchedule "schedule: '@daily', experiment: {${experiment/loss/los}}" 'unknown field.*los'
row ExperimentSchedule "schedule: '@daily', experiment: {${experiment/name: a/namespace: default}}" 'may not select'
row Experiment "$experiment, vars: {a: 1}" 'cannot have variables'
row Experiment "${experiment/\{pods: \{name: a\}\}/\"pod:a\"}" 'spec.endpoints'
# fault KEYS [PATTERN]
fault()
{
	row Experiment "duration: 1m, endpoints: {a: {pods: {name: a}}, b: {pods: {name: b}}}, faults: [{$1}]" "${2:-}"
}
fault 'at: 0, from: [a], to: {random: 1, of: b}, loss: 100%'
fault 'at: 30s, for: 30s, from: a, delay: {latency: 1m}'
fault 'at: 500us, partition: {halves: [[a], [b]]}'
fault 'at: 1s, partition: {isolate: a}'
fault 'at: 1s, from: a, to: [b, c], loss: 5%' 'unknown endpoint'
fault 'at: 1s, partition: {isolate: c}' 'unknown endpoint'
fault 'at: 1s, from: a' 'no type'
fault 'at: 1s, loss: 5%' 'no endpoints'
fault 'at: 1s, from: a, loss: 200%' 'at most 100%'
fault 'at: 1s, from: a, delay: 10m' 'at most 1m'
fault 'at: 1s, from: a, delay: {latency: 61s}' 'at most 1m'
fault 'at: 1m, from: a, loss: 5%' 'after the end'
fault 'at: 30s, for: 31s, from: a, loss: 5%' 'after the end'
for bad in 'command: date' 'restart: true' 'clock: 1s' 'disk: full'; do
	fault "at: 1s, for: 1s, to: a, $bad" 'not available in a cluster'
done
row Experiment "${experiment/5s/until-stopped}, allowHost: false"
row Experiment "$experiment, allowHost: true" spec.allowHost
row Experiment "$experiment, observe: {capture: {}}" 'spec.observe: .capture'
row Experiment "$experiment, observe: {probes: [{name: p, endpoints: [a], command: date}]}" 'would run as root'
row Experiment "$experiment, observe: {probes: [{name: p, http: 'http://a/'}]}" 'needs the .endpoints'
row Experiment "$experiment, observe: {probes: [{name: p, endpoints: [a], http: 'file:///etc/passwd'}]}" 'not a valid URL'
row Experiment "$experiment, observe: {roles: [{resource: r, system: patroni, endpoints: [a], user: u, password: {file: /a}}]}" 'not available in a cluster'
row Experiment "$experiment, systems: [{name: s, command: date, leader: x}]" 'not available in a cluster'
row ExperimentSchedule "schedule: '@daily', experiment: {${experiment/from: a/from: c}}" 'unknown endpoint'

check='statusCheck: {type: HTTP, http: {url: "http://a/", headers: {A: [b, c]}, criteria: {statusCode: "200"}}}'
workflow "{name: a, templateType: Serial, children: [b, cut]}, {name: b, templateType: StatusCheck, $check}"
workflow "{name: a, templateType: Schedule, deadline: 1m, schedule: {schedule: '@every 9s', concurrencyPolicy: '', type: PodChaos, podChaos: {$all, action: pod-kill}}}"
workflow "{name: a, templateType: Serial, children: [b, cut]}, {name: b, templateType: StatusCheck, ${check/\[b, c\]/[\'\$\{TOKEN\}\']}}"
workflow "{name: a, templateType: Serial, children: [b c]}, {name: b c, templateType: PodChaos, podChaos: {$all, action: pod-kill}}" 'expected letters'
workflow "{name: a, templateType: Schedule, deadline: 1m, schedule: {schedule: '@every 9s', type: NetworkChaos, networkChaos: {$cut}}}" \
	'needs its .duration'
workflow '{name: b, templateType: Serial, children: [cut]}' 'entry. is not the name'
workflow '{name: a, templateType: Serial, children: [cat]}' 'not the name of another template'
workflow '{name: a, templateType: Serial, children: [a]}' 'not the name of another template'
workflow '{name: a, templateType: Serial}' 'need .children'
workflow '{name: a, templateType: Suspend}' 'needs its .deadline'
workflow '{name: a, templateType: Suspend, deadline: 1s}, {name: a, templateType: Suspend, deadline: 1s}' 'same name'
workflow '{name: a, templateType: PodChaos}' 'needs .podChaos'
workflow "{name: a, templateType: NetworkChaos, networkChaos: {$cut}}" 'needs its .deadline'
workflow "{name: a, templateType: NetworkChaos, deadline: 1s, networkChaos: {$all, action: delay}}" 'needs .delay'
workflow "{name: a, templateType: Suspend, deadline: 1s, $check}" 'another type'
workflow "{name: a, templateType: PodChaos, podChaos: {$all, action: pod-kill}, $check}" 'another type'
for wrong in "${check/\[b, c\]/[]}" "${check/url:/method: PUT, url:}"; do
	workflow "{name: a, templateType: Serial, children: [b, cut]}, {name: b, templateType: StatusCheck, $wrong}" 'statusCheck.http'
done
workflow '{name: a, templateType: StressChaos, deadline: 1s, stressChaos: {}}' 'skip-unsupported'
workflow "{name: a, templateType: Schedule, deadline: 1m, schedule: {schedule: '* * * * *', type: PodChaos, podChaos: {$all, action: pod-kill}}}" \
	'schedule.schedule'
workflow "{name: a, templateType: DNSChaos, deadline: 1s, dnsChaos: {action: error, mode: all, selector: {namespaces: [default]}}}" 'may not select'
