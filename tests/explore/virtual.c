// SPDX-License-Identifier: GPL-2.0-only
#include "explore/virtual.h"

#include "lib/clock.h"
#include "lib/algo/hash.h"
#include "lib/algo/rng.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Each step is one millisecond, and a message takes one step. */
#define STEP MS
#define PROBE_EVERY (50 * MS)
#define TIMEOUT (1000 * MS)   /* client timeout */
#define WAIT_MAX (10000 * MS) /* how long to wait for a leader at the end */
#define PER_NODE 5	      /* clients: the first adds to a set, the others use registers */
#define CONNECTIONS (CLIENTS / PER_NODE)
#define KEYS 5
#define QUEUE 256
#define OPS 20000

struct packet {
	int64_t at;
	struct message m;
};

/* A FIFO queue of packets from one server to another. */
struct link {
	size_t head, tail;
	struct packet v[QUEUE];
};

struct op {
	int64_t begin, end, value; /* end is INT64_MAX if the outcome is unknown */
	int key;		   /* -1: an operation on the set */
	bool is_read;
};

struct client {
	struct op op;
	int64_t due;
	int connection; /* a new one after each timeout */
	bool in_flight, sent;
};

struct node {
	struct server server;
	struct client clients[PER_NODE];
	struct {
		int connection;
		char line[64];
	} requests[CLIENTS];
	int n_requests;
	int paused, down;  /* number of active faults of each type */
	int64_t responded; /* time of the last response */
	int64_t gap;
};

/* One fault. Its targets are selected when it starts. */
struct fault_state {
	int64_t begin, end; /* 0: not yet */
	bool target[SERVERS], peer[SERVERS];
	int64_t changes; /* number of leader changes at its start */
};

static struct world {
	int64_t now;
	int n;
	enum bug bug;
	struct node nodes[SERVERS];
	struct link *links; /* SERVERS * SERVERS, indexed by sender and receiver */
	const struct trial *trial;
	struct fault_state faults[TRIAL_FAULTS];
	struct rng rng;
	struct op *writes; /* acknowledged or unknown */
	int n_writes;
	int64_t values;
	/* the leaders, as probes would see them */
	int leader, rank[SERVERS], n_ranks; /* rank: the order in which nodes first led, from 1 */
	int64_t changes, elect_ns, last_change;
	int term_leader[4096]; /* by term: the node + 1 */
	bool stale, unknown, lost, overlap, same_term;
	uint64_t fingerprint;
} w;

int64_t host__now(void)
{
	return w.now;
}

static bool chance(int64_t numerator, int64_t denominator)
{
	return rng__below(&w.rng, (uint64_t)denominator) < (uint64_t)numerator;
}

/* ---- the network ---- */

static bool is_between(const struct trial_fault *f, const struct fault_state *a, int from, int to)
{
	const int minority = (w.n - 1) / 2;
	bool out = a->target[from] && (f->peer == VICTIM_NONE || a->peer[to]);
	bool in = a->target[to] && (f->peer == VICTIM_NONE || a->peer[from]);

	if (f->action == TRIAL_PARTITION && f->target == VICTIM_MEMBERS)
		return (from < minority) != (to < minority);
	return (out && f->direction != TRIAL_DIR_IN) || (in && f->direction != TRIAL_DIR_OUT);
}

void host__send(int to, const struct message *m, size_t size)
{
	struct link *l = &w.links[me->self * SERVERS + to];
	struct packet *p = &l->v[l->tail % QUEUE];
	int64_t at = w.now + STEP;

	for (size_t i = 0; i < w.trial->n; i++) {
		const struct trial_fault *f = &w.trial->v[i];
		const struct fault_state *a = &w.faults[i];

		if (!a->begin || w.now >= a->end || !is_between(f, a, me->self, to))
			continue;
		if (f->action == TRIAL_PARTITION || (f->action == TRIAL_LOSS && chance(30, 100)))
			return;
		if (f->action == TRIAL_DELAY)
			at += 500 * MS;
	}
	if (l->tail - l->head == QUEUE)
		return;
	p->at = at;
	memcpy(&p->m, m, size);
	l->tail++;
}

