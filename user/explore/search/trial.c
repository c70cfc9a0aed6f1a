// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/trial.h"

#include "lib/algo/hash.h"
#include "lib/json.h"
#include "lib/units.h"
#include "spec/options/yaml.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>

const char *const trial_action_names[] = {"partition", "pause", "kill", "restart",   "delay",
					  "loss",      "reset", "disk", "slow-disk", NULL};

/* The search varies only the duration of these faults. */
#define DELAY "500ms"
#define LOSS "30%"
#define DISK_LATENCY "2s"

/* ---- classes ---- */

static bool makes_followers_lag(const struct trial_fault *f)
{
	return (f->target >= VICTIM_FOLLOWER && f->target <= VICTIM_MAJORITY) ||
	       (f->port && f->peer == VICTIM_FOLLOWERS);
}

enum trial_class trial__class(const struct trial *t)
{
	const struct trial_fault *f = &t->v[0];

	if (t->n == 2 && makes_followers_lag(f) && t->v[1].target == VICTIM_LEADER &&
	    t->v[1].trigger == TRIGGER_FAULT_END)
		return CLASS_FOLLOWER_THEN_LEADER;
	if (t->n > 1)
		return CLASS_SEQUENCE;
	if (f->action != TRIAL_PARTITION)
		return (enum trial_class)(CLASS_ACTION + (int)f->action);
	if (f->port)
		return CLASS_PORT;
	if (f->direction != TRIAL_DIR_BOTH)
		return CLASS_ONE_WAY;
	return f->peer == VICTIM_NONE || f->peer == VICTIM_FOLLOWERS ? CLASS_PARTITION
								     : CLASS_PARTIAL;
}

const char *trial_class__name(enum trial_class c)
{
	static const char *const names[CLASSES] = {
		[CLASS_PARTITION] = "complete partition",
		[CLASS_PARTIAL] = "partial partition",
		[CLASS_ONE_WAY] = "one-way partition",
		[CLASS_PORT] = "partition of one port",
		[CLASS_FOLLOWER_THEN_LEADER] = "a follower and then the leader",
		[CLASS_SEQUENCE] = "other sequences of faults",
		[CLASS_ACTION + TRIAL_DISK] = "disk errors",
		[CLASS_ACTION + TRIAL_SLOW_DISK] = "slow disk",
	};

	return names[c] ?: trial_action_names[c - CLASS_ACTION];
}

bool trial_fault__is_kind(const struct trial_fault *f, const struct trial_fault *kind)
{
	return f->action == kind->action && f->target == kind->target && f->peer == kind->peer &&
	       f->direction == kind->direction && f->port == kind->port &&
	       (f->target != VICTIM_NODE || f->class == kind->class) &&
	       (f->peer != VICTIM_NODE || f->peer_class == kind->peer_class);
}

int trial_fault__service(const struct trial_fault *f)
{
	return f->target == VICTIM_NODE ? (int)f->class : -1;
}

int trial_fault__peer_service(const struct trial_fault *f)
{
	return f->peer == VICTIM_NODE ? (int)f->peer_class : -1;
}

/* ---- timing ---- */

static int64_t start_of(const struct trial *t, size_t i, int64_t elect_ns)
{
	const struct trial_fault *f = &t->v[i];
	int64_t before = i ? start_of(t, i - 1, elect_ns) : 0;

	switch (f->trigger) {
	case TRIGGER_LEADER:
		return before + elect_ns + f->wait_ns;
	case TRIGGER_FAULT_END:
		return before + t->v[i - 1].for_ns + f->wait_ns;
	default:
		return before + f->wait_ns;
	}
}

int64_t trial__duration(const struct trial *t, int64_t elect_ns)
{
	int64_t end = 0;

	for (size_t i = 0; i < t->n; i++) {
		int64_t fault_end = start_of(t, i, elect_ns) + t->v[i].for_ns;

		end = fault_end > end ? fault_end : end;
	}
	return end + t->tail_ns;
}

