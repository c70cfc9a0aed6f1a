// SPDX-License-Identifier: GPL-2.0-only
#include "harness.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <linux/virtio_net.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <time.h>

enum { FIXTURES_MAX = 8 };

uint64_t harness__bin_ns;

/*
 * Loading takes half a second, or ten seconds under emulation, so the programs are reused by the
 * next fixture of the process, with empty maps. (A failed assertion skips a test's cleanup; the
 * teardown frees these.)
 */
static struct fixture_slot {
	struct delay_line_bpf *line;
	struct chaos_bpf *skel;
	bool in_use;
} slots[FIXTURES_MAX];
static struct chaos_bpf *attached; /* whose delay line programs are attached */
static int tap_fd = -1;
static int tap_ifindex;

static void write_file(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC);

	/* A kernel without IPv6 sends nothing anyway. */
	if (fd < 0)
		return;
	if (write(fd, text, strlen(text)) < 0)
		perror(path);
	close(fd);
}

int harness__setup(void **state)
{
	struct ifreq ifr = {.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR};
	int s;

	(void)state;
	if (unshare(CLONE_NEWNET))
		return -1;
	write_file("/proc/sys/net/ipv6/conf/default/disable_ipv6", "1");
	tap_fd = open("/dev/net/tun", O_RDWR | O_CLOEXEC | O_NONBLOCK);
	if (tap_fd < 0 || ioctl(tap_fd, TUNSETIFF, &ifr))
		return -1;
	tap_ifindex = (int)if_nametoindex(ifr.ifr_name);
	s = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	ifr.ifr_flags = IFF_UP;
	if (s < 0 || ioctl(s, SIOCSIFFLAGS, &ifr) || close(s))
		return -1;
	write_file("/proc/sys/net/ipv6/conf/default/disable_ipv6", "0");
	return tap_ifindex > LOOPBACK ? 0 : -1;
}

int harness__teardown(void **state)
{
	(void)state;
	for (size_t i = 0; i < FIXTURES_MAX; i++) {
		chaos_bpf__destroy(slots[i].skel);
		delay_line_bpf__destroy(slots[i].line);
	}
	return close(tap_fd);
}

int harness__ifindex(void)
{
	return tap_ifindex;
}

static int print_warnings(enum libbpf_print_level level, const char *format, va_list args)
{
	return level == LIBBPF_WARN ? vfprintf(stderr, format, args) : 0;
}

static void put(struct bpf_map *map, const void *key, const void *value)
{
	assert_int_equal(bpf_map_update_elem(bpf_map__fd(map), key, value, BPF_ANY), 0);
}

static void array__clear(int fd, uint32_t n, size_t value_size)
{
	uint32_t *keys = calloc(n, sizeof(*keys)), count = n;
	uint8_t *zeroes = calloc(n, value_size);

	assert_non_null(keys);
	assert_non_null(zeroes);
	for (uint32_t i = 0; i < n; i++)
		keys[i] = i;
	/* Before Linux 5.13, this does not work for per-CPU values. */
	if (bpf_map_update_batch(fd, keys, zeroes, &count, NULL))
		for (uint32_t i = 0; i < n; i++)
			assert_int_equal(bpf_map_update_elem(fd, &i, zeroes, BPF_ANY), 0);
	free(keys);
	free(zeroes);
}

static void map__clear(const struct bpf_map *map)
{
	size_t size = (bpf_map__value_size(map) + 7) / 8 * 8;
	int fd = bpf_map__fd(map);
	uint8_t key[64];

	assert_true(bpf_map__key_size(map) <= sizeof(key));
	switch (bpf_map__type(map)) {
	case BPF_MAP_TYPE_ARRAY:
		array__clear(fd, bpf_map__max_entries(map), size);
		break;
	case BPF_MAP_TYPE_PERCPU_ARRAY:
		array__clear(fd, bpf_map__max_entries(map),
			     size * (size_t)libbpf_num_possible_cpus());
		break;
	default:
		while (!bpf_map_get_next_key(fd, NULL, key))
			assert_int_equal(bpf_map_delete_elem(fd, key), 0);
	}
}

static void share_maps(const struct delay_line_bpf *line, struct chaos_bpf *skel)
{
	struct bpf_map *map;

	bpf_object__for_each_map(map, skel->obj)
	{
		if (!bpf_map__is_internal(map))
			assert_int_equal(
				bpf_map__reuse_fd(map, bpf_object__find_map_fd_by_name(
							       line->obj, bpf_map__name(map))),
				0);
	}
}

static void object__clear_maps(const struct bpf_object *obj)
{
	struct bpf_map *map;

	bpf_object__for_each_map(map, obj)
	{
		const char *name = bpf_map__name(map);

		/* No test changes built-in tables; rules are found by pairs. */
		if (!bpf_map__is_internal(map) && strcmp(name, "rules") && strcmp(name, "tables"))
			map__clear(map);
	}
}

