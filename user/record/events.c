// SPDX-License-Identifier: GPL-2.0-only
/*
 * events.c: the table of events. The numbers of the enumerations are those of the history, so that
 * the reader needs no second list of names.
 */
#include "record/events.h"
#include "lib/cleanup.h"
#include "record/reader/history.h"
#include "systems/settings.h"

#include <limits.h>
#include <string.h>

#define INT(min, max) .type = FIELD_INT, .lo = (min), .hi = (max)
#define ANY_INT INT(INT64_MIN + 1, INT64_MAX)
#define TIME INT(-HISTORY_T_MAX, HISTORY_T_MAX)
#define DURATION INT(0, HISTORY_T_MAX)
#define COUNT INT(0, HISTORY_N_MAX)
#define VALUE INT(-HISTORY_N_MAX, HISTORY_N_MAX)
#define NUMBER .type = FIELD_NUMBER, .hi = HISTORY_N_MAX
#define BOOL .type = FIELD_BOOL
#define STRING .type = FIELD_STRING
#define NAME(of) .type = FIELD_DECLARED, .name_of = (of)
#define NODE NAME("node")
#define ENUM(names) .type = FIELD_ENUM, .values = (names), .n_values = ARRAY_SIZE(names)
#define ONE_OF(...) ENUM(((const char *const[]){__VA_ARGS__}))
#define RANGE(max) .type = FIELD_RANGE, .lo = -(max), .hi = (max)
#define SPEC(...) (&(const struct field_spec){__VA_ARGS__})
#define ARRAY_OF(min, max, ...) \
	.type = FIELD_ARRAY, .lo = (min), .hi = (max), .items = SPEC(__VA_ARGS__)
#define ARRAY(...) ARRAY_OF(0, INT64_MAX, __VA_ARGS__)
#define MAP(...) .type = FIELD_MAP, .items = SPEC(__VA_ARGS__)
#define OBJECT(list) .type = FIELD_OBJECT, .fields = (list)
#define OR(...) .or_else = SPEC(__VA_ARGS__)
#define REQUIRED .required = true
#define SINCE(version) .since = (version)
#define MERGE(how) .merge = MERGE_##how
/* A failure has any cause but the first, which is CAUSE_NONE. */
#define CAUSE .type = FIELD_ENUM, .values = cause_names + 1, .n_values = CAUSE_COUNT - 1

/* clang-format off */

const struct field_spec head_fields[HEAD_FIELDS + 1] = {
	[HEAD_T_NS] = {"t_ns", TIME, REQUIRED,
	 .help = "The run time of the event: nanoseconds of CLOCK_MONOTONIC since the start of the run, negative while the lab starts."},
	[HEAD_TYPE] = {"type", STRING, REQUIRED, .help = "The type of the event."},
	[HEAD_HOST] = {"host", NAME("host"),
	 .help = "In a merged record, the host that recorded the event, unless it is common to all."},
};

/* ---- the plan of the run ---- */

static const struct field_spec fault_plan[] = {
	{"name", STRING, REQUIRED, MERGE(KEY), .help = "The name of the fault."},
	{"parts", ARRAY(STRING), .help = "Its fault types, such as partition or loss."},
	{"windows", ARRAY_OF(0, HISTORY_WINDOWS_MAX, RANGE(HISTORY_T_MAX)), MERGE(LONGEST),
	 .help = "The start and end of each planned window."},
	{"edges", ARRAY(ARRAY_OF(2, 2, NODE)), MERGE(UNION),
	 .help = "The directions that it affects, as [from, to]; `other` is any other peer."},
	{"sides", ARRAY(ARRAY(NODE)), MERGE(LONGEST), .help = "The components of a partition."},
	{"mechanism", STRING, MERGE(JOIN), .help = "How it is injected."},
	{"waits_for", STRING, .help = "The event that triggers it; it then has no planned windows."},
	{"by_role", BOOL, SINCE(2), .help = "It is armed only if an endpoint has a role."},
	{"processes_of", ARRAY(NODE), .help = "The nodes whose processes it affects."},
	{"process", STRING, SINCE(2), .help = "It affects only the processes, or the container, of this name."},
	{"total_loss", BOOL, SINCE(2), .help = "It is a loss or a reject of all packets, which is judged as a partition."},
	{"severe", BOOL, SINCE(2), .help = "It delays packets by a second or loses, resets or corrupts half of them, or more, or passes at most one full packet per second, which a failure detector may take for a partition."},
	{"permanent", BOOL, SINCE(2), .help = "It is a kill without `for`: its window ends with the run, but nothing is restarted."},
	{"filtered", BOOL, .help = "It affects only the packets that its `match` selects."},
	{"match", STRING, SINCE(2), .help = "Its `match` as text: `tcp port 6379`."},
	{"written_as", STRING,
	 .help = "The fault in the experiment file, if several recorded faults stand for it."},
	{0},
};

static const struct field_spec resource_plan[] = {
	{"resource", STRING, REQUIRED, MERGE(KEY), .help = "The name of what has a leader."},
	{"system", STRING, REQUIRED, .help = "The driver of its role probes."},
	{"nodes", ARRAY(NODE), REQUIRED, MERGE(UNION), .help = "The nodes that are probed."},
	{"by_address", ARRAY(NODE), SINCE(2), MERGE(UNION), .help = "Those that are probed from another namespace."},
	{"every_ns", INT(1, HISTORY_T_MAX / 10), REQUIRED, .help = "The interval between samples."},
	{"partition", INT(0, INT_MAX), SINCE(2), .help = "It is this partition of a topic."},
	{"metadata", BOOL, SINCE(2), .help = "Its leader acknowledges no operations, as Kafka's controller."},
	{0},
};

static const struct field_spec probe_plan[] = {
	{"name", STRING, REQUIRED, MERGE(KEY), .help = "The name of the health probe."},
	{"nodes", ARRAY(NODE), REQUIRED, MERGE(UNION),
	 .help = "Where it runs; none means the host that runs chaos."},
	{"failures", INT(1, HISTORY_N_MAX), REQUIRED, .help = "It fails after this many consecutive failures."},
	{"successes", COUNT, REQUIRED,
	 .help = "It passes after this many consecutive successes; with 0, unless it has failed."},
	{"until_ns", TIME, REQUIRED, .help = "When it stops."},
	{"every_ns", DURATION, SINCE(2), .help = "The interval between its requests."},
	{"purpose", ENUM(purpose_names), SINCE(2),
	 .help = "Any but `health` makes it an invariant, which only the cause `wrong_response` violates. Invariants are listed last."},
	{"within_ns", DURATION, SINCE(2), .help = "How long after a heal an invariant may be false."},
	{0},
};

