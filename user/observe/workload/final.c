// SPDX-License-Identifier: GPL-2.0-only
/*
 * final.c: reads all values through all instances, before the clients start and after they have
 * stopped. A worker in each instance reads and records them. The controller only learns whether
 * they agree, and how many writes they lack.
 *
 * At the end the system gets time to settle. The reads are repeated
 *   - while the replicas differ, for at most 30 s;
 *   - while all lack a write, until nothing has changed for 3 s, and for at most 30 s. If a server
 *     took longer than 2 s to show its own writes during the run, it gets 1.5 times that instead.
 *     The 3 s do not begin before the connections that are in TCP's backoff have retransmitted;
 *   - while a set has older writes but not the newest, for at most 30 s, unless a sample has found
 *     a write within 2 s;
 *   - while a queue lacks a message that the server may still hold for a connection that a client
 *     has abandoned, or a log lacks a write and may hide its end, for at most 30 s;
 *   - while a server does not respond, for as long as the longest fault, from 10 to 30 s;
 *   - until 3 s after the last heal, since a server may discard writes when it rejoins the others;
 *   - or else for the time that the experiment has as `settle`.
 * If the run then waits for its invariants, what was incomplete is read again in the same way;
 * but if it has had its 30 s, only while it changes.
 * An address may be a load balancer, so a state is confirmed by further reads, for at most a second
 * unless it is known to be one. If reads alternate between states, those count as replicas that differ.
 * A node of a cluster cannot compare its replicas with those of other nodes. It waits 30 s for the
 * writes of its own clients, and otherwise until nothing has changed for 3 s. Machines with a
 * coordinator exchange the results of their reads, and so follow the same rules as a single host.
 *
 * A reader of a queue may hide messages from the others while it holds them, so only one reads at a
 * time. Machines take a lock from their coordinator. The nodes of a cluster use time slots, and
 * record when each read began, so that the judge notices if two have overlapped nevertheless.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "record/events.h"
#include "record/fields.h"
#include "systems/transport/http.h"
#include "observe/workload/state.h"
#include "observe/workload/consumer.h"
#include "observe/workload/final.h"
#include "observe/workload/objects.h"
#include "observe/workload/replica.h"

#include <fcntl.h>
#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>

#define ATTEMPT_EVERY_NS (500 * NS_PER_MS)
#define CONFIRM_NS NS_PER_S
/* The idle timeout of a read. Reading many values may take longer in total. */
#define IDLE_TIMEOUT_NS (5 * NS_PER_S)
#define STOP_POLL_NS (50 * NS_PER_MS)
/* This bounds a response that never ends, and a worker that a malicious server has compromised. */
#define READ_TIMEOUT_NS (600 * NS_PER_S)
/* A client library may ignore its timeout, as librdkafka 2.0 does when a leader has died. */
#define OVERDUE_NS (5 * NS_PER_S)
/* The interval between retries to a server that does not respond yet. */
#define RETRY_INTERVAL_NS (100 * NS_PER_MS)
/* Servers that reject reads, as followers may, are ignored after this time. */
#define REJECTED_NS (1500 * NS_PER_MS)
#define PROGRESS_EVERY_NS (5 * NS_PER_S)
/* The time slot of one reader of a queue in a cluster, and the most that all slots take together. */
#define SLOT_NS (250 * NS_PER_MS)
#define ALL_SLOTS_NS (3 * NS_PER_S)

enum result {
	COMPLETE, /* the server has sent all values */
	REJECTED, /* the server rejects reads */
	NO_RESPONSE,
};

/* This is in memory shared with the worker. */
struct read_report {
	_Atomic int result;
	_Atomic bool misconfigured;   /* the server cannot be prepared as the experiment says */
	_Atomic bool is_absent;	      /* its error may mean that there is no set yet */
	_Atomic bool hidden, may_lag; /* as in struct values */
	_Atomic int64_t deadline_ns;  /* by which a driver must have returned, or INT64_MAX */
	_Atomic int64_t max, missing;
	_Atomic size_t listed;	    /* the values, including those of earlier runs */
	_Atomic size_t most_listed; /* by any read so far */
	_Atomic size_t duplicates;  /* of those, the ones that it has more than once */
	_Atomic size_t invalid;	    /* as in struct values */
	_Atomic uint64_t digest;
	char why[sizeof(((struct response *)0)->error)];
};

struct final_reader {
	const struct load *load;
	const struct load_worker *owner;
	int64_t deadline_ns;
	int attempt;   /* 0: before the start; it is not recorded */
	bool confirms; /* an earlier read is final if this one fails, so a failure is not recorded */
	bool agreed;   /* the replicas did not differ in the previous attempt */
	bool of_replica; /* it reads the server of `read_from` */
	bool unlocked;	 /* it reads a queue that another host may be using at the same time */
	int64_t from_ns; /* run time at which it began, if @unlocked */
	struct worker worker;
	struct read_report *report;
	enum result result; /* set when the worker has exited */
	/*
	 * For a queue that can only be read by popping its values: a file to which the readers on
	 * this host add the popped values. Each reader then uses all values in the file. 0: the
	 * values stay in the queue.
	 */
	int popped_fd;
	struct values values;	/* used only in the worker */
	int64_t negative_total; /* of a bank, or 0; used only in the worker */
	uint32_t checksum;	/* likewise */
	bool indeterminate;	/* its last pop may have removed a value; likewise */
};

/* Each instance has a reader. At the end, one more reads the server of `read_from` through the first. */
static size_t count_readers(const struct load *l)
{
	return l->n_instances + (l->n_instances && l->cfg.w.read_from);
}

/* Clients on the node of `read_from` read the target, and one name must stand for one server. */
static const char *node_of(const struct final_reader *rd)
{
	const struct workload *w = &rd->load->cfg.w;
	const char *own = rd->owner->instance.node;

	if (rd->of_replica)
		return w->read_from;
	return w->target && !strcmp(own, w->read_from ?: "") ? w->target : own;
}

