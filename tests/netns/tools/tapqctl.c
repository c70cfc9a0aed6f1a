// SPDX-License-Identifier: GPL-2.0-only
/*
 * tapqctl: tests the TAP queue (user/inject/datapath/delay_line/tapq.h) on its own TAP device in
 * the caller's network namespace. A packet socket stands in for the packet path: it sends frames
 * with struct chaos_tap_hdr and receives tagged frames. Each command prints one line.
 *
 *   order N MS SPREAD_MS  N frames due in MS plus up to SPREAD_MS, many at the same time:
 *                         `received B disorder D early E p50_us p99_us max_us`
 *   steady N GAP_US MS    a frame every GAP_US, delayed by MS: the same line
 *   tag PROTO TCI         `tci TCI proto PROTO tci TCI payload same|differs`
 *   flush N               N frames due in an hour: `before B after A took ok|late again C`
 *   limit packets|bytes   twice the queue limit: `queued Q overflowed O received B bytes ok|beyond`
 *   hostile N             `sent S read T malformed M lost L again C`
 *   stay                  prints `PID IFINDEX` and runs until EOF on stdin
 *   path OBJ DEVICE MS    the same, and delays the egress of DEVICE by MS (tapq_path.bpf.o); for
 *                         each input line: `read T released R queued Q lost L late_max_us M`
 *   crash                 kills the process: `exit_fd readable flush ERRNO device gone`
 */
#include "lib/abi.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/algo/rng.h"
#include "inject/datapath/delay_line/tapq.h"

#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/virtio_net.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>

#define DEVICE "tapq0"

enum {
	QUEUE = 10000,
	PORT = 0x2abc,
	ETHERTYPE_TEST = 0x88b5, /* IEEE 802: for local experiments */
	RCVBUF = 64 << 20,
	WAIT_MS = 20000,
	CLOCK_ERROR_NS = 20000, /* when converting between the two clocks */
};

struct tap_rig {
	struct tapq *queue;
	int tap; /* our own reference, -1 when closed */
	int ifindex;
	int sock;
};

struct tap_frame {
	struct virtio_net_hdr v;
	struct chaos_tap_hdr header;
	uint8_t eth[3100];
} __attribute__((packed));

struct released_frame {
	struct virtio_net_hdr v;
	uint8_t eth[1 << 17];
	size_t len; /* of eth */
	bool tagged;
	uint16_t tci, tpid;
	int64_t at_ns;
};

[[noreturn]] static void die(const char *what)
{
	fprintf(stderr, "tapqctl: %s: %s\n", what, strerror(errno));
	exit(2);
}

static int open_socket(int ifindex)
{
	struct sockaddr_ll ll = {
		.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL), .sll_ifindex = ifindex};
	int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, htons(ETH_P_ALL)), one = 1;
	int size = RCVBUF;

	if (fd < 0 || setsockopt(fd, SOL_PACKET, PACKET_VNET_HDR, &one, sizeof(one)) ||
	    setsockopt(fd, SOL_PACKET, PACKET_AUXDATA, &one, sizeof(one)) ||
	    setsockopt(fd, SOL_SOCKET, SO_TIMESTAMPNS, &one, sizeof(one)) ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size)) ||
	    bind(fd, (struct sockaddr *)&ll, sizeof(ll)))
		die("packet socket");
	return fd;
}

static struct tap_rig open_rig(uint64_t packets, uint64_t bytes)
{
	const struct tapq_limits limits = {.packets = packets, .bytes = bytes};
	struct tap_rig rig = {.sock = -1};
	struct error err = {0};

	rig.tap = tapq__open_tap(DEVICE, QUEUE, &rig.ifindex, &err);
	if (rig.tap < 0 || tapq__start(rig.tap, &limits, &rig.queue, &err)) {
		fprintf(stderr, "tapqctl: %s\n", err.msg);
		exit(2);
	}
	rig.tap = safe_close(rig.tap);
	rig.sock = open_socket(rig.ifindex);
	return rig;
}

static void close_rig(struct tap_rig *rig)
{
	tapq__stop(rig->queue);
	safe_close(rig->sock);
}