bool harness__fast_path;

static void set_constants(struct chaos_bpf *s)
{
	s->rodata->constants.traffic_bin_ns = harness__bin_ns;
	if (harness__fast_path) {
		s->rodata->constants.have_owners = 0;
		s->rodata->constants.have_content = 0;
		s->rodata->constants.have_triggers = 0;
		s->rodata->constants.use_flow_cache = 1;
	}
}

static void slot__load(struct fixture_slot *p)
{
	libbpf_set_print(print_warnings);
	p->line = delay_line_bpf__open();
	assert_non_null(p->line);
	p->line->rodata->constants.traffic_bin_ns = harness__bin_ns;
	assert_int_equal(delay_line_bpf__load(p->line), 0);
	p->skel = chaos_bpf__open();
	assert_non_null(p->skel);
	set_constants(p->skel);
	share_maps(p->line, p->skel);
	assert_int_equal(chaos_bpf__load(p->skel), 0);
}

void harness__load(void)
{
	slot__load(&slots[0]);
}

static struct fixture_slot *slot__take(void)
{
	struct fixture_slot *p = slots;

	while (p < slots + FIXTURES_MAX &&
	       (p->in_use ||
		(p->skel && (p->skel->rodata->constants.traffic_bin_ns != harness__bin_ns ||
			     p->skel->rodata->constants.use_flow_cache != harness__fast_path))))
		p++;
	if (p == slots + FIXTURES_MAX)
		fail_msg("more than %d fixtures", FIXTURES_MAX);
	if (p->skel) {
		object__clear_maps(p->skel->obj);
	} else {
		slot__load(p);
	}
	p->in_use = true;
	return p;
}

void fixture__open(struct fixture *b, const struct chaos_hook *hook)
{
	struct chaos_port port = {.peer_ifindex = 1, .ifindex = (uint32_t)tap_ifindex};
	struct fixture_slot *free_slot = slot__take();
	uint32_t key = 0;

	if (hook)
		put(free_slot->skel->maps.hooks, &key, hook);
	*b = (struct fixture){
		.ifindex = tap_ifindex, .skel = free_slot->skel, .line = free_slot->line};
	if (hook)
		port.hook = *hook;
	put(b->line->maps.ports, &key, &port);
	fixture__set_port_direction(b, CHAOS_EGRESS);
}

void fixture__set_port_direction(struct fixture *b, enum chaos_direction dir)
{
	int fd = bpf_map__fd(b->line->maps.ports);
	struct chaos_port port;
	uint32_t key = 0;

	assert_int_equal(bpf_map_lookup_elem(fd, &key, &port), 0);
	port.direction = dir;
	put(b->line->maps.ports, &key, &port);
	b->port_direction = dir;
}

static void detach_line(void)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = tap_ifindex,
		    .attach_point = BPF_TC_INGRESS | BPF_TC_EGRESS);

	if (attached)
		bpf_tc_hook_destroy(&hook);
	attached = NULL;
}

uint32_t harness__prefix_len;

void fixture__open_with_capacity(struct fixture *b, const struct chaos_hook *hook,
				 uint32_t capacity)
{
	struct chaos_bpf *skel = chaos_bpf__open();
	uint32_t key = 0;

	libbpf_set_print(print_warnings);
	assert_non_null(skel);
	set_constants(skel);
	struct bpf_map *maps[] = {skel->maps.rules, skel->maps.pairs, skel->maps.idents,
				  skel->maps.prefixes, skel->maps.edges};

	if (harness__prefix_len) {
		skel->rodata->constants.prefix_masks[0] = (struct chaos_prefix){
			.prefixlen = 96 + harness__prefix_len,
			.addr.w = {~0U, ~0U, ~0U, htonl(~0U << (32 - harness__prefix_len))}};
		bpf_map__set_type(skel->maps.prefixes, BPF_MAP_TYPE_HASH);
	}
	for (size_t i = 0; i < sizeof(maps) / sizeof(maps[0]); i++)
		assert_int_equal(bpf_map__set_max_entries(maps[i], capacity), 0);
	assert_int_equal(chaos_bpf__load(skel), 0);
	if (hook)
		put(skel->maps.hooks, &key, hook);
	*b = (struct fixture){.ifindex = tap_ifindex, .skel = skel};
}

int fixture__prog_fd(const struct fixture *b)
{
	return bpf_program__fd(b->skel->progs.chaos_hook);
}