void trial__keep_duration(struct trial *t, const struct trial *original)
{
	const int64_t missing_ns = trial__duration(original, 0) - trial__duration(t, 0);

	t->tail_ns += missing_ns > 0 ? missing_ns : 0;
}

unsigned int trial__actions(const struct trial *t)
{
	unsigned int actions = 0;

	for (size_t i = 0; i < t->n; i++)
		actions |= 1u << t->v[i].action;
	return actions;
}

static bool is_drawn(enum victim v)
{
	return v == VICTIM_FOLLOWER || v == VICTIM_MINORITY || v == VICTIM_MAJORITY;
}

bool trial__draws_servers(const struct trial *t)
{
	for (size_t i = 0; i < t->n; i++)
		if (is_drawn(t->v[i].target) || is_drawn(t->v[i].peer))
			return true;
	return false;
}

/* ---- YAML ---- */

static const char *node_of(const struct trial_servers *p, unsigned int class, size_t nth)
{
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].class == class && !p->v[i].member && !nth--)
			return p->v[i].name;
	return "?";
}

/* Write the members with an index in [@from, @to). */
static void write_members(const struct trial_servers *p, size_t from, size_t to, struct text *out)
{
	bool any = false;
	size_t n = 0;

	text__add(out, "[");
	for (size_t i = 0; i < p->n; i++) {
		if (!p->v[i].member || n++ < from || n > to)
			continue;
		text__add(out, "%s", any ? ", " : "");
		yaml__write_scalar(out, p->v[i].name);
		any = true;
	}
	text__add(out, "]");
}

static void write_target(const struct trial_fault *f, bool peer, const struct trial_servers *p,
			 struct text *out)
{
	const enum victim target = peer ? f->peer : f->target;
	const size_t n_random = target == VICTIM_FOLLOWER   ? 1
				: target == VICTIM_MINORITY ? (p->n_members - 1) / 2
				: target == VICTIM_MAJORITY ? p->n_members / 2 + 1
							    : 0; /* 0: all servers with this role */

	if (target == VICTIM_MEMBERS)
		return write_members(p, 0, p->n, out);
	if (target == VICTIM_NODE || target == VICTIM_OTHER) {
		yaml__write_scalar(
			out, node_of(p, peer && target == VICTIM_NODE ? f->peer_class : f->class,
				     target == VICTIM_OTHER));
		return;
	}
	text__add(out, "{role: %s", target == VICTIM_LEADER ? "leader" : "follower");
	/* Name the resource only once in a fault. */
	if (p->several_resources && p->resource && (!peer || f->target == VICTIM_NODE)) {
		text__add(out, ", resource: ");
		yaml__write_scalar(out, p->resource);
	}
	if (n_random)
		text__add(out, ", random: %zu", n_random);
	text__add(out, "}");
}

/* A fault is named after its action, with a number if an earlier fault has the same action. */
static void write_name(const struct trial *t, size_t i, struct text *out)
{
	unsigned int n = 1;

	for (size_t k = 0; k < i; k++)
		n += t->v[k].action == t->v[i].action;
	text__add(out, "%s",
		  t->v[i].action == TRIAL_PARTITION ? "cut" : trial_action_names[t->v[i].action]);
	if (n > 1)
		text__add(out, "-%u", n);
}

static void write_trigger(const struct trial *t, size_t i, const struct trial_servers *p,
			  struct text *out)
{
	const struct trial_fault *f = &t->v[i];
	char time[32];

	units__format_duration(f->wait_ns, time, sizeof(time));
	if (f->trigger == TRIGGER_START || !i) {
		text__add(out, "at: %s", time);
		return;
	}
	if (f->trigger == TRIGGER_LEADER) {
		char first[32];

		/* A change before the first fault does not count. */
		text__add(out, "at: %s, after: {leader_change: ",
			  units__format_duration(t->v[0].wait_ns, first, sizeof(first)));
		yaml__write_scalar(out, p->resource ?: "");
		if (f->wait_ns)
			text__add(out, ", wait: %s", time);
	} else {
		text__add(out, "after: {fault: ");
		write_name(t, i - 1, out);
		text__add(out, ", %s: %s", f->trigger == TRIGGER_FAULT_START ? "begins" : "ends",
			  time);
	}
	text__add(out, "}");
}