static const uint8_t ethernet[ETH_HLEN] = {
	2, 0, 0, 0, 0, 2, 2, 0, 0, 0, 0, 1, ETHERTYPE_TEST >> 8, ETHERTYPE_TEST & 0xff};

static struct tap_frame *new_frame(uint64_t due_ns)
{
	struct tap_frame *f = calloc(1, sizeof(*f));

	if (!f)
		die("memory");
	f->header = (struct chaos_tap_hdr){.due_ns = due_ns, .port = PORT};
	memcpy(f->eth, ethernet, sizeof(ethernet));
	return f;
}

/* Pass the protocol explicitly, because our header is where the kernel would look for it. */
static void send_bytes(struct tap_rig *rig, const void *bytes, size_t len, uint16_t ethertype)
{
	struct sockaddr_ll ll = {.sll_family = AF_PACKET,
				 .sll_protocol = htons(ethertype),
				 .sll_ifindex = rig->ifindex,
				 .sll_halen = ETH_ALEN};

	if (sendto(rig->sock, bytes, len, 0, (struct sockaddr *)&ll, sizeof(ll)) < 0)
		die("send");
}

/* Sends a numbered frame. */
static void send_small(struct tap_rig *rig, uint64_t due_ns, uint32_t number)
{
	struct {
		struct virtio_net_hdr v;
		struct chaos_tap_hdr header;
		uint8_t eth[ETH_ZLEN];
	} __attribute__((packed)) f = {.header = {.due_ns = due_ns, .port = PORT}};

	memcpy(f.eth, ethernet, sizeof(ethernet));
	memcpy(f.eth + ETH_HLEN, &number, sizeof(number));
	send_bytes(rig, &f, sizeof(f), ETHERTYPE_TEST);
}

static uint32_t number_of(const struct released_frame *b)
{
	uint32_t number;

	memcpy(&number, b->eth + 14, sizeof(number));
	return number;
}

/* Returns CLOCK_REALTIME - CLOCK_MONOTONIC, from the least disturbed of several samples. */
static int64_t real_offset_ns(void)
{
	static int64_t offset, best = INT64_MAX;

	for (int i = 0; i < 3; i++) {
		int64_t before = clock__now(), real = clock__realtime(), after = clock__now();

		if (after - before > best)
			continue;
		best = after - before;
		offset = real - (before + after) / 2;
	}
	return offset;
}

/* Use the kernel's receive timestamp rather than the time of the read. */
static void parse_cmsgs(struct msghdr *m, struct released_frame *b)
{
	for (struct cmsghdr *c = CMSG_FIRSTHDR(m); c; c = CMSG_NXTHDR(m, c)) {
		struct tpacket_auxdata aux;
		struct timespec at;

		if (c->cmsg_level == SOL_SOCKET && c->cmsg_type == SO_TIMESTAMPNS) {
			memcpy(&at, CMSG_DATA(c), sizeof(at));
			b->at_ns = timespec_ns(&at) - real_offset_ns();
		}
		if (c->cmsg_level != SOL_PACKET || c->cmsg_type != PACKET_AUXDATA)
			continue;
		memcpy(&aux, CMSG_DATA(c), sizeof(aux));
		b->tagged = aux.tp_status & TP_STATUS_VLAN_VALID;
		b->tci = aux.tp_vlan_tci;
		b->tpid = aux.tp_vlan_tpid;
	}
}

/* Receives the next released frame, waiting at most @ms. */
static bool receive(struct tap_rig *rig, struct released_frame *b, int ms)
{
	struct pollfd p = {.fd = rig->sock, .events = POLLIN};
	char aux[256] __attribute__((aligned(8)));
	struct iovec iov[] = {{&b->v, sizeof(b->v)}, {b->eth, sizeof(b->eth)}};
	struct msghdr m = {
		.msg_iov = iov, .msg_iovlen = 2, .msg_control = aux, .msg_controllen = sizeof(aux)};
	ssize_t n;

	if (poll(&p, 1, ms) <= 0)
		return false;
	n = recvmsg(rig->sock, &m, 0);
	b->at_ns = clock__now();
	if (n < (ssize_t)sizeof(b->v) + ETH_HLEN)
		die("receive");
	b->len = (size_t)n - sizeof(b->v);
	b->tagged = false;
	parse_cmsgs(&m, b);
	return true;
}