static const struct field_spec retry_plan[] = {
	{"policy", STRING, .help = "The retry policy, as in the experiment file."},
	{"delay_ns", DURATION, .help = "The delay of the fixed policy."},
	{"base_ns", DURATION, .help = "The first delay of an exponential backoff."},
	{"cap_ns", DURATION, .help = "The longest delay of an exponential backoff."},
	{"attempts", COUNT, .help = "The limit on the attempts of an operation."},
	{"budget", NUMBER, .help = "The retries that are allowed per operation; 0 means no limit."},
	{0},
};

static const struct field_spec workload_plan[] = {
	{"name", STRING, REQUIRED, MERGE(KEY), .help = "The name of the workload."},
	{"system", STRING, REQUIRED, .help = "Its driver."},
	{"check", STRING, REQUIRED, .help = "The data type that it uses and checks, or `none`."},
	{"nodes", ARRAY(NODE), REQUIRED, MERGE(UNION), .help = "Where its clients run."},
	{"clients", COUNT, .help = "The number of clients at the start."},
	{"max_clients", COUNT, SINCE(2), .help = "The number up to which an open-loop workload may add clients."},
	{"mode", ONE_OF("open", "closed"), .help = "The load model."},
	{"rate_per_s", NUMBER, .help = "The arrival rate of an open-loop workload."},
	{"arrival", ONE_OF("even", "poisson"), .help = "The arrival process of an open-loop workload."},
	{"think_ns", DURATION, .help = "The mean think time of a closed-loop workload."},
	{"reads", NUMBER, .help = "The ratio of reads among the operations."},
	{"timeout_ns", TIME, .help = "The timeout of an attempt."},
	{"retry", OBJECT(retry_plan), .help = "How a failed attempt is retried."},
	{"connections", ONE_OF("keep", "new"), .help = "Whether each attempt opens a new connection."},
	{"target", NODE, .help = "The endpoint that all clients send to; without it, each uses its own node."},
	{"read_from", STRING, SINCE(2), .help = "The endpoint that all clients send their reads to, if that is another."},
	{"routes", BOOL, .help = "Its clients may use other servers than their own or the target."},
	{"via", NODE, SINCE(2), .help = "With `routes`: the endpoint that all of its requests name, such as a load balancer."},
	{"unrelated", ARRAY(STRING), SINCE(2), .help = "The resources of its system whose servers or topic it does not use."},
	{"writes", BOOL, SINCE(2), .help = "Its HTTP requests may change the state of the server, as their method says."},
	{"warm_up_ns", INT(0, HISTORY_T_MAX), SINCE(2), .help = "It has no read with which the run could await its servers, so they have this long for their first response."},
	{"opaque", BOOL, SINCE(2), .help = "Nothing shows whether its requests change the state, as with gRPC or a program."},
	{"method", STRING, SINCE(2), .help = "That method."},
	{"path", STRING, SINCE(2), .help = "The path in the URL of an HTTP workload."},
	{"wants_rejections", BOOL, SINCE(2), .help = "It expects only statuses of errors, as a client that must stay banned."},
	{"not_leader", BOOL, SINCE(2), .help = "Its custom system has this pattern, so each refusal of a follower has the cause read_only."},
	{"total", COUNT, SINCE(2), .help = "The sum of the balances of a bank."},
	{"ordered", BOOL, .help = "The queue must be FIFO."},
	{"at_ns", DURATION, SINCE(2), .help = "When it starts, if not with the run."},
	{"for_ns", DURATION, SINCE(2), .help = "How long it runs, if not until the end."},
	{"command", BOOL, SINCE(2), .help = "It is a program of the user, which reports its operations itself."},
	{"reports", BOOL, SINCE(2), .help = "That program was told to write its results to a file."},
	{0},
};

static const struct field_spec consumers_plan[] = {
	{"name", STRING, REQUIRED, MERGE(KEY), .help = "The name of the workload with `consumes`."},
	{"workload", NAME("workload"), REQUIRED, .help = "The workload that produces the messages."},
	{"nodes", ARRAY(NODE), REQUIRED, MERGE(UNION), .help = "Where the consumers run."},
	{"clients", COUNT, .help = "The number of consumers."},
	{"group", BOOL, .help = "They share the messages; otherwise each must receive all."},
	{"ordered", BOOL, .help = "They must receive each partition in order."},
	{"sequential", BOOL, .help = "They read each partition in sequence, so a message that they have passed is not delivered later."},
	{0},
};

static const struct field_spec instance_plan[] = {
	{"place", STRING, REQUIRED, MERGE(KEY),
	 .help = "The name of the instance: ENDPOINT/POD, or the endpoint itself if it has only one."},
	{"endpoint", NODE, REQUIRED, .help = "Its endpoint."},
	{"here", BOOL, .help = "It is on the host that wrote the record."},
	{"ip", STRING, SINCE(2), .help = "Its address at the start."},
	{0},
};

#define STATUS ONE_OF("complete", "interrupted", "failed", "aborted")

static const struct field_spec segment[] = {
	{"from_ns", TIME, REQUIRED, .help = "The time of its first event."},
	{"to_ns", TIME, REQUIRED, .help = "The time of its last event."},
	{"status", STATUS, .help = "The status of its end event, if it has one."},
	{"took_over", BOOL, .help = "The faults stayed active since the previous segment."},
	{0},
};

static const struct field_spec host[] = {
	{"node", STRING, REQUIRED, .help = "The name of the host."},
	{"kernel", STRING, .help = "Its kernel release and architecture."},
	{"mechanism", STRING, .help = "Its hooks and queue."},
	{"run_id", STRING, .help = "The id of the run on this host."},
	{"clock_offset_ns", TIME, .help = "Its CLOCK_REALTIME minus the reference clock."},
	{"clock_epsilon_ns", COUNT, .help = "The error bound of the offset."},
	{"clock_corrected", BOOL, SINCE(2), .help = "Its run time was corrected for the offset, so only the error bound remains."},
	{"segments", ARRAY(OBJECT(segment)), .help = "Its records, one for each start of its agent."},
	{0},
};

static const struct field_spec missing_host[] = {
	{"node", STRING, REQUIRED, .help = "The name of the host."},
	{"why", STRING, REQUIRED, .help = "Why its record is missing."},
	{0},
};

static const struct field_spec cluster[] = {
	{"nodes", ARRAY(OBJECT(host)), REQUIRED, .help = "The hosts whose records were merged."},
	{"missing", ARRAY(OBJECT(missing_host)), .help = "The hosts that took part, but have no record."},
	{0},
};

