// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/hosts.h"

#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "inject/selection/prefix.h"

#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/socket.h>

/*
 * One call of getaddrinfo(), in a thread that nobody waits for. getaddrinfo_a(3) is not used
 * because its threads abort the process on a host without libgcc_s.
 */
struct host_lookup {
	atomic_int references;
	atomic_bool done; /* @code and @list are set */
	int code;
	struct addrinfo *list;
	char name[];
};

struct resolved_name {
	char *name;
	struct host_lookup *lookup; /* NULL if none is in progress */
	int64_t next_ns;
	bool resolved;
	int code; /* error of getaddrinfo(), if there is no address */
	struct chaos_addr *v;
	size_t n;
};

struct hosts {
	struct resolved_name *v;
	size_t n;
	enum hosts_refresh refresh;
	bool changed;
};

static void release(struct host_lookup *l)
{
	if (!l || --l->references)
		return;
	if (l->list)
		freeaddrinfo(l->list);
	free(l);
}

static void *resolve(void *arg)
{
	static const struct addrinfo stream = {.ai_socktype = SOCK_STREAM};
	struct host_lookup *l = arg;

	l->code = getaddrinfo(l->name, NULL, &stream, &l->list);
	l->done = true;
	release(l);
	return NULL;
}

static void start_lookup(const struct hosts *h, struct resolved_name *host)
{
	const size_t size = strlen(host->name) + 1;
	struct host_lookup *l = xcalloc(1, sizeof(*l) + size);
	sigset_t all, old;
	pthread_t thread;

	memcpy(l->name, host->name, size);
	l->references = 2;
	/* Signals must interrupt the thread that waits for them. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	if (pthread_create(&thread, NULL, resolve, l)) {
		free(l);
	} else {
		pthread_detach(thread);
		host->lookup = l;
	}
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	host->next_ns =
		clock__now() + NS_PER_MS * (h->refresh == HOSTS_FORGET ? HOSTS_CLUSTER_INTERVAL_MS
								       : HOSTS_INTERVAL_MS);
}

static struct chaos_addr *addresses(const struct addrinfo *list, size_t *ret_n)
{
	struct chaos_addr *v = NULL;

	*ret_n = 0;
	for (const struct addrinfo *a = list; a; a = a->ai_next) {
		const void *in = &((const struct sockaddr_in *)a->ai_addr)->sin_addr;
		const void *in6 = &((const struct sockaddr_in6 *)a->ai_addr)->sin6_addr;

		if (a->ai_family == AF_INET || a->ai_family == AF_INET6)
			*ARRAY_ADD(v, *ret_n) =
				addr__from(a->ai_family, a->ai_family == AF_INET ? in : in6);
	}
	*ret_n = addrs__sort(v, *ret_n);
	return v;
}

/* Returns true if the addresses have changed. */
static bool apply_result(const struct hosts *h, struct resolved_name *host, int code,
			 const struct addrinfo *list)
{
	const bool first = !host->resolved, is_gone = h->refresh == HOSTS_FORGET &&
						      (code == EAI_NONAME || code == EAI_NODATA);
	struct chaos_addr *v;
	size_t n;

	host->resolved = true;
	if (code && !is_gone && host->n)
		return false;
	host->code = code;
	v = addresses(code ? NULL : list, &n);
	if (!first && n == host->n && (!n || !memcmp(v, host->v, n * sizeof(*v)))) {
		free(v);
		return false;
	}
	free(host->v);
	host->v = v;
	host->n = n;
	return true;
}

static void poll_lookups(struct hosts *h)
{
	for (size_t i = 0; i < h->n; i++) {
		struct resolved_name *host = &h->v[i];
		struct host_lookup *l = host->lookup;

		if (l && l->done) {
			h->changed |= apply_result(h, host, l->code, l->list);
			release(TAKE_PTR(host->lookup));
		}
		if (h->refresh != HOSTS_ONCE && !host->lookup && clock__now() >= host->next_ns)
			start_lookup(h, host);
	}
}

struct hosts *hosts__open(const char *const *names, size_t n, enum hosts_refresh refresh)
{
	const int64_t end = clock__now() + HOSTS_TIMEOUT_S * NS_PER_S;
	struct hosts *h = xcalloc(1, sizeof(*h));

	h->refresh = refresh;
	h->v = xcalloc(n, sizeof(*h->v));
	for (; h->n < n; h->n++) {
		h->v[h->n].name = xstrdup(names[h->n]);
		start_lookup(h, &h->v[h->n]);
	}
	for (size_t i = 0; i < n; i++)
		while (h->v[i].lookup && !h->v[i].lookup->done && clock__now() < end)
			nanosleep(&(struct timespec){.tv_nsec = NS_PER_MS}, NULL);
	poll_lookups(h);
	return h;
}

bool hosts__have_changed(struct hosts *h)
{
	bool changed;

	poll_lookups(h);
	changed = h->changed;
	h->changed = false;
	return changed;
}

/*
 * Lists the name servers that were queried. A target may use other servers, which know other names.
 */
static const char *describe_servers(char *buf, size_t size)
{
	_cleanup_fclose_ FILE *f = fopen("/etc/resolv.conf", "re");
	struct text t = text__in(buf, size);
	char line[512], server[64];

	while (f && fgets(line, sizeof(line), f))
		if (sscanf(line, "nameserver %63s", server) == 1)
			text__add(&t, "%s%s", t.n ? ", " : "; queried ", server);
	text__add(&t, "%s",
		  t.n ? " of chaos' own /etc/resolv.conf"
		      : "; /etc/resolv.conf has no name server");
	return buf;
}

int hosts__get(const struct hosts *h, size_t i, struct chaos_addr **ret, size_t *ret_n,
	       struct error *err)
{
	const struct resolved_name *host = &h->v[i];
	char servers[256];

	if (!host->resolved)
		return err__set(err, -EAGAIN, "host `%s` did not resolve within %d s%s", host->name,
				HOSTS_TIMEOUT_S, describe_servers(servers, sizeof(servers)));
	if (!host->n)
		return err__set(err, -ENOENT, "host `%s` does not resolve: %s%s", host->name,
				host->code ? gai_strerror(host->code) : "it has no address",
				describe_servers(servers, sizeof(servers)));
	*ret = xcalloc(host->n, sizeof(**ret));
	memcpy(*ret, host->v, host->n * sizeof(**ret));
	*ret_n = host->n;
	return 0;
}

void hosts__close(struct hosts *h)
{
	if (!h)
		return;
	for (size_t i = 0; i < h->n; i++) {
		release(h->v[i].lookup);
		free(h->v[i].name);
		free(h->v[i].v);
	}
	free(h->v);
	free(h);
}
