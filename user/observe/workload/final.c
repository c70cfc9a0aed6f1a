// SPDX-License-Identifier: GPL-2.0-only
/*
 * final.c: reads all values through all instances concurrently, before the clients start and after
 * the last fault. A worker in each instance reads and records them; the controller only learns
 * whether they agree.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "record/fields.h"
#include "systems/transport/http.h"
#include "observe/workload/state.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>

#define ATTEMPT_EVERY_NS (500 * NS_PER_MS)
/* The idle timeout of a read. Reading many values may take longer in total. */
#define IDLE_TIMEOUT_NS (5 * NS_PER_S)
#define STOP_POLL_NS (50 * NS_PER_MS)
/* This bounds a response that never ends, and a worker that a malicious server has compromised. */
#define READ_TIMEOUT_NS (600 * NS_PER_S)
/* The interval between retries to a server that does not respond yet. */
#define RETRY_INTERVAL_NS (100 * NS_PER_MS)
/*
 * Servers that reject reads, as followers may, are ignored once the others have agreed this many
 * times.
 */
#define DECLINED_TIMES 4

enum result {
	COMPLETE, /* the server has sent all values */
	DECLINED, /* the server rejects reads */
	NO_RESPONSE,
};

/* This is in memory shared with the worker. */
struct read_report {
	_Atomic int result;
	_Atomic int64_t max;
	_Atomic uint64_t digest;
	char why[sizeof(((struct response *)0)->error)];
};

struct final_reader {
	const struct load *load;
	const struct load_worker *owner;
	int64_t deadline_ns;
	int attempt; /* 0: before the start; it is not recorded */
	struct worker worker;
	struct read_report *found;
	enum result result; /* set when the worker has exited */
	/*
	 * For a queue that can only be read by popping its values: a file to which the readers at
	 * all instances add the popped values. Each reader then uses all values in the file. 0: the
	 * values stay in the queue.
	 */
	int popped_fd;
	struct values values; /* used only in the worker */
};

static void record(const struct final_reader *rd, const char *why)
{
	const struct load *l = rd->load;
	json_t *o;

	if (!l->journal || !rd->attempt || rd->owner->instance.remote)
		return;
	o = json_object();
	fields__string(o, "workload", l->cfg.w.name);
	fields__string(o, "node", rd->owner->instance.node);
	fields__bool(o, "ok", !why);
	if (!why)
		json_object_set_new_nocheck(o, "values", values__ranges(&rd->values));
	else
		fields__redacted(o, "error", why);
	fields__int(o, "attempt", rd->attempt);
	journal__append(l->journal, EVENT_FINAL, clock__now(), o);
}

/* --- in the worker ---------------------------------------------------------------------------- */

/*
 * An HTTP workload has no values to read, so this only checks readiness. HEAD has no side effects,
 * and any status below 500 counts as ready, as does 501 (HEAD is not implemented). Other statuses
 * mean that the server or a proxy is not ready yet.
 */
static struct response check_http(const struct final_reader *rd)
{
	_cleanup_free_ char *url = load__with_key(rd->owner->instance.url, 0);
	struct http_request rq = {.url = url, .method = "HEAD"};
	struct response a = {0};
	struct http h;
	int r;

	http__init(&h, 0);
	r = http__send(&h, &rq, rd->deadline_ns);
	if (r)
		response__errno(&a, r, false);
	else if (h.status > 499 && h.status != 501)
		response__error(&a, OUTCOME_FAIL, "HTTP status %ld", h.status);
	http__reset(&h);
	return a;
}

static struct response read_store(struct final_reader *rd)
{
	const struct load *l = rd->load;
	struct store_spec spec = load__spec(l, rd->owner, -1);
	struct store *s = store__open(l->ops, &spec);
	struct response a = object__list(l, s, rd->deadline_ns, &rd->values);

	store__close(s);
	if (rd->popped_fd &&
	    (values__write(&rd->values, rd->popped_fd) ||
	     (a.outcome == OUTCOME_OK && values__read(&rd->values, rd->popped_fd))))
		response__error(&a, OUTCOME_FAIL, "cannot store the popped values");
	values__drop_below(&rd->values, l->base);
	return a;
}