static const struct field_spec run[] = {
	{"version", INT(1, INT32_MAX), REQUIRED, MERGE(MIN), .help = "The version of this format."},
	{"name", STRING, REQUIRED, .help = "The name of the experiment."},
	{"description", STRING, .help = "Its description."},
	{"cure", STRING, SINCE(2), .help = "What prevents the failure that it shows."},
	{"run_id", STRING, .help = "The id of the run."},
	{"seed", INT(INT64_MIN, INT64_MAX), MERGE(SAME), .help = "The seed of all random decisions."},
	{"kernel", STRING, MERGE(JOIN), .help = "The kernel release and architecture."},
	{"tool", STRING, MERGE(JOIN), .help = "The version of chaos."},
	{"mechanism", STRING, MERGE(JOIN), .help = "The hooks and the queue that were used."},
	{"duration_ns", DURATION, REQUIRED, .help = "The planned duration."},
	{"start_realtime_ns", INT(0, INT64_MAX), .help = "Run time 0 in CLOCK_REALTIME."},
	{"start_monotonic_ns", ANY_INT, MERGE(SAME),
	 .help = "Run time 0 in CLOCK_MONOTONIC; negative if the host booted later."},
	{"traffic_bin_ns", INT(1, HISTORY_T_MAX), REQUIRED, .help = "The width of the traffic bins."},
	{"nodes", ARRAY(STRING), MERGE(UNION),
	 .help = "The names of the endpoints. In other events, a node is an endpoint or an instance."},
	{"places", ARRAY(OBJECT(instance_plan)), MERGE(ELEMENTS), .help = "The instances of the endpoints."},
	{"faults", ARRAY(OBJECT(fault_plan)), MERGE(ELEMENTS), .help = "The faults."},
	{"resources", ARRAY(OBJECT(resource_plan)), MERGE(ELEMENTS), .help = "The role probes."},
	{"probes", ARRAY(OBJECT(probe_plan)), MERGE(ELEMENTS), .help = "The health probes."},
	{"workloads", ARRAY(OBJECT(workload_plan)), MERGE(ELEMENTS), .help = "The workloads."},
	{"consumers", ARRAY(OBJECT(consumers_plan)), SINCE(2), MERGE(ELEMENTS), .help = "The consumers of logs."},
	{"servers", COUNT, SINCE(2), MERGE(SUM),
	 .help = "The number of processes outside of a lab whose exit is recorded."},
	{"expect", ARRAY(STRING), MERGE(UNION), .help = "The expectations."},
	{"allow", ARRAY(STRING), MERGE(UNION), .help = "The defaults that may fail."},
	{"guards", ARRAY(STRING), SINCE(2), MERGE(UNION), .help = "The conditions that abort the run."},
	{"exempt", ARRAY(STRING), MERGE(UNION), .help = "The traffic that no fault affects."},
	{"node", STRING, MERGE(DROP), .help = "In the record of one host of a cluster, its name."},
	{"joined_ns", ANY_INT, MERGE(DROP), .help = "When this host joined, if that was after the start."},
	{"took_over", BOOL, MERGE(DROP),
	 .help = "The faults stayed active since an earlier process on this host, and their counts include its."},
	{"clock_offset_ns", ANY_INT, MERGE(DROP), .help = "CLOCK_REALTIME of this host minus the reference clock."},
	{"clock_epsilon_ns", ANY_INT, MERGE(DROP), .help = "The error bound of the offset."},
	{"cluster", OBJECT(cluster), .help = "In a merged record, the hosts."},
	{0},
};

/* ---- clients and probes ---- */

static const char *const verbs[VERB_COUNT] = {
	[VERB_ADD] = "add", [VERB_READ] = "read", [VERB_WRITE] = "write", [VERB_CAS] = "cas",
	[VERB_INC] = "inc", [VERB_PUSH] = "push", [VERB_POP] = "pop", [VERB_ACQUIRE] = "acquire",
	[VERB_RELEASE] = "release", [VERB_USE] = "use", [VERB_REQUEST] = "request",
	[VERB_RENEW] = "renew", [VERB_TRANSFER] = "transfer",
};

static const struct field_spec op[] = {
	{"workload", NAME("workload"), REQUIRED, .help = "The workload."},
	{"client", INT(0, INT_MAX), REQUIRED, .help = "The number of the client."},
	{"node", NODE, REQUIRED, .help = "Where the client runs."},
	{"op", ENUM(verbs), REQUIRED,
	 .help = "The operation; `use` is a write to the resource that a lock protects."},
	{"intent", VALUE, .help = "The id of the operation in its workload, which its attempts share."},
	{"attempt", INT(0, INT_MAX), .help = "The number of the attempt, from 0."},
	{"resent", INT(0, INT_MAX), SINCE(2),
	 .help = "How often the client library retried this attempt internally. The server may store each copy."},
	{"value", VALUE, .help = "The value that is written, read or looked for; of `use`, the token; of `transfer`, the amount."},
	{"key", INT(0, HISTORY_KEY_MAX), OR(STRING), .help = "The key. If an HTTP request has ${client}, each client has its own range of them."},
	{"to_key", COUNT, SINCE(2), .help = "The account to which a transfer goes; `key` is the one that it comes from."},
	{"total", VALUE, SINCE(2), .help = "The sum of the balances that a read of a bank found, if it found any."},
	{"status", INT(0, 999), .help = "The HTTP status."},
	{"conn", BOOL, .help = "The attempt opened a connection, or tried to."},
	{"expect", VALUE, .help = "The value that a compare-and-set expects."},
	{"place", VALUE, .help = "The position of a `use` among all uses, as counted by the server."},
	{"lease_ns", INT(0, HISTORY_T_MAX / 2), .help = "The lease of a lock."},
	{"token", ANY_INT, .help = "The fencing token of an acquired lock."},
	{"intended_ns", TIME, REQUIRED, .help = "When the first attempt was due."},
	{"invoke_ns", TIME, .help = "When this attempt was sent, if it was."},
	{"return_ns", TIME, .help = "When it ended."},
	{"outcome", ONE_OF([OP_OK] = "ok", [OP_FAIL] = "fail", [OP_UNKNOWN] = "unknown"), REQUIRED,
	 .help = "With `fail` it certainly had no effect, or an HTTP request got an error; with `unknown` it may have had one."},
	{"server", STRING, SINCE(2),
	 .help = "The server that responded, if the client chooses it or the response names it: an address, or an id such as Kafka's node.id or etcd's member ID."},
	{"partition", INT(0, INT_MAX), SINCE(2), .help = "The partition of the topic that it wrote to."},
	{"found", BOOL, .help = "A read found the value."},
	{"unframed", BOOL, SINCE(2),
	 .help = "Nothing marked the end of the response of a custom system, so a truncated one looks complete."},
	{"cause", CAUSE, SINCE(2), .help = "Why it did not succeed."},
	{"error", STRING, .help = "The error message."},
	{0},
};

static const struct field_spec quantiles[] = {
	{"n", COUNT, REQUIRED, .help = "The number of samples."},
	{"p50", TIME, .help = "The median."},
	{"p90", TIME, .help = "The 90th percentile."},
	{"p99", TIME, .help = "The 99th percentile."},
	{"p999", TIME, .help = "The 99.9th percentile."},
	{"max", TIME, .help = "The maximum."},
	{0},
};