static struct released_frame *new_rx_buffer(void)
{
	struct released_frame *b = malloc(sizeof(*b));

	if (!b)
		die("memory");
	return b;
}

static int by_value(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return x < y ? -1 : x > y;
}

static uint64_t read_stat(const uint64_t *field)
{
	return __atomic_load_n(field, __ATOMIC_RELAXED);
}

/* Waits until the process has read @n frames in total. */
static void await_received(struct tap_rig *rig, uint64_t n)
{
	int64_t end = clock__now() + WAIT_MS * NS_PER_MS;

	while (read_stat(&rig->queue->stats->received) < n && clock__now() < end)
		poll(NULL, 0, 1);
}

/*
 * Sends @n frames, the first due in @ms. Due times are multiples of a millisecond, so that many are
 * equal. Returns false if the first was due before the queue had read the last.
 */
static bool send_spread(struct tap_rig *rig, uint32_t n, int64_t ms, int64_t spread_ms,
			int64_t *due)
{
	int64_t base = clock__now() + ms * NS_PER_MS;
	uint64_t before = read_stat(&rig->queue->stats->received);
	struct rng rng = {.state = 7};

	for (uint32_t i = 0; i < n; i++) {
		due[i] = base + (int64_t)rng__below(&rng, (uint64_t)spread_ms + 1) * NS_PER_MS;
		send_small(rig, (uint64_t)due[i], i);
	}
	await_received(rig, before + n);
	return clock__now() < base;
}

/* Statistics of the released frames, compared with the due times @due. */
struct order_stats {
	uint32_t received, disorder, early;
	int64_t *late;
};

static void check_released(struct order_stats *f, const struct released_frame *b,
			   const int64_t *due, uint32_t n, uint32_t *last)
{
	uint32_t i = number_of(b);

	if (i >= n || !b->tagged || b->tci != PORT)
		die("a frame that was not sent");
	if (*last != UINT32_MAX && (due[i] < due[*last] || (due[i] == due[*last] && i < *last)))
		f->disorder++;
	f->early += b->at_ns < due[i] - CLOCK_ERROR_NS;
	f->late[f->received++] = b->at_ns - due[i];
	*last = i;
}

static void print_order_stats(struct order_stats *f)
{
	uint32_t n = f->received;

	qsort(f->late, n, sizeof(*f->late), by_value);
	printf("received %u disorder %u early %u late_us p50 %lld p99 %lld max %lld\n", n,
	       f->disorder, f->early, (long long)f->late[n / 2] / 1000,
	       (long long)f->late[n * 99ULL / 100] / 1000,
	       (long long)f->late[n ? n - 1 : 0] / 1000);
	free(f->late);
}

static struct order_stats new_order_stats(uint32_t n)
{
	struct order_stats f = {.late = calloc(n + 1, sizeof(*f.late))};

	if (!f.late)
		die("memory");
	return f;
}

static int cmd_order(uint32_t n, int64_t ms, int64_t spread_ms)
{
	struct tap_rig rig = open_rig(n, (uint64_t)n * 4096);
	_cleanup_free_ int64_t *due = calloc(n + 1, sizeof(*due));
	_cleanup_free_ struct released_frame *b = new_rx_buffer();
	struct order_stats f = new_order_stats(n);
	uint32_t last = UINT32_MAX;

	/* The order is only defined if all frames are queued before the first is due, so find such a lead time. */
	for (; !send_spread(&rig, n, ms, spread_ms, due) && ms < WAIT_MS; ms *= 2)
		for (uint32_t i = 0; i < n; i++)
			receive(&rig, b, WAIT_MS);
	while (f.received < n && receive(&rig, b, 2 * WAIT_MS))
		check_released(&f, b, due, n, &last);
	print_order_stats(&f);
	close_rig(&rig);
	return 0;
}

