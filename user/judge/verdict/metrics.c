// SPDX-License-Identifier: GPL-2.0-only
#include "judge/verdict/metrics.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/hits.h"

#include <stdio.h>
#include <string.h>

/* clang-format off: one row on each line */
#define CLAIM "split_brain.resources[resource].claims[#]."
#define RESOURCE "split_brain.resources[resource]."
#define METRIC "herd.metrics[metric@]."
#define TRAFFIC "traffic.services[service]."
#define EDGE "faults[name].edges[from>to]."
#define LINK "links[from>to]."
#define OF_WINDOW(name, when)                                                            \
	{METRIC name "_per_s", "Mean rate " when "."},                                   \
		{METRIC name "_peak_per_s", "Peak rate " when "."},                      \
	{                                                                                \
		METRIC name "_fano", "Fano factor (variance divided by mean) " when ".", \
			SCOPE_RUN, TYPE_RATIO                                            \
	}
#define LATENCY(name, what)                                                                       \
	{"latency." name "_ms.p50", "Median " what ".", SCOPE_SCHEDULED},                         \
		{"latency." name "_ms.p90", "90th percentile of the " what ".", SCOPE_SCHEDULED}, \
		{"latency." name "_ms.p99", "99th percentile of the " what ".", SCOPE_SCHEDULED}, \
		{"latency." name "_ms.p999", "99.9th percentile of the " what ".",                \
		 SCOPE_SCHEDULED},                                                                \
	{                                                                                         \
		"latency." name "_ms.max", "Longest " what ".", SCOPE_SCHEDULED                   \
	}