static const struct field_spec load[] = {
	{"workload", NAME("workload"), REQUIRED, .help = "The workload."},
	{"intents", COUNT, .help = "The number of operations."},
	{"attempts", COUNT, .help = "The attempts that were sent."},
	{"late", COUNT, .help = "The operations that were never sent."},
	{"over_budget", COUNT, .help = "The operations that the retry budget ended."},
	{"exhausted", COUNT, .help = "The operations that the limit on attempts ended."},
	{"sampling_reads", COUNT, SINCE(2), .help = "The reads for samples of replicas that no `replica` event has counted."},
	{"lateness_ns", OBJECT(quantiles),
	 .help = "The delay until an attempt was sent, from when it was due and its client was free."},
	{"lateness_counts", ARRAY(COUNT), .help = "The histogram of that delay, as bucket, count, bucket, count."},
	{"intended_ns", OBJECT(quantiles), .help = "The response time of the attempts that succeeded."},
	{"service_ns", OBJECT(quantiles), .help = "Their service time."},
	{0},
};

static const struct field_spec command[] = {
	{"workload", NAME("workload"), REQUIRED, .help = "The workload."},
	{"status", INT(0, 255), .help = "Its exit status."},
	{"signal", STRING, .help = "The signal that terminated it instead, such as SIGKILL."},
	{"interrupted", BOOL, REQUIRED, .help = "It timed out, so chaos had sent it SIGINT."},
	{"last", STRING, .help = "The last line of its output."},
	{"from_ns", TIME, .help = "The start of its first operation, if it reported any."},
	{"to_ns", TIME, .help = "When it exited or was interrupted, or the end of its last operation if that is later or a test case."},
	{"tests", BOOL, .help = "Its operations are test cases, as the key `test` of its JSON lines says."},
	{"junit", BOOL, .help = "Its operations are test cases from JUnit XML, whose times are estimates."},
	{"full_load", BOOL, .help = "It ended with nearly as many clients as it ever had, as k6's metric `vus` says."},
	{"too_long", BOOL, .help = "An operation had a longer duration than the command had run."},
	{"buffered", BOOL, .help = "Most of its JSON lines without `start` arrived in batches."},
	{"overwritten", BOOL, .help = "It overwrote or replaced the results that it had written, so some may be missing."},
	{"unreported", BOOL, .help = "The iterations and checks of k6 do not account for its gRPC calls, so some may have timed out without a sample."},
	{"exceptions", COUNT, .help = "Exceptions of its script that k6 has logged."},
	{"unfinished", COUNT, .help = "Iterations that k6 gave up at its very end."},
	{"malformed", COUNT, .help = "Lines that look like results, but could not be parsed."},
	{0},
};

static const struct field_spec final[] = {
	{"workload", NAME("workload"), REQUIRED, .help = "The workload."},
	{"node", NODE, REQUIRED, .help = "Where it was read."},
	{"ok", BOOL, REQUIRED, .help = "The read succeeded."},
	{"values", ARRAY(RANGE(HISTORY_N_MAX)), .help = "The values, as inclusive ranges."},
	{"error", STRING, .help = "The error message."},
	{"attempt", COUNT, .help = "The number of the read on this node."},
	{"duplicates", ARRAY(RANGE(HISTORY_N_MAX)), SINCE(2),
	 .help = "The values that it has more than once, as inclusive ranges."},
	{"sequence", ARRAY(INT(-1, HISTORY_N_MAX)), SINCE(2),
	 .help = "Of registers: the value of each key, or -1. Of an ordered queue: the values that this read has popped, in order, even if it failed."},
	{"invalid", COUNT, SINCE(2),
	 .help = "Of a set: how many more elements than before the run were no integers from 0 to 10^15."},
	{"hidden", STRING, SINCE(2),
	 .help = "Why the server may have more values than it showed, as at the end of a log."},
	{"hidden_after", ARRAY(RANGE(HISTORY_N_MAX)), SINCE(2),
	 .help = "Each hidden value was stored after one of these. Without them, any value may be hidden."},
	{"negative_total", INT(-HISTORY_N_MAX, -1), SINCE(2),
	 .help = "The total of a bank, if it is below zero. `values` is then empty."},
	{"checksum", COUNT, SINCE(2), .help = "Of the balances of a bank, unless only their total was read."},
	{"no_replica", BOOL, SINCE(2),
	 .help = "The read failed because the node is gone or rejects reads, not because of a timeout."},
	{"indeterminate", BOOL, SINCE(2),
	 .help = "The read failed with a pop whose outcome is unknown, and which may have removed a value."},
	{"popped", BOOL, SINCE(2),
	 .help = "`values` has all that this host has popped from a queue so far, even if the read failed. Other hosts have the rest."},
	{"from_ns", TIME, SINCE(2),
	 .help = "When the read of a queue began, if other hosts may have used the queue meanwhile."},
	{0},
};

static const struct field_spec settle[] = {
	{"workload", NAME("workload"), REQUIRED, .help = "The workload."},
	{"changing", BOOL, REQUIRED, .help = "The replicas were still changing."},
	{"partial", BOOL, REQUIRED,
	 .help = "This host stopped before the limit, without knowing the replicas of other hosts."},
	{0},
};

static const struct field_spec setting[] = {
	{"workload", NAME("workload"), REQUIRED, .help = "The workload."},
	{"node", NODE, REQUIRED, .help = "Where its clients run."},
	{"name", STRING, REQUIRED, .help = "The name of the setting, such as `acks`."},
	{"value", STRING, REQUIRED, .help = "Its value, as the system spells it."},
	{"source", ENUM(setting_source_names), REQUIRED,
	 .help = "Who chose the value: the experiment file, the server, or the driver of chaos."},
	{0},
};

static const struct field_spec stall[] = {
	{"workload", NAME("workload"), REQUIRED, .help = "The workload."},
	{"from_ns", TIME, REQUIRED, .help = "When its clients should have run. They ran again at the time of the event."},
	{"restart", BOOL, SINCE(2), .help = "Instead, one client waited for 100 ms or more until its `session` program had restarted."},
	{0},
};

static const struct field_spec replica[] = {
	{"workload", NAME("workload"), REQUIRED, .help = "The workload."},
	{"node", NODE, REQUIRED, .help = "Where the replica was read."},
	{"has_until_ns", TIME, REQUIRED,
	 .help = "It had all writes that were acknowledged before this time: on this host, or with known_until_ns on all."},
	{"known_until_ns", TIME, SINCE(2),
	 .help = "By SSH: the sample knew the writes of all machines until this time. It is t_ns if the workload has clients on no other."},
	{"lacks_from_ns", TIME, .help = "When the oldest write that it lacked was acknowledged."},
	{"lacks", VALUE, SINCE(2), .help = "The value of that write."},
	{"lacked_ns", TIME, .help = "When the read began that did not find that write."},
	{"also_lacks", VALUE, SINCE(2), .help = "The value of a later write that it lacked too."},
	{"also_lacks_from_ns", TIME, SINCE(2), .help = "When that write was acknowledged."},
	{"uneven", BOOL, SINCE(2), .help = "An old write was found and was then missing again, as behind a load balancer."},
	{"found", VALUE, .help = "A value that it had, whose write got no response."},
	{"reads", COUNT, SINCE(2), .help = "The reads that chaos has sent to it since the previous sample."},
	{"audited", COUNT, SINCE(2), .help = "Those of the reads that looked for writes which may arrive out of order."},
	{"skipped", COUNT, SINCE(2), .help = "The writes that chaos has not read since the previous sample, to limit its load, and assumes it to have."},
	{0},
};

