// SPDX-License-Identifier: GPL-2.0-only
#include "inject/impairments.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"

#include <string.h>

#define UPDATE_TOLERANCE_NS NS_PER_S
#define RETRY_NS (250 * NS_PER_MS)
/* The event loop runs ten times a second. After a gap of this length it counts as stalled. */
#define STALL_NS (2 * NS_PER_S)
/* How much later than its departure time a packet may leave the TAP queue. */
#define QUEUE_TOLERANCE_NS NS_PER_S
/* Polling makes system calls for each device, so its interval grows with its CPU time. */
#define POLL_NS NS_PER_S
#define POLL_COST_FACTOR 50
#define POLL_MAX_NS (10 * NS_PER_S)

struct failed_update {
	char *message; /* NULL: the last update succeeded */
	int64_t since_ns;
};

enum counter {
	COUNTER_OVERFLOWED,
	COUNTER_REDIRECT_FAILED,
	COUNTER_MAP_FULL,
	COUNTER_SENDER_LOST,
	COUNTERS,
};

/* Consecutive polls in which a counter has grown are one impairment. */
struct counter_growth {
	uint64_t last, packets; /* @packets are not recorded yet */
	int64_t from_ns, to_ns;
};

struct impairments {
	struct journal *journal;
	struct failed_update failed[UPDATES];
	struct counter_growth counters[COUNTERS];
	bool started, added;
	int64_t tick_ns, faulted_ns; /* as of the last tick */
	int64_t polled_ns, next_poll_ns, next_retry_ns;
	int64_t late_ns; /* the lateness of the TAP queue that has been recorded */
};

struct impairments *impairments__new(struct journal *journal)
{
	struct impairments *imp = xcalloc(1, sizeof(*imp));

	imp->journal = journal;
	imp->faulted_ns = -1;
	return imp;
}

void impairments__free(struct impairments *imp)
{
	for (size_t i = 0; i < UPDATES; i++)
		free(imp->failed[i].message);
	free(imp);
}

/* ---- updates ---- */

static void end_failure(struct impairments *imp, enum update update, int64_t now)
{
	struct failed_update *f = &imp->failed[update];
	const struct impairment event = {
		.kind = update == UPDATE_DATA_PLANE ? IMPAIRMENT_NOT_ATTACHED
						    : IMPAIRMENT_MEMBER_MISSED,
		.from_ns = f->since_ns,
		.to_ns = now,
	};

	if (f->message && imp->faulted_ns >= 0 &&
	    imp->faulted_ns - f->since_ns > UPDATE_TOLERANCE_NS)
		journal__impair(
			imp->journal, &event,
			"the faults may have had the wrong targets from %.1f s to %.1f s: %s",
			SECONDS(f->since_ns), SECONDS(now), f->message);
	free(TAKE_PTR(f->message));
}

void impairments__updated(struct impairments *imp, enum update update, const char *message,
			  int64_t now)
{
	struct failed_update *f = &imp->failed[update];

	if (!message) {
		end_failure(imp, update, now);
	} else if (!f->message) {
		*f = (struct failed_update){xstrdup(message), now};
		journal__note(imp->journal, NOTE_WARNING, "%s", message);
	}
}

void impairments__added(struct impairments *imp, int64_t now)
{
	imp->added |= imp->started && now - imp->tick_ns > STALL_NS;
}

static void check_added(struct impairments *imp, int64_t now)
{
	const struct impairment event = {
		.kind = IMPAIRMENT_MEMBER_MISSED, .from_ns = imp->tick_ns, .to_ns = now};

	if (imp->added && imp->faulted_ns > imp->tick_ns + UPDATE_TOLERANCE_NS)
		journal__impair(
			imp->journal, &event,
			"new members or devices had no faults for up to %.1f s, until %.1f s: chaos was stalled",
			SECONDS(now - imp->tick_ns), SECONDS(now));
	imp->added = false;
}

/* ---- polling the data plane ---- */

static void record_growth(struct impairments *imp, enum counter counter)
{
	static const struct {
		enum impairment_kind kind;
		const char *text;
	} counters[] = {
		[COUNTER_OVERFLOWED] =
			{IMPAIRMENT_QUEUE_FULL,
			 "that no fault should drop were dropped: the delay line was full"},
		[COUNTER_REDIRECT_FAILED] = {IMPAIRMENT_UNFAULTED_PACKETS,
					     "passed without their fault: there was no delay line"},
		/* Only a partition acts on a packet that has no counter. */
		[COUNTER_MAP_FULL] =
			{IMPAIRMENT_UNFAULTED_PACKETS,
			 "were not counted, and most faults had no effect on them: a BPF map was full"},
		[COUNTER_SENDER_LOST] =
			{IMPAIRMENT_UNFAULTED_PACKETS,
			 "may have passed without their fault: their process was unknown after the delay line of another run"},
	};
	struct counter_growth *c = &imp->counters[counter];
	const struct impairment event = {.kind = counters[counter].kind,
					 .from_ns = c->from_ns,
					 .to_ns = c->to_ns,
					 .packets = c->packets};

	if (c->packets)
		journal__impair(imp->journal, &event, "%llu packets %s",
				(unsigned long long)c->packets, counters[counter].text);
	c->packets = 0;
}

