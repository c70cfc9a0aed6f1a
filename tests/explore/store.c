// SPDX-License-Identifier: GPL-2.0-only
/*
 * store.c: a small replicated store to test `chaos explore` on. Its timeouts are short, so a trial
 * takes seconds.
 *
 * 	store SELF DIR BUGS IP...
 *
 * SELF is the index of this server in the list of addresses, from 0. DIR holds its log. BUGS is
 * `none`, or a comma-separated list of bugs that real stores have had; see raft.h.
 *
 * Clients send lines to TCP port 7000:
 *
 * 	put KEY NUMBER, get KEY, cas KEY OLD NEW, keys PREFIX, status
 *
 * The response is one line: a number, `ok`, `none` or `differs`; `no` if the operation failed, or
 * `maybe` if its outcome is unknown.
 */
#include "explore/raft.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define PORT 7000

static struct server server;
static struct sockaddr_in peers[SERVERS];
static int udp, listener, clients[CLIENTS]; /* -1: none */

int64_t host__now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 * MS + t.tv_nsec;
}

void host__send(int to, const struct message *m, size_t size)
{
	sendto(udp, m, size, 0, (struct sockaddr *)&peers[to], sizeof(peers[to]));
}

void host__respond(int client, const char *text)
{
	if (send(clients[client], text, strlen(text), MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
		shutdown(clients[client], SHUT_RDWR);
}

static void on_client(int i)
{
	/* A client sends one line and waits for the response, so the line arrives in one piece. */
	char line[128];
	ssize_t n = recv(clients[i], line, sizeof(line) - 1, MSG_DONTWAIT);

	if (n > 0) {
		line[n] = '\0';
		server__request(i, line);
		return;
	}
	close(clients[i]);
	clients[i] = -1;
	server.pending_index[i] = 0;
}

static void on_connect(void)
{
	int fd, i;

	while ((fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC)) >= 0) {
		for (i = 0; i < CLIENTS && clients[i] >= 0; i++)
			;
		if (i < CLIENTS)
			clients[i] = fd;
		else
			close(fd);
	}
}

static void loop(void)
{
	struct pollfd p[CLIENTS + 2] = {{.fd = udp, .events = POLLIN},
					{.fd = listener, .events = POLLIN}};
	struct message m;

	for (;;) {
		for (int i = 0; i < CLIENTS; i++)
			p[i + 2] = (struct pollfd){.fd = clients[i], .events = POLLIN};
		if (poll(p, CLIENTS + 2, 10) < 0 && errno != EINTR)
			return;
		for (int i = 0; i < CLIENTS; i++)
			if (p[i + 2].revents)
				on_client(i);
		if (p[1].revents)
			on_connect();
		if (recv(udp, &m, sizeof(m), MSG_DONTWAIT) > 0)
			server__receive(&m);
		server__tick();
	}
}

static struct disk *map(const char *dir)
{
	char path[4096];
	void *p;
	int fd;

	snprintf(path, sizeof(path), "%s/log", dir);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || ftruncate(fd, sizeof(struct disk)))
		return NULL;
	p = mmap(NULL, sizeof(struct disk), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	close(fd);
	return p == MAP_FAILED ? NULL : p;
}

static int bind_to(int type)
{
	int fd = socket(AF_INET, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), on = 1, sndbuf = 1 << 20;

	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &sndbuf,
		   sizeof(sndbuf)); /* for a long list of keys */
	return bind(fd, (struct sockaddr *)&peers[server.self], sizeof(*peers)) ? -1 : fd;
}

static bool read_bugs(char *list)
{
	for (char *name = strtok(list, ","); name; name = strtok(NULL, ",")) {
		int i = 0;

		while (i < BUGS && strcmp(name, bug_names[i]))
			i++;
		if (i < BUGS)
			server.bugs[i] = true;
		else if (strcmp(name, "none"))
			return fprintf(stderr, "store: no bug has the name %s\n", name), false;
	}
	return true;
}

int main(int argc, char **argv)
{
	if (argc < 5 || argc - 4 > SERVERS)
		return fprintf(stderr, "usage: store SELF DIR BUGS IP...\n"), 2;
	server.self = atoi(argv[1]);
	server.n_servers = argc - 4;
	if (!read_bugs(argv[3]))
		return 2;
	for (int i = 0; i < server.n_servers; i++)
		peers[i] = (struct sockaddr_in){.sin_family = AF_INET,
						.sin_port = htons(PORT),
						.sin_addr.s_addr = inet_addr(argv[i + 4])};
	for (int i = 0; i < CLIENTS; i++)
		clients[i] = -1;
	server.disk = map(argv[2]);
	server.live = calloc(2, sizeof(*server.live));
	server.incoming = server.live + 1;
	udp = bind_to(SOCK_DGRAM);
	listener = bind_to(SOCK_STREAM);
	if (!server.disk || !server.live || udp < 0 || listener < 0 || listen(listener, CLIENTS))
		return perror("store"), 1;
	srand((unsigned int)host__now() + (unsigned int)server.self);
	me = &server;
	server__start();
	loop();
	return 1;
}