static const struct field_spec consumer[] = {
	{"consumers", NAME("consumer workload"), REQUIRED, .help = "The workload with `consumes`."},
	{"client", INT(0, CONSUMERS_MAX - 1), REQUIRED, .help = "The number of the consumer."},
	{"node", NODE, REQUIRED, .help = "Where it runs."},
	{"event", ONE_OF([CONSUMER_STARTED] = "started", [CONSUMER_ASSIGNED] = "assigned", [CONSUMER_RECEIVED] = "received",
			 [CONSUMER_FAILED] = "failed", [CONSUMER_STOPPED] = "stopped", [CONSUMER_RESET] = "reset",
			 [CONSUMER_AT_END] = "at_end"), REQUIRED,
	 .help = "With `assigned`, its group gave it partitions. With `reset`, its client library went back to an earlier offset. With `at_end`, the server confirmed after the final reads that it has passed all messages of a partition. Empty polls and repeated errors are not recorded."},
	{"partition", INT(0, PARTITIONS_MAX - 1), .help = "The partition of the message that it received, or whose end it has reached."},
	{"offset", COUNT, .help = "The offset, sequence number or revision of the message."},
	{"value", VALUE, .help = "The value of the message."},
	{"error", STRING, .help = "Why a poll failed."},
	{"drained", BOOL, .help = "When it stopped, the server said that all messages were delivered and acknowledged."},
	{0},
};

static const struct field_spec role[] = {
	{"resource", NAME("resource"), REQUIRED, .help = "The resource."},
	{"node", NODE, REQUIRED, .help = "The node that was probed."},
	{"send_ns", TIME, REQUIRED, .help = "When the probe was sent."},
	{"recv_ns", TIME, REQUIRED, .help = "When it ended."},
	{"role", ENUM(history_role_names), REQUIRED, .help = "The role that the node reported."},
	{"claim", BOOL, .help = "The node claims to be the leader."},
	{"epoch", ANY_INT, .help = "Its term, timeline or configuration number."},
	{"leader", STRING, .help = "The leader that it names: an address, a name or a member id."},
	{"replicas", INT(1, INT_MAX), SINCE(2), .help = "The replicas of the data, such as a partition of a topic."},
	{"in_sync", INT(0, INT_MAX), SINCE(2), .help = "How many of them are in sync, including the leader."},
	{"status", INT(0, 999), SINCE(2), .help = "The HTTP status, for a custom system."},
	{"unmatched", BOOL, SINCE(2), .help = "No pattern of a custom system has matched, so the role is its default."},
	{"detail", STRING, .help = "More of its state, such as the replication id of Redis."},
	{"cause", CAUSE, SINCE(2), .help = "Why the probe failed."},
	{"error", STRING, .help = "The error message."},
	{0},
};

static const struct field_spec role_change[] = {
	{"resource", NAME("resource"), REQUIRED, .help = "The resource."},
	{"node", NODE, REQUIRED, .help = "The node."},
	{"from", ENUM(history_role_names), .help = "Its previous role."},
	{"to", ENUM(history_role_names), .help = "Its new role."},
	{"epoch", ANY_INT, .help = "Its new epoch."},
	{0},
};

static const struct field_spec probe_gap[] = {
	{"resource", NAME("resource"), REQUIRED, .help = "The resource."},
	{"node", NODE, REQUIRED, .help = "The node."},
	{"from_ns", TIME, REQUIRED, .help = "The end of the sample before the gap."},
	{"to_ns", TIME, REQUIRED, .help = "The start of the sample after it."},
	{0},
};

static const struct field_spec probe[] = {
	{"probe", NAME("probe"), REQUIRED, .help = "The health probe."},
	{"node", NODE, .help = "Where it ran, unless on the host that runs chaos."},
	{"send_ns", TIME, .help = "When it was sent."},
	{"good", BOOL, REQUIRED, .help = "It got the expected response."},
	{"status", INT(0, 999), SINCE(2), .help = "The HTTP status."},
	{"age_ns", DURATION, SINCE(2), .help = "With `promql` and `within`: the age of the oldest scrape when it was sent."},
	{"cause", CAUSE, SINCE(2), .help = "Why it failed."},
	{"error", STRING, .help = "The error message."},
	{"abandoned", BOOL, SINCE(2),
	 .help = "The response was overdue when the probe was stopped, but its timeout had not expired."},
	{0},
};

static const struct field_spec probe_until[] = {
	{"probe", NAME("probe"), REQUIRED, .help = "The health probe."},
	{"until_ns", TIME, REQUIRED, .help = "When it stops."},
	{0},
};

/* ---- faults ---- */

static const struct field_spec hits[] = {
#define X(field, unit, one, many) {#field, COUNT, MERGE(SUM), .help = "How many " many "."},
	CHAOS_HITS(X)
#undef X
	{0},
};

static const struct field_spec edge_hits[] = {
	{"from", NODE, REQUIRED, MERGE(KEY), .help = "The sender, or `other`."},
	{"to", NODE, REQUIRED, MERGE(KEY), .help = "The receiver, or `other`."},
	{"matched", COUNT, MERGE(SUM), .help = "The packets that the fault matched."},
	{"matched_bytes", COUNT, MERGE(SUM), .help = "Their size."},
#define X(field, unit, one, many) {#field, COUNT, MERGE(SUM), .help = "How many " many "."},
	CHAOS_HITS(X)
#undef X
	{"tls", COUNT, SINCE(2), MERGE(SUM), .help = "The TLS packets that an HTTP match could not read."},
	{"http2", COUNT, SINCE(2), MERGE(SUM), .help = "The HTTP/2 packets that it could not read."},
	{"first_hit_ns", TIME, MERGE(MIN), .help = "The time of the first hit."},
	{"last_hit_ns", TIME, MERGE(MAX), .help = "The time of the last hit."},
	{0},
};

