# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# admission_rows.sh: writes valid and wrong objects of the namespace $ns to $work/rows. test_admission.sh gives them to the API
# server, and tests/netns/agent_admission.sh to an agent whose API server checks nothing.
# shellcheck disable=SC2154,SC2016
mkdir "$work/rows"
specs=() patterns=()

# row KIND SPEC [PATTERN]: the object is rejected with a message that matches PATTERN, or without one accepted.
row()
{
	local group=chaos-mesh.org

	[[ $1 != Experiment* ]] || group=netchaos.dev
	echo "{apiVersion: $group/v1alpha1, kind: $1, metadata: {name: row-${#specs[@]}-x}, spec: {$2}}" >"$work/rows/row-${#specs[@]}-x.yaml"
	specs+=("$1 $2") patterns+=("${3:-}")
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
for field in 'replace: {code: 503}' 'patch: {headers: [[a, b]]}' 'code: 200' 'response_headers: {a: b}' 'tls: {secretName: a}'; do
	row HTTPChaos "$http, abort: true, $field" "spec.${field%%:*}.*not supported"
done

for good in '*/5 * * * *' '0 30 3,15 1-5 JAN-jun mon-fri' 'CRON_TZ=Europe/Berlin 0 3 ? * 0' @daily '@every 1h30m'; do
	cron "$good"
done
for bad in '61 * * * *' '* 24 * * *' '* * 0 * *' '* * * * 8' '* * * *' '*/0 * * * *' @often; do
	cron "$bad" 'spec.schedule.*expected minute'
done
row Schedule "schedule: '@every 0m0s', type: PodChaos, podChaos: {$all, action: pod-kill}" 'the interval is 0'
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

check='statusCheck: {type: HTTP, http: {url: "http://a/", headers: {A: [b, c]}, criteria: {statusCode: "200"}}}'
workflow "{name: a, templateType: Serial, children: [b, cut]}, {name: b, templateType: StatusCheck, $check}"
workflow "{name: a, templateType: Schedule, deadline: 1m, schedule: {schedule: '@every 9s', concurrencyPolicy: '', type: PodChaos, podChaos: {$all, action: pod-kill}}}"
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
