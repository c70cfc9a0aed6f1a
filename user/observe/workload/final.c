// SPDX-License-Identifier: GPL-2.0-only
/*
 * final.c: reads all values from all places at the same time, before the clients start and after
 * the last fault. A worker at each place reads and records them. The caller only learns whether the
 * places agree.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "record/fields.h"
#include "systems/http.h"
#include "observe/workload/state.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>

#define ATTEMPT_EVERY_NS (500 * NS_PER_MS)
/* How long a server may send nothing. A long list may take more time. */
#define SILENCE_NS (5 * NS_PER_S)
#define STOP_LOOK_NS (50 * NS_PER_MS)
/* Limit for a list that never ends, and for a worker that is controlled by a malicious server. */
#define LONGEST_NS (600 * NS_PER_S)
/* Pause between questions to a server that does not answer yet. */
#define AGAIN_NS (100 * NS_PER_MS)
/* Servers that refuse reads, as followers do, are waited for until the others agree so often. */
#define DECLINED_TIMES 4

enum result {
	COMPLETE, /* it has sent all values */
	DECLINED, /* the server does not answer reads */
	SILENT,
};

/* Shared with the worker. */
struct found {
	_Atomic int result;
	_Atomic int64_t max;
	_Atomic uint64_t digest;
	char why[sizeof(((struct answer *)0)->error)];
};

struct final_reader {
	const struct load *load;
	const struct client_place *place;
	int64_t deadline_ns;
	int attempt; /* 0: before the start; it is not recorded */
	struct worker worker;
	struct found *found;
	enum result result; /* when the worker has ended */
	/*
	 * For a queue that can only be read by popping its values: a file to which the readers at
	 * all places add the popped values. Each reader then uses all values in the file. 0: the
	 * values stay in the queue.
	 */
	int taken_fd;
	struct values values; /* of the worker */
};

static void record(const struct final_reader *rd, const char *why)
{
	const struct load *l = rd->load;
	json_t *o;

	if (!l->recorder || !rd->attempt || rd->place->at.elsewhere)
		return;
	o = json_object();
	fields__string(o, "workload", l->cfg.w.name);
	fields__string(o, "node", rd->place->at.node);
	fields__bool(o, "ok", !why);
	if (!why)
		json_object_set_new_nocheck(o, "values", values__runs(&rd->values));
	else
		fields__redacted(o, "error", why);
	fields__int(o, "attempt", rd->attempt);
	recorder__event(l->recorder, "final", clock__now(), o);
}

/* --- in the worker ---------------------------------------------------------------------------- */

/*
 * There are no values to read by HTTP. HEAD changes nothing at the server, and any answer is good,
 * also 501: the server does not know HEAD. Other statuses above 499 mean that the server or a proxy
 * is not ready yet.
 */
static struct answer ask_http(const struct final_reader *rd)
{
	_cleanup_free_ char *url = load__with_key(rd->place->at.url, 0);
	struct http_request rq = {.url = url, .method = "HEAD"};
	struct answer a = {0};
	struct http h;
	int r;

	http__init(&h, 0);
	r = http__send(&h, &rq, rd->deadline_ns);
	if (r)
		answer__errno(&a, r, false);
	else if (h.status > 499 && h.status != 501)
		answer__error(&a, OUTCOME_FAIL, "HTTP status %ld", h.status);
	http__reset(&h);
	return a;
}

static struct answer read_store(struct final_reader *rd)
{
	const struct load *l = rd->load;
	struct store_spec spec = load__spec(l, rd->place, -1);
	struct store *s = store__open(l->ops, &spec);
	struct answer a = object__list(l, s, rd->deadline_ns, &rd->values);

	store__close(s);
	if (rd->taken_fd && (values__write(&rd->values, rd->taken_fd) ||
			     (a.outcome == OUTCOME_OK && values__read(&rd->values, rd->taken_fd))))
		answer__error(&a, OUTCOME_FAIL, "cannot keep what it had");
	values__drop_below(&rd->values, l->base);
	return a;
}