static const struct field_spec fault[] = {
	{"fault", NAME("fault"), REQUIRED, .help = "The fault."},
	{"occurrence", INT(0, HISTORY_WINDOWS_MAX), REQUIRED, .help = "The number of its window, from 0."},
	{"event", ONE_OF([FAULT_ARMED] = "armed", [FAULT_FIRST_HIT] = "first_hit", [FAULT_CLEARED] = "cleared"),
	 REQUIRED, .help = "The window began, the kernel handled its first packet, or it ended."},
	{"hits", OBJECT(hits), MERGE(FIELDS), .help = "With `cleared`, what the fault did since the start of the run."},
	{"edges", ARRAY(OBJECT(edge_hits)), MERGE(ELEMENTS), .help = "The same for each direction."},
	{"syncs", COUNT, SINCE(2), MERGE(SUM),
	 .help = "With `cleared`, the calls of fsync() and the like that a disk fault failed or delayed since the start of the run."},
	{"had_pods", INT(0, 1), SINCE(2), MERGE(MAX),
	 .help = "With `cleared` in a cluster, 0 if a fault on packets has never had pods at both ends of a direction while it was armed, else 1."},
	{"last_armed_ns", TIME, SINCE(2),
	 .help = "With `cleared` in a merged record, when the last host armed it, if later than the first."},
	{"first_cleared_ns", TIME, SINCE(2),
	 .help = "Likewise when the first host cleared it. Only between the two was it certainly active."},
	{0},
};

static const struct field_spec action[] = {
	{"fault", NAME("fault"), REQUIRED, .help = "The fault."},
	{"node", NODE, REQUIRED, .help = "Where the command ran."},
	{"command", STRING, REQUIRED, .help = "The command, with its variables expanded."},
	{"from_ns", TIME, REQUIRED, .help = "When it was started."},
	{"to_ns", TIME, REQUIRED, .help = "When it exited or was killed."},
	{"status", INT(0, 255), .help = "Its exit status."},
	{"signal", STRING, .help = "The signal that terminated it instead, such as SIGKILL."},
	{"error", STRING, .help = "Why it has failed, if it has."},
	{"output", STRING, .help = "The last lines of its output, without secrets: at most 1,000 bytes."},
	{0},
};

static const struct field_spec left_out[] = {
	{"fault", NAME("fault"), REQUIRED, .help = "The fault."},
	{0},
};

static const struct field_spec role_vacant[] = {
	{"fault", NAME("fault"), REQUIRED, .help = "The fault."},
	{"from_ns", TIME, REQUIRED, .help = "The planned start of the occurrence."},
	{"to_ns", TIME, REQUIRED, .help = "Its planned end."},
	{0},
};

static const struct field_spec decision[] = {
	{"fault", NAME("fault"), REQUIRED, .help = "The fault."},
	{"resource", NAME("resource"), REQUIRED, .help = "The resource."},
	{"endpoint", STRING, REQUIRED, .help = "The endpoint that must have the role, or the instance that led."},
	{"role", ONE_OF("leader", "holder", "follower", "predecessor", "last_leader"), REQUIRED,
	 .help = "The role. `leader_change` waits until the leader is a predecessor: another server claims the resource. Until then it is the last leader."},
	{"follow", BOOL, .help = "The fault follows the role."},
	{"held", BOOL, REQUIRED, .help = "The endpoint had the role, according to the reports that had arrived."},
	{"from_ns", TIME, REQUIRED, .help = "When this was first decided."},
	{"to_ns", TIME, REQUIRED, .help = "When it was last decided."},
	{"max_age_ns", DURATION, REQUIRED, .help = "How long a report may take before the run is impaired."},
	{0},
};

static const struct field_spec impairment[] = {
	{"kind", ENUM(impairment_names), REQUIRED, .help = "What went wrong."},
	{"fault", NAME("fault"), .help = "The fault that it concerns; without it, all faults or none."},
	{"from_ns", TIME, REQUIRED, .help = "When it began."},
	{"to_ns", TIME, REQUIRED, .help = "When it ended."},
	{"packets", COUNT, .help = "The packets that it affected."},
	{"text", STRING, REQUIRED, MERGE(PREFIX), .help = "The message."},
	{0},
};

/* ---- traffic ---- */

static const struct field_spec traffic[] = {
	{"node", NODE, REQUIRED, .help = "The node."},
	{"bin_ns", DURATION, REQUIRED, .help = "The width of the bin."},
	{"rx_packets", COUNT, REQUIRED, .help = "The packets that it received."},
	{"rx_bytes", COUNT, REQUIRED, .help = "Their size."},
	{"tx_packets", COUNT, REQUIRED, .help = "The packets that it sent."},
	{"tx_bytes", COUNT, REQUIRED, .help = "Their size."},
	{"rx_syn", COUNT, REQUIRED, .help = "The SYNs that it received."},
	{"tx_syn", COUNT, REQUIRED, .help = "The SYNs that it sent."},
	{"rx_rst", COUNT, REQUIRED, .help = "The RSTs that it received."},
	{"tx_rst", COUNT, REQUIRED, .help = "The RSTs that it sent."},
	{"dropped", COUNT, REQUIRED, .help = "The packets that faults dropped."},
	{0},
};

#define BINS ARRAY(INT(0, HISTORY_BIN_MAX))

static const struct field_spec bins[] = {
	{"client", NODE, REQUIRED, .help = "The client, or `other`."},
	{"server", NODE, REQUIRED, .help = "The server, or `other`."},
	{"proto", ONE_OF("tcp", "udp"), OR(INT(0, 255)), REQUIRED, .help = "The IP protocol."},
	{"port", INT(0, 65535),
	 .help = "The server's port; 0 means no port, or all services without bins of their own."},
	{"start_ns", TIME, REQUIRED, .help = "The start of the first bin."},
	{"bin_ns", INT(1, HISTORY_T_MAX), REQUIRED, .help = "The width of a bin."},
	{"n", INT(1, HISTORY_BINS_MAX), REQUIRED,
	 .help = "The number of bins, and the length of each array; an array of zeros is omitted."},
	{"packets", BINS, MERGE(AT_CLIENT),
	 .help = "The client's packets, before any fault, counted at the sender if it is on this host."},
	{"bytes", BINS, MERGE(AT_CLIENT), .help = "Their size with link headers."},
	{"back_packets", BINS, MERGE(AT_SERVER), .help = "The server's packets."},
	{"back_bytes", BINS, MERGE(AT_SERVER), .help = "Their size with link headers."},
	{"data_packets", BINS, SINCE(2), MERGE(AT_CLIENT),
	 .help = "The client's TCP packets with payload; a GSO packet counts once."},
	{"back_data_packets", BINS, SINCE(2), MERGE(AT_SERVER), .help = "The server's TCP packets with payload."},
	{"gets", BINS, SINCE(2), MERGE(AT_CLIENT), .help = "The client's HTTP GET requests in cleartext, if it is on this host and is a server too."},
	{"same_url_max", BINS, SINCE(2), MERGE(AT_CLIENT),
	 .help = "An upper bound of those with one path that were in flight at once."},
	{"identical_max", BINS, SINCE(2), MERGE(AT_CLIENT),
	 .help = "When a GET or an SQL SELECT FROM was sent, the most identical ones that awaited their response."},
	{"syn", BINS, MERGE(AT_CLIENT), .help = "The SYNs with a new tuple and sequence number."},
	{"syn_again", BINS, MERGE(AT_CLIENT), .help = "The retransmitted SYNs."},
	{"syn_ipv6", BINS, SINCE(2), MERGE(AT_CLIENT), .help = "The part of `syn` that used IPv6."},
	{"synack", BINS, MERGE(AT_SERVER), .help = "The SYN-ACKs."},
	{"rst", BINS, MERGE(AT_CLIENT), .help = "The client's RSTs."},
	{"back_rst", BINS, MERGE(AT_SERVER), .help = "The server's RSTs."},
	{"fin", BINS, MERGE(AT_CLIENT), .help = "The client's FINs."},
	{"back_fin", BINS, MERGE(AT_SERVER), .help = "The server's FINs."},
	{"retransmits", BINS, MERGE(AT_CLIENT), .help = "The segments that the client retransmitted, with SYNs."},
	{"back_retransmits", BINS, MERGE(AT_SERVER), .help = "The segments that the server retransmitted, with SYN-ACKs."},
	{"opened", BINS, MERGE(AT_SERVER), .help = "The connections that were established."},
	{"closed", BINS, MERGE(AT_SERVER), .help = "The connections that were closed."},
	{"dropped", BINS, .help = "The packets that faults dropped, in both directions."},
	{"connect_us", BINS, MERGE(AT_CLIENT), .help = "The sum of the times from the first SYN to the first SYN-ACK."},
	{"connect_n", BINS, MERGE(AT_CLIENT), .help = "The number of these times."},
	{"first_byte_us", BINS, MERGE(AT_CLIENT),
	 .help = "The sum of the times from the first SYN to the server's first payload."},
	{"first_byte_n", BINS, MERGE(AT_CLIENT), .help = "The number of these times."},
	{"rtt_us", BINS, MERGE(AT_CLIENT), .help = "The sum of samples of the smoothed RTT."},
	{"rtt_n", BINS, MERGE(AT_CLIENT), .help = "The number of these samples."},
	{0},
};