static json_t *sequence_json(const struct values *v)
{
	json_t *list = json_array();

	for (size_t i = 0; i < v->n_sequence; i++)
		json_array_append_new(list, json_integer(v->sequence[i]));
	return list;
}

static void add_ranges(struct text *members, const char *key, const struct values *v)
{
	text__add(members, ",\"%s\":", key);
	values__format(v, members);
}

static void record(const struct final_reader *rd, const char *why, bool no_replica)
{
	const struct load *l = rd->load;
	const bool popped = rd->popped_fd && l->cfg.shared_run_id;
	_cleanup_(cleanup_text) struct text ranges = {0};
	json_t *o;

	if (!l->journal || !rd->attempt || rd->owner->instance.remote || (why && rd->confirms))
		return;
	o = json_object();
	fields__string(o, "workload", l->cfg.w.name);
	fields__string(o, "node", node_of(rd));
	fields__bool(o, "ok", !why);
	/* No other host can find the values that a failed read has popped. */
	if (!why || popped)
		add_ranges(&ranges, "values", &rd->values);
	if (why)
		fields__redacted(o, "error", why);
	if ((!why || popped) && rd->values.duplicates)
		add_ranges(&ranges, "duplicates", rd->values.duplicates);
	if (rd->values.n_sequence && (l->object == OBJECT_QUEUE ? l->cfg.w.ordered : !why))
		json_object_set_new_nocheck(o, "sequence", sequence_json(&rd->values));
	if (!why && l->object == OBJECT_SET && rd->values.invalid > l->old_invalid)
		fields__int(o, "invalid", (int64_t)(rd->values.invalid - l->old_invalid));
	if (!why && rd->values.hidden)
		fields__string(o, "hidden", rd->values.hidden);
	if (!why && rd->values.hidden_after)
		add_ranges(&ranges, "hidden_after", rd->values.hidden_after);
	if (!why && rd->negative_total)
		fields__int(o, "negative_total", rd->negative_total);
	if (!why && rd->checksum)
		fields__int(o, "checksum", rd->checksum);
	if (no_replica)
		fields__bool(o, "no_replica", true);
	if (rd->indeterminate)
		fields__bool(o, "indeterminate", true);
	if (popped)
		fields__bool(o, "popped", true);
	if (rd->unlocked)
		fields__int(o, "from_ns", rd->from_ns);
	fields__int(o, "attempt", rd->attempt);
	journal__append_large(l->journal, EVENT_FINAL, clock__now(), o, &ranges);
}

/* --- in the worker ---------------------------------------------------------------------------- */

/* Many handlers ignore the method, and would execute the first operation twice. */
static bool may_change_state(const struct http_workload *w)
{
	const char *host = strstr(w->url, "://"), *path = host ? strpbrk(host + 3, "/?") : NULL;

	return w->body || (w->method && strcmp(w->method, "GET") != 0) ||
	       (path && strstr(path, "${"));
}

static void remove_path(char *url)
{
	char *host = strstr(url, "://");

	if (host)
		host[3 + strcspn(host + 3, "/?#")] = '\0';
}

/*
 * An HTTP workload has no values to read, so this only checks readiness, with HEAD.
 * Any status below 500 counts as ready, as does 501 (HEAD is not implemented). Other statuses
 * mean that the server or a proxy is not ready yet. A gRPC server may reset the stream instead.
 */
static struct response check_http(const struct final_reader *rd)
{
	const struct http_workload *w = &rd->load->cfg.w.http;
	struct request_variables v = load__variables(rd->load, rd->owner);
	struct error err = {0};
	_cleanup_free_ char *url = request_variables__expand(&v, w->url, &err);
	struct http_request rq = {.url = url, .method = "HEAD", .options = &w->options};
	struct response resp = {0};
	struct http h;
	int r;

	if (url && may_change_state(w))
		remove_path(url);
	http__init(&h, 0);
	r = url ? http__send(&h, &rq, rd->deadline_ns) : -EINVAL;
	if (r && !(w->grpc && h.sent && r != -ETIMEDOUT))
		response__errno(&resp, r, false);
	else if (h.status > 499 && h.status != 501)
		response__error(&resp, OUTCOME_FAIL, "HTTP status %ld", h.status);
	http__reset(&h);
	return resp;
}

/* Add the values that @rd has popped to the file, and replace them by all values in it. */
static int share_popped(struct final_reader *rd)
{
	const int r = values__write(&rd->values, rd->popped_fd);
	struct values own = {.n_sequence = rd->values.n_sequence};

	if (r)
		return r;
	own.sequence = TAKE_PTR(rd->values.sequence);
	values__reset(&rd->values);
	rd->values = own;
	return values__read(&rd->values, rd->popped_fd);
}

static size_t count_duplicates(const struct values *v)
{
	return v->duplicates ? v->duplicates->n : 0;
}

/*
 * The record has no writes of the values from before the run, so damage to them can only void the
 * read. That must not hide the same damage to the values of this run.
 */
static void check_old_values(const struct final_reader *rd, struct response *resp)
{
	const struct load *l = rd->load;

	if (l->base_unknown)
		return response__error(resp, OUTCOME_FAIL, FINAL_OLD_VALUES_UNKNOWN);
	if (!l->old_values || ledger__missing(l->ledger, &rd->values))
		return;
	if (rd->report->listed - rd->values.n < l->old_values)
		response__error(resp, OUTCOME_FAIL, FINAL_OLD_VALUES_GONE);
	else if (!count_duplicates(&rd->values) && rd->report->duplicates > l->old_duplicates)
		response__error(resp, OUTCOME_FAIL, FINAL_OLD_VALUES_DUPLICATED);
}