static void read_instance(void *arg)
{
	struct final_reader *rd = arg;
	struct read_report *found = rd->found;
	struct response a = rd->load->ops ? read_store(rd) : check_http(rd);
	bool ok = a.outcome == OUTCOME_OK;

	record(rd, ok ? NULL : a.error);
	memcpy(found->why, a.error, sizeof(a.error));
	/* A reader that failed may still have received some values. */
	found->max = values__max(&rd->values);
	found->digest = values__digest(&rd->values);
	found->result = ok ? COMPLETE : a.declined ? DECLINED : NO_RESPONSE;
}

/* --- in the controller ------------------------------------------------------------------------ */

/* Record a failed read with the reason @why. */
static void fail(struct final_reader *rd, const char *why)
{
	rd->result = NO_RESPONSE;
	snprintf(rd->found->why, sizeof(rd->found->why), "%s", why);
	record(rd, why);
}

static void start_reader(struct final_reader *rd)
{
	const struct load *l = rd->load;
	const struct worker_job job = {
		.netns_fd = rd->owner->instance.netns_fd,
		.keep_fds = {journal__fd(l->journal), rd->popped_fd},
		.runs_commands = l->cfg.custom && custom__runs_commands(l->cfg.custom),
		.run = read_instance,
		.arg = rd,
	};
	struct error err = {0};

	rd->found->result = NO_RESPONSE;
	rd->found->max = -1;
	if (job.netns_fd < 0)
		fail(rd, "its pod or container is gone");
	else if (worker__start(&rd->worker, &job, &err))
		fail(rd, err.msg);
}

static void end_reader(struct final_reader *rd, const _Atomic int *stop)
{
	const struct halt ended = {rd->worker.pidfd};
	int64_t last = clock__now() + READ_TIMEOUT_NS;

	if (!rd->worker.pid)
		return;
	while (!halt__wait_until(&ended, clock__now() + STOP_POLL_NS) && !(stop && *stop) &&
	       clock__now() < last)
		;
	rd->result = (enum result)rd->found->result;
	if (!worker__join(&rd->worker, 0) && !(stop && *stop))
		fail(rd, "the process that read them has died");
}

/* Read once through every instance. @deadline_ns applies to the first page of values. */
static void read_all(const struct load *l, struct final_reader *readers, int attempt, int popped_fd,
		     int64_t deadline_ns, const _Atomic int *stop)
{
	for (size_t i = 0; i < l->n_instances; i++) {
		readers[i] = (struct final_reader){
			.load = l,
			.owner = &l->instances[i],
			.attempt = attempt,
			.popped_fd = popped_fd,
			.deadline_ns = deadline_ns,
			.found = readers[i].found,
			.values = {.idle_timeout_ns = IDLE_TIMEOUT_NS},
		};
		start_reader(&readers[i]);
	}
	for (size_t i = 0; i < l->n_instances; i++)
		end_reader(&readers[i], stop);
}

/*
 * Return the first reader without a response. Servers that reject reads count only if none
 * responds.
 */
static const struct final_reader *first_unresponsive(const struct final_reader *readers, size_t n)
{
	const struct final_reader *unresponsive = NULL, *declines = NULL;
	bool responded = false;

	for (size_t i = n; i-- > 0;) {
		if (readers[i].result == COMPLETE)
			responded = true;
		else if (readers[i].owner->instance.netns_fd >= 0 && readers[i].result == DECLINED)
			declines = &readers[i];
		else if (readers[i].owner->instance.netns_fd >= 0)
			unresponsive = &readers[i];
	}
	return unresponsive || responded ? unresponsive : declines;
}

static void free_readers(struct final_reader *readers, size_t n)
{
	shared__free(readers->found, n * sizeof(*readers->found));
	free(readers);
}

static struct final_reader *alloc_readers(size_t n)
{
	struct final_reader *readers = xcalloc(n, sizeof(*readers));
	struct read_report *found = shared__new(n * sizeof(*found));

