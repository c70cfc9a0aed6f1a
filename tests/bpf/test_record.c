// SPDX-License-Identifier: GPL-2.0-only
/* Traffic series: which side is the client, what is counted, and that each packet counts once. */
#include "harness.h"

#include <arpa/inet.h>

#include "../../bpf/record_abi.h"

enum { HERE = 1, THERE = 2, LOCAL = 3, HOUR_S = 3600, PORT = 80, CLIENT_PORT = 40000 };

static const char *const here = "10.0.0.1", *const there = "10.0.0.2", *const local = "10.0.0.3";

/*
 * Endpoint 1 is the hook's whole namespace, 2 is remote, and 3 is behind another hook of the run.
 */
static void open_fixture(struct fixture *b)
{
	const struct chaos_hook hook = {.ident = {GROUP_A, HERE}, .flags = CHAOS_HOOK_FIXED};
	struct chaos_recording rec = {.n_series = 1, .max = 8, .reserve = 2};
	uint32_t key = 0;

	harness__bin_ns = HOUR_S * 1000000000ULL;
	fixture__open(b, &hook);
	fixture__ident(b, here, GROUP_A, HERE | CHAOS_ENDPOINT_LOCAL);
	fixture__ident(b, there, GROUP_B, THERE);
	fixture__ident(b, local, GROUP_C, LOCAL | CHAOS_ENDPOINT_LOCAL);
	assert_int_equal(bpf_map_update_elem(bpf_map__fd(b->skel->maps.recording), &key, &rec, 0),
			 0);
	fixture__window(b, 0, 0, 0, FOREVER);
	fixture__arm(b, 1);
}

/* Sum over all bins; zeroes for a series that is not there. */
static struct chaos_bin bin_of(struct fixture *b, uint32_t client, uint32_t server, uint8_t proto,
			       uint16_t port)
{
	const struct chaos_series s = {
		.client = client, .server = server, .port = port, .proto = proto};
	struct chaos_bins v;
	struct chaos_bin sum = {0};
	uint32_t id;

	if (bpf_map_lookup_elem(bpf_map__fd(b->skel->maps.series_ids), &s, &id))
		return sum;
	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(b->skel->maps.bins), &id, &v), 0);
	/* A bin covers an hour, but the test may cross its end. */
	for (int i = 0; i < CHAOS_BINS; i++) {
		__u64 *to = &sum.bytes;
		const __u64 *from = &v.bin[i].bytes;

		for (int k = 0; k < 5; k++)
			to[k] += from[k];
		for (int k = 0; k < 23; k++)
			(&sum.packets)[k] += (&v.bin[i].packets)[k];
	}
	return sum;
}

static struct frame segment(bool to_server, uint8_t flags, uint32_t seq, size_t payload)
{
	struct frame f = to_server ? tcp_frame(here, CLIENT_PORT, there, PORT, flags)
				   : tcp_frame(there, PORT, here, CLIENT_PORT, flags);

	frame__seq(&f, seq, 0);
	frame__payload(&f, payload);
	frame__finish(&f);
	return f;
}

static void pass(struct fixture *b, bool to_server, uint8_t flags, uint32_t seq, size_t payload)
{
	struct frame f = segment(to_server, flags, seq, payload);

	fixture__run(b, to_server ? CHAOS_EGRESS : CHAOS_INGRESS, &f);
}