static const char *proto_name(unsigned int port)
{
	return PORT_PROTO(port) == IPPROTO_TCP ? "tcp" : "udp";
}

static void write_partition(const struct trial_fault *f, const struct trial_servers *p,
			    struct text *out)
{
	text__add(out, "partition: {");
	if (f->target == VICTIM_MEMBERS) {
		const size_t minority = (p->n_members - 1) / 2;

		text__add(out, "halves: [");
		write_members(p, 0, minority, out);
		text__add(out, ", ");
		write_members(p, minority, p->n, out);
		text__add(out, "]");
	} else if (f->peer == VICTIM_NONE) {
		text__add(out, "isolate: ");
		write_target(f, false, p, out);
	} else if (f->direction == TRIAL_DIR_BOTH) {
		text__add(out, "halves: [");
		write_target(f, false, p, out);
		text__add(out, ", ");
		write_target(f, true, p, out);
		text__add(out, "]");
	} else {
		text__add(out, "simplex: {from: ");
		write_target(f, f->direction == TRIAL_DIR_IN, p, out);
		text__add(out, ", to: ");
		write_target(f, f->direction == TRIAL_DIR_OUT, p, out);
		text__add(out, "}");
	}
	text__add(out, "}");
	if (PORT_PROTO(f->port))
		text__add(out, ", match: {proto: %s, ports: [%u]}", proto_name(f->port),
			  PORT_NUMBER(f->port));
	else if (f->port)
		text__add(out, ", match: {ports: [%u]}", f->port);
}

static void write_packets(const struct trial_fault *f, const struct trial_servers *p,
			  struct text *out)
{
	text__add(out, "%s: ", f->direction == TRIAL_DIR_IN ? "to" : "from");
	write_target(f, false, p, out);
	if (f->peer != VICTIM_NONE) {
		text__add(out, ", %s: ", f->direction == TRIAL_DIR_IN ? "from" : "to");
		write_target(f, true, p, out);
	}
	if (f->direction == TRIAL_DIR_BOTH)
		text__add(out, ", direction: both");
	text__add(out, ", %s",
		  f->action == TRIAL_DELAY	 ? "delay: " DELAY
		  : f->action == TRIAL_LOSS	 ? "loss: " LOSS
		  : f->action == TRIAL_PARTITION ? "loss: 100%"
						 : "reset: true");
}

void trial__write_faults(const struct trial *t, const struct trial_servers *p, const char *indent,
			 struct text *out)
{
	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];
		char time[32];

		text__add(out, "%s- {name: ", indent);
		write_name(t, i, out);
		text__add(out, ", ");
		write_trigger(t, i, p, out);
		text__add(out, ", for: %s, ",
			  units__format_duration(f->for_ns, time, sizeof(time)));
		/* A simplex needs both of its sides, and clients need not be nodes. */
		if (f->action == TRIAL_PARTITION &&
		    (f->peer != VICTIM_NONE || f->direction == TRIAL_DIR_BOTH)) {
			write_partition(f, p, out);
		} else if (f->action == TRIAL_PARTITION ||
			   (f->action >= TRIAL_DELAY && f->action <= TRIAL_RESET)) {
			write_packets(f, p, out);
		} else {
			text__add(out, "to: ");
			write_target(f, false, p, out);
			if (f->action >= TRIAL_DISK)
				text__add(out, ", disk: %s",
					  f->action == TRIAL_DISK ? "errors"
								  : "{latency: " DISK_LATENCY "}");
			else
				text__add(out, ", %s: true", trial_action_names[f->action]);
		}
		text__add(out, "}\n");
	}
}