static int cmd_steady(uint32_t n, int64_t gap_us, int64_t ms)
{
	struct tap_rig rig = open_rig(n, (uint64_t)n * 4096);
	_cleanup_free_ int64_t *due = calloc(n + 1, sizeof(*due));
	_cleanup_free_ struct released_frame *b = new_rx_buffer();
	struct order_stats f = new_order_stats(n);
	uint32_t last = UINT32_MAX;
	int64_t begin = clock__now();

	for (uint32_t i = 0; i < n; i++) {
		int64_t at = begin + i * gap_us * NS_PER_US;

		while (clock__now() < at)
			if (receive(&rig, b, 0))
				check_released(&f, b, due, n, &last);
		due[i] = clock__now() + ms * NS_PER_MS;
		send_small(&rig, (uint64_t)due[i], i);
	}
	while (f.received < n && receive(&rig, b, WAIT_MS))
		check_released(&f, b, due, n, &last);
	print_order_stats(&f);
	close_rig(&rig);
	return 0;
}

static int cmd_tag(uint16_t proto, uint16_t tci)
{
	_cleanup_free_ struct tap_frame *f = new_frame((uint64_t)clock__now() + NS_PER_MS);
	_cleanup_free_ struct released_frame *b = new_rx_buffer();
	const uint16_t tag[] = {htons(proto), htons(tci)};
	struct tap_rig rig = open_rig(10, 1 << 20);
	size_t before = offsetof(struct tap_frame, header) + 12;
	uint8_t *bytes = (uint8_t *)f;

	for (int i = 0; i < 1500; i++)
		f->eth[14 + i] = (uint8_t)i;
	/* Insert the tag where a TAP device would. */
	memmove(bytes + before + sizeof(tag), bytes + before, sizeof(*f) - before - sizeof(tag));
	memcpy(bytes + before, tag, sizeof(tag));
	send_bytes(&rig, f, offsetof(struct tap_frame, eth) + sizeof(tag) + 1514, ETHERTYPE_TEST);
	memmove(bytes + before, bytes + before + sizeof(tag), sizeof(*f) - before - sizeof(tag));
	if (!receive(&rig, b, WAIT_MS))
		die("no frame was released");
	printf("tci %x proto %x tci %x payload %s\n", b->tagged ? b->tci : 0,
	       b->eth[12] << 8 | b->eth[13], b->eth[14] << 8 | b->eth[15],
	       b->len == 1518 && !memcmp(b->eth, f->eth, 12) &&
			       !memcmp(b->eth + 16, f->eth + 12, 1502)
		       ? "same"
		       : "differs");
	close_rig(&rig);
	return 0;
}

/* --- flush and limits ------------------------------------------------------------------------- */

static uint32_t receive_all(struct tap_rig *rig, struct released_frame *b, int ms)
{
	uint32_t n = 0;

	while (receive(rig, b, ms))
		n++;
	return n;
}

static int cmd_flush(uint32_t n)
{
	struct tap_rig rig = open_rig(n, (uint64_t)n * 4096);
	_cleanup_free_ struct released_frame *b = new_rx_buffer();
	uint64_t hour = (uint64_t)clock__now() + 3000 * (uint64_t)NS_PER_S;
	uint32_t before, after = 0, again;
	int r;

	for (uint32_t i = 0; i < n; i++)
		send_small(&rig, hour - i, i);
	before = receive_all(&rig, b, 0);
	r = tapq__flush(rig.queue, WAIT_MS * NS_PER_MS);
	/* All frames have been released when the flush returns; the first sent was the last due. */
	while (receive(&rig, b, 0) && number_of(b) == n - 1 - after)
		after++;
	send_small(&rig, (uint64_t)clock__now() + NS_PER_MS, 0);
	again = receive(&rig, b, WAIT_MS);
	printf("before %u after %u took %s again %u\n", before, after, r ? "late" : "ok", again);
	close_rig(&rig);
	return 0;
}

