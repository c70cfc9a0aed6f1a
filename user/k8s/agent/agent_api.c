// SPDX-License-Identifier: GPL-2.0-only
/* agent_api.c: connects the parts of the agent with the API server and the clocks. */
#include "k8s/agent/agent_internal.h"

#include "k8s/client/json.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/netns.h"

#include <netinet/in.h>
#include <string.h>

enum { EXEMPT_EVERY_S = 10 };

void agent__count_answer(void *arg, int status)
{
	struct agent *a = arg;
	char code[12];

	snprintf(code, sizeof(code), "%d", status);
	metrics__add(a->metrics, METRIC_API_REQUESTS, LABELS(code), 1);
	if (status)
		a->contact_ns = clock__now();
}

static int do_request(void *arg, const struct kube_request *r)
{
	return kube__request(((struct agent *)arg)->kube, r);
}

static void do_cancel(void *arg, const void *who)
{
	kube__cancel(((struct agent *)arg)->kube, who);
}

static int64_t get_now(void *arg)
{
	(void)arg;
	return clock__now();
}

static int64_t get_realtime(void *arg)
{
	(void)arg;
	return clock__realtime();
}

static bool get_clock(void *arg, int64_t *ret_lo_ns, int64_t *ret_hi_ns)
{
	return kube__clock(((struct agent *)arg)->kube, ret_lo_ns, ret_hi_ns);
}

static json_t *own_addresses(void)
{
	_cleanup_close_ int fd = netns__open_self();
	struct netns_scan scan = {0};
	json_t *list;

	if (fd < 0 || netns__scan(fd, &scan) < 0)
		return NULL;
	list = json_array();
	for (size_t i = 0; i < scan.n_addrs; i++) {
		struct chaos_addr addr = addr__from(scan.addrs[i].family, scan.addrs[i].addr);
		char text[INET6_ADDRSTRLEN];

		/* Loopback addresses are different in each pod. */
		if (!addr__is_loopback(&addr))
			json_array_append_new(list,
					      json_string(addr__format(&addr, text, sizeof(text))));
	}
	netns_scan__reset(&scan);
	return list;
}

/* The kubelet's probes come from these. With hostNetwork the node's namespace is ours. */
static json_t *get_exempt(void *arg)
{
	struct agent *a = arg;
	json_t *list;

	if (!a->exempt || clock__now() >= a->exempt_at_ns + EXEMPT_EVERY_S * NS_PER_S) {
		list = own_addresses();
		a->exempt_at_ns = clock__now();
		/* Without a list, the faults would hit the kubelet's probes. */
		if (list) {
			json_decref(a->exempt);
			a->exempt = list;
		}
	}
	return json_deep_copy(a->exempt);
}

static void tell(void *arg, const json_t *obj, bool warning, const char *reason, const char *words)
{
	struct agent *a = arg;

	log__write(warning ? LOG_WARN : LOG_INFO, "%s %s/%s: %s: %s", json__text(obj, "kind", "?"),
		   kube__meta(obj, "namespace") ?: "", kube__meta(obj, "name") ?: "?", reason,
		   words ? words : "");
	events__tell(a->events, obj, warning, reason, words ? words : reason);
}

static const struct api_ops api_ops = {
	.request = do_request,
	.cancel = do_cancel,
	.now = get_now,
	.realtime = get_realtime,
};

const struct runs_ops agent_ops = {
	.api = &api_ops,
	.clock = get_clock,
	.exempt = get_exempt,
	.event = tell,
};