static void test_connection(void **state)
{
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	pass(&b, true, TCP_SYN, 1000, 0);
	pass(&b, true, TCP_SYN, 1000, 0);
	pass(&b, false, TCP_SYN | TCP_ACK, 5000, 0);
	pass(&b, false, TCP_SYN | TCP_ACK, 5000, 0);
	pass(&b, true, TCP_ACK, 1001, 0);
	pass(&b, true, TCP_ACK, 1001, 100);
	pass(&b, false, TCP_ACK, 5001, 0); /* no payload: not the first byte */
	bin = bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.first_byte_n, 0);
	pass(&b, false, TCP_ACK, 5001, 200);
	pass(&b, false, TCP_ACK, 5201, 200);
	pass(&b, true, TCP_FIN | TCP_ACK, 1101, 0);
	pass(&b, false, TCP_FIN | TCP_ACK, 5401, 0);
	bin = bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.syn, 1);
	assert_int_equal(bin.syn_retransmits, 1);
	assert_int_equal(bin.syn_ipv6, 0);
	assert_int_equal(bin.synack, 2);
	assert_int_equal(bin.connect_n, 1);
	assert_int_equal(bin.first_byte_n, 1);
	assert_int_equal(bin.fin, 1);
	assert_int_equal(bin.reply_fin, 1);
	assert_int_equal(bin.packets, 5);
	assert_int_equal(bin.reply_packets, 6);
	assert_int_equal(bin.data_packets, 1);
	assert_int_equal(bin.reply_data_packets, 2);
	assert_int_equal(bin.bytes, 5 * segment(true, 0, 0, 0).len + 100);
	assert_int_equal(bin.reply_bytes, 6 * segment(false, 0, 0, 0).len + 400);
	assert_int_equal(bin.rst + bin.reply_rst + bin.dropped + bin.opened + bin.retransmits, 0);
}

/* The same tuple with another ISN is another attempt, and has a first byte of its own. */
static void test_tuple_reuse(void **state)
{
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	for (uint32_t isn = 1; isn <= 3; isn++) {
		pass(&b, true, TCP_SYN, isn, 0);
		pass(&b, false, TCP_SYN | TCP_ACK, 0, 0);
		pass(&b, false, TCP_ACK, 1, 10);
	}
	bin = bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.syn, 3);
	assert_int_equal(bin.syn_retransmits, 0);
	assert_int_equal(bin.connect_n, 3);
	assert_int_equal(bin.first_byte_n, 3);
}

static void test_resets(void **state)
{
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	pass(&b, true, TCP_SYN, 1, 0);
	for (int i = 0; i < 3; i++)
		pass(&b, true, TCP_RST, 2, 0);
	for (int i = 0; i < 4; i++)
		pass(&b, false, TCP_RST | TCP_ACK, 2, 0);
	bin = bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.rst, 3);
	assert_int_equal(bin.reply_rst, 4);
}

/* A server port that is higher than its clients' ports is recognised by the SYNs to it. */
static void test_high_service(void **state)
{
	struct frame syn = tcp_frame(there, 1024, here, 50051, TCP_SYN);
	struct frame data = tcp_frame(here, 50051, there, 1024, TCP_ACK);
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	fixture__run(&b, CHAOS_INGRESS, &syn);
	fixture__run(&b, CHAOS_EGRESS, &data);
	bin = bin_of(&b, THERE, HERE, IPPROTO_TCP, 50051);
	assert_int_equal(bin.packets, 1);
	assert_int_equal(bin.reply_packets, 1);
}

/* A packet from behind another hook of ours was already counted there. */
static void test_once(void **state)
{
	struct frame in = tcp_frame(local, CLIENT_PORT, here, PORT, TCP_SYN);
	struct frame out = tcp_frame(here, PORT, local, CLIENT_PORT, TCP_SYN | TCP_ACK);
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	fixture__run(&b, CHAOS_INGRESS, &in);
	fixture__run(&b, CHAOS_EGRESS, &out);
	bin = bin_of(&b, LOCAL, HERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.packets + bin.syn, 0);
	assert_int_equal(bin.reply_packets, 1);
	assert_int_equal(bin.synack, 1);
	/* The client's own hook records it. */
	assert_int_equal(bin.connect_n, 0);
}