static int cmd_limit(bool packets)
{
	enum { N = 200, BYTES = 1 << 20 };
	struct tap_rig rig = open_rig(packets ? N : N * 10, packets ? BYTES : N * 2048);
	_cleanup_free_ struct released_frame *b = new_rx_buffer();
	uint64_t later = (uint64_t)clock__now() + 3000 * (uint64_t)NS_PER_S, queued, over;
	bool beyond;

	for (uint32_t i = 0; i < 2 * N; i++)
		send_small(&rig, later, i);
	await_received(&rig, 2 * N);
	tapq__flush(rig.queue, 0); /* even if this times out, the process has run afterwards */
	queued = read_stat(&rig.queue->stats->queued);
	beyond = read_stat(&rig.queue->stats->queued_bytes) > BYTES;
	tapq__flush(rig.queue, WAIT_MS * NS_PER_MS);
	over = read_stat(&rig.queue->stats->overflowed);
	printf("queued %s overflowed %llu received %u bytes %s\n", queued <= N ? "ok" : "beyond",
	       (unsigned long long)over, receive_all(&rig, b, 50), beyond ? "beyond" : "ok");
	close_rig(&rig);
	return 0;
}

/* Sends random frames of all lengths, after the virtio header that the packet socket validates. */
static int cmd_hostile(uint32_t n)
{
	struct tap_rig rig = open_rig(n, (uint64_t)n * 4096);
	const struct tapq_stats *s = rig.queue->stats;
	_cleanup_free_ struct tap_frame *f = new_frame(0);
	_cleanup_free_ struct released_frame *b = new_rx_buffer();
	struct rng rng = {.state = 9};
	uint64_t sent = 0, n_read, bad, accounted;

	for (uint32_t i = 0; i < n; i++) {
		size_t len = 14 + rng__below(&rng, i % 10 ? 60 : 3000);
		uint8_t *noise = (uint8_t *)&f->header;

		for (size_t j = 0; j < len; j++)
			noise[j] = (uint8_t)(rng__next(&rng) % 3 ? 0 : rng__next(&rng));
		f->v = (struct virtio_net_hdr){0};
		if (len > 20 && i % 3 == 0) {
			f->v.flags = VIRTIO_NET_HDR_F_NEEDS_CSUM;
			f->v.csum_start = (uint16_t)rng__below(&rng, len - 2);
		}
		sent += send(rig.sock, f, sizeof(f->v) + len, MSG_DONTWAIT) > 0;
	}
	await_received(&rig, sent);
	tapq__flush(rig.queue, WAIT_MS * NS_PER_MS);
	bad = read_stat(&s->malformed);
	n_read = read_stat(&s->received);
	accounted =
		bad + read_stat(&s->released) + read_stat(&s->failed) + read_stat(&s->overflowed);
	receive_all(&rig, b, 20);
	send_small(&rig, (uint64_t)clock__now() + NS_PER_MS, 0);
	printf("sent %llu read %llu malformed %llu lost %lld again %d\n", (unsigned long long)sent,
	       (unsigned long long)n_read, (unsigned long long)bad, (long long)(n_read - accounted),
	       receive(&rig, b, WAIT_MS));
	close_rig(&rig);
	return 0;
}

static int cmd_stay(void)
{
	struct tap_rig rig = open_rig(1000, 1 << 20);
	char c;

	printf("%d %d\n", rig.queue->pid, rig.ifindex);
	fflush(stdout);
	while (read(0, &c, 1) > 0)
		;
	close_rig(&rig);
	return 0;
}

struct path_config {
	uint64_t delay_ns;
	uint32_t tap, device;
};

static void attach(const struct bpf_object *obj, const char *prog, int ifindex,
		   enum bpf_tc_attach_point point)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = ifindex, .attach_point = point);
	LIBBPF_OPTS(bpf_tc_opts, opts, .handle = 1, .priority = 1);
	int r = bpf_tc_hook_create(&hook);

	opts.prog_fd = bpf_program__fd(bpf_object__find_program_by_name(obj, prog));
	if ((r && r != -EEXIST) || bpf_tc_attach(&hook, &opts))
		die("attach");
}