void fixture__close(struct fixture *b)
{
	if (b->skel && attached == b->skel)
		detach_line();
	if (b->line) {
		for (size_t i = 0; i < FIXTURES_MAX; i++)
			if (slots[i].skel == b->skel)
				slots[i].in_use = false;
	} else {
		chaos_bpf__destroy(b->skel);
	}
	b->skel = NULL;
	b->line = NULL;
}

void fixture__open_default(struct fixture *b)
{
	fixture__open(b, NULL);
	fixture__ident(b, "10.0.0.1", GROUP_A, ENDPOINT_A);
	fixture__ident(b, "2001:db8::1", GROUP_A, ENDPOINT_A);
	fixture__ident(b, "10.0.0.2", GROUP_B, ENDPOINT_B);
	fixture__ident(b, "2001:db8::2", GROUP_B, ENDPOINT_B);
	fixture__ident(b, "10.0.0.3", GROUP_C, ENDPOINT_C);
	fixture__ident(b, "2001:db8::3", GROUP_C, ENDPOINT_C);
	fixture__window(b, 0, 0, 0, FOREVER);
	fixture__arm(b, 1);
}

struct chaos_addr addr_of(const char *text)
{
	struct chaos_addr a = {.w = {0, 0, htonl(0xffff), 0}};

	if (strchr(text, ':'))
		assert_int_equal(inet_pton(AF_INET6, text, &a), 1);
	else
		assert_int_equal(inet_pton(AF_INET, text, &a.w[3]), 1);
	return a;
}

static struct chaos_control fixture__control(struct fixture *b)
{
	struct chaos_control c;
	uint32_t key = 0;

	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(b->skel->maps.control), &key, &c), 0);
	return c;
}

/* Like dp_maps__invalidate(). */
static void fixture__invalidate(struct fixture *b)
{
	struct chaos_control c = fixture__control(b);
	uint32_t zero = 0;

	c.epoch++;
	put(b->skel->maps.control, &zero, &c);
}

/* Writes an entry that the flow cache depends on. */
static void fixture__put(struct fixture *b, struct bpf_map *map, const void *key, const void *value)
{
	put(map, key, value);
	fixture__invalidate(b);
}

void fixture__move(struct fixture *b, int ifindex)
{
	b->ifindex = ifindex;
	fixture__invalidate(b);
}

void fixture__ident(struct fixture *b, const char *addr, uint32_t group_id, uint32_t endpoint)
{
	struct chaos_addr key = addr_of(addr);
	struct chaos_ident value = {.group_id = group_id, .endpoint = endpoint};

	fixture__put(b, b->skel->maps.idents, &key, &value);
}

void fixture__prefix(struct fixture *b, const char *addr, uint32_t len, uint32_t group_id,
		     uint32_t endpoint)
{
	struct chaos_prefix key = {.prefixlen = strchr(addr, ':') ? len : 96 + len,
				   .addr = addr_of(addr)};
	struct chaos_ident value = {.group_id = group_id, .endpoint = endpoint};

	fixture__put(b, b->skel->maps.prefixes, &key, &value);
}

void fixture__window(struct fixture *b, uint32_t fault, unsigned int slot, uint64_t start,
		     uint64_t end)
{
	struct chaos_windows w;

	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(b->skel->maps.windows), &fault, &w), 0);
	w.slot[slot] = (struct chaos_window){.start_ns = start, .end_ns = end};
	put(b->skel->maps.windows, &fault, &w);
}

void fixture__exempt(struct fixture *b, const char *addr, uint16_t port, uint8_t proto)
{
	struct chaos_exempt_key key = {.addr = addr_of(addr), .port = port, .proto = proto};
	struct chaos_control c = fixture__control(b);
	uint32_t zero = 0;
	uint8_t one = 1;

	put(b->skel->maps.exempt, &key, &one);
	key.port = 0;
	key.proto = CHAOS_EXEMPT_MARKER;
	put(b->skel->maps.exempt, &key, &one);
	c.n_exempt++;
	c.epoch++;
	put(b->skel->maps.control, &zero, &c);
}

void fixture__arm(struct fixture *b, uint64_t t0_ns)
{
	struct chaos_control c = fixture__control(b);
	uint32_t zero = 0;

	c.t0_ns = t0_ns;
	put(b->skel->maps.control, &zero, &c);
}

uint64_t now_ns(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	return (uint64_t)ts.tv_sec * 1000000000ULL + (uint64_t)ts.tv_nsec;
}

uint32_t fixture__rule(struct fixture *b, const struct chaos_rule *rule)
{
	fixture__put(b, b->skel->maps.rules, &b->n_rules, rule);
	return b->n_rules++;
}

void fixture__pair(struct fixture *b, uint32_t src, uint32_t dst, enum chaos_direction dir,
		   const struct chaos_pair *pair)
{
	struct chaos_pair_key key = {.src_group = src, .dst_group = dst, .direction = dir};

	fixture__put(b, b->skel->maps.pairs, &key, pair);
}