static void read_place(void *arg)
{
	struct final_reader *rd = arg;
	struct found *found = rd->found;
	struct answer a = rd->load->ops ? read_store(rd) : ask_http(rd);
	bool ok = a.outcome == OUTCOME_OK;

	record(rd, ok ? NULL : a.error);
	memcpy(found->why, a.error, sizeof(a.error));
	/* A reader that failed may have got some values before: use them too. */
	found->max = values__max(&rd->values);
	found->digest = values__digest(&rd->values);
	found->result = ok ? COMPLETE : a.declined ? DECLINED : SILENT;
}

/* --- in the caller ---------------------------------------------------------------------------- */

/* There is no answer, because of @why. */
static void fail(struct final_reader *rd, const char *why)
{
	rd->result = SILENT;
	snprintf(rd->found->why, sizeof(rd->found->why), "%s", why);
	record(rd, why);
}

static void start_reader(struct final_reader *rd)
{
	const struct load *l = rd->load;
	const struct worker_job job = {
		.netns_fd = rd->place->at.netns_fd,
		.keep_fds = {recorder__fd(l->recorder), rd->taken_fd},
		.runs_commands = l->cfg.custom && custom__runs_commands(l->cfg.custom),
		.run = read_place,
		.arg = rd,
	};
	struct error err = {0};

	rd->found->result = SILENT;
	rd->found->max = -1;
	if (job.netns_fd < 0)
		fail(rd, "its pod or container is gone");
	else if (worker__start(&rd->worker, &job, &err))
		fail(rd, err.msg);
}

static void end_reader(struct final_reader *rd, const volatile int *stop)
{
	const struct halt ended = {rd->worker.pidfd};
	int64_t last = clock__now() + LONGEST_NS;

	if (!rd->worker.pid)
		return;
	while (!halt__until(&ended, clock__now() + STOP_LOOK_NS) && !(stop && *stop) &&
	       clock__now() < last)
		;
	rd->result = (enum result)rd->found->result;
	if (!worker__join(&rd->worker, 0) && !(stop && *stop))
		fail(rd, "the process that read them has died");
}

/* Read every place once. @deadline_ns: for the first values. @readers: one for each place. */
static void read_all(const struct load *l, struct final_reader *readers, int attempt, int taken_fd,
		     int64_t deadline_ns, const volatile int *stop)
{
	for (size_t i = 0; i < l->n_places; i++) {
		readers[i] = (struct final_reader){
			.load = l,
			.place = &l->places[i],
			.attempt = attempt,
			.taken_fd = taken_fd,
			.deadline_ns = deadline_ns,
			.found = readers[i].found,
			.values = {.silence_ns = SILENCE_NS},
		};
		start_reader(&readers[i]);
	}
	for (size_t i = 0; i < l->n_places; i++)
		end_reader(&readers[i], stop);
}

/* The first place without an answer. Servers that refuse reads count only if none answers. */
static const struct final_reader *first_silent(const struct final_reader *readers, size_t n)
{
	const struct final_reader *silent = NULL, *declines = NULL;
	bool answers = false;

	for (size_t i = n; i-- > 0;) {
		if (readers[i].result == COMPLETE)
			answers = true;
		else if (readers[i].place->at.netns_fd >= 0 && readers[i].result == DECLINED)
			declines = &readers[i];
		else if (readers[i].place->at.netns_fd >= 0)
			silent = &readers[i];
	}
	return silent || answers ? silent : declines;
}

static void free_readers(struct final_reader *readers, size_t n)
{
	shared__free(readers->found, n * sizeof(*readers->found));
	free(readers);
}

/* One for each place. */
static struct final_reader *make_readers(size_t n)
{
	struct final_reader *readers = xcalloc(n, sizeof(*readers));
	struct found *found = shared__new(n * sizeof(*found));

	for (size_t i = 0; i < n; i++)
		readers[i].found = &found[i];
	return readers;
}

