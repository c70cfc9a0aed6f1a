// SPDX-License-Identifier: GPL-2.0-only
/* test_match.c: compiles `match` to the filter that the data path evaluates. */
#include "unit/spec/faults/compile.h"

static void match_all(void **state)
{
	struct chaos_match none = {.proto = 0}, m;
	struct fault f = fault_of(CHAOS_BIT_LOSS);

	(void)state;
	m = compile(&f).rule.match;
	assert_memory_equal(&m, &none, sizeof(none));
}

static void matches(void **state)
{
	struct port_range ranges[] = {{1, 2}, {80, 80}, {1000, 2000}};
	struct fault f = fault_of(CHAOS_BIT_LOSS);
	struct chaos_match m;

	(void)state;
	f.match.proto = IPPROTO_TCP;
	f.match.tcp_mask = TCP_SYN | TCP_ACK;
	f.match.tcp_flags = TCP_SYN;
	f.match.ports = (struct port_list){ranges, 3};
	f.match.sports = (struct port_list){ranges + 1, 1};
	f.match.dports = (struct port_list){ranges + 1, 2};
	f.match.length_lo = 100;
	f.match.length_hi = 1500;
	f.match.dscp = 46;
	f.match.nth = 4;
	f.match.first = 10;
	m = compile(&f).rule.match;
	assert_int_equal(m.proto, IPPROTO_TCP);
	assert_int_equal(m.tcp_mask, TCP_SYN | TCP_ACK);
	assert_int_equal(m.tcp_flags, TCP_SYN);
	assert_int_equal(m.n_port, 3);
	assert_int_equal(m.n_sport, 1);
	assert_int_equal(m.n_dport, 2);
	assert_int_equal(m.port[2].lo, 1000);
	assert_int_equal(m.port[2].hi, 2000);
	assert_int_equal(m.sport[0].lo, 80);
	assert_int_equal(m.dport[1].hi, 2000);
	assert_int_equal(m.flags, CHAOS_MATCH_LENGTH | CHAOS_MATCH_DSCP);
	assert_int_equal(m.length_lo, 100);
	assert_int_equal(m.length_hi, 1500);
	assert_int_equal(m.dscp, 46);
	assert_int_equal(m.nth, 4);
	assert_int_equal(m.first, 10);
	/* Either bound enables the length filter, and DSCP 0 is a valid value. */
	f.match.length_lo = 0;
	f.match.dscp = 0;
	assert_int_equal(compile(&f).rule.match.flags, CHAOS_MATCH_LENGTH | CHAOS_MATCH_DSCP);
	f.match.length_hi = UINT16_MAX;
	f.match.dscp = -1;
	assert_int_equal(compile(&f).rule.match.flags, 0);
	f.match.length_lo = 1;
	assert_int_equal(compile(&f).rule.match.flags, CHAOS_MATCH_LENGTH);
}

static void too_many_ports(void **state)
{
	struct port_range ranges[CHAOS_PORTS_PER_MATCH + 1] = {{1, 1}};
	struct fault f = fault_of(CHAOS_BIT_LOSS);

	(void)state;
	f.pos = (struct pos){5, 6};
	f.match.dports = (struct port_list){ranges, CHAOS_PORTS_PER_MATCH};
	assert_int_equal(compile(&f).rule.match.n_dport, CHAOS_PORTS_PER_MATCH);
	f.match.dports.n++;
	assert_rejected(&f, "e.yaml", "e.yaml:5:6: at most 8 port ranges");
}

static struct chaos_match match_of(const char *ports, const char *not_ports)
{
	struct port_range in, out;
	struct fault f = fault_of(CHAOS_BIT_LOSS);

	assert_true(!ports || parse_port_range(ports, &in));
	assert_true(!not_ports || parse_port_range(not_ports, &out));
	f.match.ports = (struct port_list){&in, ports != NULL};
	f.match.not_ports = (struct port_list){&out, not_ports != NULL};
	return compile(&f).rule.match;
}

/* A list that covers all ephemeral ports is compiled as its complement. */
static void server_ports(void **state)
{
	struct port_range but_8080[] = {{8081, 65535}, {1, 8079}};
	struct fault f = fault_of(CHAOS_BIT_LOSS);
	struct chaos_match m;

	(void)state;
	m = match_of("30000-60998", NULL);
	assert_int_equal(m.flags, 0);
	assert_int_equal(m.port[0].lo, 30000);
	m = match_of("1-65535", NULL);
	assert_int_equal(m.flags, 0);
	assert_int_equal(m.n_port, 1);
	m = match_of("1024-65535", NULL);
	assert_int_equal(m.flags, CHAOS_MATCH_NOT_PORT);
	assert_int_equal(m.n_port, 1);
	assert_int_equal(m.port[0].lo, 1);
	assert_int_equal(m.port[0].hi, 1023);
	f.match.ports = (struct port_list){but_8080, 2};
	m = compile(&f).rule.match;
	assert_int_equal(m.flags, CHAOS_MATCH_NOT_PORT);
	assert_int_equal(m.n_port, 1);
	assert_int_equal(m.port[0].lo, 8080);
	assert_int_equal(m.port[0].hi, 8080);
	m = match_of(NULL, "8080");
	assert_int_equal(m.flags, CHAOS_MATCH_NOT_PORT | CHAOS_MATCH_PORTLESS);
	assert_int_equal(m.port[0].lo, 8080);
}