static int cmd_path(const char *file, const char *device, int64_t ms)
{
	struct tap_rig rig = open_rig(200000, 256 << 20);
	struct path_config config = {.delay_ns = (uint64_t)(ms * NS_PER_MS),
				     .tap = (uint32_t)rig.ifindex,
				     .device = if_nametoindex(device)};
	const struct tapq_stats *s = rig.queue->stats;
	struct bpf_object *obj = bpf_object__open_file(file, NULL);
	struct bpf_map *rodata = obj ? bpf_object__find_map_by_name(obj, ".rodata") : NULL;
	char line[16];

	rig.sock = safe_close(rig.sock);
	if (!rodata || bpf_map__set_initial_value(rodata, &config, sizeof(config)) ||
	    bpf_object__load(obj))
		die(file);
	attach(obj, "tapq_return", rig.ifindex, BPF_TC_INGRESS);
	attach(obj, "tapq_egress", (int)config.device, BPF_TC_EGRESS);
	printf("%d %d\n", rig.queue->pid, rig.ifindex);
	fflush(stdout);
	while (fgets(line, sizeof(line), stdin)) {
		printf("read %llu released %llu queued %llu lost %llu late_max_us %llu\n",
		       (unsigned long long)read_stat(&s->received),
		       (unsigned long long)read_stat(&s->released),
		       (unsigned long long)read_stat(&s->queued),
		       (unsigned long long)(read_stat(&s->overflowed) + read_stat(&s->malformed) +
					    read_stat(&s->failed)),
		       (unsigned long long)read_stat(&s->late_max_ns) / 1000);
		fflush(stdout);
	}
	bpf_object__close(obj);
	close_rig(&rig);
	return 0;
}

static int cmd_crash(void)
{
	struct tap_rig rig = open_rig(1000, 1 << 20);
	struct pollfd p = {.fd = rig.queue->pidfd, .events = POLLIN};
	bool before = poll(&p, 1, 0), after;
	int64_t end;
	int r;

	kill(rig.queue->pid, SIGKILL);
	after = poll(&p, 1, WAIT_MS);
	r = tapq__flush(rig.queue, WAIT_MS * NS_PER_MS);
	/* The last reference to the device is dropped some time after the exit is seen. */
	end = clock__now() + WAIT_MS * NS_PER_MS;
	while (if_nametoindex(DEVICE) && clock__now() < end)
		poll(NULL, 0, 1);
	printf("exit_fd %d %d flush %s device %s\n", before, after, strerrorname_np(-r),
	       if_nametoindex(DEVICE) ? "there" : "gone");
	close_rig(&rig);
	return 0;
}

int main(int argc, char **argv)
{
	const char *cmd = argc > 1 ? argv[1] : "";

#define ARG(i, base) (argc > (i) ? strtoul(argv[i], NULL, base) : 0)
	if (!strcmp(cmd, "order"))
		return cmd_order((uint32_t)ARG(2, 10), (int64_t)ARG(3, 10), (int64_t)ARG(4, 10));
	if (!strcmp(cmd, "steady"))
		return cmd_steady((uint32_t)ARG(2, 10), (int64_t)ARG(3, 10), (int64_t)ARG(4, 10));
	if (!strcmp(cmd, "tag"))
		return cmd_tag((uint16_t)ARG(2, 16), (uint16_t)ARG(3, 16));
	if (!strcmp(cmd, "flush"))
		return cmd_flush((uint32_t)ARG(2, 10));
	if (!strcmp(cmd, "limit"))
		return cmd_limit(argc > 2 && !strcmp(argv[2], "packets"));
	if (!strcmp(cmd, "hostile"))
		return cmd_hostile((uint32_t)ARG(2, 10));
	if (!strcmp(cmd, "stay"))
		return cmd_stay();
	if (!strcmp(cmd, "path") && argc == 5)
		return cmd_path(argv[2], argv[3], (int64_t)ARG(4, 10));
	if (!strcmp(cmd, "crash"))
		return cmd_crash();
	fprintf(stderr, "tapqctl: see the comment on top of tests/netns/tools/tapqctl.c\n");
	return 2;
}