static void test_other_protocols(void **state)
{
	struct frame udp = udp_frame(here, CLIENT_PORT, there, 53);
	struct frame response = udp_frame(there, 53, here, CLIENT_PORT);
	struct frame icmp = {.len = 0};
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	frame__eth(&icmp, ETH_P_IP);
	frame__ipv4(&icmp, there, here, IPPROTO_ICMP, 0, 0);
	frame__icmp(&icmp, 8);
	frame__finish(&icmp);
	fixture__run_times(&b, CHAOS_EGRESS, &udp, 3);
	fixture__run_times(&b, CHAOS_INGRESS, &response, 2);
	fixture__run(&b, CHAOS_INGRESS, &icmp);
	bin = bin_of(&b, HERE, THERE, IPPROTO_UDP, 53);
	assert_int_equal(bin.packets, 3);
	assert_int_equal(bin.reply_packets, 2);
	bin = bin_of(&b, THERE, HERE, IPPROTO_ICMP, 0);
	assert_int_equal(bin.packets, 1);
	assert_int_equal(bin.bytes, icmp.len);
}

static void test_ipv6(void **state)
{
	struct frame f = tcp_frame("2001:db8::1", CLIENT_PORT, "2001:db8::2", PORT, TCP_SYN);
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	fixture__ident(&b, "2001:db8::2", GROUP_B, THERE);
	fixture__run_times(&b, CHAOS_EGRESS, &f, 2);
	bin = bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.syn, 1);
	assert_int_equal(bin.syn_ipv6, 1);
	assert_int_equal(bin.syn_retransmits, 1);
	assert_int_equal(bin.bytes, 2 * f.len);
}

static void test_gso(void **state)
{
	struct frame f = segment(true, TCP_ACK, 1, 1000);
	size_t headers = segment(true, TCP_ACK, 1, 0).len;
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	b.gso_segs = 10;
	b.gso_size = 100;
	fixture__run(&b, CHAOS_EGRESS, &f);
	bin = bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.packets, 10);
	assert_int_equal(bin.bytes, 10 * headers + 1000);
}

static void test_dropped(void **state)
{
	const struct chaos_rule partition = {.types = CHAOS_BIT_PARTITION};
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	fixture__rule_on(&b, GROUP_A, GROUP_B, CHAOS_EGRESS, &partition);
	fixture__rule_on(&b, GROUP_B, GROUP_A, CHAOS_INGRESS, &partition);
	pass(&b, true, TCP_SYN, 1, 0);
	pass(&b, false, TCP_SYN | TCP_ACK, 1, 0);
	bin = bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.packets, 1);
	assert_int_equal(bin.syn, 1);
	assert_int_equal(bin.reply_packets, 1);
	assert_int_equal(bin.dropped, 2);
}

/* A drop on the delay line counts in the same series as at the hook. */
static void test_dropped_on_delay_line(void **state)
{
	/* With a delay the hook does not decide. */
	const struct chaos_rule lose = {.types = CHAOS_BIT_LOSS | CHAOS_BIT_DELAY,
					.loss = {.probability = {.p = {1ULL << 32, 1ULL << 32}}}};
	struct frame f = segment(true, TCP_ACK, 1, 10);
	_fixture_ struct fixture b;
	struct chaos_bin bin;

	(void)state;
	open_fixture(&b);
	fixture__line_rule(&b, GROUP_A, GROUP_B, &lose);
	fixture__run(&b, CHAOS_EGRESS, &f);
	assert_true(fixture__lost(&b, &f));
	bin = bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT);
	assert_int_equal(bin.packets, 1);
	assert_int_equal(bin.dropped, 1);
}

/* Eight series: one for overflow, five regular, and two reserved for endpoint aggregates. */
static void test_too_many(void **state)
{
	struct chaos_recording rec;
	_fixture_ struct fixture b;
	uint32_t key = 0;

	(void)state;
	open_fixture(&b);
	for (uint16_t port = 1; port <= 7; port++) {
		struct frame f = udp_frame(here, CLIENT_PORT, there, port);

		fixture__run(&b, CHAOS_EGRESS, &f);
	}
	for (uint16_t port = 1; port <= 5; port++)
		assert_int_equal(bin_of(&b, HERE, THERE, IPPROTO_UDP, port).packets, 1);
	assert_int_equal(bin_of(&b, HERE, THERE, IPPROTO_UDP, 6).packets, 0);
	assert_int_equal(bin_of(&b, HERE, THERE, 0, 0).packets, 2);
	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(b.skel->maps.recording), &key, &rec), 0);
	assert_int_equal(rec.overflows, 2);
	assert_int_equal(rec.n_series, 7);
}