static void fraction_of_connections(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_LOSS);

	(void)state;
	assert_int_equal(compile(&f).rule.match.ratio, 0);
	f.match.connections = 0.25;
	assert_int_equal(compile(&f).rule.match.ratio, ONE / 4);
	assert_int_equal(compile(&f).rule.match.conn_seed, 42);
	f.match.connections = 1e-12; /* 0 would be all */
	assert_int_equal(compile(&f).rule.match.ratio, 1);
	f.match.connections = 1;
	assert_int_equal(compile(&f).rule.match.ratio, 0);
	f.match.existing = true;
	assert_int_equal(compile(&f).rule.match.flags, CHAOS_MATCH_ESTABLISHED);
	assert_int_equal(compile(&f).rule.match.proto, IPPROTO_TCP);
}

/* Stopping at the right byte needs wire packets, which only the delay line sees. */
static void after_n_bytes(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_PARTITION);
	struct chaos_rule rule;

	(void)state;
	f.match.after = 65536;
	rule = compile(&f).rule;
	assert_int_equal(rule.types, CHAOS_BIT_LOSS);
	assert_int_equal(rule.match.after, 65536);
	assert_int_equal(rule.match.proto, IPPROTO_TCP);
	assert_int_equal(rule.match.conn_seed, 42);
}

/* The kernel compares one pattern for method and path, and one for the lower-case header. */
static void http_requests(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_PARTITION);
	struct chaos_rule rule;

	(void)state;
	f.match.http = (struct http_match){
		.set = true, .method = "GET", .path = "/api/*.js", .header = "X-Tenant:  Acme"};
	rule = compile(&f).rule;
	assert_int_equal(rule.types, CHAOS_BIT_PARTITION);
	assert_int_equal(rule.match.proto, IPPROTO_TCP);
	assert_int_equal(rule.match.flags, CHAOS_MATCH_REQUEST);
	assert_int_equal(rule.match.conn_seed, 42);
	assert_string_equal(rule.text.text, "GET /api/.js");
	assert_int_equal(rule.text.prefix_len, 9);
	assert_int_equal(rule.text.suffix_len, 3);
	assert_int_equal(rule.http.any_method, 0);
	assert_string_equal(rule.http.header, "\nx-tenant:acme\r");
	assert_int_equal(rule.http.n_name, 10);
	assert_int_equal(rule.http.n_header, 15);

	f.match.http = (struct http_match){.set = true, .header = "x-tenant: a*", .ratio = 0.5};
	rule = compile(&f).rule;
	assert_int_equal(rule.http.any_method, 1);
	assert_int_equal(rule.text.prefix_len + rule.text.suffix_len, 0);
	assert_int_equal(rule.text.exact, 0);
	assert_string_equal(rule.http.header, "\nx-tenant:a");
	assert_int_equal(rule.http.ratio, 1U << 31);
}

/* `new` is SYN without ACK, since a SYN-ACK is a reply. `established` is any packet without SYN. */
static void connections(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_LOSS);
	struct chaos_match m;

	(void)state;
	f.match.state = MATCH_NEW;
	m = compile(&f).rule.match;
	assert_int_equal(m.proto, IPPROTO_TCP);
	assert_int_equal(m.tcp_mask, TCP_SYN | TCP_ACK);
	assert_int_equal(m.tcp_flags, TCP_SYN);
	f.match.state = MATCH_ESTABLISHED;
	f.match.tcp_mask = TCP_PSH;
	f.match.tcp_flags = TCP_PSH;
	m = compile(&f).rule.match;
	assert_int_equal(m.tcp_mask, TCP_SYN | TCP_PSH);
	assert_int_equal(m.tcp_flags, TCP_PSH);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(match_all),
		cmocka_unit_test(matches),
		cmocka_unit_test(too_many_ports),
		cmocka_unit_test(server_ports),
		cmocka_unit_test(fraction_of_connections),
		cmocka_unit_test(after_n_bytes),
		cmocka_unit_test(http_requests),
		cmocka_unit_test(connections),
	};

	return cmocka_run_group_tests_name("match", tests, NULL, NULL);
}