const struct metric metric_table[] = {
	{"split_brain.level", "Severity of the worst split brain, L0 to L5.", SCOPE_COMPLETED,
	 TYPE_LEVEL},
	{RESOURCE "level", "Severity of the worst split brain of one resource, L0 to L5.",
	 SCOPE_COMPLETED, TYPE_LEVEL},
	{RESOURCE "system", "The system of the resource.", SCOPE_RUN, TYPE_STRING},
	{RESOURCE "must_overlap_s", "Time in which two nodes were certainly both leader.",
	 SCOPE_COMPLETED},
	{RESOURCE "may_overlap_s", "Time in which two nodes may both have been leader.",
	 SCOPE_COMPLETED},
	{RESOURCE "same_epoch", "Two nodes led in the same epoch.", SCOPE_COMPLETED, TYPE_BOOL},
	{RESOURCE "outlived_heal_s",
	 "How long a split brain lasted after the partition was healed."},
	{RESOURCE "t_stepdown_s", "Time from the fault until the old leader stepped down."},
	{RESOURCE "t_elect_s", "Time from the fault until a new leader was elected."},
	{CLAIM "node", "The node that claimed to lead.", SCOPE_RUN, TYPE_STRING},
	{CLAIM "epoch", "The epoch in which the node claimed to lead."},
	{CLAIM "from_s", "Certain start of the claim."},
	{CLAIM "to_s", "Certain end of the claim."},
	{CLAIM "may_from_s", "Earliest possible start of the claim."},
	{CLAIM "may_to_s", "Latest possible end of the claim."},
	{CLAIM "ended", "The claim ended before the run did.", SCOPE_RUN, TYPE_BOOL},
	{"writes.attempted", "Writes that clients attempted.", SCOPE_COMPLETED},
	{"writes.acked", "Writes that were acknowledged.", SCOPE_COMPLETED},
	{"writes.set_acked", "Acknowledged writes to sets, which are checked for loss.",
	 SCOPE_COMPLETED},
	{"writes.failed", "Writes that certainly failed.", SCOPE_COMPLETED},
	{"writes.unknown", "Indeterminate writes, which may or may not have taken effect.",
	 SCOPE_COMPLETED},
	{"writes.final", "Values in the final reads.", SCOPE_RUN, TYPE_BY_SUFFIX, true},
	{"writes.lost", "Acknowledged writes that are missing from the final reads.",
	 SCOPE_COMPLETED, TYPE_BY_SUFFIX, true},
	{"writes.recovered", "Unacknowledged writes that are present in the final reads.",
	 SCOPE_COMPLETED, TYPE_BY_SUFFIX, true},
	{"writes.unexpected", "Values in the final reads that were never written.", SCOPE_RUN,
	 TYPE_BY_SUFFIX, true},
	{"writes.diverged", "The replicas differ in the final reads.", SCOPE_RUN, TYPE_BOOL, true},
	{"writes.lost_window_s[#]",
	 "When the first and the last of the lost writes were acknowledged.", SCOPE_COMPLETED,
	 TYPE_BY_SUFFIX, true},
	{"writes.lost_by_side{side}", "Lost writes of the clients on one side of a partition.",
	 SCOPE_COMPLETED, TYPE_BY_SUFFIX, true},
	{"reads.ok", "Successful reads.", SCOPE_COMPLETED},
	{"reads.set_ok", "Successful reads of sets, which are checked for staleness.",
	 SCOPE_COMPLETED},
	{"reads.stale", "Stale reads, which missed an acknowledged write.", SCOPE_COMPLETED},
	{"reads.max_staleness_s",
	 "Longest time from the acknowledgement of a write to a read that missed it.",
	 SCOPE_COMPLETED},
	{"checks[name].verdict", "Result of a check: pass, fail or unknown.", SCOPE_RUN,
	 TYPE_STRING},
	{"checks[name].check", "The kind of check.", SCOPE_RUN, TYPE_STRING},
	{"checks[name].violations", "Violations that the check found."},
	{"wire.vrrp[router].overlap_s", "Time in which two senders advertised one virtual router."},
	{"wire.garp[address].moves", "How often an address was announced by another device."},
	{"availability.gap_s", "Longest time without a successful operation.", SCOPE_COMPLETED},
	{"availability.outage_s",
	 "Longest time without a successful operation while no fault was active."},
	{"availability.leaderless_s",
	 "Longest time in which no node led while no fault was active."},
	{"availability.interrupted",
	 "Fraction of the fault-free time that a workload spent in repeated outages.", SCOPE_RUN,
	 TYPE_RATIO},
	{"availability.missing_at_end",
	 "Fraction by which a workload's success rate in the last 5 s is below its baseline.",
	 SCOPE_RUN, TYPE_RATIO},
	{"availability.slow_s",
	 "Longest time in which the service time was far above its baseline while no fault was active."},
	{"availability.sides[side].longest_gap_s",
	 "Longest time without a successful operation on one side.", SCOPE_COMPLETED},
	{"availability.t_stepdown_s", "Time from the fault until the old leader stepped down."},
	{"availability.t_elect_s", "Time from the fault until a new leader was elected."},
	{"availability.heal_tail_s",
	 "Time from the end of the fault until operations succeeded again."},
	{"availability.old_claim_end_after_heal_s",
	 "Time from the end of the fault until the old leader stepped down."},
	{"availability.first_ack_everywhere_s",
	 "Time from the end of the fault until an operation had succeeded on every side."},
	{"availability.replicas_equal_s",
	 "Time from the end of the fault until the replicas converged."},
	{"requests.sent", "Requests that were sent.", SCOPE_COMPLETED},
	{"requests.failed", "Requests that failed.", SCOPE_COMPLETED},
	{"requests.failed_ratio", "Error rate: the fraction of requests that failed.",
	 SCOPE_COMPLETED, TYPE_RATIO},
	{"requests.failed_excess", "Error rate minus the error rate before the faults.", SCOPE_RUN,
	 TYPE_RATIO},
	{"requests.endpoints[endpoint].sent",
	 "Requests to one target or, for a workload without a target, from one endpoint.",
	 SCOPE_COMPLETED},
	{"requests.endpoints[endpoint].failed", "Failed requests of one such endpoint.",
	 SCOPE_COMPLETED},
	{"requests.endpoints[endpoint].failed_ratio", "Error rate of one endpoint.",
	 SCOPE_COMPLETED, TYPE_RATIO},
	{"requests.failed_by_status{status}", "Failed requests with one HTTP status.",
	 SCOPE_COMPLETED},
	{"servers.crashed", "Servers of the lab that crashed during the run."},
	{"probes[name].verdict", "Result of a probe: pass or fail.", SCOPE_RUN, TYPE_STRING},
	{"probes[name].answers", "Number of times that the probe ran.", SCOPE_COMPLETED},
	{"probes[name].failed", "Number of times that the probe failed or got no response.",
	 SCOPE_COMPLETED},
	{"probes[name].failed_in_row", "Largest number of consecutive failures.", SCOPE_COMPLETED},
	{"recovery.time_s",
	 "Time from the end of the last fault until goodput returned to its baseline."},
	{"recovery.goodput_baseline_per_s", "Successful operations per second before the faults."},
	{"recovery.goodput_after_per_s", "Successful operations per second after the faults."},
	LATENCY("intended", "response time, from when an operation was scheduled"),
	LATENCY("service", "service time, from when an operation was sent"),
	LATENCY("lateness", "delay from when an operation was scheduled until it was sent"),
	{"herd.kind", "The kind of thundering herd, or none.", SCOPE_RUN, TYPE_STRING},
	/* This precedes the rows of herd.metrics, so that herd.metastable means the whole run. */
	{"herd.metastable",
	 "Metastable failure: the faults have ended and the load is at least as before, but goodput does not recover.",
	 SCOPE_RUN, TYPE_BOOL},
	{METRIC "peak_per_s", "Peak rate.", SCOPE_HERD},
	{METRIC "pbr",
	 "Peak to baseline ratio: the highest rate divided by the mean before the faults.",
	 SCOPE_HERD, TYPE_RATIO},
	{METRIC "fano",
	 "Fano factor: variance divided by mean, which is 1 for independent arrivals.", SCOPE_HERD,
	 TYPE_RATIO},
	{METRIC "service", "The service that is measured.", SCOPE_RUN, TYPE_STRING},
	{METRIC "workload", "The workload that is measured.", SCOPE_RUN, TYPE_STRING},
	{METRIC "synchrony_period_s", "Period of synchronized bursts."},
	{METRIC "synchrony_r", "Strength of that period (Rayleigh's R), from 0 to 1.", SCOPE_RUN,
	 TYPE_RATIO},
	{METRIC "synchrony_p", "p-value of that period.", SCOPE_RUN, TYPE_RATIO},
	{METRIC "amplification",
	 "Attempt rate during the faults, divided by the attempt rate before them.", SCOPE_RUN,
	 TYPE_RATIO},
	{METRIC "attempts_per_intent", "Attempts per operation scheduled during the faults.",
	 SCOPE_RUN, TYPE_RATIO},
	OF_WINDOW("baseline", "before the faults"),
	OF_WINDOW("fault", "during the faults"),
	{METRIC "fault_pbr", "Peak to baseline ratio during the faults.", SCOPE_RUN, TYPE_RATIO},
	OF_WINDOW("recovery", "after the faults"),
	{METRIC "recovery_pbr", "Peak to baseline ratio after the faults.", SCOPE_RUN, TYPE_RATIO},
	{METRIC "offered_baseline_per_s",
	 "Offered load: operations scheduled per second before the faults."},
	{METRIC "offered_fault_per_s",
	 "Offered load: operations scheduled per second during the faults."},
	{METRIC "offered_recovery_per_s",
	 "Offered load: operations scheduled per second after the faults."},
	{METRIC "goodput_baseline_per_s", "Successful operations per second before the faults."},
	{METRIC "goodput_fault_per_s", "Successful operations per second during the faults."},
	{METRIC "goodput_recovery_per_s", "Successful operations per second after the faults."},
	{METRIC "goodput_end_per_s", "Successful operations per second at the end of the run."},
	{METRIC "attempts_end_per_s", "Attempts per second at the end of the run."},
	{METRIC "recovery_s",
	 "Time from the end of the faults until goodput returned to its baseline."},
	{METRIC "settled_s",
	 "Time from the end of the faults until the attempt rate returned to its baseline."},
	{METRIC "metastable", "The same as herd.metastable, for one workload.", SCOPE_RUN,
	 TYPE_BOOL},
	{"herd.windows.baseline_s[#]", "Start and end of the baseline, before the first fault."},
	{"herd.windows.fault_s[#]", "Start and end of the fault window."},
	{"herd.windows.recovery_s[#]", "Start and end of the recovery, after the last fault."},
	{"herd.windows.heal_s[#]",
	 "Start and end of the first part of the recovery, in which herds are detected."},
	{TRAFFIC "packets", "Packets to the service."},
	{TRAFFIC "bytes", "Bytes to the service."},
	{TRAFFIC "back_packets", "Packets from the service."},
	{TRAFFIC "back_bytes", "Bytes from the service."},
	{TRAFFIC "syn", "Connection attempts (SYN)."},
	{TRAFFIC "syn_again", "Retransmitted SYNs."},
	{TRAFFIC "synack", "SYN-ACKs from the service."},
	{TRAFFIC "rst", "Resets to the service."},
	{TRAFFIC "back_rst", "Resets from the service."},
	{TRAFFIC "fin", "Connections that clients closed."},
	{TRAFFIC "back_fin", "Connections that the service closed."},
	{TRAFFIC "retransmits", "Segments to the service that were retransmitted."},
	{TRAFFIC "back_retransmits", "Segments from the service that were retransmitted."},
	{TRAFFIC "opened", "Connections that were opened."},
	{TRAFFIC "closed", "Connections that were closed."},
	{TRAFFIC "dropped", "Packets of the service that were dropped."},
	{TRAFFIC "connect_ms", "Mean connect time."},
	{TRAFFIC "first_byte_ms", "Mean time to first byte."},
	{TRAFFIC "rtt_ms", "Mean round-trip time (RTT)."},
	{TRAFFIC "accept_queue_max", "Largest number of connections that waited to be accepted."},
	{TRAFFIC "backlog", "Number of connections that the accept queue can hold."},
	{TRAFFIC "overflows", "Connections that were dropped because the accept queue was full."},
	{TRAFFIC "port", "Port of the service."},
	{"traffic.drops[reason@].packets", "Packets that the kernel dropped, by reason."},
	{"traffic.resets[reason@].packets", "Resets that the kernel sent, by reason."},
	{"faults[name].armed_at_s", "When the fault was first active."},
	{"faults[name].first_hit_at_s", "When the fault first hit a packet."},
	{"faults[name].cleared_at_s", "When the fault was removed."},
	{"faults[name].mechanism", "The mechanism that queued delayed packets.", SCOPE_RUN,
	 TYPE_STRING},
	{"faults[name].occurrences", "How often the fault was active."},
#define X(field, unit, one, many) {"faults[name].hits." #field, "How many " many "."},
	CHAOS_HITS(X)
#undef X
		{EDGE "matched", "Packets between two endpoints that matched the fault."},
	{EDGE "matched_bytes", "Bytes of the packets that matched the fault."},
	{EDGE "dropped", "Packets between two endpoints that the fault dropped."},
	{EDGE "first_hit_at_s", "When the fault first hit a packet between two endpoints."},
	{EDGE "last_hit_at_s", "When the fault last hit a packet between two endpoints."},
	{LINK "cut",
	 "With `chaos explore --links`: what users saw while the link was cut: unaffected, slower, errors, hangs or never came back.",
	 SCOPE_RUN, TYPE_STRING},
	{LINK "delay", "What users saw while packets of the link were delayed.", SCOPE_RUN,
	 TYPE_STRING},
	{LINK "reset", "What users saw while connections of the link were reset.", SCOPE_RUN,
	 TYPE_STRING},
	{LINK "survives", "Users saw no errors and did not wait for the end of a fault.", SCOPE_RUN,
	 TYPE_BOOL},
	{LINK "hangs", "Users waited until the end of a fault.", SCOPE_RUN, TYPE_BOOL},
	{LINK "recovers", "Users were served again after each fault.", SCOPE_RUN, TYPE_BOOL},
	{LINK "retries", "Calls to a service per request, relative to the baseline."},
	{"recorder.events", "Events that were recorded."},
	{"recorder.lost_events", "Events that were lost because the host was overloaded."},
	{"recorder.probe_gaps", "Gaps in the role sampling of a node."},
	{"recorder.held_up_ms", "Longest delay of a role probe because `chaos` got no CPU time."},
	{"recorder.late_bins", "Traffic intervals that were read late."},
	{"recorder.unnamed_flows", "Flows without a known process or service."},
	{"cluster.clock_epsilon_ms", "Largest error between the clocks of the nodes."},
	{"cluster.nodes[node].clock_offset_ms", "Offset of a node's clock."},
	{"cluster.nodes[node].clock_epsilon_ms", "Error bound of that offset."},
	{"cluster.nodes[node].segments", "Segments in the record of a node."},
	{"cluster.nodes[node].mechanism", "The mechanism that queued delayed packets on a node.",
	 SCOPE_RUN, TYPE_STRING},
	{"cluster.nodes[node].status", "How the run ended on a node.", SCOPE_RUN, TYPE_STRING},
	{"seed", "Seed of the run."},
	{"duration_s", "Duration of the run."},
	{"status", "How the run ended.", SCOPE_RUN, TYPE_STRING},
};
/* clang-format on */
const size_t metric_table_size = ARRAY_SIZE(metric_table);