	for (size_t i = 0; i < n; i++)
		readers[i].found = &found[i];
	return readers;
}

/*
 * Return whether the local instances read the same values; with @declined, those whose servers
 * reject reads are ignored.
 */
static bool all_agree(const struct final_reader *readers, size_t n, bool declined)
{
	const struct final_reader *first = NULL;

	for (size_t i = 0; i < n; i++) {
		if (readers[i].owner->instance.remote ||
		    (declined && readers[i].result == DECLINED))
			continue;
		if (!first)
			first = &readers[i];
		if (readers[i].result || readers[i].found->digest != first->found->digest)
			return false;
	}
	return first || !declined;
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

static bool has_grown(int fd, off_t *size)
{
	off_t was = *size;

	*size = fd ? lseek(fd, 0, SEEK_END) : 0;
	return *size > was;
}

bool load__has_state(const struct load *l)
{
	return l->ops && l->object != OBJECT_LOCK;
}

int load__final_read(struct load *l, int64_t limit_ns, const _Atomic int *stop)
{
	struct final_reader *readers;
	int64_t due = clock__now(), end = due + limit_ns;
	int r = -ETIMEDOUT, declined = 0, popped_fd = 0;
	bool more = false;
	off_t popped = 0;

	if (!load__has_state(l))
		return 0; /* there is nothing to compare */
	readers = alloc_readers(l->n_instances);
	if (l->object == OBJECT_QUEUE && l->cfg.custom && custom__drains(l->cfg.custom)) {
		popped_fd = memfd_create("taken", MFD_CLOEXEC);
		if (popped_fd < 0 || fcntl(popped_fd, F_SETFL, O_APPEND) < 0)
			r = -errno;
	}
	for (int attempt = 1; r == -ETIMEDOUT; attempt++) {
		/* A client program may take long to start. */
		read_all(l, readers, attempt, popped_fd, clock__now() + attempt * IDLE_TIMEOUT_NS,
			 stop);
		/* The time that replicas get to converge counts from the first complete read. */
		if (attempt == 1 && !first_unresponsive(readers, l->n_instances))
			end = clock__now() + limit_ns;
		more = has_grown(popped_fd, &popped);
		declined = all_agree(readers, l->n_instances, true) ? declined + 1 : 0;
		if (!more &&
		    (all_agree(readers, l->n_instances, false) || declined == DECLINED_TIMES))
			r = 0;
		due = cadence__next(due, ATTEMPT_EVERY_NS, clock__now());
		if (r && due >= end)
			break;
		if (r && pause_until(due, stop))
			r = -EINTR;
	}
	if (popped_fd > 0)
		close(popped_fd);
	free_readers(readers, l->n_instances);
	return r;
}

void load__initial_read(struct load *l, int64_t until_ns, const _Atomic int *stop)
{
	struct final_reader *readers;
	const struct final_reader *unresponsive;
	int64_t limit = l->cfg.w.timeout_ns < NS_PER_S ? l->cfg.w.timeout_ns : NS_PER_S;

	if (l->object == OBJECT_LOCK)
		return; /* A lock cannot be read. */
	readers = alloc_readers(l->n_instances);
	do {
		read_all(l, readers, 0, 0, clock__now() + limit, stop);
		for (size_t i = 0; i < l->n_instances && l->object == OBJECT_SET; i++) {
			int64_t max = readers[i].found->max;

			if (max >= l->base && max < VALUE_MAX)
				l->base = max + 1;
		}
		unresponsive = first_unresponsive(readers, l->n_instances);
		limit *= 2; /* a client program may take long to start */
	} while (unresponsive && clock__now() < until_ns &&
		 !pause_until(clock__now() + RETRY_INTERVAL_NS, stop));
	l->common->next_value = l->base;
	if (unresponsive) {
		l->unresponsive = unresponsive->owner;
		memcpy(l->unresponsive_why, unresponsive->found->why,
		       sizeof(l->unresponsive_why) - 1);
	}
	free_readers(readers, l->n_instances);
}