/* A paused server gets its packets when it resumes; a crashed one never does. */
static void deliver(int from, int to)
{
	struct link *l = &w.links[from * SERVERS + to];

	me = &w.nodes[to].server;
	while (l->head != l->tail && l->v[l->head % QUEUE].at <= w.now && !w.nodes[to].paused) {
		if (!w.nodes[to].down)
			server__receive(&l->v[l->head % QUEUE].m);
		l->head++;
	}
}

/* ---- clients ---- */

/*
 * A read is stale if its value was overwritten before the read started, by a write that started
 * after the write of that value had completed.
 */
static void check_read(const struct op *r)
{
	int64_t latest = 0; /* start of a write that completed before the read */

	/* They are sorted by completion time. */
	for (int i = w.n_writes - 1; i >= 0; i--) {
		const struct op *x = &w.writes[i];

		if (x->key != r->key)
			continue;
		if (x->value == r->value) {
			w.stale |= latest > x->end;
			return;
		}
		if (x->end < r->begin && x->begin > latest)
			latest = x->begin;
	}
	w.stale |= !r->value && latest; /* otherwise its write is still in flight */
}

static void end_op(struct client *c, bool happened, bool known)
{
	struct op op = c->op;

	c->in_flight = false;
	op.end = known ? w.now : INT64_MAX;
	if (op.is_read && happened && known)
		check_read(&op);
	w.unknown |= !known && !op.is_read;
	if (!op.is_read && (happened || !known) && w.n_writes < OPS)
		w.writes[w.n_writes++] = op;
}

void host__respond(int connection, const char *text)
{
	struct node *n = &w.nodes[me->self];
	struct client *c = &n->clients[connection % PER_NODE];
	bool rejected = !strncmp(text, "no:", 3);

	if (!c->in_flight || c->connection != connection)
		return;
	if (c->op.is_read)
		c->op.value = strtoll(text, NULL, 10); /* `none` is 0, which nobody writes */
	if (!rejected) {
		if (w.now - n->responded > n->gap)
			n->gap = w.now - n->responded;
		n->responded = w.now;
	}
	end_op(c, !rejected, strcmp(text, "maybe\n") != 0);
}

static void send_op(struct node *n, int i)
{
	struct client *c = &n->clients[i];
	char *line = n->requests[n->n_requests].line;

	c->op = (struct op){.begin = w.now, .key = -1, .value = ++w.values};
	if (i) {
		c->op.key = (int)rng__below(&w.rng, KEYS);
		c->op.is_read = chance(70, 100);
	}
	if (c->op.is_read)
		sprintf(line, "get r%d\n", c->op.key);
	else if (i)
		sprintf(line, "put r%d %" PRId64 "\n", c->op.key, c->op.value);
	else
		sprintf(line, "put s%" PRId64 " 1\n", c->op.value);
	n->requests[n->n_requests++].connection = c->connection;
	c->in_flight = true;
	/* in total, 100 set and 200 register operations per second */
	c->due = w.now + (i ? 20 : 10) * w.n * MS;
}

static void step_clients(struct node *n)
{
	for (int i = 0; i < PER_NODE; i++) {
		struct client *c = &n->clients[i];

		if (c->in_flight && w.now - c->op.begin > TIMEOUT) {
			end_op(c, false, false);
			c->connection = (c->connection + PER_NODE) % (CONNECTIONS * PER_NODE);
		}
		if (c->in_flight || w.now < c->due || n->n_requests == CLIENTS)
			continue;
		if (n->down)
			c->due = w.now + 10 * MS;
		else
			send_op(n, i);
	}
}

/* ---- faults ---- */

static void choose(enum victim target, bool *ret)
{
	int n = 0, left = w.n;

	for (int i = 0; i < w.n; i++) {
		bool leads = w.nodes[i].server.role == LEADER;

		ret[i] = target == VICTIM_MEMBERS || (target == VICTIM_LEADER ? leads : !leads);
		n += ret[i];
	}
	if (target == VICTIM_FOLLOWER || target == VICTIM_MINORITY || target == VICTIM_MAJORITY)
		left = target == VICTIM_FOLLOWER   ? 1
		       : target == VICTIM_MINORITY ? (w.n - 1) / 2
						   : w.n / 2 + 1;
	for (int i = 0; i < w.n; i++) {
		if (!ret[i])
			continue;
		ret[i] = chance(left, n--);
		left -= ret[i];
	}
}

