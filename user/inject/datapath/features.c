// SPDX-License-Identifier: GPL-2.0-only
/* features.c: probes the kernel's features by using them between two network namespaces. */
#include "inject/datapath/dataplane.h"

#include "inject/datapath/bpf_log.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/netns.h"
#include "lib/os/rtnl.h"

#include <arpa/inet.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

/* Timeout for a packet to cross a veth pair on a busy host, including address resolution. */
#define PACKET_TIMEOUT_NS (10 * NS_PER_S)
#define POLL_MS 5
#define PROBE_DELAY_NS (5 * NS_PER_MS)

struct feature_list {
	struct dp_feature *v;
	size_t n;
};

static void add(struct feature_list *f, const char *name, bool ok, const char *fmt, ...)
	__attribute__((format(printf, 4, 5)));

static void add(struct feature_list *f, const char *name, bool ok, const char *fmt, ...)
{
	struct dp_feature *v = ARRAY_ADD(f->v, f->n);
	va_list args;

	v->ok = ok;
	snprintf(v->name, sizeof(v->name), "%s", name);
	va_start(args, fmt);
	vsnprintf(v->detail, sizeof(v->detail), fmt, args);
	va_end(args);
	/* Each feature is one line. */
	for (char *p = v->detail; *p; p++)
		if (*p == '\n')
			*p = ' ';
}

static void probe_btf(struct feature_list *f)
{
	if (access("/sys/kernel/btf/vmlinux", R_OK) == 0)
		add(f, "btf", true, "/sys/kernel/btf/vmlinux");
	else
		add(f, "btf", false,
		    "no /sys/kernel/btf/vmlinux (CONFIG_DEBUG_INFO_BTF); not needed for faults on packets");
}

static void add_tracing(struct feature_list *f, const struct dataplane *dp)
{
	const char *missing = dataplane__bins_missing(dp);
	bool resets, tcp = dataplane__traces_tcp(dp, &resets);

	add(f, "tracing", tcp, "%s%s",
	    missing ?: "runs record connections, retransmissions and drops by the kernel",
	    resets ? ", and reasons of resets"
	    : tcp  ? ", but not reasons of resets (Linux 6.10)"
		   : "");
}

/* Loads the programs with all features at once or, if that fails, one feature at a time. */
static void probe_programs(struct feature_list *f)
{
	enum { BPF, TRACING, PROCESSES };
	static const char *const names[] = {"bpf", "tracing", "processes"};
	const struct dp_plan all = {.mode = DP_ATTACH_CLSACT,
				    .count_traffic = true,
				    .traffic_bin_ns = NS_PER_S,
				    .by_socket = true},
			     parts[] = {
				     {.mode = DP_ATTACH_CLSACT},
				     {.mode = DP_ATTACH_CLSACT,
				      .count_traffic = true,
				      .traffic_bin_ns = NS_PER_S},
				     {.mode = DP_ATTACH_CLSACT, .by_socket = true},
			     };
	_cleanup_(cleanup_dataplane) struct dataplane *whole = NULL;
	struct error err;

	dataplane__open(&all, &whole, &err);
	for (int i = BPF; i <= PROCESSES; i++) {
		_cleanup_(cleanup_dataplane) struct dataplane *part = NULL;
		const struct dataplane *dp = whole;

		if (!dp && !dataplane__open(&parts[i], &part, &err))
			dp = part;
		if (!dp)
			add(f, names[i], false, "%s%s", err.msg,
			    i != PROCESSES
				    ? ""
				    : "; faults can select network namespaces and addresses, but not processes in them");
		else if (i == TRACING)
			add_tracing(f, dp);
		else
			add(f, names[i], true, "%s",
			    i == BPF ? "the BPF programs can be loaded"
				     : dataplane__owners_mechanism(dp));
		if (i == BPF)
			probe_btf(f);
	}
}

/* --- two connected namespaces, which end with this process ------------------------------------ */

/* Port of the test packets; it can be bound without a capability. */
enum { TESTNET_PORT = 40009 };

struct testnet {
	int netns[2];
	int ifindex[2];
	struct in_addr addr[2];
};

static const char *const device_names[2] = {"probe0", "probe1"};

static int create_veth(const struct testnet *s)
{
	const struct rtnl_veth_end local = {.name = device_names[0], .up = true},
				   peer = {.name = device_names[1]};
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r;

	r = rtnl__open(s->netns[0], &nl);
	if (r)
		return r;
	return rtnl__add_veth(nl, &local, &peer, s->netns[1]);
}

static int configure(struct testnet *s, int i)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = rtnl__open(s->netns[i], &nl);

	if (r)
		return r;
	s->ifindex[i] = rtnl__ifindex(nl, device_names[i]);
	if (s->ifindex[i] < 0)
		return s->ifindex[i];
	r = rtnl__add_address(nl, s->ifindex[i], AF_INET, &s->addr[i], 24);
	if (r)
		return r;
	return rtnl__up(nl, s->ifindex[i]);
}

static int testnet__connect(struct testnet *s)
{
	int r;

	r = create_veth(s);
	if (r)
		return r;
	r = configure(s, 0);
	if (r)
		return r;
	return configure(s, 1);
}