static const struct field_spec listen_queue[] = {
	{"node", NODE, REQUIRED, .help = "The node."},
	{"port", INT(0, 65535), REQUIRED, .help = "The port."},
	{"queue", COUNT, REQUIRED, .help = "The connections that wait to be accepted."},
	{"backlog", COUNT, .help = "The limit of the queue."},
	{"overflows", COUNT, .help = "Its drops, but at most the TcpExtListenOverflows of the namespace."},
	{"drops", COUNT, .help = "The packets that its listeners have dropped since the start of the run."},
	{0},
};

static const struct field_spec reasons[] = {
	{"node", NODE, .help = "The node, if it is known."},
	{"from_ns", TIME, .help = "The start of the interval."},
	{"reasons", MAP(COUNT), REQUIRED,
	 .help = "The packets for each reason, named as in the kernel's enumeration without its prefix."},
	{0},
};

static const struct field_spec vrrp_sender[] = {
	{"resource", NAME("resource"), REQUIRED, .help = "The resource."},
	{"node", NODE, REQUIRED, .help = "The node that saw the advertisements."},
	{"event", ONE_OF("appeared", "stopped"), REQUIRED, .help = "What the sender did."},
	{"source", STRING, REQUIRED, .help = "Its address."},
	{"mac", STRING, REQUIRED, .help = "Its MAC address."},
	{"vrid", INT(0, 255), REQUIRED, .help = "The virtual router id."},
	{"family", INT(4, 6), REQUIRED, .help = "The IP version."},
	{"priority", COUNT, .help = "The advertised priority."},
	{"interval_ns", DURATION, REQUIRED, .help = "The advertised interval."},
	{"from_ns", TIME, REQUIRED, .help = "The time of its first advertisement."},
	{"to_ns", TIME, REQUIRED, .help = "The time of its last advertisement."},
	{"adverts", COUNT, .help = "The number of advertisements."},
	{0},
};

static const struct field_spec garp[] = {
	{"resource", NAME("resource"), REQUIRED, .help = "The resource."},
	{"node", NODE, REQUIRED, .help = "The node that saw the announcement."},
	{"address", STRING, REQUIRED, .help = "The address."},
	{"mac", STRING, REQUIRED, .help = "The announced MAC address."},
	{"was", STRING, .help = "The previous MAC address, if there was one."},
	{"skipped", COUNT, .help = "The earlier moves that were not recorded, above 20 per second."},
	{0},
};

/* ---- nodes and the course of the run ---- */

static const struct field_spec phase[] = {
	{"phase", ONE_OF("lab", "baseline", "fault", "recovery", "final", "end"), REQUIRED,
	 .help = "The phase that begins."},
	{0},
};

static const struct field_spec node[] = {
	{"node", NODE, REQUIRED, .help = "The node."},
	{"event", ONE_OF("started", "ready", "exited", "ended", "gone"), REQUIRED,
	 .help = "What happened; a command has `exited` by itself, or was `ended` by a fault."},
	{"command", STRING, .help = "The command that is no longer running."},
	{"status", STRING, .help = "Its exit status as text."},
	{0},
};

static const struct field_spec server_exit[] = {
	{"node", NODE, REQUIRED, .help = "The node."},
	{"command", STRING, .help = "The command."},
	{"status", INT(0, 255), .help = "Its exit status. Without this and `signal`, it is not known how it exited."},
	{"signal", STRING, .help = "The signal that terminated it, such as SIGKILL."},
	{"last", STRING, .help = "The last five lines of its output."},
	{"fault", STRING, .help = "The fault that terminated it; without one, it exited by itself."},
	{"may_be_client", BOOL, .help = "At the start it listened on no port, unlike another program of its network namespace."},
	{0},
};

static const struct field_spec member[] = {
	{"endpoint", NODE, REQUIRED, .help = "The endpoint."},
	{"event", ONE_OF("left", "joined"), REQUIRED, .help = "What the member did."},
	{"what", STRING, .help = "Its command name, namespace or address."},
	{"pid", COUNT, .help = "Its process id, if it is a process."},
	{0},
};

static const struct field_spec place[] = {
	{"place", STRING, REQUIRED, .help = "The name of the instance."},
	{"endpoint", NODE, REQUIRED, .help = "Its endpoint."},
	{"event", ONE_OF("left", "joined"), REQUIRED, .help = "What the instance did."},
	{"here", BOOL, .help = "It is on the host that recorded the event."},
	{"ip", STRING, .help = "Its address."},
	{0},
};

static const struct field_spec log_line[] = {
	{"node", NODE, REQUIRED, .help = "The endpoint."},
	{"source", STRING, REQUIRED, .help = "The program, container or unit that wrote it."},
	{"text", STRING, .help = "The line, without secrets, and cut after 500 bytes."},
	{"omitted", INT(0, INT32_MAX),
	 .help = "At least this many lines of this log were not recorded since its previous event."},
	{0},
};