static void start(struct node *n)
{
	struct server *s = &n->server;

	*s = (struct server){.self = s->self,
			     .n_servers = w.n,
			     .disk = s->disk,
			     .live = s->live,
			     .incoming = s->incoming};
	if (w.bug < BUGS)
		s->bugs[w.bug] = true;
	me = s;
	server__start();
}

static void apply_fault(const struct trial_fault *f, const struct fault_state *a, int by)
{
	for (int i = 0; i < w.n; i++) {
		struct node *n = &w.nodes[i];

		if (!a->target[i])
			continue;
		if (f->action == TRIAL_PAUSE)
			n->paused += by;
		if (f->action != TRIAL_KILL && f->action != TRIAL_RESTART)
			continue;
		n->down += by;
		n->n_requests = 0;
		if (!n->down)
			start(n);
	}
}

/* Return the start time of fault @i, as far as it is known. */
static int64_t begin_of(size_t i)
{
	const struct trial_fault *f = &w.trial->v[i];
	const struct fault_state *before = i ? &w.faults[i - 1] : NULL;

	if (f->trigger == TRIGGER_START || !i)
		return f->wait_ns;
	if (!before->begin)
		return INT64_MAX;
	if (f->trigger == TRIGGER_LEADER)
		return w.changes > before->changes ? w.last_change + f->wait_ns : INT64_MAX;
	return (f->trigger == TRIGGER_FAULT_END ? before->end : before->begin) + f->wait_ns;
}

/* Returns true once all faults have ended. */
static bool step_faults(void)
{
	bool over = true;

	for (size_t i = 0; i < w.trial->n; i++) {
		const struct trial_fault *f = &w.trial->v[i];
		struct fault_state *a = &w.faults[i];

		if (!a->begin && w.now >= begin_of(i)) {
			choose(f->target, a->target);
			choose(f->peer, a->peer);
			a->begin = w.now;
			a->end = w.now + f->for_ns;
			a->changes = w.changes;
			apply_fault(f, a, 1);
		}
		if (a->begin && w.now == a->end)
			apply_fault(f, a, -1);
		over &= a->begin && w.now >= a->end;
	}
	return over;
}

/* ---- the result ---- */

static void probe(void)
{
	int leaders = 0;

	for (int i = 0; i < w.n; i++) {
		const struct server *s = &w.nodes[i].server;
		int *term_leader = &w.term_leader[s->disk->term % 4096];

		if (s->role != LEADER || w.nodes[i].paused || w.nodes[i].down)
			continue;
		leaders++;
		w.same_term |= *term_leader && *term_leader != i + 1;
		if (*term_leader == i + 1)
			continue;
		*term_leader = i + 1;
		if (!w.rank[i])
			w.rank[i] = ++w.n_ranks;
		w.fingerprint = hash__update(w.fingerprint, &w.rank[i], sizeof(int));
		if (w.leader >= 0 && w.leader != i) {
			w.changes++;
			w.last_change = w.now;
			if (!w.elect_ns && w.faults[0].begin)
				w.elect_ns = w.now - w.faults[0].begin;
		}
		w.leader = i;
	}
	w.overlap |= leaders > 1;
}

static const struct server *leader(void)
{
	const struct server *best = NULL;

	for (int i = 0; i < w.n; i++) {
		const struct server *s = &w.nodes[i].server;

		if (s->role == LEADER && s->commit >= s->first_of_term &&
		    (!best || s->disk->term > best->disk->term))
			best = s;
	}
	return best;
}

static void read_back(const struct server *s)
{
	char key[32];

	for (int i = 0; i < w.n_writes; i++) {
		const struct op *x = &w.writes[i];
		bool found = false;

		snprintf(key, sizeof(key), "s%" PRId64, x->value);
		for (int64_t k = 0; k < s->live->n && !found && x->key < 0; k++)
			found = !strcmp(s->live->items[k].key, key);
		w.lost |= x->key < 0 && x->end != INT64_MAX && !found;
	}
	for (int64_t k = 0; k < s->live->n; k++) {
		const struct item *i = &s->live->items[k];
		struct op last = {.begin = w.now, .key = i->key[1] - '0', .value = i->value};

		if (i->key[0] == 'r')
			check_read(&last);
	}
}

