// SPDX-License-Identifier: GPL-2.0-only
#include "explore/raft.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *const bug_names[BUGS + 1] = {
	"lost-update",	 "stale-read", "lease-unchecked", "log-truncated", "vote-twice",
	"snapshot-tail", NULL};

struct server *me;

static struct state *snapshot(void)
{
	return &me->disk->snapshots[me->disk->current];
}

static struct entry *entry(int64_t index)
{
	return &me->disk->log[index % LOG];
}

static int64_t term_of(int64_t index)
{
	return index == snapshot()->index ? snapshot()->term : entry(index)->term;
}

static void reset_election_timer(void)
{
	me->election_at = host__now() + ELECTION + rand() % 200 * MS;
}

static void respond(int client, const char *text)
{
	me->pending_index[client] = 0;
	host__respond(client, text);
}

/* ---- the state machine ---- */

static struct item *find(struct state *s, const char *key)
{
	for (int64_t i = 0; i < s->n; i++) /* fixed-size keys, padded with zeros */
		if (!memcmp(s->items[i].key, key, sizeof(s->items[i].key)))
			return &s->items[i];
	return NULL;
}

static const char *apply(const struct entry *e)
{
	struct item *i = find(me->live, e->item.key);

	if (e->op == NOOP)
		return "";
	if (e->op == CAS && (!i || i->value != e->expect))
		return i ? "differs\n" : "none\n";
	if (!i && me->live->n == ITEMS)
		return "no: full\n";
	if (!i)
		i = &me->live->items[me->live->n++];
	*i = e->item;
	return "ok\n";
}

static void copy_state(struct state *to, const struct state *from)
{
	memcpy(to, from, offsetof(struct state, items) + (size_t)from->n * sizeof(*from->items));
}

static void take_snapshot(void)
{
	copy_state(&me->disk->snapshots[!me->disk->current], me->live);
	me->disk->current = !me->disk->current;
}

static void apply_all(void)
{
	while (me->live->index < me->commit) {
		const struct entry *e = entry(++me->live->index);
		const char *text = apply(e);

		me->live->term = e->term;
		for (int i = 0; i < CLIENTS; i++)
			if (me->pending_index[i] == me->live->index)
				respond(i, text);
		if (me->live->index - snapshot()->index >= SNAPSHOT_EVERY)
			take_snapshot();
	}
}

/* --- messages --------------------------------------------------------------------------------- */

static void send_message(int to, struct message *m, size_t size)
{
	m->from = me->self;
	m->term = me->disk->term;
	host__send(to, m, offsetof(struct message, entries) + size);
}

static void send_snapshot(int to, int64_t first)
{
	const struct state *s = snapshot();
	struct message m = {.type = SNAPSHOT, .sent = host__now(), .first = first, .total = s->n};

	m.index = m.commit = s->index;
	m.index_term = s->term;
	m.n = s->n - first < BATCH ? s->n - first : BATCH;
	memcpy(m.items, s->items + first, (size_t)m.n * sizeof(*m.items));
	if (me->bugs[SNAPSHOT_TAIL]) {
		m.commit = me->live->index;
		m.index_term = me->live->term;
	}
	send_message(to, &m, (size_t)m.n * sizeof(*m.items));
}

static void send_entries(int to)
{
	struct message m = {.type = APPEND,
			    .sent = host__now(),
			    .commit = me->commit,
			    .index = me->next[to] - 1};

	if (m.index < snapshot()->index)
		return send_snapshot(to, 0);
	m.index_term = term_of(m.index);
	while (m.n < BATCH && m.index + m.n < me->disk->last) {
		m.entries[m.n] = *entry(m.index + m.n + 1);
		m.n++;
	}
	send_message(to, &m, (size_t)m.n * sizeof(*m.entries));
}

static void to_all(void (*f)(int))
{
	for (int i = 0; i < me->n_servers; i++)
		if (i != me->self)
			f(i);
}

static void request_vote(int to)
{
	struct message m = {
		.type = VOTE, .index = me->disk->last, .index_term = term_of(me->disk->last)};

	if (!me->voted_for_us[to] || me->bugs[VOTE_TWICE])
		send_message(to, &m, 0);
}

/* --- roles ------------------------------------------------------------------------------------ */

static void become_follower(int64_t term)
{
	if (term > me->disk->term) {
		me->disk->term = term;
		me->disk->voted_for = -1;
	}
	if (me->role == LEADER)
		for (int i = 0; i < CLIENTS; i++)
			if (me->pending_index[i])
				respond(i, "maybe\n");
	if (me->role != FOLLOWER)
		reset_election_timer();
	me->role = FOLLOWER;
}

static int64_t add(const struct entry *e)
{
	*entry(me->disk->last + 1) = *e;
	entry(me->disk->last + 1)->term = me->disk->term;
	me->disk->last++;
	to_all(send_entries);
	return me->disk->last;
}

