// SPDX-License-Identifier: GPL-2.0-only
/*
 * Tests the attached programs on real skbs, which BPF_PROG_TEST_RUN cannot produce: offloaded VLAN
 * tags, no link-layer header, headers in frags, and packets from sockets.
 */
#include "harness.h"

#include "inject/datapath/attach/dispatcher.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_packet.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>

struct tun_device {
	int fd;
	int ifindex;
	int programs; /* dispatcher__open_array() */
	char name[IFNAMSIZ];
};

static void device__close(struct tun_device *d)
{
	close(d->fd);
	if (d->programs >= 0)
		close(d->programs);
}

#define _device_ __attribute__((cleanup(device__close)))

static void device__open(struct tun_device *d, int flags)
{
	struct ifreq ifr = {.ifr_flags = (short)(flags | IFF_NO_PI)};
	int s = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	d->programs = -1;
	d->fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
	assert_int_not_equal(d->fd, -1);
	assert_int_equal(ioctl(d->fd, TUNSETIFF, &ifr), 0);
	snprintf(d->name, sizeof(d->name), "%s", ifr.ifr_name);
	d->ifindex = (int)if_nametoindex(d->name);
	ifr.ifr_flags = IFF_UP;
	assert_int_equal(ioctl(s, SIOCSIFFLAGS, &ifr), 0);
	close(s);
}

static void attach(struct fixture *b, struct tun_device *d)
{
	const struct attach_progs progs = {{fixture__prog_fd(b), fixture__prog_fd(b)}};
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = d->ifindex,
		    .attach_point = BPF_TC_INGRESS | BPF_TC_EGRESS);
	LIBBPF_OPTS(bpf_tc_opts, in);
	LIBBPF_OPTS(bpf_tc_opts, out);
	struct attach_progs dispatcher;

	d->programs = dispatcher__open_array(&progs);
	assert_int_not_equal(d->programs, -1);
	assert_int_equal(dispatcher__load(d->programs, 0, &dispatcher), 0);
	in.prog_fd = dispatcher.fd[CHAOS_INGRESS];
	out.prog_fd = dispatcher.fd[CHAOS_EGRESS];
	assert_int_equal(bpf_tc_hook_create(&hook), 0);
	hook.attach_point = BPF_TC_INGRESS;
	assert_int_equal(bpf_tc_attach(&hook, &in), 0);
	hook.attach_point = BPF_TC_EGRESS;
	assert_int_equal(bpf_tc_attach(&hook, &out), 0);
	attach_progs__close(&dispatcher);
}

static void open_partition(struct fixture *b, struct tun_device *d, const struct chaos_match *m)
{
	struct chaos_rule rule = {.types = CHAOS_BIT_PARTITION, .match = *m};

	fixture__open_default(b);
	fixture__partition(b, m);
	fixture__rule_on(b, GROUP_A, GROUP_B, CHAOS_EGRESS, &rule);
	attach(b, d);
}

static uint64_t dropped(struct fixture *b)
{
	return fixture__edge(b, 0, ENDPOINT_A, ENDPOINT_B).dropped;
}

/* Reception is done when write() returns, except by NAPI, which may leave it to ksoftirqd. */
static void assert_received_and_dropped(struct fixture *b, uint64_t want)
{
	for (uint64_t limit = now_ns() + 5000000000ULL; dropped(b) < want && now_ns() < limit;)
		poll(NULL, 0, 1);
	assert_int_equal(dropped(b), want);
}

static void receive(const struct tun_device *d, const struct frame *f)
{
	assert_int_equal(write(d->fd, f->data, f->len), f->len);
}

static const struct chaos_match PORT_80 = {.n_dport = 1, .dport = {{80, 80}}};

static void tagged(struct frame *f, unsigned int tags, uint16_t vid)
{
	frame__eth(f, tags ? ETH_P_8021Q : ETH_P_IP);
	for (unsigned int i = 1; i <= tags; i++)
		frame__vlan(f, vid, i < tags ? ETH_P_8021Q : ETH_P_IP);
	frame__ipv4(f, "10.0.0.1", "10.0.0.2", IPPROTO_UDP, 0, 0);
	frame__udp(f, 9, 80);
}

