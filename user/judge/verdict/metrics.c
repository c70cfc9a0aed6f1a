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
#define OF_WINDOW(name, when)                                                                    \
	{METRIC name "_per_s", "Mean rate " when "."},                                           \
		{METRIC name "_peak_per_s", "Highest rate " when "."},                           \
	{                                                                                        \
		METRIC name "_fano", "Variance divided by mean " when ".", SCOPE_RUN, TYPE_RATIO \
	}
#define LATENCY(name, what)                                                                    \
	{"latency." name "_ms.p50", "Median " what ".", SCOPE_DUE},                            \
		{"latency." name "_ms.p90", "90th percentile of the " what ".", SCOPE_DUE},    \
		{"latency." name "_ms.p99", "99th percentile of the " what ".", SCOPE_DUE},    \
		{"latency." name "_ms.p999", "99.9th percentile of the " what ".", SCOPE_DUE}, \
	{                                                                                      \
		"latency." name "_ms.max", "Longest " what ".", SCOPE_DUE                      \
	}

const struct metric metric_table[] = {
	{"split_brain.level", "Severity of the worst split brain, L0 to L5.", SCOPE_ENDED,
	 TYPE_LEVEL},
	{RESOURCE "level", "Severity of the worst split brain of one resource, L0 to L5.",
	 SCOPE_ENDED, TYPE_LEVEL},
	{RESOURCE "system", "The system of the resource.", SCOPE_RUN, TYPE_STRING},
	{RESOURCE "must_overlap_s", "Time in which two nodes certainly both led.", SCOPE_ENDED},
	{RESOURCE "may_overlap_s", "Time in which two nodes may both have led.", SCOPE_ENDED},
	{RESOURCE "same_epoch", "Two nodes led in the same epoch.", SCOPE_ENDED, TYPE_BOOL},
	{RESOURCE "outlived_heal_s", "How long a split lasted after the network was whole again."},
	{RESOURCE "t_stepdown_s", "From the fault until the old leader gave up."},
	{RESOURCE "t_elect_s", "From the fault until another node led."},
	{CLAIM "node", "The node that claimed to lead.", SCOPE_RUN, TYPE_STRING},
	{CLAIM "epoch", "The epoch in which the node claimed to lead."},
	{CLAIM "from_s", "From when it certainly claimed to lead."},
	{CLAIM "to_s", "Until when it certainly claimed to lead."},
	{CLAIM "may_from_s", "From when it may have claimed to lead."},
	{CLAIM "may_to_s", "Until when it may have claimed to lead."},
	{CLAIM "ended", "The claim ended before the run did.", SCOPE_RUN, TYPE_BOOL},
	{"writes.attempted", "Writes that clients began.", SCOPE_ENDED},
	{"writes.acked", "Writes that were acknowledged.", SCOPE_ENDED},
	{"writes.failed", "Writes that certainly failed.", SCOPE_ENDED},
	{"writes.unknown", "Writes that may have been done.", SCOPE_ENDED},
	{"writes.final", "Values that the nodes have at the end.", SCOPE_RUN, TYPE_BY_SUFFIX, true},
	{"writes.lost", "Acknowledged writes that are gone at the end.", SCOPE_ENDED,
	 TYPE_BY_SUFFIX, true},
	{"writes.recovered", "Writes without a known result that are there at the end.",
	 SCOPE_ENDED, TYPE_BY_SUFFIX, true},
	{"writes.unexpected", "Values at the end that nobody wrote, or whose write failed.",
	 SCOPE_RUN, TYPE_BY_SUFFIX, true},
	{"writes.diverged", "The nodes have different data at the end.", SCOPE_RUN, TYPE_BOOL,
	 true},
	{"writes.lost_window_s[#]",
	 "When the first and the last of the lost writes were acknowledged.", SCOPE_ENDED,
	 TYPE_BY_SUFFIX, true},
	{"writes.lost_by_side{side}", "Lost writes of the clients on one side of a partition.",
	 SCOPE_ENDED, TYPE_BY_SUFFIX, true},
	{"reads.ok", "Reads that were answered.", SCOPE_ENDED},
	{"reads.stale", "Reads that missed a value acknowledged before.", SCOPE_ENDED},
	{"reads.max_staleness_s", "Age of the oldest answer that was stale.", SCOPE_ENDED},
	{"checks[name].verdict", "Result of a check: pass, fail or unknown.", SCOPE_RUN,
	 TYPE_STRING},
	{"checks[name].check", "The kind of check.", SCOPE_RUN, TYPE_STRING},
	{"checks[name].violations", "Violations that the check found."},
	{"wire.vrrp[router].overlap_s", "Time in which two senders advertised one virtual router."},
	{"wire.garp[address].moves", "How often an address was announced by another device."},
	{"availability.gap_s", "Longest time without a successful operation.", SCOPE_ENDED},
	{"availability.outage_s",
	 "Longest time without a successful operation while no fault was active."},
	{"availability.leaderless_s",
	 "Longest time in which no node led while no fault was active."},
	{"availability.interrupted",
	 "Share of the time without a fault in which clients again and again had no answer.",
	 SCOPE_RUN, TYPE_RATIO},
	{"availability.missing_at_end",
	 "Share of the usual answers that a workload missed in the last 5 s.", SCOPE_RUN,
	 TYPE_RATIO},
	{"availability.slow_s",
	 "Longest time in which answers took far longer than usual while no fault was active."},
	{"availability.sides[side].longest_gap_s",
	 "Longest time without a successful operation on one side.", SCOPE_ENDED},
	{"availability.t_stepdown_s", "From the fault until the old leader gave up."},
	{"availability.t_elect_s", "From the fault until another node led."},
	{"availability.heal_tail_s", "From the end of the fault until operations succeed again."},
	{"availability.old_claim_end_after_heal_s",
	 "From the end of the fault until the old leader gave up."},
	{"availability.first_ack_everywhere_s",
	 "From the end of the fault until clients at every endpoint had an answer."},
	{"availability.replicas_equal_s",
	 "From the end of the fault until all nodes had the same data."},
	{"requests.sent", "Requests that were sent.", SCOPE_ENDED},
	{"requests.failed", "Requests that failed.", SCOPE_ENDED},
	{"requests.failed_ratio", "Share of the requests that failed.", SCOPE_ENDED, TYPE_RATIO},
	{"requests.failed_excess", "How much more of the requests failed than before the faults.",
	 SCOPE_RUN, TYPE_RATIO},
	{"requests.endpoints[endpoint].sent", "Requests that were sent from one endpoint.",
	 SCOPE_ENDED},
	{"requests.endpoints[endpoint].failed", "Requests from one endpoint that failed.",
	 SCOPE_ENDED},
	{"requests.endpoints[endpoint].failed_ratio",
	 "Share of the requests from one endpoint that failed.", SCOPE_ENDED, TYPE_RATIO},
	{"requests.failed_by_status{status}", "Failed requests with one HTTP status.", SCOPE_ENDED},
	{"servers.crashed", "Servers of the lab that ended during the run."},
	{"probes[name].verdict", "Result of a probe: pass or fail.", SCOPE_RUN, TYPE_STRING},
	{"probes[name].answers", "How often a probe has asked.", SCOPE_ENDED},
	{"probes[name].failed", "How often the probe got a bad answer or no answer.", SCOPE_ENDED},
	{"probes[name].failed_in_row", "Largest number of bad answers in a row.", SCOPE_ENDED},
	{"recovery.time_s", "From the end of the last fault until the goodput was as before."},
	{"recovery.goodput_baseline_per_s", "Successful operations a second before the faults."},
	{"recovery.goodput_after_per_s", "Successful operations a second after the faults."},
	LATENCY("intended", "time of operations, from when they were due"),
	LATENCY("service", "time of operations, from when they were sent"),
	LATENCY("lateness", "delay from when an operation was due until it was sent"),
	{"herd.kind", "The kind of thundering herd, or none.", SCOPE_RUN, TYPE_STRING},
	/* before the rows of herd.metrics: herd.metastable is about the whole run */
	{"herd.metastable",
	 "The faults are over, the load is as before, and the answers do not come back.", SCOPE_RUN,
	 TYPE_BOOL},
	{METRIC "peak_per_s", "Highest rate.", SCOPE_HERD},
	{METRIC "pbr",
	 "Peak to baseline ratio: the highest rate divided by the mean before the faults.",
	 SCOPE_HERD, TYPE_RATIO},
	{METRIC "fano", "Variance divided by mean; 1 if clients come independently.", SCOPE_HERD,
	 TYPE_RATIO},
	{METRIC "service", "The service that is measured.", SCOPE_RUN, TYPE_STRING},
	{METRIC "workload", "The workload that is measured.", SCOPE_RUN, TYPE_STRING},
	{METRIC "synchrony_period_s", "Time after which clients come together again."},
	{METRIC "synchrony_r", "How closely clients keep to that period, 0 to 1.", SCOPE_RUN,
	 TYPE_RATIO},
	{METRIC "synchrony_p", "Probability that the period is only chance.", SCOPE_RUN,
	 TYPE_RATIO},
	{METRIC "amplification",
	 "Attempts during the faults, divided by the attempts in an equally long time before.",
	 SCOPE_RUN, TYPE_RATIO},
	{METRIC "attempts_per_intent",
	 "Attempts for each operation that was due during the faults.", SCOPE_RUN, TYPE_RATIO},
	OF_WINDOW("baseline", "before the faults"),
	OF_WINDOW("fault", "during the faults"),
	{METRIC "fault_pbr", "Peak to baseline ratio during the faults.", SCOPE_RUN, TYPE_RATIO},
	OF_WINDOW("recovery", "after the faults"),
	{METRIC "recovery_pbr", "Peak to baseline ratio after the faults.", SCOPE_RUN, TYPE_RATIO},
	{METRIC "offered_baseline_per_s", "Operations that were due a second before the faults."},
	{METRIC "offered_fault_per_s", "Operations that were due a second during the faults."},
	{METRIC "offered_recovery_per_s", "Operations that were due a second after the faults."},
	{METRIC "goodput_baseline_per_s", "Successful operations a second before the faults."},
	{METRIC "goodput_fault_per_s", "Successful operations a second during the faults."},
	{METRIC "goodput_recovery_per_s", "Successful operations a second after the faults."},
	{METRIC "goodput_end_per_s", "Successful operations a second at the end of the run."},
	{METRIC "attempts_end_per_s", "Attempts a second at the end of the run."},
	{METRIC "recovery_s",
	 "From the end of the faults until there are as many answers as before."},
	{METRIC "settled_s",
	 "From the end of the faults until there are as many attempts as before."},
	{METRIC "metastable", "The same as herd.metastable, of one metric.", SCOPE_RUN, TYPE_BOOL},
	{"herd.windows.baseline_s[#]", "Begin and end of the time before the first fault."},
	{"herd.windows.fault_s[#]", "Begin and end of the time of the faults."},
	{"herd.windows.recovery_s[#]", "Begin and end of the time after the last fault."},
	{"herd.windows.heal_s[#]", "Begin and end of the time in which the answers came back."},
	{TRAFFIC "packets", "Packets to the service."},
	{TRAFFIC "bytes", "Bytes to the service."},
	{TRAFFIC "back_packets", "Packets from the service."},
	{TRAFFIC "back_bytes", "Bytes from the service."},
	{TRAFFIC "syn", "Connections that were attempted."},
	{TRAFFIC "syn_again", "Attempts that were repeated."},
	{TRAFFIC "synack", "Attempts that the service answered."},
	{TRAFFIC "rst", "Resets to the service."},
	{TRAFFIC "back_rst", "Resets from the service."},
	{TRAFFIC "fin", "Connections that clients closed."},
	{TRAFFIC "back_fin", "Connections that the service closed."},
	{TRAFFIC "retransmits", "Segments to the service that were sent again."},
	{TRAFFIC "back_retransmits", "Segments from the service that were sent again."},
	{TRAFFIC "opened", "Connections that were opened."},
	{TRAFFIC "closed", "Connections that ended."},
	{TRAFFIC "dropped", "Packets of the service that were dropped."},
	{TRAFFIC "connect_ms", "Time until a connection was open."},
	{TRAFFIC "first_byte_ms", "Time until the first byte of an answer."},
	{TRAFFIC "rtt_ms", "Round-trip time."},
	{TRAFFIC "accept_queue_max", "Largest number of connections that waited to be accepted."},
	{TRAFFIC "backlog", "Number of connections that the accept queue can hold."},
	{TRAFFIC "overflows", "Connections that were dropped because the accept queue was full."},
	{TRAFFIC "port", "Port of the service."},
	{"traffic.drops[reason@].packets", "Packets that the kernel dropped, by its reason."},
	{"traffic.resets[reason@].packets", "Resets that the kernel sent, by its reason."},
	{"faults[name].armed_at_s", "When the fault was first active."},
	{"faults[name].first_hit_at_s", "When the fault first hit a packet."},
	{"faults[name].cleared_at_s", "When the fault was removed."},
	{"faults[name].mechanism", "What held delayed packets.", SCOPE_RUN, TYPE_STRING},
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
	{LINK "retries", "Calls of a service for each request, divided by the usual number."},
	{"recorder.events", "Events that were recorded."},
	{"recorder.lost_events", "Events that were lost because the machine was too slow."},
	{"recorder.probe_gaps", "Times in which a node was not asked for its role."},
	{"recorder.held_up_ms", "Longest delay of a role probe because `chaos` got no CPU time."},
	{"recorder.late_bins", "Traffic intervals that were read late."},
	{"recorder.unnamed_flows", "Flows of which no process or service is known."},
	{"cluster.clock_epsilon_ms", "Largest error between the clocks of the nodes."},
	{"cluster.nodes[node].clock_offset_ms", "Offset of a node's clock."},
	{"cluster.nodes[node].clock_epsilon_ms", "Error of that offset."},
	{"cluster.nodes[node].segments", "Parts of the record of a node."},
	{"cluster.nodes[node].mechanism", "What held delayed packets on a node.", SCOPE_RUN,
	 TYPE_STRING},
	{"cluster.nodes[node].status", "How the run ended on a node.", SCOPE_RUN, TYPE_STRING},
	{"seed", "Seed of the run."},
	{"duration_s", "Length of the run."},
	{"status", "How the run ended.", SCOPE_RUN, TYPE_STRING},
};
/* clang-format on */
const size_t metric_table_size = ARRAY_SIZE(metric_table);