static void testnet__close(struct testnet *s)
{
	safe_close(s->netns[0]);
	safe_close(s->netns[1]);
}

/* On failure, @ret_step names the missing feature: "netns" or "veth". */
static int testnet__open(struct testnet *s, const char **ret_step, struct error *err)
{
	int r;

	*ret_step = "netns";
	for (int i = 0; i < 2; i++) {
		s->netns[i] = netns__create();
		if (s->netns[i] < 0)
			return err__set(err, s->netns[i], "cannot create a network namespace: %m");
	}
	*ret_step = "veth";
	r = testnet__connect(s);
	return r ? err__set(err, r, "cannot create a veth pair: %m") : 0;
}

static int testnet__socket(const struct testnet *s, int which)
{
	struct sockaddr_in sin = {
		.sin_family = AF_INET, .sin_addr = s->addr[which], .sin_port = htons(TESTNET_PORT)};
	_cleanup_(netns__leave) int old = -1;
	_cleanup_close_ int fd = -1;
	int r = netns__enter(s->netns[which], &old);

	if (r)
		return r;
	fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0 || bind(fd, (struct sockaddr *)&sin, sizeof(sin)) < 0)
		return -errno;
	return TAKE_FD(fd);
}

/* --- probes ----------------------------------------------------------------------------------- */

struct test_sockets {
	int tx, rx;
	struct sockaddr_in to;
};

static void test_sockets__close(struct test_sockets *c)
{
	safe_close(c->tx);
	safe_close(c->rx);
}

/* Sends a packet. Returns 1 if it arrived, 0 if the fault dropped it, or -ETIMEDOUT. */
static int send_test_packet(const struct test_sockets *c, struct dataplane *dp)
{
	int64_t end = clock__now() + PACKET_TIMEOUT_NS;
	struct chaos_edge_counts before = {0}, now = {0};
	char byte = 0;
	int r = dataplane__total(dp, 0, &before);

	if (r)
		return r;
	if (sendto(c->tx, &byte, 1, 0, (const struct sockaddr *)&c->to, sizeof(c->to)) < 0)
		return -errno;
	while (clock__now() < end) {
		struct pollfd p = {.fd = c->rx, .events = POLLIN};

		if (poll(&p, 1, POLL_MS) > 0 && recv(c->rx, &byte, 1, 0) == 1)
			return 1;
		r = dataplane__total(dp, 0, &now);
		if (r)
			return r;
		if (now.dropped > before.dropped)
			return 0;
	}
	return -ETIMEDOUT;
}

/* Checks that a packet passes, is dropped while the fault is active, and passes again. */
static int check_drop_and_heal(struct dataplane *dp, const struct test_sockets *c,
			       struct error *err)
{
	static const int expected[3] = {1, 0, 1};

	for (int step = 0; step < 3; step++) {
		int r;

		if (step == 1) {
			dataplane__set_window(dp, 0, 0, 0, UINT64_MAX);
			dataplane__arm(dp, 1);
		} else {
			dataplane__disarm(dp);
		}
		r = send_test_packet(c, dp);
		if (r < 0)
			return err__set(
				err, r,
				"attached, but a test packet neither arrived nor was dropped: %m");
		if (r != expected[step])
			return err__set(err, -EIO, "attached, but a packet %s the %s",
					r ? "passed" : "did not pass",
					step == 1 ? "partition" : "healed link");
	}
	return 0;
}

/* Checks that a packet is delayed by at least PROBE_DELAY_NS. */
static int check_delay(struct dataplane *dp, const struct test_sockets *c, int64_t *ret_ns,
		       struct error *err)
{
	int64_t before;
	int r;

	/* The first packet also waits for ARP. */
	r = send_test_packet(c, dp);
	if (r == 1) {
		dataplane__set_window(dp, 0, 0, 0, UINT64_MAX);
		dataplane__arm(dp, 1);
		before = clock__now();
		r = send_test_packet(c, dp);
		*ret_ns = clock__now() - before;
	}
	if (r != 1)
		return err__set(err, r < 0 ? r : -EIO, "a packet that was to be delayed was lost");
	if (*ret_ns < PROBE_DELAY_NS)
		return err__set(err, -EIO,
				"a packet to be delayed by %lld us arrived after %lld us",
				(long long)PROBE_DELAY_NS / 1000, (long long)*ret_ns / 1000);
	return 0;
}

struct fault_probe {
	struct chaos_rule rule;
	enum dp_attach_mode mode;
	enum dp_queue_mode queue;
	int64_t delay_ns; /* the measured delay */
};

