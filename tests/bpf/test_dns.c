// SPDX-License-Identifier: GPL-2.0-only
/*
 * The DNS fault: which queries it matches, and its responses (RFC 1035 4.1). tests/netns/dns.sh
 * uses real clients.
 */
#include "harness.h"

enum { NXDOMAIN = 3, TYPE_A = 1, HEADER = 12 };

static const struct {
	const char *src, *dst;
} HOSTS[] = {{"10.0.0.1", "10.0.0.2"}, {"2001:db8::1", "2001:db8::2"}};

/* Labels of @name, which may be in capitals; returns their length. */
static size_t labels(const char *name, uint8_t *to)
{
	size_t n = 0;

	while (*name) {
		size_t len = strcspn(name, ".");

		to[n++] = (uint8_t)len;
		memcpy(to + n, name, len);
		n += len;
		name += len + (name[len] == '.');
	}
	to[n++] = 0;
	return n;
}

/*
 * A query for @name, with @options bytes of IPv4 options. Returns its length without the TCP
 * length.
 */
static size_t query(struct frame *f, int v6, bool tcp, const char *name, size_t options)
{
	uint8_t dns[2 + HEADER + 300] = {0}, *m = dns + 2;
	size_t n = HEADER;

	memcpy(m, "\x12\x34\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00", HEADER);
	n += labels(name, m + n);
	memcpy(m + n, "\x00\x01\x00\x01", 4);
	n += 4;
	dns[0] = (uint8_t)(n >> 8);
	dns[1] = (uint8_t)n;
	f->len = 0;
	frame__eth(f, v6 ? ETH_P_IPV6 : ETH_P_IP);
	if (v6)
		frame__ipv6(f, HOSTS[1].src, HOSTS[1].dst, tcp ? IPPROTO_TCP : IPPROTO_UDP);
	else
		frame__ipv4(f, HOSTS[0].src, HOSTS[0].dst, tcp ? IPPROTO_TCP : IPPROTO_UDP, 0,
			    options);
	if (tcp)
		frame__tcp(f, 1000, 53, TCP_ACK);
	else
		frame__udp(f, 1000, 53);
	frame__bytes(f, tcp ? dns : m, tcp ? n + 2 : n);
	frame__finish(f);
	return n;
}

/* Names have a leading dot, as user/spec/faults/dns.c generates them. */
static void open_dns(struct fixture *b, const char *head, const char *tail, bool whole)
{
	struct chaos_rule rule = {.types = CHAOS_BIT_DNS,
				  .match = {.flags = CHAOS_MATCH_DNS},
				  .text = {.prefix_len = (uint16_t)strlen(head),
					   .suffix_len = (uint16_t)strlen(tail),
					   .exact = whole},
				  .dns = {.answer = CHAOS_DNS_CODE, .code = NXDOMAIN}};

	memcpy(rule.text.text, head, strlen(head));
	memcpy(rule.text.text + strlen(head), tail, strlen(tail));
	fixture__open_default(b);
	fixture__fault(b, &rule);
	harness__attach_delay_line(b);
}

/* Checks that @got is a response to @f: addressed to its sender, with its question. */
static void assert_response(const struct frame *f, size_t n, bool tcp, const struct frame *got)
{
	struct parsed_frame s = frame__parse(got), was = frame__parse(f);
	const uint8_t *q = f->data + was.payload + 2 * tcp, *a = got->data + s.payload + 2 * tcp;

	assert_true(s.ip_valid && s.l4_valid);
	assert_int_equal(s.end, got->len);
	assert_int_equal(frame__get16(got, s.l4), 53);
	assert_int_equal(frame__get16(got, s.l4 + 2), 1000);
	assert_int_equal(s.end - s.payload, n + 2 * tcp);
	assert_memory_equal(a, q, 2);
	assert_int_equal(a[2], 0x81);
	assert_int_equal(a[3], 0x80 | NXDOMAIN);
	assert_memory_equal(a + 4, q + 4, n - 4);
}