static bool has_skipped_value(const struct final_reader *rd)
{
	for (int64_t i = 0; i < rd->load->cfg.skipped_values; i++)
		if (values__has(&rd->values, rd->load->base + i))
			return true;
	return false;
}

/* The page size of an API is a power of two, or a round number such as 25, 100 or 1500. */
static bool is_page_size(size_t n)
{
	if (n < 10 || __builtin_popcountl(n) == 1)
		return n >= 10;
	while (n >= 100 && n % 10 == 0)
		n /= 10;
	return n < 100 && n % 5 == 0;
}

/* An empty list may be an error, unless a pattern has matched it. A page is as long as any earlier one. */
static bool may_be_partial(const struct final_reader *rd)
{
	const struct custom_exchange *list = custom__find(rd->load->cfg.custom, "set", "list");

	if (!rd->values.n)
		return !list || !list->patterns[CUSTOM_OK];
	return is_page_size(rd->values.n) && rd->values.n >= rd->report->most_listed;
}

/*
 * The `list` of a custom system may return only the first page of the values, or an error that no pattern
 * matches. A read that finds a missing one shows that, unless it comes from a cache; so the list must fit too.
 * Otherwise the list may be an index that lags, which is a reason to wait. If the read fails too, so has an
 * empty list, and its response @listed becomes that of the read.
 */
static void check_pagination(struct final_reader *rd, struct store *s, struct response *listed)
{
	const struct load *l = rd->load;
	struct request rq = {.action = ACTION_FIND, .object = OBJECT_SET};
	const struct custom_exchange *read;
	int64_t missing;

	/* With read repair, these reads would make replicas converge that otherwise never do. */
	if (!l->cfg.custom || l->object != OBJECT_SET || !(rd->agreed || may_be_partial(rd)))
		return;
	read = custom__find(l->cfg.custom, "set", "read");
	missing = ledger__missing(l->ledger, &rd->values);
	/* Some may really be lost, so this tries the first, the middle and the last. */
	for (int64_t k = 0; k < 3 && k < missing && !rd->values.hidden && !rd->values.may_lag;
	     k++) {
		struct response resp;

		rq.value = ledger__nth_missing(l->ledger, &rd->values, k * missing / 2 - k / 2);
		if (rq.value == NO_VALUE)
			return;
		resp = store__execute(s, &rq, clock__now() + IDLE_TIMEOUT_NS);
		/* Without `none`, a read also fails if the value is missing. */
		if (resp.outcome != OUTCOME_OK && !rd->values.n && may_be_partial(rd) && read &&
		    read->patterns[CUSTOM_NONE])
			*listed = resp;
		if (resp.outcome != OUTCOME_OK)
			return;
		if (resp.found && !may_be_partial(rd))
			rd->values.may_lag = true;
		else if (resp.found)
			rd->values.hidden =
				!rd->values.n
					? "`read` finds a value, but `list` has none, so that may have returned an error; give it an `ok` pattern"
					: "`read` finds a value that `list` lacks, so that may return only one page; raise its limit";
	}
}

static struct response read_store(struct final_reader *rd)
{
	const struct load *l = rd->load;
	struct store_spec spec = (rd->of_replica ? load__aux_spec : load__spec)(l, rd->owner, -1);
	struct store *s = store__open(l->ops, &spec);
	const bool is_empty = !rd->attempt && l->ops->marks && l->object == OBJECT_SET;
	struct response resp = {0};

	s->deadline_ns = rd->deadline_ns;
	s->draining = rd->attempt;
	if (!rd->attempt && l->ops->prepare)
		l->ops->prepare(s, &resp);
	rd->report->misconfigured = resp.non_retryable;
	if (resp.outcome == OUTCOME_OK && l->ops->subscribe)
		resp = consumers__subscribe(rd->owner, rd->deadline_ns);
	if (resp.outcome == OUTCOME_OK && !l->cfg.log && !is_empty)
		resp = object__list(l, s, rd->deadline_ns, &rd->values);
	if (resp.outcome == OUTCOME_OK && rd->attempt)
		check_pagination(rd, s, &resp);
	if (l->object == OBJECT_BANK && resp.found && resp.value < 0)
		rd->negative_total = resp.value;
	rd->checksum = resp.checksum;
	rd->indeterminate = rd->popped_fd && resp.outcome == OUTCOME_UNKNOWN;
	store__close(s);
	rd->report->deadline_ns = INT64_MAX;
	if (rd->popped_fd && share_popped(rd))
		response__error(&resp, OUTCOME_FAIL, "cannot store the popped values");
	rd->report->listed = rd->values.n;
	rd->report->most_listed = MAX(rd->report->most_listed, rd->values.n);
	rd->report->duplicates = count_duplicates(&rd->values);
	rd->report->invalid = rd->values.invalid;
	values__drop_below(&rd->values, l->base);
	if (rd->attempt && resp.outcome == OUTCOME_OK)
		check_old_values(rd, &resp);
	if (rd->attempt && resp.outcome == OUTCOME_OK && has_skipped_value(rd))
		response__error(
			&resp, OUTCOME_FAIL,
			"it has the values of another workload; give each its own set, with ${workload}");
	return resp;
}

static int open_reader(void *arg, struct error *err)
{
	const struct final_reader *rd = arg;

	return load__open_tls(rd->owner, err);
}

/* The `list` of a custom queue may lag behind its pops, just as behind its pushes. */
static int64_t count_missing(const struct final_reader *rd)
{
	const struct load *l = rd->load;
	const bool lists_queue =
		l->object == OBJECT_QUEUE && l->cfg.custom && !custom__drains(l->cfg.custom);

	return ledger__missing(l->ledger, &rd->values) +
	       (lists_queue ? ledger__removed(l->ledger, &rd->values) : 0);
}