/* Copies @s up to the first character in @until. @s is from the table, so it fits. */
static const char *copy_until(const char *s, const char *until, char *ret, size_t size)
{
	size_t n = strcspn(s, until);

	if (n >= size)
		n = size - 1;
	memcpy(ret, s, n);
	ret[n] = '\0';
	return s + strcspn(s, until);
}

size_t metric__steps(const struct metric *s, struct metric_step *ret)
{
	const char *p = s->path;
	size_t n = 0;

	while (*p && n < METRIC_STEPS_MAX) {
		struct metric_step *step = &ret[n++];

		*step = (struct metric_step){0};
		p = copy_until(p, ".[{", step->name, sizeof(step->name));
		if (*p == '[' || *p == '{') {
			step->mark = p[1] == '#' ? '#' : *p;
			p = copy_until(p + 1, "]}", step->key, sizeof(step->key)) + 1;
		}
		p += *p == '.';
	}
	return n;
}

/* Longer suffixes come first, because `_per_s` also ends in `_s`. */
static const struct {
	const char *end;
	enum metric_type type;
} units[] = {
	{"_per_s", TYPE_PER_S}, {"_ms", TYPE_MS},     {"_us", TYPE_US},
	{"_bytes", TYPE_BYTES}, {"_s", TYPE_SECONDS},
};