/* A counter decreases when a namespace that contributed to it is removed. */
static void sample_counter(struct impairments *imp, enum counter counter, uint64_t value,
			   int64_t now)
{
	struct counter_growth *c = &imp->counters[counter];

	if (value > c->last) {
		if (!c->packets)
			c->from_ns = imp->polled_ns;
		c->to_ns = now;
		c->packets += value - c->last;
	} else {
		record_growth(imp, counter);
	}
	c->last = value;
}

static void check_lateness(struct impairments *imp, int64_t late_ns, int64_t now)
{
	const struct impairment event = {
		.kind = IMPAIRMENT_PACKETS_LATE, .from_ns = now - late_ns, .to_ns = now};

	/* While the queue is stalled its lateness grows, which is recorded when it has doubled. */
	if (late_ns <= QUEUE_TOLERANCE_NS || late_ns < 2 * imp->late_ns ||
	    imp->faulted_ns < imp->polled_ns - late_ns || imp->faulted_ns < 0)
		return;
	imp->late_ns = late_ns;
	journal__impair(
		imp->journal, &event,
		"packets were delayed up to %.1f s too long: the process that queues them was stalled",
		SECONDS(late_ns));
}

static void poll_counters(struct impairments *imp, struct dataplane *dp, int64_t now)
{
	struct dp_delay_line_stats line;
	struct chaos_stats stats;

	if (!dataplane__delay_line_stats(dp, &line)) {
		sample_counter(imp, COUNTER_OVERFLOWED, line.overflowed, now);
		sample_counter(imp, COUNTER_REDIRECT_FAILED, line.redirect_failed, now);
		check_lateness(imp, line.late_ns, now);
	}
	if (!dataplane__stats(dp, &stats)) {
		sample_counter(imp, COUNTER_MAP_FULL, stats.map_full, now);
		/* The hooks count these packets also while no fault is active. */
		if (imp->faulted_ns < 0 || imp->faulted_ns < imp->polled_ns)
			imp->counters[COUNTER_SENDER_LOST].last = stats.sender_lost;
		sample_counter(imp, COUNTER_SENDER_LOST, stats.sender_lost, now);
	}
}

/* Returns true if hooks were removed, which the next update attaches again. */
static bool poll_hooks(struct impairments *imp, struct dataplane *dp, int64_t now)
{
	const struct impairment event = {
		.kind = IMPAIRMENT_NOT_ATTACHED, .from_ns = imp->polled_ns, .to_ns = now};
	struct error removed = {0};

	if (!dataplane__find_removed_hooks(dp, &removed))
		return false;
	if (imp->faulted_ns > imp->polled_ns)
		journal__impair(imp->journal, &event, "%s, at %.1f s or later", removed.msg,
				SECONDS(imp->polled_ns));
	else
		journal__note(imp->journal, NOTE_WARNING, "%s", removed.msg);
	return true;
}

static bool poll_data_plane(struct impairments *imp, struct dataplane *dp, int64_t now)
{
	const int64_t start = clock__cpu();
	const bool removed = poll_hooks(imp, dp, now);
	int64_t pause_ns;

	poll_counters(imp, dp, now);
	pause_ns = (clock__cpu() - start) * POLL_COST_FACTOR;
	imp->polled_ns = now;
	imp->next_poll_ns = now + CLAMP(pause_ns, POLL_NS, POLL_MAX_NS);
	return removed;
}

bool impairments__tick(struct impairments *imp, struct dataplane *dp, int64_t faulted_ns,
		       int64_t now)
{
	bool update = false;

	if (!imp->started)
		imp->polled_ns = journal__joined(imp->journal);
	imp->started = true;
	imp->faulted_ns = faulted_ns;
	check_added(imp, now);
	imp->tick_ns = now;
	if (now >= imp->next_poll_ns)
		update = poll_data_plane(imp, dp, now);
	if (imp->failed[UPDATE_DATA_PLANE].message && now >= imp->next_retry_ns) {
		imp->next_retry_ns = now + RETRY_NS;
		update = true;
	}
	return update;
}

void impairments__finish(struct impairments *imp, struct dataplane *dp, int64_t faulted_ns,
			 int64_t now)
{
	imp->next_poll_ns = INT64_MIN;
	impairments__tick(imp, dp, faulted_ns, now);
	for (size_t i = 0; i < COUNTERS; i++)
		record_growth(imp, i);
	for (size_t i = 0; i < UPDATES; i++)
		end_failure(imp, i, now);
}