/* Nothing is recorded before run time 0 or while disarmed. */
static void test_not_armed(void **state)
{
	_fixture_ struct fixture b;

	(void)state;
	open_fixture(&b);
	fixture__arm(&b, 0);
	pass(&b, true, TCP_SYN, 1, 0);
	assert_int_equal(bin_of(&b, HERE, THERE, IPPROTO_TCP, PORT).packets, 0);
}

/* Passes a segment of connection @n with the @len bytes of @text. */
static void pass_text(struct fixture *b, bool to_server, int n, uint8_t flags, uint32_t seq,
		      const char *text, size_t len)
{
	const uint16_t port = (uint16_t)(CLIENT_PORT + n);
	struct frame f = to_server ? tcp_frame(here, port, there, PORT, TCP_ACK | flags)
				   : tcp_frame(there, PORT, here, port, TCP_ACK | flags);

	frame__seq(&f, seq, 0);
	frame__bytes(&f, text, len);
	frame__finish(&f);
	fixture__run(b, to_server ? CHAOS_EGRESS : CHAOS_INGRESS, &f);
}

#define SEND(b, n, seq, text) pass_text(b, true, n, 0, seq, text, sizeof(text) - 1)
#define GET_A "GET /a HTTP/1.1\r\nHost: origin\r\n\r\n"

/* Only the reads of a server are counted. */
static void open_server(struct fixture *b)
{
	struct frame f = tcp_frame(there, CLIENT_PORT, here, PORT, TCP_SYN);

	open_fixture(b);
	SEND(b, 99, 1, GET_A);
	fixture__run(b, CHAOS_INGRESS, &f);
}

static void assert_reads(struct fixture *b, uint32_t gets, uint32_t same_url, uint32_t identical)
{
	const struct chaos_bin bin = bin_of(b, HERE, THERE, IPPROTO_TCP, PORT);

	assert_int_equal(bin.gets, gets);
	assert_int_equal(bin.same_url_max, same_url);
	assert_int_equal(bin.identical_max, identical);
}

static void test_equal_reads(void **state)
{
	_fixture_ struct fixture b;

	(void)state;
	open_server(&b);
	SEND(&b, 0, 1, GET_A);
	SEND(&b, 0, 1, GET_A); /* a retransmission */
	SEND(&b, 1, 1, "GET /b HTTP/1.1\r\nHost: origin\r\n\r\n");
	SEND(&b, 2, 1, "PUT /a HTTP/1.1\r\nHost: origin\r\n\r\n");
	assert_reads(&b, 2, 1, 1);
	SEND(&b, 3, 1, "GET /a HTTP/1.1\r\nHost: others\r\n\r\n");
	assert_reads(&b, 3, 2, 1);
	SEND(&b, 4, 1, GET_A);
	assert_reads(&b, 4, 3, 2);
	SEND(&b, 5, 1, "GET /a?time=1 HTTP/1.1\r\nHost: origin\r\n\r\n");
	assert_reads(&b, 5, 4, 2);
}

static void test_end_of_a_read(void **state)
{
	const struct chaos_rule partition = {.types = CHAOS_BIT_PARTITION};
	_fixture_ struct fixture b;

	(void)state;
	open_server(&b);
	SEND(&b, 0, 1, GET_A);
	pass_text(&b, false, 0, 0, 1, "HTTP", 4);
	SEND(&b, 1, 1, GET_A);
	pass_text(&b, false, 1, TCP_RST, 1, "", 0);
	SEND(&b, 2, 1, GET_A);
	pass_text(&b, true, 2, TCP_FIN, 100, "", 0);
	SEND(&b, 3, 1, GET_A);
	SEND(&b, 3, 100, "a body");
	SEND(&b, 4, 1, GET_A);
	assert_reads(&b, 5, 1, 1);

	/* An acknowledgement is no response, and the client does not get one that is dropped. */
	pass_text(&b, false, 4, 0, 1, "", 0);
	fixture__rule_on(&b, GROUP_B, GROUP_A, CHAOS_INGRESS, &partition);
	pass_text(&b, false, 4, 0, 1, "HTTP", 4);
	SEND(&b, 5, 1, GET_A);
	assert_reads(&b, 6, 2, 2);
}