const char *metric__unit_suffix(const char *name)
{
	size_t len = strlen(name);

	for (size_t i = 0; i < ARRAY_SIZE(units); i++) {
		size_t n = strlen(units[i].end);

		if (len > n && !strcmp(name + len - n, units[i].end))
			return name + len - n;
	}
	return "";
}

enum metric_type metric__type(const struct metric *s)
{
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n = metric__steps(s, steps);

	if (s->type != TYPE_BY_SUFFIX)
		return s->type;
	/* The unit may be in an earlier step, as in latency.intended_ms.p99. */
	while (n-- > 0)
		for (size_t i = 0; i < ARRAY_SIZE(units); i++)
			if (!strcmp(metric__unit_suffix(steps[n].name), units[i].end))
				return units[i].type;
	return TYPE_COUNT;
}

const char *metric__unit(const struct metric *s)
{
	enum metric_type type = metric__type(s);

	for (size_t i = 0; i < ARRAY_SIZE(units); i++)
		if (units[i].type == type)
			return units[i].end + 1;
	return NULL;
}

const char *metric__window_error(const struct metric *s, enum expect_window w)
{
	static const struct {
		const char *prefix, *why;
	} reasons[] = {
		{"writes.", "the final reads cover the whole run"},
		{"checks[", "a check needs the whole history"},
		{"recovery.", "it compares the time after the faults with the baseline"},
		{"availability.", "it is measured from the start or the end of the fault"},
		{"faults[", "hits are counted over the whole run"},
		{"split_brain.", "it is measured over the whole run"},
		{"wire.", "it is measured over the whole run"},
		{"herd.", "it is measured over the whole run"},
		{"traffic.", "it is counted over the whole run"},
		{"servers.", "it is counted over the whole run"},
		{"probes[", "the verdict is about the whole run"},
		{"requests.", "it compares the run with its baseline"},
	};

	if (w == WINDOW_RUN)
		return NULL;
	if (s->scope == SCOPE_HERD && w == WINDOW_BASELINE && strstr(s->path, ".pbr"))
		return "it is measured against the baseline";
	if (s->scope != SCOPE_RUN)
		return NULL;
	for (size_t i = 0; i < ARRAY_SIZE(reasons); i++)
		if (!strncmp(s->path, reasons[i].prefix, strlen(reasons[i].prefix)))
			return reasons[i].why;
	return "it is about the whole run";
}

void metric__strip_indexes(const char *path, char *ret, size_t size)
{
	size_t n = 0;

	for (; *path && n + 1 < size; path++) {
		if (*path == '[' || *path == '{')
			path += strcspn(path, "]}");
		else
			ret[n++] = *path;
		if (!*path)
			break;
	}
	ret[n] = '\0';
}

size_t metric__print_all(FILE *f, const char *start)
{
	char prefix[160], path[160];
	size_t n = 0;

	metric__strip_indexes(start, prefix, sizeof(prefix));
	for (size_t i = 0; i < metric_table_size; i++) {
		const struct metric *s = &metric_table[i];
		const char *unit = metric__unit(s);

		metric__strip_indexes(s->path, path, sizeof(path));
		if (strncmp(path, prefix, strlen(prefix)))
			continue;
		fprintf(f, "  %s%s%s%s\n      %s\n", s->path, unit ? " (" : "", unit ? unit : "",
			unit ? ")" : "", s->help);
		n++;
	}
	return n;
}