static void become_leader(void)
{
	me->role = LEADER;
	me->ticks = 0;
	for (int i = 0; i < me->n_servers; i++) {
		me->next[i] = me->disk->last + 1;
		me->match[i] = 0;
		me->last_ack[i] =
			host__now(); /* no read before the first commit, which needs real replies */
	}
	me->first_of_term = add(&(struct entry){.op = NOOP});
	me->heartbeat_at = host__now() + HEARTBEAT;
}

static void campaign(void)
{
	me->role = CANDIDATE;
	me->disk->voted_for = me->self;
	me->disk->term++;
	me->votes = 1;
	memset(me->voted_for_us, 0, sizeof(me->voted_for_us));
	reset_election_timer();
	me->heartbeat_at = host__now() + HEARTBEAT;
	to_all(request_vote);
}

/* The highest value that a majority has reached; this server has reached @own. */
static int64_t quorum_value(const int64_t *v, int64_t own)
{
	int64_t best = 0;

	for (int i = 0; i < me->n_servers; i++) {
		int64_t x = i == me->self ? own : v[i];
		int n = 0;

		for (int j = 0; j < me->n_servers; j++)
			n += (j == me->self ? own : v[j]) >= x;
		if (n > me->n_servers / 2 && x > best)
			best = x;
	}
	return best;
}

/* Time since a majority last acknowledged this leader. */
static int64_t time_since_quorum(void)
{
	return me->bugs[LEASE_UNCHECKED] ? me->ticks * TICK
					 : host__now() - quorum_value(me->last_ack, host__now());
}

static bool has_lease(void)
{
	return me->role == LEADER && time_since_quorum() < LEASE;
}

static void advance_commit(void)
{
	int64_t to =
		me->bugs[LOST_UPDATE] ? me->disk->last : quorum_value(me->match, me->disk->last);

	if (me->role == LEADER && to > me->commit && term_of(to) == me->disk->term) {
		me->commit = to;
		apply_all();
	}
}

/* ---- incoming messages ---- */

static void on_vote(const struct message *m)
{
	struct message reply = {.type = VOTE_REPLY};
	int64_t term = term_of(me->disk->last);
	bool newer = m->index_term > term || (m->index_term == term && m->index >= me->disk->last);

	if (m->term == me->disk->term &&
	    (me->disk->voted_for == -1 || me->disk->voted_for == m->from) &&
	    (newer || me->bugs[LOG_TRUNCATED])) {
		me->disk->voted_for = m->from;
		reset_election_timer();
		send_message(m->from, &reply, 0);
	}
}

static void on_vote_reply(const struct message *m)
{
	if (me->role != CANDIDATE || m->term != me->disk->term ||
	    (me->voted_for_us[m->from] && !me->bugs[VOTE_TWICE]))
		return;
	me->voted_for_us[m->from] = true;
	if (++me->votes > me->n_servers / 2)
		become_leader();
}

static void on_append(const struct message *m)
{
	struct message reply = {.type = APPEND_REPLY, .sent = m->sent, .index = -1};
	int64_t base = snapshot()->index, at = m->index;

	if (m->index > me->disk->last || (m->index >= base && term_of(m->index) != m->index_term)) {
		reply.first = m->index > me->disk->last ? me->disk->last + 1
							: m->index; /* retry from here */
		return send_message(m->from, &reply, 0);
	}
	for (int64_t i = 0; i < m->n; i++) {
		if (++at <= base || (at <= me->disk->last && term_of(at) == m->entries[i].term))
			continue;
		if (at <= me->live->index) { /* only with a bug */
			copy_state(me->live, snapshot());
			me->commit = me->live->index;
		}
		me->disk->last = at - 1;
		*entry(at) = m->entries[i];
		me->disk->last = at;
	}
	reply.index = at;
	at = m->commit < at ? m->commit : at;
	me->commit = at > me->commit ? at : me->commit;
	apply_all();
	send_message(m->from, &reply, 0);
}

static void on_append_reply(const struct message *m)
{
	if (m->index < 0) {
		if (m->first && m->first != me->next[m->from]) {
			me->next[m->from] = m->first;
			send_entries(m->from);
		}
		return;
	}
	if (m->index <= me->match[m->from])
		return;
	me->match[m->from] = m->index;
	me->next[m->from] = m->index + 1;
	advance_commit();
	if (m->index < me->disk->last)
		send_entries(m->from);
}

static void on_snapshot(const struct message *m)
{
	struct message reply = *m;

	reply.type = SNAPSHOT_ACK;
	reply.first += m->n;
	if (m->index <= me->live->index) {
		reply.first = m->total;
		return send_message(m->from, &reply, 0);
	}
	if (m->first && (me->incoming->index != m->index || me->incoming->n != m->first))
		return;
	me->incoming->index = m->index;
	me->incoming->term = m->index_term;
	memcpy(me->incoming->items + m->first, m->items, (size_t)m->n * sizeof(*m->items));
	me->incoming->n = reply.first;
	if (reply.first == m->total) {
		if (m->commit <= me->disk->last && term_of(m->commit) != m->index_term)
			me->disk->last = m->commit - 1;
		copy_state(me->live, me->incoming);
		me->live->index = me->commit = m->commit;
		take_snapshot();
		if (me->disk->last < me->commit)
			me->disk->last = me->commit;
	}
	send_message(m->from, &reply, 0);
}