static const struct field_spec note[] = {
	{"level", ONE_OF("info", "warning", "error"), REQUIRED, .help = "The severity."},
	{"text", STRING, REQUIRED, MERGE(PREFIX), .help = "The message."},
	{0},
};

static const struct field_spec guard[] = {
	{"expr", STRING, .help = "The condition of the guard."},
	{"text", STRING, REQUIRED, MERGE(PREFIX), .help = "The message."},
	{0},
};

static const struct field_spec recorder[] = {
	{"events", COUNT, MERGE(SUM), .help = "The events that were written."},
	{"lost_events", COUNT, MERGE(SUM), .help = "The events that could not be written."},
	{"probe_gaps", COUNT, MERGE(SUM), .help = "The number of `probe_gap` events."},
	{"late_bins", COUNT, MERGE(SUM),
	 .help = "The traffic bins that were read so late that counts may be in another bin."},
	{"unnamed_flows", COUNT, MERGE(SUM),
	 .help = "The connections and packets that are counted under port 0, because there were too many services."},
	{"held_up_ns", COUNT, MERGE(MAX), .help = "The longest scheduling delay of a probe."},
	{0},
};

static const struct field_spec end[] = {
	{"status", STATUS, REQUIRED, .help = "How the run ended."},
	{"reason", STRING, .help = "Why it ended."},
	{"restored", BOOL, .help = "All faults were removed."},
	{"recorder", OBJECT(recorder), MERGE(FIELDS), .help = "What was recorded, and what was missed."},
	{0},
};

const struct event_spec event_specs[EVENT_TYPES] = {
	[EVENT_RUN] = {"run", run,
	 .help = "The first event: the plan of the run, and the names that other events use."},
	[EVENT_OP] = {"op", op, .frequent = true, .help = "One attempt of an operation of a workload."},
	[EVENT_ROLE] = {"role", role, .frequent = true, .help = "One sample of a role probe."},
	[EVENT_BINS] = {"bins", bins, .frequent = true,
	 .help = "The traffic between a client and a service, in consecutive bins."},
	[EVENT_TRAFFIC] = {"traffic", traffic, .frequent = true,
	 .help = "The traffic of a node in the bin that ends at this time."},
	[EVENT_LISTEN] = {"listen", listen_queue, .frequent = true,
	 .help = "An accept queue, which is sampled at 10 Hz, has changed."},
	[EVENT_PROBE] = {"probe", probe, .help = "One result of a health probe."},
	[EVENT_ROLE_CHANGE] = {"role_change", role_change, .frequent = true,
	 .help = "The last sample of a node has another role than the one before."},
	[EVENT_PHASE] = {"phase", phase, .help = "A phase of the run begins."},
	[EVENT_NODE] = {"node", node, .help = "The state of a lab node has changed."},
	[EVENT_SERVER_EXIT] = {"server_exit", server_exit,
	 .help = "A command of a lab node, or the main process of an endpoint, exited during the experiment. An exit during the final reads has the time of their end."},
	[EVENT_FAULT] = {"fault", fault, .help = "The state of a fault has changed."},
	[EVENT_LEFT_OUT] = {"left_out", left_out, .help = "A fault does not start, because its step was skipped."},
	[EVENT_ROLE_VACANT] = {"role_vacant", role_vacant, SINCE(2),
	 .help = "An occurrence of a fault on a role did not start on its endpoint, and no other endpoint was known to have the role then."},
	[EVENT_DECISION] = {"decision", decision, SINCE(2),
	 .help = "The host that decides for all has acted on the role of an endpoint. The merge compares this with the samples."},
	[EVENT_ACTION] = {"action", action, SINCE(2),
	 .help = "The result of a `command` fault, an operator's action, in one instance."},
	[EVENT_IMPAIRMENT] = {"impairment", impairment, SINCE(2),
	 .help = "chaos did not do what the experiment says, so the run cannot pass."},
	[EVENT_PROBE_GAP] = {"probe_gap", probe_gap,
	 .help = "A role probe sent nothing for longer than five intervals and 50 ms."},
	[EVENT_PROBE_UNTIL] = {"probe_until", probe_until, .help = "The end of a health probe has become known."},
	[EVENT_LOAD] = {"load", load, .help = "The totals of a workload, when its clients have stopped."},
	[EVENT_COMMAND] = {"command", command, SINCE(2), .help = "The command of a workload has exited."},
	[EVENT_FINAL] = {"final", final,
	 .help = "A read of all values of a workload, after the clients have stopped."},
	[EVENT_SETTLE] = {"settle", settle, SINCE(2),
	 .help = "The final reads of a workload have ended."},
	[EVENT_SETTING] = {"setting", setting, SINCE(2),
	 .help = "A setting of the clients or the server with which a workload runs. The verdict does not depend on it."},
	[EVENT_STALL] = {"stall", stall, SINCE(2),
	 .help = "The clients of a workload at one node could not run for 200 ms or more."},
	[EVENT_REPLICA] = {"replica", replica, SINCE(2), .frequent = true,
	 .help = "A sample of how far a replica lags behind the acknowledged writes to a set."},
	[EVENT_CONSUMER] = {"consumer", consumer, SINCE(2), .frequent = true,
	 .help = "A consumer of a log has received a message, or its state has changed."},
	[EVENT_DROPS] = {"drops", reasons,
	 .help = "Packets that the kernel dropped for its own reasons (enum skb_drop_reason)."},
	[EVENT_RESETS] = {"resets", reasons,
	 .help = "RSTs that the kernel's TCP sent (enum sk_rst_reason), without those of faults."},
	[EVENT_MEMBER] = {"member", member,
	 .help = "What the selectors of an endpoint match has changed; at most 64 changes are recorded at a time."},
	[EVENT_PLACE] = {"place", place,
	 .help = "An instance appeared or disappeared. For one that is not in the run event, this is the first event that names it."},
	[EVENT_VRRP_SENDER] = {"vrrp_sender", vrrp_sender,
	 .help = "A sender of VRRP advertisements appeared or stopped."},
	[EVENT_GARP] = {"garp", garp,
	 .help = "A gratuitous ARP or an unsolicited neighbour advertisement moved an address."},
	[EVENT_LOG] = {"log", log_line, SINCE(2), .frequent = true,
	 .help = "A line of a log, at the time at which it was read. The verdict does not depend on it."},
	[EVENT_NOTE] = {"note", note, .help = "A human-readable message. The verdict does not depend on it."},
	[EVENT_GUARD] = {"guard", guard, .help = "A guard fired, and the run is aborted."},
	[EVENT_END] = {"end", end, .help = "The last event. A record without it is from a run that crashed or is not over."},
};

/* clang-format on */

enum event_type event__find_type(const char *name)
{
	enum event_type type = 0;

	while (type < EVENT_TYPES && strcmp(name, event_specs[type].name) != 0)
		type++;
	return type;
}