/* At ingress the first tag is offloaded, and the second is in-band. */
static void test_vlan_at_ingress(void **state)
{
	_device_ struct tun_device d;
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	device__open(&d, IFF_TAP);
	open_partition(&b, &d, &PORT_80);
	for (unsigned int tags = 0; tags <= 3; tags++) {
		tagged(&f, tags, 5);
		receive(&d, &f);
		assert_received_and_dropped(&b, tags + 1);
	}
	tagged(&f, 4, 5);
	receive(&d, &f);
	assert_int_equal(dropped(&b), 4);
	assert_int_equal(fixture__stats(&b).unparsed, 1);
}

static void test_vlan_skipped_at_ingress(void **state)
{
	struct chaos_hook hook = {.flags = CHAOS_HOOK_SKIP_TAGGED};
	struct chaos_rule rule = {.types = CHAOS_BIT_PARTITION};
	_device_ struct tun_device d;
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	device__open(&d, IFF_TAP);
	fixture__open(&b, &hook);
	fixture__ident(&b, "10.0.0.1", GROUP_A, ENDPOINT_A);
	fixture__ident(&b, "10.0.0.2", GROUP_B, ENDPOINT_B);
	fixture__rule_on(&b, GROUP_A, GROUP_B, CHAOS_INGRESS, &rule);
	fixture__window(&b, 0, 0, 0, FOREVER);
	fixture__arm(&b, 1);
	attach(&b, &d);
	for (unsigned int tags = 1; tags <= 2; tags++) {
		tagged(&f, tags, 5);
		receive(&d, &f);
		assert_int_equal(dropped(&b), tags - 1);
		tagged(&f, tags, 0); /* only a priority */
		receive(&d, &f);
		assert_received_and_dropped(&b, tags);
	}
}

static void test_no_link_header(void **state)
{
	_device_ struct tun_device d;
	_fixture_ struct fixture b;
	struct frame f, bare = {.len = 0};

	(void)state;
	device__open(&d, IFF_TUN);
	open_partition(&b, &d, &PORT_80);
	f = udp_frame("10.0.0.1", 9, "10.0.0.2", 80);
	frame__bytes(&bare, f.data + ETH_HLEN, f.len - ETH_HLEN);
	receive(&d, &bare);
	assert_received_and_dropped(&b, 1);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).matched_bytes, bare.len);
	f = udp_frame("2001:db8::1", 9, "2001:db8::2", 80);
	bare.len = 0;
	frame__bytes(&bare, f.data + ETH_HLEN, f.len - ETH_HLEN);
	receive(&d, &bare);
	assert_received_and_dropped(&b, 2);
}

/* The device rejects frames shorter than the link-layer header. */
static void test_truncated(void **state)
{
	struct frame whole[] = {udp_frame("10.0.0.1", 9, "10.0.0.2", 80),
				udp_frame("2001:db8::1", 9, "2001:db8::2", 80)};
	uint64_t drops = 0, n = 0;
	_device_ struct tun_device d;
	_fixture_ struct fixture b;

	(void)state;
	device__open(&d, IFF_TAP);
	open_partition(&b, &d, &PORT_80);
	for (size_t i = 0; i < 2; i++)
		for (struct frame f = {.len = ETH_HLEN}; f.len <= whole[i].len; f.len++) {
			size_t needed = whole[i].len - 4; /* without length and checksum */

			memcpy(f.data, whole[i].data, f.len);
			receive(&d, &f);
			n++;
			drops += f.len >= needed;
			assert_received_and_dropped(&b, drops);
		}
	assert_true(fixture__stats(&b).packets >= n);
	/* Those without their addresses. */
	assert_true(fixture__stats(&b).unparsed >= 20 + 40);
}