/* Returns whether a set has older writes but not the newest, and nothing has shown how soon they appear. */
static bool may_appear_late(const struct final_reader *rd)
{
	const struct load *l = rd->load;
	struct write_batch newest = {.value = NO_VALUE};

	if (l->object != OBJECT_SET || !rd->values.n || l->common->shows_promptly ||
	    !(replica__can_sample(l) || l->cfg.w.no_sampling))
		return false;
	for (size_t i = 0; i < l->n_instances; i++) {
		const struct write_batch b = ledger__last(l->ledger, i);

		if (b.value != NO_VALUE && b.last_ns > newest.last_ns)
			newest = b;
	}
	return newest.value != NO_VALUE && !values__has(&rd->values, newest.value);
}

static void read_instance(void *arg)
{
	struct final_reader *rd = arg;
	struct read_report *report = rd->report;
	struct response resp = rd->load->ops ? read_store(rd) : check_http(rd);
	bool ok = resp.outcome == OUTCOME_OK;

	record(rd, ok ? NULL : resp.error, !ok && resp.retry_elsewhere);
	memcpy(report->why, resp.error, sizeof(resp.error));
	/* A reader that failed may still have received some values. */
	report->max = values__max(&rd->values);
	report->digest = values__digest(&rd->values) ^ (uint64_t)rd->negative_total ^ rd->checksum;
	report->missing = ok && rd->attempt ? count_missing(rd) : 0;
	report->is_absent = !ok && rd->load->cfg.custom && resp.cause == CAUSE_ERROR_RESPONSE &&
			    (!resp.status || resp.status == 404);
	report->hidden = rd->values.hidden;
	report->may_lag = rd->values.may_lag || (report->missing && may_appear_late(rd));
	report->result = ok ? COMPLETE : resp.retry_elsewhere ? REJECTED : NO_RESPONSE;
}

/* --- in the controller ------------------------------------------------------------------------ */

/* Record a failed read with the reason @why. */
static void fail(struct final_reader *rd, const char *why)
{
	rd->result = NO_RESPONSE;
	snprintf(rd->report->why, sizeof(rd->report->why), "%s", why);
	record(rd, why, rd->owner->instance.netns_fd < 0);
}

static void start_reader(struct final_reader *rd)
{
	const struct load *l = rd->load;
	const struct worker_job job = {
		.netns_fd = rd->owner->instance.netns_fd,
		.keep_fds = {journal__fd(l->journal), rd->popped_fd},
		.runs_commands = l->cfg.custom && custom__runs_commands(l->cfg.custom),
		.memory_max = l->cfg.memory_max,
		.open = open_reader,
		.run = read_instance,
		.arg = rd,
	};
	struct error err = {0};

	rd->report->result = NO_RESPONSE;
	rd->report->is_absent = false;
	rd->report->max = -1;
	/*
	 * The setup of a described system has its own timeout, and popped values must not get lost.
	 */
	rd->report->deadline_ns = INT64_MAX;
	if (l->ops && !l->cfg.custom && !rd->popped_fd) {
		rd->report->deadline_ns = rd->deadline_ns;
		rd->values.deadline_ns = &rd->report->deadline_ns;
	}
	if (job.netns_fd < 0)
		fail(rd, "its pod or container is gone");
	else if (worker__start(&rd->worker, &job, &err))
		fail(rd, err.msg);
}

static void end_reader(struct final_reader *rd, const _Atomic int *stop)
{
	const struct halt ended = {rd->worker.pidfd};
	int64_t last = clock__now() + READ_TIMEOUT_NS;
	bool overdue = false;

	if (!rd->worker.pid)
		return;
	while (!halt__wait_until(&ended, clock__now() + STOP_POLL_NS) && !(stop && *stop) &&
	       !overdue)
		overdue = clock__now() >= last ||
			  clock__now() - OVERDUE_NS >= rd->report->deadline_ns;
	rd->result = (enum result)rd->report->result;
	if (!worker__join(&rd->worker, 0) && !(stop && *stop))
		fail(rd, overdue ? "no response within the timeout"
				 : "the process that read them has died");
}

/* Sleep until @ns. Returns true if *@stop was set. */
static bool pause_until(int64_t ns, const _Atomic int *stop)
{
	while (!(stop && *stop)) {
		int64_t now = clock__now();

		if (now >= ns)
			return false;
		clock__sleep_until(now + STOP_POLL_NS < ns ? now + STOP_POLL_NS : ns);
	}
	return true;
}

/* All nodes count run time from the same start, and have the same instances in the same order. */
static void await_slot(const struct load *l, size_t instance, const _Atomic int *stop)
{
	const int64_t n = (int64_t)l->n_instances, slot_ns = CLAMP(ALL_SLOTS_NS / n, 1, SLOT_NS);
	const int64_t period_ns = n * slot_ns, phase_ns = journal__now(l->journal) % period_ns;

	pause_until(clock__now() + ((int64_t)instance * slot_ns - phase_ns + period_ns) % period_ns,
		    stop);
}

static bool has_remote_instance(const struct load *l)
{
	for (size_t i = 0; i < l->n_instances; i++)
		if (l->instances[i].instance.remote)
			return true;
	return false;
}

/* Read a queue through @instance, while no other reader does. */
static void read_queue(struct final_reader *rd, size_t instance, int64_t timeout_ns,
		       const _Atomic int *stop)
{
	const struct load *l = rd->load;
	const struct load_peers *peers = &l->cfg.peers;
	const bool shared =
		l->journal && rd->owner->instance.netns_fd >= 0 && has_remote_instance(l);

	rd->unlocked = shared && !(peers->lock && peers->lock(peers->arg, stop));
	if (rd->unlocked) {
		await_slot(l, instance, stop);
		rd->from_ns = journal__now(l->journal);
	}
	rd->deadline_ns = clock__now() + timeout_ns;
	start_reader(rd);
	end_reader(rd, stop);
	if (shared && peers->unlock)
		peers->unlock(peers->arg);
}