/* Copy the text of @s before the first character of @until. It is from the table, so it fits. */
static const char *piece(const char *s, const char *until, char *ret, size_t size)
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
		p = piece(p, ".[{", step->name, sizeof(step->name));
		if (*p == '[' || *p == '{') {
			step->mark = p[1] == '#' ? '#' : *p;
			p = piece(p + 1, "]}", step->key, sizeof(step->key)) + 1;
		}
		p += *p == '.';
	}
	return n;
}

/* Longer ones first: `_s` is also the end of `_per_s`. */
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
	/* the unit may be in an earlier step: p99 belongs to latency.intended_ms */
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
		const char *begins, *why;
	} reasons[] = {
		{"writes.", "the final reads are about the whole run"},
		{"checks[", "a check needs the whole history"},
		{"recovery.", "it compares what was before the faults with what came after"},
		{"availability.", "it is measured from the cut or from the heal on"},
		{"faults[", "hits are counted over the whole run"},
		{"split_brain.", "it is measured over the whole run"},
		{"wire.", "it is measured over the whole run"},
		{"herd.", "it is found in the whole run"},
		{"traffic.", "it is counted over the whole run"},
		{"servers.", "it is counted over the whole run"},
		{"probes[", "the verdict is about the whole run"},
		{"requests.", "it compares the run with what was before the faults"},
	};

	if (w == WINDOW_RUN)
		return NULL;
	if (s->scope == SCOPE_HERD && w == WINDOW_BASELINE && strstr(s->path, ".pbr"))
		return "it is measured against the baseline";
	if (s->scope != SCOPE_RUN)
		return NULL;
	for (size_t i = 0; i < ARRAY_SIZE(reasons); i++)
		if (!strncmp(s->path, reasons[i].begins, strlen(reasons[i].begins)))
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

size_t metric__print_all(FILE *f, const char *begin)
{
	char wanted[160], path[160];
	size_t n = 0;

	metric__strip_indexes(begin, wanted, sizeof(wanted));
	for (size_t i = 0; i < metric_table_size; i++) {
		const struct metric *s = &metric_table[i];
		const char *unit = metric__unit(s);

		metric__strip_indexes(s->path, path, sizeof(path));
		if (strncmp(path, wanted, strlen(wanted)))
			continue;
		fprintf(f, "  %s%s%s%s\n      %s\n", s->path, unit ? " (" : "", unit ? unit : "",
			unit ? ")" : "", s->help);
		n++;
	}
	return n;
}
