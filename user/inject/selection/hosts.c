// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/hosts.h"

#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "inject/selection/prefix.h"

#include <netdb.h>
#include <string.h>
#include <sys/socket.h>

struct resolved_name {
	char *name;
	struct gaicb query;
	bool pending; /* @query is in progress */
	int64_t next_ns;
	bool resolved;
	int code; /* error of getaddrinfo(), if there is no address */
	struct chaos_addr *v;
	size_t n;
};

struct hosts {
	struct resolved_name *v;
	size_t n;
	bool changed;
};

static void start_lookup(struct resolved_name *host)
{
	static const struct addrinfo stream = {.ai_socktype = SOCK_STREAM};
	struct gaicb *query = &host->query;

	host->query = (struct gaicb){.ar_name = host->name, .ar_request = &stream};
	host->pending = !getaddrinfo_a(GAI_NOWAIT, &query, 1, NULL);
	host->next_ns = clock__now() + HOSTS_INTERVAL_S * NS_PER_S;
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
static bool apply_result(struct resolved_name *host, int code, const struct addrinfo *list)
{
	const bool first = !host->resolved, is_gone = code == EAI_NONAME || code == EAI_NODATA;
	struct chaos_addr *v;
	size_t n;

	host->resolved = true;
	/* After other errors the name keeps its addresses. */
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
		int code = host->pending ? gai_error(&host->query) : EAI_INPROGRESS;

		if (code != EAI_INPROGRESS) {
			host->pending = false;
			h->changed |= apply_result(host, code, host->query.ar_result);
			if (host->query.ar_result)
				freeaddrinfo(host->query.ar_result);
		}
		if (!host->pending && clock__now() >= host->next_ns)
			start_lookup(host);
	}
}

struct hosts *hosts__open(const char *const *names, size_t n)
{
	const int64_t end = clock__now() + HOSTS_TIMEOUT_S * NS_PER_S;
	struct hosts *h = xcalloc(1, sizeof(*h));

	h->v = xcalloc(n, sizeof(*h->v));
	for (; h->n < n; h->n++) {
		h->v[h->n].name = xstrdup(names[h->n]);
		start_lookup(&h->v[h->n]);
	}
	for (size_t i = 0; i < n; i++) {
		const struct gaicb *query = &h->v[i].query;
		int64_t left;

		while ((left = end - clock__now()) > 0 && h->v[i].pending &&
		       gai_suspend(&query, 1,
				   &(struct timespec){left / NS_PER_S, left % NS_PER_S}) ==
			       EAI_INTR)
			;
	}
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
	bool blocked = false;

	for (size_t i = 0; h && i < h->n; i++)
		blocked |= h->v[i].pending && gai_cancel(&h->v[i].query) == EAI_NOTCANCELED;
	/* The resolver thread will still write its result there, so the memory must leak. */
	if (!h || blocked)
		return;
	for (size_t i = 0; i < h->n; i++) {
		if (h->v[i].pending && h->v[i].query.ar_result)
			freeaddrinfo(h->v[i].query.ar_result);
		free(h->v[i].name);
		free(h->v[i].v);
	}
	free(h->v);
	free(h);
}