/* Start a read through every instance. @timeout_ns applies to the first page of values. */
static void start_all(const struct load *l, struct final_reader *readers, int attempt,
		      int popped_fd, int64_t timeout_ns, const _Atomic int *stop)
{
	for (size_t i = 0; i < (attempt ? count_readers(l) : l->n_instances); i++) {
		readers[i] = (struct final_reader){
			.load = l,
			.owner = &l->instances[i < l->n_instances ? i : 0],
			.of_replica = i == l->n_instances,
			.attempt = attempt,
			.popped_fd = popped_fd,
			.deadline_ns = clock__now() + timeout_ns,
			.confirms = readers[i].confirms,
			.agreed = readers[i].agreed,
			.report = readers[i].report,
			.values = {.idle_timeout_ns = IDLE_TIMEOUT_NS},
		};
		if (attempt && l->object == OBJECT_QUEUE)
			read_queue(&readers[i], i, timeout_ns, stop);
		else
			start_reader(&readers[i]);
	}
}

static void end_all(const struct load *l, struct final_reader *readers, const _Atomic int *stop)
{
	for (size_t i = 0; i < count_readers(l); i++)
		end_reader(&readers[i], stop);
}

/*
 * Return the first reader without a response. Servers that reject reads count only if none
 * responds.
 */
static const struct final_reader *first_unresponsive(const struct final_reader *readers, size_t n)
{
	const struct final_reader *unresponsive = NULL, *rejecting = NULL;
	bool responded = false;

	for (size_t i = n; i-- > 0;) {
		if (readers[i].result == COMPLETE)
			responded = true;
		else if (readers[i].owner->instance.netns_fd >= 0 && readers[i].result == REJECTED)
			rejecting = &readers[i];
		else if (readers[i].owner->instance.netns_fd >= 0)
			unresponsive = &readers[i];
	}
	return unresponsive || responded ? unresponsive : rejecting;
}

static void free_readers(struct final_reader *readers, size_t n)
{
	shared__free(readers->report, n * sizeof(*readers->report));
	free(readers);
}

static struct final_reader *alloc_readers(size_t n)
{
	struct final_reader *readers = xcalloc(n, sizeof(*readers));
	struct read_report *report = shared__new(n * sizeof(*report));

	for (size_t i = 0; i < n; i++)
		readers[i].report = &report[i];
	return readers;
}

bool load__has_state(const struct load *l)
{
	return l->ops && !l->cfg.log && !l->unchecked && !l->sessions && l->object != OBJECT_LOCK;
}

/* --- settling --------------------------------------------------------------------------------- */

/* The result of one attempt, over the instances of this node. */
struct final_state {
	size_t responded, rejecting, unresponsive, remote;
	bool differ, changed;
	bool delivered; /* a replica has changed, and not by dropping values */
	bool held_back; /* missing values may yet appear; see store_ops.requeues and values.hidden */
	uint64_t digest; /* of the first replica that has responded */
	/* Whether the reads of the remote instances are included above. */
	enum { REMOTE_UNKNOWN, REMOTE_AWAITED, REMOTE_INCLUDED } peers;
	int64_t missing; /* the most writes that a replica lacks */
};

/* The complete reads through one instance. */
struct read_history {
	uint64_t digests[SETTLE_EQUAL_READS]; /* a ring of the last ones */
	size_t n, equal;		      /* in all, and at the end */
	size_t listed;			      /* by the last one */
	bool alternates;
};

struct settling {
	struct load *load;
	struct final_reader *readers; /* NULL: it has ended */
	struct read_history *reads;   /* by reader */
	size_t confirmations;	      /* the reads of needs_confirmation() */
	int64_t confirming_ns;	      /* when the first of them began */
	int64_t first_ns;	      /* when the first attempt ended; the limits count from then */
	int64_t changed_ns;	  /* when the last attempt ended that saw a change; 0: none did */
	int64_t longest_pause_ns; /* before a change that delivered values */
	int64_t backoff_end_ns;	  /* see load__settle() */
	int64_t shown_ns;	  /* when the progress was shown last */
	struct final_state state;
};

/* Return whether the read with @digest shows a change. With @may_alternate, an earlier state is none. */
static bool read_history__add(struct read_history *r, uint64_t digest, bool may_alternate)
{
	const bool equal = !r->n || r->digests[(r->n - 1) % SETTLE_EQUAL_READS] == digest;
	bool recurs = false;

	for (size_t i = 0; may_alternate && !equal && i < r->n && i < SETTLE_EQUAL_READS; i++)
		recurs |= r->digests[i] == digest;
	r->digests[r->n++ % SETTLE_EQUAL_READS] = digest;
	r->equal = equal ? r->equal + 1 : 1;
	r->alternates = (r->alternates || recurs) && r->equal < SETTLE_EQUAL_READS;
	return !equal && !recurs;
}

static struct final_state compare_reads(struct settling *s)
{
	struct final_state x = {.held_back = s->load->ops->requeues &&
					     ledger__has_indeterminate_pop(s->load->ledger)};

	for (size_t i = 0; i < count_readers(s->load); i++) {
		const struct final_reader *rd = &s->readers[i];
		const int64_t missing = rd->report->missing;
		const uint64_t digest = rd->report->digest;
		struct read_history *reads = &s->reads[i];

		x.remote += rd->owner->instance.remote;
		if (rd->owner->instance.netns_fd < 0)
			continue;
		x.rejecting += rd->result == REJECTED;
		x.unresponsive += rd->result == NO_RESPONSE;
		if (rd->result != COMPLETE)
			continue;
		if (!x.responded++)
			x.digest = digest;
		x.held_back |= rd->report->hidden || rd->report->may_lag;
		if (read_history__add(reads, digest,
				      s->load->object != OBJECT_QUEUE && !rd->report->hidden)) {
			x.changed = true;
			x.delivered |= rd->report->listed >= reads->listed;
		}
		reads->listed = rd->report->listed;
		x.differ |= digest != x.digest || reads->alternates;
		x.missing = missing > x.missing ? missing : x.missing;
	}
	return x;
}