/* Each response begins at once, and may take until its last packet. */
static void test_streamed_responses(void **state)
{
	_fixture_ struct fixture b;

	(void)state;
	open_server(&b);
	for (int i = 0; i < 3; i++) {
		SEND(&b, i, 1, GET_A);
		pass_text(&b, false, i, 0, 1, "HTTP", 4);
	}
	SEND(&b, 0, 100, "PUT /a HTTP/1.1\r\n\r\n");
	pass_text(&b, false, 0, 0, 5, "HTTP", 4);
	assert_reads(&b, 3, 1, 1);
	pass_text(&b, false, 1, 0, 5, "body", 4);
	assert_reads(&b, 3, 2, 1);
}

static void test_sql_reads(void **state)
{
#define QUERY(is_read, text)                    \
	{                                       \
		is_read, text, sizeof(text) - 1 \
	}
	static const struct {
		bool is_read;
		const char *text;
		size_t len;
	} v[] = {
		QUERY(true, "Q\0\0\0\x14SELECT * FROM t\0"),
		QUERY(true, "P\0\0\0\x17\0select * from t\0\0\0B"),
		QUERY(true, "\x10\0\0\0\x03SELECT * FROM t"),
		QUERY(true, "\x12\0\0\0\x03\0\x01SELECT * FROM t"),
		QUERY(false, "Q\0\0\0\x1fSELECT pg_advisory_lock(1)\0"),
		QUERY(false, "Q\0\0\0\x1fSELECT * FROM t\nFOR UPDATE\0"),
		QUERY(false, "Q\0\0\0\x12\104ELETE FROM t\0"),
		QUERY(false, "Q\0\0\0\x1cSELECT oid FROM pg_type\0"),
		/* These only prepare a statement, which may then get different parameters. */
		QUERY(false, "P\0\0\0\x17\0select * from t\0\0\0D"),
		QUERY(false, "\x10\0\0\0\x16SELECT * FROM t"),
	};

	(void)state;
	for (size_t i = 0; i < sizeof(v) / sizeof(v[0]); i++) {
		_fixture_ struct fixture b;

		open_server(&b);
		pass_text(&b, true, 0, 0, 1, v[i].text, v[i].len);
		pass_text(&b, true, 1, 0, 1, v[i].text, v[i].len);
		assert_reads(&b, 0, 0, v[i].is_read ? 2 : 0);
	}
}

/* Reads that differ only in their last byte, which is not in the first chunk. */
static void test_long_reads(void **state)
{
	_fixture_ struct fixture b;
	char text[700] = GET_A;

	(void)state;
	open_server(&b);
	for (int i = 0; i < 3; i++) {
		text[sizeof(text) - 1] = (char)(i % 2);
		pass_text(&b, true, i, 0, 1, text, sizeof(text));
	}
	assert_reads(&b, 3, 3, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_connection),
		bpf_test(test_tuple_reuse),
		bpf_test(test_resets),
		bpf_test(test_high_service),
		bpf_test(test_once),
		bpf_test(test_other_protocols),
		bpf_test(test_ipv6),
		bpf_test(test_gso),
		bpf_test(test_dropped),
		bpf_test(test_dropped_on_delay_line),
		bpf_test(test_too_many),
		bpf_test(test_not_armed),
		bpf_test(test_equal_reads),
		bpf_test(test_end_of_a_read),
		bpf_test(test_streamed_responses),
		bpf_test(test_sql_reads),
		bpf_test(test_long_reads),
	};

	return harness__main("record", tests, sizeof(tests) / sizeof(tests[0]));
}
