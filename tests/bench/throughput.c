// SPDX-License-Identifier: GPL-2.0-only
/*
 * throughput [-r ROUNDS] [-t MS] 'ROW|FROM NETNS|TO NETNS|ADDRESS'...: measures between namespaces:
 *
 *   tcp             TCP throughput in Gbit/s
 *   tcp-cpu         Gbit per CPU second of both ends, which other processes do not affect
 *   rr-tcp, rr-udp  the median RTT of one byte, in µs
 *
 * Rows are interleaved, with one time slice of MS each per round.
 *
 * One thread receives and echoes for all rows, on the first CPU. The other one sends, from the last
 * CPU for throughput and from the first for RTTs, because waking an idle virtual CPU takes longer
 * than the packet, and varies.
 */
#include "lib/os/netns.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include "sample.h"

#include <argp.h>
#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <sched.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>

enum { STREAM, RR_TCP, RR_UDP, N_FLOWS, CHUNK = 1 << 17, TRIPS_MAX = 1 << 16, EVENTS = 16 };
static const char *const groups[] = {"tcp", "rr-tcp", "rr-udp"};

struct flow {
	int client, server;
	bool echo;
	uint64_t received; /* bytes; updated atomically by the receiving thread */
};

struct stream_row {
	const char *name;
	struct flow flows[N_FLOWS];
};

static unsigned int rounds = 15;
static int64_t slice_ns = 200 * NS_PER_MS;
static int epoll_fd;

static void die(const char *what, const char *why)
{
	fprintf(stderr, "throughput: %s: %s\n", what, why);
	exit(1);
}

static void on_cpu(long cpu)
{
	cpu_set_t set;

	CPU_ZERO(&set);
	CPU_SET((size_t)cpu, &set);
	if (sched_setaffinity(0, sizeof(set), &set))
		die("affinity", strerror(errno));
}

static void *receive(void *unused)
{
	static char buffer[CHUNK];

	on_cpu(0);
	for (;;) {
		struct epoll_event events[EVENTS];
		int n = epoll_wait(epoll_fd, events, EVENTS, -1);

		for (int i = 0; i < n; i++) {
			struct flow *t = events[i].data.ptr;
			ssize_t got = recv(t->server, buffer, sizeof(buffer), MSG_DONTWAIT);

			if (got <= 0)
				continue;
			if (t->echo && send(t->server, buffer, (size_t)got, 0) != got)
				die("echo", strerror(errno));
			__atomic_add_fetch(&t->received, (uint64_t)got, __ATOMIC_RELAXED);
		}
	}
	return unused;
}

/* A socket in @netns. */
static int socket_in(const char *netns, int type)
{
	struct error err = {0};
	_cleanup_close_ int ns = netns__open(netns, &err);
	int home = -1, fd, one = 1;

	if (ns < 0 || netns__enter(ns, &home))
		die(netns, err.msg);
	fd = socket(AF_INET, type | SOCK_CLOEXEC, 0);
	netns__leave(&home);
	if (fd < 0)
		die("socket", strerror(errno));
	/* A fault may drop a datagram, and nothing retransmits it. */
	if (type == SOCK_DGRAM)
		setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 1},
			   sizeof(struct timeval));
	if (type == SOCK_STREAM) {
		setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
		/*
		 * Prefer cubic, whose rate is not paced by a model. Without it, the default is
		 * used.
		 */
		setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, "cubic", strlen("cubic"));
	}
	return fd;
}

static void flow__open(struct flow *t, int type, bool echo, char *const field[])
{
	struct sockaddr_in at = {.sin_family = AF_INET}, from;
	struct epoll_event event = {.events = EPOLLIN, .data.ptr = t};
	socklen_t len = sizeof(at), from_len = sizeof(from);
	int listener;

	t->echo = echo;
	t->server = socket_in(field[2], type);
	t->client = socket_in(field[1], type);
	if (inet_pton(AF_INET, field[3], &at.sin_addr) != 1 ||
	    bind(t->server, (struct sockaddr *)&at, len) ||
	    getsockname(t->server, (void *)&at, &len) ||
	    (type == SOCK_STREAM && listen(t->server, 1)) ||
	    connect(t->client, (struct sockaddr *)&at, len))
		die(field[3], strerror(errno));
	if (type == SOCK_STREAM) {
		listener = t->server;
		t->server = accept(listener, NULL, NULL);
		close(listener);
	} else if (getsockname(t->client, (void *)&from, &from_len) ||
		   connect(t->server, (struct sockaddr *)&from, from_len)) {
		die("connect", strerror(errno));
	}
	if (t->server < 0 || epoll_ctl(epoll_fd, EPOLL_CTL_ADD, t->server, &event))
		die("accept", strerror(errno));
}