/* Try a fault between the two namespaces. */
static int try_fault(const struct testnet *s, struct fault_probe *p, struct error *err)
{
	char a[] = "a", b[] = "b", name[] = "probe";
	struct dp_instance at_a = {.netns_fd = s->netns[0]}, at_b = {.netns_fd = s->netns[1]};
	struct dp_member members[2] = {{.name = a, .instances = &at_a, .n_instances = 1},
				       {.name = b, .instances = &at_b, .n_instances = 1}};
	size_t zero = 0, one = 1;
	struct dp_edge edge = {.from = {.members = &zero, .n_members = 1},
			       .to = {.members = &one, .n_members = 1}};
	struct dp_fault fault = {.name = name, .rule = p->rule, .edges = &edge, .n_edges = 1};
	const struct dp_plan plan = {.members = members,
				     .n_members = 2,
				     .faults = &fault,
				     .n_faults = 1,
				     .mode = p->mode,
				     .queue = p->queue};
	_cleanup_(cleanup_dataplane) struct dataplane *dp = NULL;
	_cleanup_(test_sockets__close) struct test_sockets c = {
		.tx = testnet__socket(s, 0),
		.rx = testnet__socket(s, 1),
		.to = {.sin_family = AF_INET,
		       .sin_port = htons(TESTNET_PORT),
		       .sin_addr = s->addr[1]},
	};
	int r;

	if (c.tx < 0 || c.rx < 0)
		return err__set(err, c.tx < 0 ? c.tx : c.rx, "cannot open a socket: %s",
				strerror(c.tx < 0 ? -c.tx : -c.rx));
	r = dataplane__open(&plan, &dp, err);
	if (r)
		return r;
	return p->rule.types & CHAOS_BIT_DELAY ? check_delay(dp, &c, &p->delay_ns, err)
					       : check_drop_and_heal(dp, &c, err);
}

/* On failure, @hint is appended to the reason. */
static void probe_fault(struct feature_list *f, const struct testnet *s, const char *name,
			struct fault_probe p, const char *hint)
{
	struct error err = {0};

	if (try_fault(s, &p, &err))
		add(f, name, false, "%s%s", err.msg, hint);
	else if (p.rule.types & CHAOS_BIT_DELAY)
		add(f, name, true, "a test delay of 5 ms took %.2f ms", (double)p.delay_ns / 1e6);
	else
		add(f, name, true, "a test %s dropped a packet, and traffic resumed after it",
		    p.rule.types & CHAOS_BIT_LOSS ? "loss" : "partition");
}

static void probe_faults(struct feature_list *f, const struct testnet *s)
{
	const struct chaos_rule partition = {.types = CHAOS_BIT_PARTITION},
				loss = {.types = CHAOS_BIT_LOSS,
					.loss.probability.p = {1ULL << 32, 1ULL << 32}},
				delay = {.types = CHAOS_BIT_DELAY,
					 .delay.latency_ns = {PROBE_DELAY_NS, PROBE_DELAY_NS}};

	probe_fault(f, s, "tcx", (struct fault_probe){partition, .mode = DP_ATTACH_TCX}, "");
	probe_fault(f, s, "clsact", (struct fault_probe){partition, .mode = DP_ATTACH_CLSACT}, "");
	probe_fault(f, s, "line", (struct fault_probe){loss}, "");
	probe_fault(f, s, "fq", (struct fault_probe){delay, .queue = DP_QUEUE_FQ},
		    "; delays and rates use a TAP device instead, which costs more CPU time");
	probe_fault(f, s, "tap", (struct fault_probe){delay, .queue = DP_QUEUE_TAP},
		    "; only needed without fq; modprobe tun (CONFIG_TUN)");
}

static int try_netem(const struct testnet *s)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = rtnl__open(s->netns[0], &nl);

	if (r)
		return r;
	return rtnl__add_netem(nl, s->ifindex[0]);
}

static void probe_netem(struct feature_list *f, const struct testnet *s)
{
	int r = try_netem(s);

	if (r)
		add(f, "netem", false, "%s; chaos does not need it", strerror(-r));
	else
		add(f, "netem", true, "added to a device");
}

static void no_testnet(struct feature_list *f, const char *step, const struct error *err)
{
	static const char *const need[] = {"netns", "veth", "tcx", "clsact",
					   "line",  "fq",   "tap", "netem"};
	bool after = false;

	for (size_t i = 0; i < ARRAY_SIZE(need); i++) {
		if (!strcmp(need[i], step)) {
			add(f, need[i], false, "%s%s", err->msg,
			    err->code != -EPERM	     ? ""
			    : !strcmp(step, "netns") ? " (needs CAP_SYS_ADMIN)"
						     : " (needs CAP_NET_ADMIN)");
			after = true;
		} else if (!after) {
			add(f, need[i], true, "created");
		} else {
			add(f, need[i], false, "not probed: no %s", step);
		}
	}
}

void dataplane__features(struct dp_feature **ret, size_t *ret_n)
{
	struct feature_list f = {0};
	struct error err = {0};
	/* TEST-NET-1 (RFC 5737). */
	_cleanup_(testnet__close) struct testnet s = {
		.netns = {-1, -1}, .addr = {{htonl(0xc0000201)}, {htonl(0xc0000202)}}};
	const char *step;

	bpf_log__begin();
	probe_programs(&f);
	if (testnet__open(&s, &step, &err)) {
		no_testnet(&f, step, &err);
	} else {
		add(&f, "netns", true, "two were created and entered");
		add(&f, "veth", true, "a pair connects them");
		probe_faults(&f, &s);
		probe_netem(&f, &s);
	}
	*ret = f.v;
	*ret_n = f.n;
}