/* ---- description ---- */

static void describe_target(const struct trial_fault *f, bool peer, const struct trial_servers *p,
			    bool is_new, struct text *out)
{
	static const char *const names[] = {[VICTIM_LEADER] = "leader",
					    [VICTIM_FOLLOWER] = "one follower",
					    [VICTIM_FOLLOWERS] = "all followers",
					    [VICTIM_MINORITY] = "a minority of followers",
					    [VICTIM_MAJORITY] = "a majority of followers",
					    [VICTIM_MEMBERS] = "all servers"};
	const enum victim target = peer ? f->peer : f->target;

	if (target < VICTIM_NODE)
		text__add(out, "%s%s", is_new && target == VICTIM_LEADER ? "new " : "",
			  names[target]);
	else
		write_target(f, peer, p, out);
}

static void describe_action(const struct trial_fault *f, const struct trial_servers *p,
			    struct text *out)
{
	static const char *const participles[] = {
		[TRIAL_PARTITION] = "isolated",
		[TRIAL_PAUSE] = "paused",
		[TRIAL_KILL] = "killed",
		[TRIAL_RESTART] = "restarted",
		[TRIAL_DELAY] = ("delayed by " DELAY),
		[TRIAL_LOSS] = ("with " LOSS " packet loss"),
		[TRIAL_RESET] = "reset",
		[TRIAL_DISK] = "with disk errors",
		[TRIAL_SLOW_DISK] = ("with a disk latency of " DISK_LATENCY),
	};
	static const char *const directions[] = {"", ", egress only", ", ingress only"};

	if (f->action == TRIAL_PARTITION && f->target == VICTIM_MEMBERS) {
		text__add(out, " partitioned into two halves");
	} else if (f->action == TRIAL_PARTITION && f->peer != VICTIM_NONE) {
		text__add(out, " partitioned from ");
		describe_target(f, true, p, false, out);
	} else {
		text__add(out, " %s", participles[f->action]);
	}
	text__add(out, "%s", directions[f->direction]);
	if (f->port)
		text__add(out, " on port %u", PORT_NUMBER(f->port));
	if (PORT_PROTO(f->port))
		text__add(out, "/%s", proto_name(f->port));
}

void trial__describe(const struct trial *t, const struct trial_servers *p, struct text *out)
{
	char time[32];

	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];

		if (i)
			text__add(out, "; ");
		if (i && f->wait_ns)
			text__add(out, "%s ",
				  units__format_duration(f->wait_ns, time, sizeof(time)));
		if (i)
			text__add(out, "%s",
				  f->trigger == TRIGGER_LEADER && i > 1
					  ? "after the first leader change, "
				  : f->trigger == TRIGGER_LEADER      ? "after the leader change, "
				  : f->trigger == TRIGGER_FAULT_START ? "after its start, "
								      : "after its end, ");
		describe_target(f, false, p, i && f->trigger == TRIGGER_LEADER, out);
		describe_action(f, p, out);
		text__add(out, " for %s", units__format_duration(f->for_ns, time, sizeof(time)));
	}
}

/* ---- hashes ---- */

static uint64_t hash(const struct trial *t, bool exact)
{
	uint64_t h = HASH_INIT;

	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];
		const int64_t parts[] = {f->action,
					 f->target,
					 f->target == VICTIM_NODE ? f->class : 0,
					 f->peer,
					 f->peer == VICTIM_NODE ? f->peer_class : 0,
					 f->direction,
					 f->trigger,
					 exact ? f->wait_ns : 0,
					 exact ? f->for_ns : f->span};

		h = hash__update(h, parts, sizeof(parts));
		/*
		 * This member was added later, and must not change the names of existing corpus
		 * files.
		 */
		if (f->port)
			h = hash__update(h, &f->port, sizeof(f->port));
	}
	return h;
}

