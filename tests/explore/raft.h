/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * raft.h: one server of the test store, without any I/O. store.c runs it on a real network,
 * virtual.c in virtual time.
 *
 * It implements Raft with leader leases and snapshots. A leader needs a quorum for each write,
 * and a lease for each read.
 */
#ifndef TESTS_EXPLORE_RAFT_H
#define TESTS_EXPLORE_RAFT_H

#include <stddef.h>
#include <stdint.h>

#define MS 1000000LL
#define HEARTBEAT (50 * MS)
#define LEASE (180 * MS) /* less than the shortest election timeout */
#define ELECTION (200 * MS)
#define TICK (10 * MS)
#define SERVERS 7
#define CLIENTS 256
#define LOG 16384
#define ITEMS 32768
#define SNAPSHOT_EVERY 30
#define BATCH 20 /* entries or items per datagram, to avoid fragmentation */

enum bug {
	LOST_UPDATE, /* the leader acknowledges a write before it is replicated */
	STALE_READ,  /* a leader that has lost its quorum keeps serving reads */
	/* the lease is counted in ticks of a timer, which stops with the process */
	LEASE_UNCHECKED,
	/* a server that rejoins with a short log can win, and the others truncate theirs */
	LOG_TRUNCATED,
	VOTE_TWICE,    /* a retransmitted vote is counted twice */
	SNAPSHOT_TAIL, /* a snapshot lacks the entries since it was taken */
	BUGS
};
extern const char *const bug_names[BUGS + 1]; /* NULL-terminated */

struct item {
	char key[32];
	int64_t value;
};

struct entry {
	int64_t term;
	struct item item;
	int64_t expect;
	enum { NOOP, PUT, CAS } op;
};

struct state {
	int64_t index, term, n;
	struct item items[ITEMS];
};

/* Persistent state, in a mapped file. `current` selects the valid snapshot. */
struct disk {
	int64_t term, voted_for, last, current;
	struct state snapshots[2];
	struct entry log[LOG];
};

enum type { VOTE, VOTE_REPLY, APPEND, APPEND_REPLY, SNAPSHOT, SNAPSHOT_ACK };
struct message {
	enum type type;
	int from;
	int64_t term, index, index_term, commit, sent, n, total, first;
	union {
		struct entry entries[BATCH];
		struct item items[BATCH];
	};
};

struct server {
	int self, n_servers;
	bool bugs[BUGS];
	struct disk *disk;
	/* the applied state; a snapshot that is arriving in chunks */
	struct state *live, *incoming;
	enum { FOLLOWER, CANDIDATE, LEADER } role;
	int64_t commit, no_vote_until, election_at, heartbeat_at, tick_at, ticks, first_of_term;
	int64_t next[SERVERS], match[SERVERS], last_ack[SERVERS], votes;
	bool voted_for_us[SERVERS];
	int64_t pending_index[CLIENTS]; /* the entry for which each client waits; 0: none */
};

/* The server that the functions below operate on. */
extern struct server *me;

/*
 * The persistent state must be valid or zeroed. The rest of the server is zeroed, except its
 * identity.
 */
void server__start(void);
void server__receive(const struct message *m);
/* Handle a client's request line. host__respond() follows, perhaps later. */
void server__request(int client, const char *line);
/* Call this at least every 10 ms. */
void server__tick(void);

/* Provided by the host program. */
int64_t host__now(void);
void host__send(int to, const struct message *m, size_t size);
void host__respond(int client, const char *text);

#endif
