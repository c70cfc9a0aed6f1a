// SPDX-License-Identifier: GPL-2.0-only
/* kube.c: opens and closes the client, and its event loop. */
#include "k8s/client/internal.h"

#include "lib/cleanup.h"

#include <string.h>
#include <sys/random.h>

#define LONGEST_NS (3600 * NS_PER_S)
#define EXEC_EARLY_NS (30 * NS_PER_S) /* renew credentials this long before they expire */
#define EXEC_EVERY_NS (10 * NS_PER_S)

int kube__credentials(struct kube *k, bool again, struct error *err)
{
	int64_t now = clock__now();
	bool over = clock__realtime() > k->exec_until_ns - EXEC_EARLY_NS;

	if (!k->config->exec || !(over || again))
		return 0;
	/* The command ran a moment ago: use the credentials that we have. */
	if (now < k->exec_next_ns)
		return 0;
	k->exec_next_ns = now + EXEC_EVERY_NS;
	return kube_exec__run(k->config, KUBE_EXEC_LIMIT_NS, &k->exec_until_ns, err);
}

/* libcurl verifies the name in the URL: put tls-server-name there, and connect to the address. */
static int rename_server(struct kube *k, CURLU *u)
{
	const char *name = k->config->tls_name;
	char *host = NULL, *port = NULL;
	int r = -EINVAL;

	if (!curl_url_get(u, CURLUPART_HOST, &host, 0) &&
	    !curl_url_get(u, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) &&
	    !curl_url_set(u, CURLUPART_HOST, name, 0)) {
		_cleanup_free_ char *to = xasprintf("%s:%s:%s:%s", name, port, host, port);

		k->host = xasprintf("Host: %s:%s", host, port);
		k->connect_to = curl_slist_append(NULL, to);
		r = 0;
	}
	curl_free(host);
	curl_free(port);
	return r;
}

static int set_base(struct kube *k, struct error *err)
{
	const char *server = k->config->server;
	CURLU *u = curl_url();
	char *url = NULL;
	int r = curl_url_set(u, CURLUPART_URL, server, 0) ? -EINVAL : 0;

	if (!r && k->config->tls_name && !strncmp(server, "https://", 8))
		r = rename_server(k, u);
	if (!r && !curl_url_get(u, CURLUPART_URL, &url, 0)) {
		size_t len = strlen(url);

		/* libcurl adds a "/" to a URL without a path. */
		while (len && url[len - 1] == '/')
			len--;
		k->base = xstrndup(url, len);
	}
	curl_free(url);
	curl_url_cleanup(u);
	return k->base ? 0 : err__set(err, -EINVAL, "`%s` is not a URL of a server", server);
}

int kube__open(struct kube_config *c, struct kube **ret, struct error *err)
{
	struct kube *k;
	int r;

	if (!c->server ||
	    (strncmp(c->server, "https://", 8) != 0 && strncmp(c->server, "http://", 7) != 0))
		return err__set(err, -EINVAL, "`%s` is not an http(s) URL of a server",
				c->server ? c->server : "");
	k = xcalloc(1, sizeof(*k));
	k->config = c;
	k->multi = curl_multi_init();
	if (getrandom(&k->rng.state, sizeof(k->rng.state), GRND_NONBLOCK) < 0)
		r = err__set(err, -errno, "%s", strerror(errno));
	else
		r = set_base(k, err) ?: kube__credentials(k, false, err);
	if (r) {
		kube__close(k);
		return r;
	}
	*ret = k;
	return 0;
}

void kube__close(struct kube *k)
{
	if (!k)
		return;
	watches__free(k);
	for (struct transfer *t = k->transfers; t; t = t->next)
		transfer__forget(t);
	transfers__begin(k, 0);
	curl_multi_cleanup(k->multi);
	curl_slist_free_all(k->connect_to);
	free(k->base);
	free(k->host);
	free(k);
}

static void begin(struct kube *k)
{
	int64_t now = clock__now();

	watches__begin(k, now);
	transfers__begin(k, now);
}

/* The time until something is due here, in ms. libcurl has its own timers. */
static int time_limit(const struct kube *k, int64_t until_ns)
{
	int64_t now = clock__now(), end = now + LONGEST_NS, due;

	due = transfers__next(k, watches__next(k, until_ns < end ? until_ns : end));
	return due <= now ? 0 : (int)((due - now + NS_PER_MS - 1) / NS_PER_MS);
}

static int wait_for(struct kube *k, struct pollfd *fds, size_t n_fds, int64_t until_ns)
{
	_cleanup_free_ struct curl_waitfd *extra = n_fds ? xcalloc(n_fds, sizeof(*extra)) : NULL;

	for (size_t i = 0; i < n_fds; i++) {
		extra[i].fd = fds[i].fd;
		extra[i].events = (short)((fds[i].events & POLLIN ? CURL_WAIT_POLLIN : 0) |
					  (fds[i].events & POLLPRI ? CURL_WAIT_POLLPRI : 0) |
					  (fds[i].events & POLLOUT ? CURL_WAIT_POLLOUT : 0));
	}
	return curl_multi_poll(k->multi, extra, (unsigned int)n_fds, time_limit(k, until_ns), NULL)
		       ? -EIO
		       : 0;
}

int kube__wait(struct kube *k, struct pollfd *fds, size_t n_fds, int64_t until_ns)
{
	int running = 0, r;

	begin(k);
	r = wait_for(k, fds, n_fds, until_ns);
	if (r)
		return r;
	k->inside = true;
	r = curl_multi_perform(k->multi, &running) ? -EIO : 0;
	k->inside = false;
	transfers__reap(k);
	begin(k);
	if (r || !n_fds)
		return r;
	/* libcurl does not report POLLHUP and POLLERR. */
	r = poll(fds, n_fds, 0);
	return r < 0 ? errno == EINTR ? 0 : -errno : r;
}

bool kube__clock(const struct kube *k, int64_t *ret_lo_ns, int64_t *ret_hi_ns)
{
	int64_t now = clock__now(), real = clock__realtime(), lo, hi;

	if (!skew__get(&k->skew, now, &lo, &hi))
		return false;
	*ret_lo_ns = lo + (real - now);
	*ret_hi_ns = hi + (real - now);
	return true;
}