static void step(void)
{
	for (int i = 0; i < w.n; i++) {
		struct node *n = &w.nodes[i];

		step_clients(n);
		if (n->paused || n->down)
			continue;
		me = &n->server;
		for (int k = 0; k < n->n_requests; k++)
			server__request(n->requests[k].connection, n->requests[k].line);
		n->n_requests = 0;
		server__tick();
	}
	/*
	 * This runs after the clients, so that a resumed server serves them before it hears from
	 * its peers.
	 */
	for (int i = 0; i < w.n * w.n; i++)
		deliver(i / w.n, i % w.n);
	if (w.now % PROBE_EVERY == 0)
		probe();
	w.now += STEP;
}

/* ---- a trial ---- */

static void prepare(const struct trial *t, enum bug bug, int servers, uint64_t seed)
{
	struct world old = w;

	memset(&w, 0, sizeof(w));
	w.links = old.links ? old.links : calloc(SERVERS * SERVERS, sizeof(*w.links));
	for (int i = 0; i < SERVERS * SERVERS; i++)
		w.links[i].head = w.links[i].tail;
	w.writes = old.writes ? old.writes : calloc(OPS, sizeof(*w.writes));
	w.now = STEP;
	w.n = servers;
	w.trial = t;
	w.leader = -1;
	w.fingerprint = HASH_INIT;
	w.rng = rng__fork(seed, 1);
	srand((unsigned int)rng__next(&w.rng));
	w.bug = bug;
	for (int i = 0; i < servers; i++) {
		struct server *s = &w.nodes[i].server;

		s->self = i;
		s->disk = old.nodes[i].server.disk ? old.nodes[i].server.disk
						   : calloc(1, sizeof(*s->disk));
		s->live = old.nodes[i].server.live ? old.nodes[i].server.live
						   : calloc(2, sizeof(*s->live));
		s->incoming = s->live + 1;
		if (!s->disk || !s->live || !w.links || !w.writes)
			abort();
		s->disk->term = s->disk->last = s->disk->current = 0;
		s->disk->snapshots[0].index = s->disk->snapshots[0].term = s->disk->snapshots[0].n =
			0;
		for (int k = 0; k < PER_NODE; k++)
			w.nodes[i].clients[k].connection = k;
		start(&w.nodes[i]);
	}
}

void virtual__trial(const struct trial *t, enum bug bug, int servers, uint64_t seed,
		    struct trial_result *ret)
{
	int64_t limit = trial__duration(t, 10 * NS_PER_S), over = 0;

	prepare(t, bug, servers, seed);
	while (w.now < limit && (!over || w.now < over + t->tail_ns)) {
		if (step_faults() && !over)
			over = w.now;
		step();
	}
	*ret = (struct trial_result){.verdict = RESULT_UNKNOWN};
	for (int64_t end = w.now + WAIT_MAX; !leader() && w.now < end;)
		step();
	if (!over || !leader())
		return;
	read_back(leader());
	ret->changes = (unsigned int)w.changes;
	ret->elect_ns = w.elect_ns;
	ret->tail_ns = w.last_change > over ? w.last_change - over : 0;
	ret->level = w.lost ? 4 : w.stale ? 2 : w.overlap;
	for (int i = 0; i < w.n; i++)
		if (w.nodes[i].gap > ret->gap_ns)
			ret->gap_ns = w.nodes[i].gap;
	w.fingerprint = hash__update(w.fingerprint, &ret->level, sizeof(ret->level));
	w.fingerprint = hash__update(w.fingerprint, &w.unknown, sizeof(w.unknown));
	ret->fingerprint = w.fingerprint;
	ret->verdict = w.lost || w.stale || w.same_term ? RESULT_FAIL : RESULT_PASS;
	snprintf(ret->reason, sizeof(ret->reason), "%s%s%s", w.lost ? "lost " : "",
		 w.stale ? "stale " : "", w.same_term ? "same term" : "");
}