/* Adds the latest reads of the other machines to @x. Each has other values if they are @popped. */
static void add_peers(const struct load *l, bool popped, struct final_state *x)
{
	const struct load_peers *peers = &l->cfg.peers;
	size_t known = 0;
	const json_t *all;
	const char *name;
	json_t *o;

	if (!peers->exchange || !x->remote || x->remote == count_readers(l))
		return;
	all = peers->exchange(peers->arg, l->cfg.w.name,
			      json_pack("{s:I,s:b,s:b,s:b,s:b,s:b,s:I,s:I}", "instances",
					(json_int_t)(count_readers(l) - x->remote), "responded",
					x->responded > 0, "declined", x->rejecting > 0,
					"unresponsive", x->unresponsive > 0, "differ", x->differ,
					"held_back", x->held_back, "digest", (json_int_t)x->digest,
					"missing", (json_int_t)x->missing));
	json_object_foreach((json_t *)all, name, o) {
		const uint64_t digest = (uint64_t)json__integer(o, "digest", 0);
		const int64_t missing = json__integer(o, "missing", 0);

		known += (size_t)json__integer(o, "instances", 0);
		x->rejecting += json_is_true(json_object_get(o, "declined"));
		x->unresponsive += json_is_true(json_object_get(o, "unresponsive"));
		x->held_back |= json_is_true(json_object_get(o, "held_back"));
		if (!json_is_true(json_object_get(o, "responded")))
			continue;
		if (!x->responded++)
			x->digest = digest;
		x->differ |= (!popped && digest != x->digest) ||
			     json_is_true(json_object_get(o, "differ"));
		x->missing = missing > x->missing ? missing : x->missing;
	}
	if (all)
		x->peers = known >= x->remote ? REMOTE_INCLUDED : REMOTE_AWAITED;
}

/* True if some replicas are on other nodes, and their reads are not available here. */
static bool lacks_remote_reads(const struct final_state *x)
{
	return x->remote && x->peers != REMOTE_INCLUDED;
}

static int64_t last_change(const struct settling *s)
{
	return s->changed_ns ?: s->first_ns;
}

/* A system may make writes visible in batches, so wait longer than the gap between two. */
static int64_t quiet_time(const struct settling *s)
{
	/* Workers write this value, and a malicious server may have compromised one. */
	return CLAMP(s->load->common->visibility_ns, SETTLE_PROMPT_NS, SETTLE_MAX_NS) * 3 / 2;
}

/* A queue also lacks the messages that other nodes have popped, which is not known here. */
static bool is_missing_certain(const struct settling *s)
{
	return s->load->object != OBJECT_QUEUE || !s->state.remote;
}

static bool has_just_healed(const struct journal *j, int64_t ns)
{
	return j && journal__heal(j) >= 0 &&
	       ns - journal__t0(j) - journal__heal(j) < SETTLE_QUIET_NS;
}

/* Return what the run still waits for after the attempt that began at @ns, or NULL. */
static const char *waits_for(const struct settling *s, int64_t ns, int64_t settle_ns)
{
	const struct final_state *x = &s->state;
	const int64_t waited = ns > s->first_ns ? ns - s->first_ns : 0;
	const bool quiet = ns - last_change(s) >= quiet_time(s);

	if (!x->responded && !x->rejecting && !x->unresponsive)
		return NULL;
	if (waited >= (settle_ns >= 0 ? settle_ns : SETTLE_MAX_NS))
		return NULL;
	if (x->differ && !(s->load->settle_timed_out && quiet))
		return "the replicas differ";
	if (x->peers == REMOTE_AWAITED)
		return "another machine has not been read yet";
	if (x->missing && (!quiet || lacks_remote_reads(x)))
		return is_missing_certain(s) ? "acknowledged writes are missing"
					     : "writes from other nodes may still arrive";
	if (x->missing && ns < s->backoff_end_ns + SETTLE_QUIET_NS)
		return "a connection is waiting to retransmit";
	if (x->missing && x->held_back && !s->load->settle_timed_out)
		return "the missing writes may still appear";
	if ((x->unresponsive || !x->responded) && waited < s->load->cfg.unresponsive_ns)
		return "a server does not respond";
	/* A custom system does not say why it rejects them. The server may be loading the missing writes. */
	if (x->rejecting &&
	    waited < (x->missing && s->load->cfg.custom ? SETTLE_UNRESPONSIVE_NS : REJECTED_NS))
		return "a server rejects reads";
	if (x->remote && !quiet)
		return "writes from other nodes may still arrive";
	if (settle_ns >= 0)
		return "as long as `settle` says";
	return has_just_healed(s->load->journal, ns) ? "a fault has just ended" : NULL;
}

static void show_progress(struct settling *s, const char *why, int64_t limit_ns)
{
	struct journal *j = s->load->journal;
	const int64_t now = clock__now();
	char missing[64] = "";

	if (!j || now - s->shown_ns < PROGRESS_EVERY_NS)
		return;
	s->shown_ns = now;
	if (s->state.missing && is_missing_certain(s))
		snprintf(missing, sizeof(missing), " (writes missing on a replica: %" PRId64 ")",
			 s->state.missing);
	journal__log(j, journal__now(j), "workload %s: settling for at most %.0f s more: %s%s",
		     s->load->cfg.w.name,
		     fmax(0, (double)(s->first_ns + limit_ns - now) / NS_PER_S), why, missing);
}