static void on_snapshot_ack(const struct message *m)
{
	if (m->first < m->total) /* restart if there is a newer snapshot */
		return send_snapshot(m->from, m->index == snapshot()->index ? m->first : 0);
	if (m->commit > me->match[m->from])
		me->match[m->from] = m->commit;
	me->next[m->from] = me->match[m->from] + 1;
	send_entries(m->from);
}

void server__receive(const struct message *m)
{
	static void (*const on[])(const struct message *) = {
		on_vote, on_vote_reply, on_append, on_append_reply, on_snapshot, on_snapshot_ack,
	};
	bool from_leader = m->type == APPEND || m->type == SNAPSHOT;

	/*
	 * A follower that has heard from a leader promises not to vote for another during the
	 * lease.
	 */
	if (m->type == VOTE && (host__now() < me->no_vote_until || has_lease()))
		return;
	if (m->term > me->disk->term ||
	    (m->term == me->disk->term && from_leader && me->role == CANDIDATE))
		become_follower(m->term);
	if (m->term < me->disk->term) {
		/* An old leader learns of the new term. */
		if (from_leader)
			send_message(m->from, &(struct message){.type = APPEND_REPLY, .index = -1},
				     0);
		return;
	}
	if (from_leader) {
		reset_election_timer();
		me->no_vote_until = host__now() + LEASE;
	}
	if (me->role == LEADER && m->sent > me->last_ack[m->from]) {
		me->last_ack[m->from] = m->sent;
		me->ticks = 0;
	}
	if (me->role == LEADER || (m->type != APPEND_REPLY && m->type != SNAPSHOT_ACK))
		on[m->type](m);
}

/* --- clients ---------------------------------------------------------------------------------- */

static void list(int client, const char *prefix)
{
	char *text = malloc(ITEMS * sizeof(me->live->items->key) + 8);
	size_t len = 0;

	for (int64_t i = 0; i < me->live->n; i++)
		if (!strncmp(me->live->items[i].key, prefix, strlen(prefix)))
			len += (size_t)sprintf(text + len, "%s\n",
					       me->live->items[i].key + strlen(prefix));
	strcpy(text + len, "end\n");
	respond(client, text);
	free(text);
}

static void read_state(int client, const char *verb, const char *key)
{
	const struct item *i = find(me->live, key);
	char text[32] = "none\n";

	if (i)
		snprintf(text, sizeof(text), "%lld\n", (long long)i->value);
	if (me->role != LEADER || me->commit < me->first_of_term ||
	    (!has_lease() && !me->bugs[STALE_READ]))
		return respond(client, "no: not the leader\n");
	if (!strcmp(verb, "keys"))
		return list(client, key);
	respond(client, text);
}

void server__request(int client, const char *line)
{
	static const char *const roles[] = {"follower", "candidate", "leader"};
	struct entry e = {.op = PUT};
	long long a = 0, b = 0;
	char verb[8] = "", text[64];
	int n = sscanf(line, "%7s %31s %lld %lld", verb, e.item.key, &a, &b);

	if (!strcmp(verb, "status")) {
		snprintf(text, sizeof(text), "%s %lld\n", roles[me->role],
			 (long long)me->disk->term);
		return respond(client, text);
	}
	if (n == 2 && (!strcmp(verb, "get") || !strcmp(verb, "keys")))
		return read_state(client, verb, e.item.key);
	if (!(n == 3 && !strcmp(verb, "put")) && !(n == 4 && !strcmp(verb, "cas")))
		return respond(client, "no: what?\n");
	if (me->role != LEADER || me->disk->last - snapshot()->index >= LOG - 1)
		return respond(client, "no: not the leader\n");
	if (n == 4)
		e.op = CAS;
	e.expect = a;
	e.item.value = n == 4 ? b : a;
	me->pending_index[client] = me->disk->last + 1;
	add(&e);
	advance_commit();
}

/* --- time ------------------------------------------------------------------------------------- */

void server__tick(void)
{
	if (host__now() >= me->tick_at) {
		me->tick_at = host__now() + TICK;
		me->ticks++;
	}
	if (me->role == LEADER && !me->bugs[STALE_READ] && time_since_quorum() > 2 * ELECTION)
		become_follower(me->disk->term);
	if (host__now() >= me->heartbeat_at) {
		me->heartbeat_at = host__now() + HEARTBEAT;
		if (me->role == LEADER)
			to_all(send_entries);
		if (me->role == CANDIDATE)
			to_all(request_vote);
	}
	if (me->role != LEADER && host__now() >= me->election_at)
		campaign();
}

void server__start(void)
{
	struct disk *d = me->disk;

	copy_state(me->live, snapshot());
	if (!d->term)
		d->voted_for = -1;
	if (d->last < me->live->index)
		d->last = me->live->index;
	me->commit = me->live->index;
	me->no_vote_until = host__now() + LEASE; /* it may have made a promise before a restart */
	reset_election_timer();
}