uint32_t fixture__rule_on(struct fixture *b, uint32_t src, uint32_t dst, enum chaos_direction dir,
			  const struct chaos_rule *rule)
{
	struct chaos_pair pair = {.n_rules = 1, .rule = {fixture__rule(b, rule)}};

	fixture__pair(b, src, dst, dir, &pair);
	return pair.rule[0];
}

void fixture__partition(struct fixture *b, const struct chaos_match *match)
{
	struct chaos_rule rule = {.types = CHAOS_BIT_PARTITION};

	if (match)
		rule.match = *match;
	fixture__rule_on(b, GROUP_A, GROUP_B, CHAOS_INGRESS, &rule);
}

uint32_t fixture__line_rule(struct fixture *b, uint32_t src, uint32_t dst,
			    const struct chaos_rule *rule)
{
	return fixture__rule_on(b, src, dst, b->port_direction, rule);
}

uint32_t fixture__fault(struct fixture *b, const struct chaos_rule *rule)
{
	return fixture__line_rule(b, GROUP_A, GROUP_B, rule);
}

void fixture__faults(struct fixture *b, const struct chaos_rule *rules, uint32_t n)
{
	struct chaos_pair pair = {.n_rules = n};

	for (uint32_t i = 0; i < n; i++) {
		pair.rule[i] = fixture__rule(b, &rules[i]);
		fixture__window(b, rules[i].fault, 0, 0, FOREVER);
	}
	fixture__pair(b, GROUP_A, GROUP_B, b->port_direction, &pair);
}

/* --- the device ------------------------------------------------------------------------------- */

void harness__attach_delay_line(struct fixture *b)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = tap_ifindex,
		    .attach_point = BPF_TC_INGRESS | BPF_TC_EGRESS);
	LIBBPF_OPTS(bpf_tc_opts, in, .prog_fd = bpf_program__fd(b->line->progs.line_hairpin));
	LIBBPF_OPTS(bpf_tc_opts, out, .prog_fd = bpf_program__fd(b->line->progs.line_apply));
	struct frame stale;

	/* Discards what a failed earlier test may have left there. */
	detach_line();
	assert_int_equal(bpf_tc_hook_create(&hook), 0);
	hook.attach_point = BPF_TC_INGRESS;
	assert_int_equal(bpf_tc_attach(&hook, &in), 0);
	hook.attach_point = BPF_TC_EGRESS;
	assert_int_equal(bpf_tc_attach(&hook, &out), 0);
	attached = b->skel;
	while (harness__receive(&stale))
		;
}

void harness__send(const struct frame *f, uint16_t gso_size)
{
	struct virtio_net_hdr vnet = {.gso_type = VIRTIO_NET_HDR_GSO_NONE};
	struct iovec iov[2] = {{&vnet, 10}, {(void *)(uintptr_t)f->data, f->len}};

	if (gso_size) {
		vnet.flags = VIRTIO_NET_HDR_F_NEEDS_CSUM;
		vnet.gso_type = f->data[f->l3] >> 4 == 4 ? VIRTIO_NET_HDR_GSO_TCPV4
							 : VIRTIO_NET_HDR_GSO_TCPV6;
		vnet.gso_size = gso_size;
		vnet.hdr_len = (uint16_t)(f->l4 + (f->data[f->l4 + 12] >> 4) * 4);
		vnet.csum_start = (uint16_t)f->l4;
		vnet.csum_offset = 16;
	}
	assert_int_equal(writev(tap_fd, iov, 2), f->len + 10);
}

bool harness__receive(struct frame *ret)
{
	struct virtio_net_hdr vnet;
	struct iovec iov[2] = {{&vnet, 10}, {ret->data, sizeof(ret->data)}};
	ssize_t n = readv(tap_fd, iov, 2);

	assert_true(n > 10 || (n < 0 && errno == EAGAIN));
	ret->len = n > 10 ? (size_t)n - 10 : 0;
	return n > 10;
}

int harness__main(const char *name, const struct CMUnitTest *tests, size_t n)
{
	if (geteuid()) {
		printf("1..0 # SKIP %s needs root\n", name);
		return 0;
	}
	return _cmocka_run_group_tests(name, tests, n, harness__setup, harness__teardown);
}

void stay_on_one_cpu(bool on)
{
	static cpu_set_t all;
	cpu_set_t one;

	CPU_ZERO(&one);
	CPU_SET((size_t)sched_getcpu(), &one);
	if (on)
		assert_int_equal(sched_getaffinity(0, sizeof(all), &all), 0);
	assert_int_equal(sched_setaffinity(0, sizeof(all), on ? &one : &all), 0);
}