/* Record why the reads have ended with the attempt that began at @ns. */
static void record_settled(const struct settling *s, int64_t ns, int64_t settle_ns)
{
	const struct final_state *x = &s->state;
	const bool at_limit = settle_ns >= 0 || ns - s->first_ns >= SETTLE_MAX_NS;
	/* A system that delivers in batches is still changing during the gap between two. */
	const int64_t pause = at_limit ? s->longest_pause_ns * 3 / 2 : 0;
	const bool changing =
		s->changed_ns &&
		ns - s->changed_ns < (pause > SETTLE_QUIET_NS ? pause : SETTLE_QUIET_NS);
	json_t *o;

	if (!s->load->journal)
		return;
	o = json_object();
	fields__string(o, "workload", s->load->cfg.w.name);
	fields__bool(o, "changing", changing && (x->differ || x->missing || lacks_remote_reads(x)));
	fields__bool(o, "partial", lacks_remote_reads(x) && x->responded && !at_limit);
	journal__append(s->load->journal, EVENT_SETTLE, clock__now(), o);
}

static void settling__end(struct settling *s)
{
	if (!s->readers)
		return;
	/* Other machines do not read again, so they would be awaited in vain. */
	s->load->incomplete = (s->state.missing || s->state.differ) && !s->state.remote;
	s->load->settle_timed_out = clock__now() - s->first_ns >= SETTLE_MAX_NS;
	free_readers(s->readers, count_readers(s->load));
	free(s->reads);
	s->readers = NULL;
}

static int settling__init(struct settling *s, struct load *l, int64_t backoff_end_ns)
{
	struct store_spec spec;

	if (!load__has_state(l) || (l->final_attempts && !l->incomplete))
		return 0;
	s->load = l;
	s->backoff_end_ns = backoff_end_ns;
	s->readers = alloc_readers(count_readers(l));
	s->reads = xcalloc(count_readers(l), sizeof(*s->reads));
	if (l->object != OBJECT_QUEUE || !l->ops->drains || !l->n_instances || l->popped_fd)
		return 0;
	spec = load__spec(l, l->instances, -1);
	if (!l->ops->drains(&spec))
		return 0;
	l->popped_fd = memfd_create("popped", MFD_CLOEXEC);
	return l->popped_fd < 0 || fcntl(l->popped_fd, F_SETFL, O_APPEND) < 0 ? -errno : 0;
}

/* Return whether the state that the attempt at @ns has shown may be that of only some servers. */
static bool needs_confirmation(struct settling *s, int64_t ns)
{
	const struct final_state *x = &s->state;

	if (s->load->object == OBJECT_QUEUE || x->differ || !x->responded || x->remote ||
	    x->unresponsive || ns - s->first_ns >= SETTLE_MAX_NS)
		return false;
	s->confirming_ns = s->confirming_ns ?: ns;
	s->confirmations += s->load->common->balanced ? 1 : x->responded;
	return s->confirmations < SETTLE_EQUAL_READS &&
	       (s->load->common->balanced || clock__now() - s->confirming_ns < CONFIRM_NS);
}

enum next_read { READ_NEVER, READ_LATER, READ_NOW };

/* Evaluate the attempt that began at @ns. */
static enum next_read settling__update(struct settling *s, int64_t ns, int64_t settle_ns)
{
	const int64_t now = clock__now();
	struct final_state state;
	const char *why;
	bool confirms;

	state = compare_reads(s);
	/* The extra reads may meet a rate limit, or a server that is down. */
	if (!s->readers->confirms || state.responded >= s->state.responded || state.changed ||
	    state.differ)
		s->state = state;
	add_peers(s->load, s->load->popped_fd > 0, &s->state);
	s->first_ns = s->first_ns ?: now;
	if (s->state.changed) {
		if (s->state.delivered && now - last_change(s) > s->longest_pause_ns)
			s->longest_pause_ns = now - last_change(s);
		s->changed_ns = now;
	}
	why = waits_for(s, ns, settle_ns);
	confirms = !why && needs_confirmation(s, ns);
	for (size_t i = 0; i < count_readers(s->load); i++) {
		s->readers[i].confirms = confirms;
		s->readers[i].agreed = !s->state.differ;
	}
	if (why) {
		show_progress(s, why, settle_ns >= 0 ? settle_ns : SETTLE_MAX_NS);
		return READ_LATER;
	}
	if (confirms)
		return READ_NOW;
	record_settled(s, ns, settle_ns);
	settling__end(s);
	return READ_NEVER;
}

/* Read all workloads that have not settled. Returns when one of them must be read again. */
static enum next_read read_unsettled(struct settling *v, size_t n, int attempt, int64_t settle_ns,
				     const _Atomic int *stop)
{
	/* A client program may take long to start. */
	const int64_t timeout = (attempt > 1 ? 2 : 1) * IDLE_TIMEOUT_NS, start = clock__now();
	enum next_read again = READ_NEVER;

	/* In a fixed order, round robin could send each workload to the same server every time. */
	for (size_t i = 0; i < n; i++) {
		const struct settling *s = &v[(i + (size_t)attempt - 1) % n];

		if (s->readers)
			start_all(s->load, s->readers, ++s->load->final_attempts,
				  s->load->popped_fd, timeout, stop);
	}
	for (struct settling *s = v; s < v + n; s++)
		if (s->readers)
			end_all(s->load, s->readers, stop);
	for (struct settling *s = v; s < v + n && !(stop && *stop); s++) {
		const enum next_read own =
			s->readers ? settling__update(s, start, settle_ns) : READ_NEVER;

		again = own > again ? own : again;
	}
	return again;
}