static void row__open(struct stream_row *row, char *arg)
{
	char *field[4];

	for (size_t i = 0; i < ARRAY_SIZE(field); i++) {
		field[i] = strsep(&arg, "|");
		if (!field[i])
			die("a row has four fields", "ROW|FROM NETNS|TO NETNS|ADDRESS");
	}
	row->name = field[0];
	flow__open(&row->flows[STREAM], SOCK_STREAM, false, field);
	flow__open(&row->flows[RR_TCP], SOCK_STREAM, true, field);
	flow__open(&row->flows[RR_UDP], SOCK_DGRAM, true, field);
}

static double throughput(struct flow *t, double *ret_by_cpu)
{
	static char buffer[CHUNK];
	uint64_t before = __atomic_load_n(&t->received, __ATOMIC_RELAXED);
	int64_t start = clock__now(), cpu = sample__clock(CLOCK_PROCESS_CPUTIME_ID), now;
	double bits;

	do {
		if (send(t->client, buffer, sizeof(buffer), 0) < 0)
			die("send", strerror(errno));
		now = clock__now();
	} while (now - start < slice_ns);
	bits = (double)(__atomic_load_n(&t->received, __ATOMIC_RELAXED) - before) * 8;
	*ret_by_cpu = bits / (double)(sample__clock(CLOCK_PROCESS_CPUTIME_ID) - cpu);
	return bits / (double)(now - start);
}

static int by_value(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return (x > y) - (x < y);
}

static double round_trip(struct flow *t)
{
	static uint32_t trips[TRIPS_MAX];
	int64_t start = clock__now(), now = start, last;
	size_t n = 0;
	char byte = 0;

	do {
		last = now;
		if (send(t->client, &byte, 1, 0) != 1 ||
		    (recv(t->client, &byte, 1, 0) != 1 && errno != EAGAIN))
			die("round trip", strerror(errno));
		now = clock__now();
		trips[n++] = (uint32_t)(now - last);
	} while (now - start < slice_ns && n < TRIPS_MAX);
	qsort(trips, n, sizeof(*trips), by_value);
	return trips[n / 2] / 1e3;
}

static void measure(struct stream_row *rows, int n_rows, int kind, long cpu)
{
	on_cpu(cpu);
	for (unsigned int round = 0; round <= rounds; round++)
		for (int i = 0; i < n_rows; i++) {
			struct flow *t = &rows[i].flows[kind];
			double value, by_cpu = 0;

			value = kind == STREAM ? throughput(t, &by_cpu) : round_trip(t);
			/* The first round lets TCP open its window. */
			if (!round)
				continue;
			sample__print(groups[kind], rows[i].name, round, value);
			if (kind == STREAM)
				sample__print("tcp-cpu", rows[i].name, round, by_cpu);
		}
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	(void)state;
	switch (key) {
	case 'r':
		rounds = (unsigned int)atoi(arg);
		return 0;
	case 't':
		slice_ns = atoi(arg) * NS_PER_MS;
		return 0;
	}
	return ARGP_ERR_UNKNOWN;
}

int main(int argc, char **argv)
{
	const struct argp_option options[] = {{"rounds", 'r', "N", 0, "slices of each row", 0},
					      {"time", 't', "MS", 0, "of a slice", 0},
					      {0}};
	const struct argp argp = {options, parse, "ROW...", NULL, NULL, NULL, NULL};
	struct stream_row *rows;
	pthread_t thread;
	int first, n_rows;

	argp_parse(&argp, argc, argv, 0, &first, NULL);
	n_rows = argc - first;
	rows = calloc((size_t)n_rows + 1, sizeof(*rows));
	epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	if (!rows || epoll_fd < 0)
		die("set-up", strerror(errno));
	for (int i = 0; i < n_rows; i++)
		row__open(&rows[i], argv[first + i]);
	if (pthread_create(&thread, NULL, receive, NULL))
		die("thread", strerror(errno));
	measure(rows, n_rows, STREAM, sysconf(_SC_NPROCESSORS_ONLN) - 1);
	measure(rows, n_rows, RR_TCP, 0);
	measure(rows, n_rows, RR_UDP, 0);
	/* The thread still uses the rows and sockets, so they are freed with the process. */
	return fflush(stdout) ? 1 : 0;
}