/* Names of all lengths, over both protocols and families, with and without IP options. */
static void test_responses(void **state)
{
	char name[260];
	uint64_t n = 0;
	_fixture_ struct fixture b;

	(void)state;
	open_dns(&b, ".", ".org", false);
	for (size_t len = 5; len <= 250; len += len < 8 ? 1 : 22)
		for (int i = 0; i < 6; i++) {
			const bool tcp = i & 1, v6 = i & 2;
			struct frame f, got;
			size_t query_len;

			for (size_t k = 0; k < len; k++)
				name[k] = k % 60 == 59 ? '.' : (char)((k % 2 ? 'a' : 'A') + k % 26);
			strcpy(name + len - 4, ".oRg");
			if (name[len - 5] == '.')
				name[len - 5] = 'x';
			query_len = query(&f, v6, tcp, name, i >= 4 ? 12 : 0);
			harness__send(&f, 0);
			/* The server's end of a TCP connection is reset. */
			if (tcp) {
				assert_true(harness__receive(&got));
				assert_true(got.data[frame__parse(&got).l4 + 13] & TCP_RST);
			}
			if (!harness__receive(&got))
				fail_msg("no response for a name of %zu bytes, case %d", len, i);
			assert_response(&f, query_len, tcp, &got);
			assert_false(harness__receive(&got));
			assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).answered,
					 ++n);
		}
}

static void test_names(void **state)
{
	static const struct {
		const char *head, *tail, *name;
		bool whole, matches;
	} cases[] = {
		{".example.org", "", "example.org", true, true},
		{".example.org", "", "EXAMPLE.Org", true, true},
		{".example.org", "", "www.example.org", true, false},
		{".example.org", "", "example.org.net", true, false},
		{".", ".example.org", "www.example.org", false, true},
		{".", ".example.org", "a.b.example.org", false, true},
		{".", ".example.org", "example.org", false, false},
		{".", ".example.org", "wwwexample.org", false, false},
		{".db.", "", "db.shop.svc", false, true},
		{".db.", "", "db2.shop.svc", false, false},
		{".api-", ".org", "api-1.org", false, true},
		{".api-", ".org", "api-.org", false, true},
		{".api-1.", "-1.org", "api-1.org", false, false},
		{".", "", "x", false, true},
		{".", "", "", false, false},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct frame f, got;
		_fixture_ struct fixture b;

		open_dns(&b, cases[i].head, cases[i].tail, cases[i].whole);
		query(&f, 0, false, cases[i].name, 0);
		harness__send(&f, 0);
		assert_true(harness__receive(&got));
		if ((got.len != f.len || memcmp(got.data, f.data, f.len) != 0) != cases[i].matches)
			fail_msg("%s*%s: %s is %smatched", cases[i].head, cases[i].tail,
				 cases[i].name, cases[i].matches ? "not " : "");
	}
}

/* Anything but a query passes unchanged. */
static void test_no_queries(void **state)
{
	static const struct {
		const char *what;
		size_t at; /* in the message */
		uint8_t value;
	} cases[] = {
		{"a response", 2, 0x80},     {"an update", 2, 0x28},
		{"two questions", 5, 2},     {"with answers", 7, 1},
		{"a pointer", HEADER, 0xc0}, {"a label past the end", HEADER, 60},
	};
	struct frame f, got;
	_fixture_ struct fixture b;

	(void)state;
	open_dns(&b, ".", "", false);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		query(&f, 0, false, "www.example.org", 0);
		f.data[frame__parse(&f).payload + cases[i].at] = cases[i].value;
		harness__send(&f, 0);
		assert_true(harness__receive(&got));
		if (got.len != f.len || memcmp(got.data, f.data, f.len) != 0)
			fail_msg("%s got a response", cases[i].what);
	}
	for (size_t payload = 0; payload < 30; payload++) {
		f = udp_frame("10.0.0.1", 1000, "10.0.0.2", 53);
		frame__payload(&f, payload);
		frame__finish(&f);
		harness__send(&f, 0);
		assert_true(harness__receive(&got));
		assert_int_equal(got.len, f.len);
		assert_memory_equal(got.data, f.data, f.len);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_responses),
		bpf_test(test_names),
		bpf_test(test_no_queries),
	};

	return harness__main("dns", tests, sizeof(tests) / sizeof(tests[0]));
}