/* Some drivers leave all but the link header in the skb's fragments. */
static void test_headers_in_fragments(void **state)
{
	struct chaos_match m = {.flags = CHAOS_MATCH_NEIGHBOUR};
	struct frame frames[4] = {{.len = 0}};
	_device_ struct tun_device d;
	_fixture_ struct fixture b;

	(void)state;
	device__open(&d, IFF_TAP | IFF_NAPI | IFF_NAPI_FRAGS);
	open_partition(&b, &d, &m);
	frame__eth(&frames[0], ETH_P_ARP);
	frame__arp(&frames[0], 1, "10.0.0.1", "10.0.0.2");
	frames[1] = udp_frame("10.0.0.1", 9, "10.0.0.2", 80);
	frames[2] = udp_frame("2001:db8::1", 9, "2001:db8::2", 80);
	frame__eth(&frames[3], ETH_P_IPV6);
	frame__ipv6(&frames[3], "2001:db8::1", "2001:db8::2", IPPROTO_HOPOPTS);
	frame__ext(&frames[3], IPPROTO_HOPOPTS, IPPROTO_DSTOPTS, 8);
	frame__ext(&frames[3], IPPROTO_DSTOPTS, IPPROTO_SCTP, 64);
	frame__sctp(&frames[3], 9, 80);
	for (size_t i = 0; i < 4; i++) {
		struct iovec iov[2] = {
			{frames[i].data, ETH_HLEN},
			{frames[i].data + ETH_HLEN, frames[i].len - ETH_HLEN},
		};

		assert_int_equal(writev(d.fd, iov, 2), frames[i].len);
		assert_received_and_dropped(&b, i + 1);
	}
	/* A truncated ARP packet, for which the pull fails. */
	frames[0].len -= 1;
	assert_int_equal(
		writev(d.fd,
		       (struct iovec[2]){{frames[0].data, ETH_HLEN},
					 {frames[0].data + ETH_HLEN, frames[0].len - ETH_HLEN}},
		       2),
		frames[0].len);
	for (uint64_t limit = now_ns() + 5000000000ULL;
	     !fixture__stats(&b).unparsed && now_ns() < limit;)
		poll(NULL, 0, 1);
	assert_int_equal(fixture__stats(&b).unparsed, 1);
	assert_int_equal(dropped(&b), 4);
}

/* Reads only our frames from the device, because the host also sends neighbour discovery. */
static unsigned int frames_out(const struct tun_device *d, uint16_t dport)
{
	uint8_t data[FRAME_MAX];
	unsigned int n = 0;
	ssize_t len;

	while ((len = read(d->fd, data, sizeof(data))) > 0)
		n += len >= 8 && data[len - 6] == dport >> 8 && data[len - 5] == (dport & 255) &&
		     data[len - 7] == 9;
	return n;
}

/* The sender of a dropped packet sees success. */
static void send_packet(int s, int ifindex, uint16_t proto, const uint8_t *data, size_t len)
{
	struct sockaddr_ll to = {
		.sll_family = AF_PACKET,
		.sll_ifindex = ifindex,
		.sll_protocol = htons(proto),
		.sll_halen = 6,
	};

	assert_int_equal(sendto(s, data, len, 0, (struct sockaddr *)&to, sizeof(to)), len);
}

/* From a packet socket, tags are in-band, and the network header is before or after them. */
static void test_egress(void **state)
{
	int s = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0);
	uint64_t drops = 0;
	_device_ struct tun_device d;
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	assert_int_not_equal(s, -1);
	device__open(&d, IFF_TAP);
	open_partition(&b, &d, &PORT_80);
	for (unsigned int tags = 0; tags <= 2; tags++)
		for (int with_proto = 0; with_proto < 2; with_proto++) {
			uint16_t proto = tags ? ETH_P_8021Q : ETH_P_IP;

			tagged(&f, tags, 5);
			send_packet(s, d.ifindex, with_proto ? proto : 0, f.data, f.len);
			assert_int_equal(dropped(&b), ++drops);
			f.data[f.len - 5] = 81;
			send_packet(s, d.ifindex, with_proto ? proto : 0, f.data, f.len);
			assert_int_equal(dropped(&b), drops);
			assert_int_equal(frames_out(&d, 80), 0);
			/* The reader gets what passed, its tag where it was. */
			send_packet(s, d.ifindex, with_proto ? proto : 0, f.data, f.len);
			assert_int_equal(frames_out(&d, 81), 1);
		}
	close(s);
}

static void test_egress_without_link_header(void **state)
{
	int s = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct frame f = udp_frame("10.0.0.1", 9, "10.0.0.2", 80);
	_device_ struct tun_device d;
	_fixture_ struct fixture b;

	(void)state;
	assert_int_not_equal(s, -1);
	device__open(&d, IFF_TUN);
	open_partition(&b, &d, &PORT_80);
	send_packet(s, d.ifindex, ETH_P_IP, f.data + ETH_HLEN, f.len - ETH_HLEN);
	assert_int_equal(dropped(&b), 1);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).matched_bytes,
			 f.len - ETH_HLEN);
	assert_int_equal(frames_out(&d, 80), 0);
	close(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_vlan_at_ingress),
		bpf_test(test_vlan_skipped_at_ingress),
		bpf_test(test_no_link_header),
		bpf_test(test_truncated),
		bpf_test(test_headers_in_fragments),
		bpf_test(test_egress),
		bpf_test(test_egress_without_link_header),
	};

	return harness__main("devices", tests, sizeof(tests) / sizeof(tests[0]));
}