uint64_t trial__kind(const struct trial *t)
{
	return hash(t, false);
}

uint64_t trial__hash(const struct trial *t)
{
	return hash(t, true);
}

/* ---- JSON, for trials.jsonl and the corpus ---- */

static const char *const victim_names[] = {"",	       "leader",   "follower", "followers",
					   "minority", "majority", "members",  "node",
					   "other",    NULL};
static const char *const direction_names[] = {"both", "out", "in", NULL};
static const char *const trigger_names[] = {"start", "leader_change", "begins", "ends", NULL};
static const char *const span_names[] = {"long", "short", "edge", NULL};

json_t *trial__to_json(const struct trial *t)
{
	json_t *list = json_array();

	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];

		json_array_append_new(
			list,
			json_pack("{s:s,s:s,s:i,s:s,s:i,s:s,s:s,s:s,s:I,s:I,s:i,s:i}", "action",
				  trial_action_names[f->action], "who", victim_names[f->target],
				  "class", (int)f->class, "peer", victim_names[f->peer],
				  "peer_class", (int)f->peer_class, "way",
				  direction_names[f->direction], "moment",
				  trigger_names[f->trigger], "span", span_names[f->span], "wait_ns",
				  (json_int_t)f->wait_ns, "for_ns", (json_int_t)f->for_ns, "port",
				  (int)PORT_NUMBER(f->port), "proto", (int)PORT_PROTO(f->port)));
	}
	return json_pack("{s:o,s:I,s:I,s:I}", "faults", list, "warmup_ns", (json_int_t)t->warmup_ns,
			 "tail_ns", (json_int_t)t->tail_ns, "seed", (json_int_t)t->seed);
}

/*
 * Returns the index in @names of the string at @key. If there is none, sets @ret_error to -EINVAL.
 */
static unsigned int parse_enum(const json_t *j, const char *key, const char *const *names,
			       int *ret_error)
{
	const char *name = json__text(j, key, "?");

	for (unsigned int i = 0; names[i]; i++)
		if (!strcmp(names[i], name))
			return i;
	*ret_error = -EINVAL;
	return 0;
}

int trial__from_json(const json_t *j, struct trial *ret)
{
	const json_t *list = json_object_get(j, "faults"), *x;
	struct trial t = {.n = json_array_size(list),
			  .warmup_ns = json__integer(j, "warmup_ns", 0),
			  .tail_ns = json__integer(j, "tail_ns", 0),
			  .seed = (uint64_t)json__integer(j, "seed", 0)};
	int r = t.n <= TRIAL_FAULTS && t.warmup_ns >= 0 && t.tail_ns >= 0 && t.seed <= INT64_MAX
			? 0
			: -EINVAL;
	size_t i;

	if (r)
		return r;
	json_array_foreach(list, i, x) {
		struct trial_fault *f = &t.v[i];

		f->action = (enum trial_action)parse_enum(x, "action", trial_action_names, &r);
		f->target = (enum victim)parse_enum(x, "who", victim_names, &r);
		f->peer = (enum victim)parse_enum(x, "peer", victim_names, &r);
		f->direction = (enum trial_direction)parse_enum(x, "way", direction_names, &r);
		f->trigger = (enum trial_trigger)parse_enum(x, "moment", trigger_names, &r);
		f->span = (enum trial_span)parse_enum(x, "span", span_names, &r);
		f->class = (unsigned int)json__integer(x, "class", 0);
		f->peer_class = (unsigned int)json__integer(x, "peer_class", 0);
		f->port = PORT_OF((uint16_t)json__integer(x, "port", 0),
				  (uint8_t)json__integer(x, "proto", 0));
		f->wait_ns = json__integer(x, "wait_ns", 0);
		f->for_ns = json__integer(x, "for_ns", 0);
		if (f->wait_ns < 0 || f->for_ns <= 0)
			r = -EINVAL;
	}
	if (!r)
		*ret = t;
	return r;
}