int load__settle(struct load *const *loads, size_t n, int64_t settle_ns, int64_t backoff_end_ns,
		 const _Atomic int *stop)
{
	_cleanup_free_ struct settling *v = xcalloc(n + 1, sizeof(*v));
	int64_t due = clock__now();
	int r = 0;

	for (size_t i = 0; i < n && !r; i++)
		r = settling__init(&v[i], loads[i], backoff_end_ns);
	for (int attempt = 1; !r; attempt++) {
		const enum next_read next = read_unsettled(v, n, attempt, settle_ns, stop);

		if (next == READ_LATER)
			due = cadence__next(due, ATTEMPT_EVERY_NS, clock__now());
		if (next == READ_NEVER || pause_until(due, stop))
			break;
	}
	for (size_t i = 0; i < n; i++) {
		const struct final_state *x = &v[i].state;

		if (!r && (x->differ || x->unresponsive || (x->rejecting && !x->responded)))
			r = -ETIMEDOUT;
		settling__end(&v[i]);
	}
	return stop && *stop ? -EINTR : r;
}

/* A register or counter that starts with a value, at most @max, would seem to have invented it. */
static bool has_old_values(const struct load *l, int64_t max)
{
	if (!l->cfg.custom)
		return false;
	return l->object == OBJECT_COUNTER
		       ? max > 0
		       : max >= 0 && (l->object == OBJECT_REGISTER || l->object == OBJECT_CAS);
}

/* Return -EINVAL if one of the @n servers cannot be prepared. */
static int check_prepared(const struct final_reader *readers, size_t n, struct error *err)
{
	for (size_t i = 0; i < n; i++) {
		const struct read_report *report = readers[i].report;

		if (report->misconfigured)
			return err__set(err, -EINVAL, "%.*s", (int)sizeof(report->why),
					report->why);
		if (has_old_values(readers[i].load, report->max))
			return err__set(
				err, -EINVAL,
				"its keys already have values, as from an earlier run; put ${workload} into the keys, which differs in each run, or remove them with `setup`");
	}
	return 0;
}

/* Return the number of values that each of the @n servers that sent any had at least. */
static size_t fewest_listed(const struct final_reader *readers, size_t n)
{
	size_t fewest = 0;

	for (size_t i = 0; i < n; i++) {
		const size_t listed = readers[i].report->listed;

		if (listed && (!fewest || listed < fewest))
			fewest = listed;
	}
	return fewest;
}

/* A set starts at least this far above the values that it has, since more may be on their way from an earlier run. */
#define RUN_VALUES 100000

/* Reads through every instance, and returns whether one has responded. */
static bool find_base(struct load *l, struct final_reader *readers, int64_t timeout_ns,
		      const _Atomic int *stop)
{
	bool responded = false;

	start_all(l, readers, 0, 0, timeout_ns, stop);
	end_all(l, readers, stop);
	for (size_t i = 0; i < l->n_instances; i++) {
		const int64_t max = readers[i].report->max;

		if (l->object == OBJECT_SET && max >= 0 && max < VALUE_MAX / 2)
			l->base = MAX(l->base, (max / RUN_VALUES + 2) * RUN_VALUES);
		responded |= readers[i].result == COMPLETE || readers[i].report->is_absent;
	}
	return responded;
}

/* Returns whether values of an earlier run could be taken for those of this one. */
static bool may_have_old_values(const struct load *l)
{
	return load__has_state(l) && l->object == OBJECT_SET && !l->ops->marks && !l->cfg.in_lab &&
	       (l->cfg.custom || !l->cfg.shared_run_id);
}

int load__initial_read(struct load *l, int64_t until_ns, const _Atomic int *stop, struct error *err)
{
	struct final_reader *readers;
	const struct final_reader *unresponsive;
	int64_t limit = l->cfg.w.timeout_ns < NS_PER_S ? l->cfg.w.timeout_ns : NS_PER_S;
	bool awaits_setup = false, responded;
	int r;

	if (l->ops && !load__has_state(l) && !l->sessions && !l->cfg.log)
		return 0; /* There is nothing to read. */
	/* Each attempt would start the program again. */
	if (until_ns && l->cfg.custom && l->cfg.custom->session && l->cfg.custom->ready)
		limit = SESSION_START_NS;
	readers = alloc_readers(count_readers(l));
	do {
		l->base = awaits_setup ? 0 : l->base;
		responded = find_base(l, readers, limit, stop);
		unresponsive = first_unresponsive(readers, l->n_instances);
		/* A client program may take long to start. */
		if (limit < until_ns - clock__now())
			limit *= 2;
		r = check_prepared(readers, l->n_instances, err);
		/* The setup, which removes old values, may still be running on another machine. */
		awaits_setup = l->cfg.shared_run_id && l->cfg.custom && l->cfg.custom->setup &&
			       (r || l->base);
	} while ((awaits_setup || (!r && unresponsive)) && clock__now() < until_ns &&
		 !pause_until(clock__now() + RETRY_INTERVAL_NS, stop));
	/* A slow list gets as much time as in the final reads. */
	if (!r && !responded && unresponsive && may_have_old_values(l) && !(stop && *stop)) {
		l->base_unknown = !l->cfg.custom || l->cfg.shared_run_id ||
				  !find_base(l, readers, 2 * IDLE_TIMEOUT_NS, stop);
		unresponsive = first_unresponsive(readers, l->n_instances);
	}
	l->common->next_value = l->base;
	if (l->cfg.in_lab && l->base)
		l->old_values = fewest_listed(readers, l->n_instances);
	for (size_t i = 0; i < l->n_instances; i++) {
		l->old_duplicates = MAX(l->old_duplicates, readers[i].report->duplicates);
		l->old_invalid = MAX(l->old_invalid, readers[i].report->invalid);
	}
	l->prepared = !r && !unresponsive;
	/* Several machines could not agree on where the values of this run begin. */
	if (!r && l->base && l->cfg.shared_run_id)
		r = err__set(
			err, -EINVAL,
			"its server already has values, as from an earlier run; on several machines, a workload needs an empty set or topic");
	if (unresponsive) {
		l->unresponsive = unresponsive->owner;
		memcpy(l->unresponsive_why, unresponsive->report->why,
		       sizeof(l->unresponsive_why) - 1);
	}
	free_readers(readers, count_readers(l));
	return r;
}