/* Compare the places that this process reads; with @declined, only those that answer reads. */
static bool all_agree(const struct final_reader *readers, size_t n, bool declined)
{
	const struct final_reader *first = NULL;

	for (size_t i = 0; i < n; i++) {
		if (readers[i].place->at.elsewhere || (declined && readers[i].result == DECLINED))
			continue;
		if (!first)
			first = &readers[i];
		if (readers[i].result || readers[i].found->digest != first->found->digest)
			return false;
	}
	return first || !declined;
}

/* Wait until @ns. True if the caller wants to stop. */
static bool pause_until(int64_t ns, const volatile int *stop)
{
	while (!(stop && *stop)) {
		int64_t now = clock__now();

		if (now >= ns)
			return false;
		clock__sleep_until(now + STOP_LOOK_NS < ns ? now + STOP_LOOK_NS : ns);
	}
	return true;
}

static bool has_grown(int fd, off_t *size)
{
	off_t was = *size;

	*size = fd ? lseek(fd, 0, SEEK_END) : 0;
	return *size > was;
}

bool load__is_kept(const struct load *l)
{
	return l->ops && l->object != OBJECT_LOCK;
}

int load__final(struct load *l, int64_t limit_ns, const volatile int *stop)
{
	struct final_reader *readers;
	int64_t due = clock__now(), end = due + limit_ns;
	int r = -ETIMEDOUT, declined = 0, taken_fd = 0;
	bool more = false;
	off_t taken = 0;

	if (!load__is_kept(l))
		return 0; /* there is nothing to compare */
	readers = make_readers(l->n_places);
	if (l->object == OBJECT_QUEUE && l->cfg.custom && custom__drains(l->cfg.custom)) {
		taken_fd = memfd_create("taken", MFD_CLOEXEC);
		if (taken_fd < 0 || fcntl(taken_fd, F_SETFL, O_APPEND) < 0)
			r = -errno;
	}
	for (int attempt = 1; r == -ETIMEDOUT; attempt++) {
		/* A client program may take long to start. */
		read_all(l, readers, attempt, taken_fd, clock__now() + attempt * SILENCE_NS, stop);
		/* The replicas have this time to agree, from the first complete read on. */
		if (attempt == 1 && !first_silent(readers, l->n_places))
			end = clock__now() + limit_ns;
		more = has_grown(taken_fd, &taken);
		declined = all_agree(readers, l->n_places, true) ? declined + 1 : 0;
		if (!more && (all_agree(readers, l->n_places, false) || declined == DECLINED_TIMES))
			r = 0;
		due = cadence__next(due, ATTEMPT_EVERY_NS, clock__now());
		if (r && due >= end)
			break;
		if (r && pause_until(due, stop))
			r = -EINTR;
	}
	if (taken_fd > 0)
		close(taken_fd);
	free_readers(readers, l->n_places);
	return r;
}

void load__first_answers(struct load *l, int64_t until_ns, const volatile int *stop)
{
	struct final_reader *readers;
	const struct final_reader *silent;
	int64_t limit = l->cfg.w.timeout_ns < NS_PER_S ? l->cfg.w.timeout_ns : NS_PER_S;

	if (l->object == OBJECT_LOCK)
		return; /* it cannot be read */
	readers = make_readers(l->n_places);
	do {
		read_all(l, readers, 0, 0, clock__now() + limit, stop);
		for (size_t i = 0; i < l->n_places && l->object == OBJECT_SET; i++) {
			int64_t max = readers[i].found->max;

			if (max >= l->base && max < VALUE_MAX)
				l->base = max + 1;
		}
		silent = first_silent(readers, l->n_places);
		limit *= 2; /* a client program may take long to start */
	} while (silent && clock__now() < until_ns && !pause_until(clock__now() + AGAIN_NS, stop));
	l->common->next_value = l->base;
	if (silent) {
		l->silent = silent->place;
		memcpy(l->silent_why, silent->found->why, sizeof(l->silent_why) - 1);
	}
	free_readers(readers, l->n_places);
}
