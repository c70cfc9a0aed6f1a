// SPDX-License-Identifier: GPL-2.0-only
/* The parsed values and the description of every fault type, and what is rejected. */
#include "lib/assert_close.h"
#include "spec/experiment/experiment.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define MS 1000000.0
#define S 1000000000LL

/* The fault is on line 7, and its keys start after this column. */
#define HEAD                                                                            \
	"apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n  duration: 60s\n" \
	"  lab: {nodes: {n1: {}, n2: {}, n3: {}}}\n  faults:\n  - {at: 1s, from: n1, to: n2, "
#define COLUMN 31

static struct experiment *parse(const char *fault)
{
	char text[1024];
	struct experiment *e = NULL;
	struct error err = {0};

	snprintf(text, sizeof(text), HEAD "%s}\n", fault);
	if (experiment__parse("f.yaml", text, strlen(text), 1, &e, &err))
		fail_msg("%s\n%s", err.msg, fault);
	return e;
}

/* ---- descriptions ---- */

/* clang-format off */
static const struct {
	const char *fault, *description;
} described[] = {
	{"loss: 1%", "loss 1%"},
	{"loss: {probability: 0.5%, correlation: 25%}", "loss 0.5% correlation 25%"},
	{"loss: {probability: 1%, burst: 5}", "loss 1% in bursts of 5"},
	{"loss: {probability: 80%, burst: 4}", "loss 80% in bursts of 4"},
	{"loss: {gemodel: {p: 1%, r: 20%}}", "loss gemodel p 1% r 20% h 0% k 100%"},
	{"loss: {p: 1%, r: 20%, h: 10%, k: 99.9%}", "loss gemodel p 1% r 20% h 10% k 99.9%"},
	{"loss: {state: {p13: 1%, p31: 30%}}", "loss state p13 1% p31 30% p32 0% p23 100% p14 0%"},
	{"loss: {state: {p13: 30%, p31: 30%, p32: 70%, p23: 20%, p14: 70%}}", "loss state p13 30% p31 30% p32 70% p23 20% p14 70%"},
	{"loss: {every: 10}", "loss of 1 in 10"},
	{"loss: {first: 3}", "loss of the first 3"},
	{"delay: 100ms", "delay 100ms"},
	{"delay: {latency: 100ms, jitter: 20ms}", "delay 100ms +-20ms uniform"},
	{"delay: {latency: 100ms, jitter: 20ms, correlation: 25%, distribution: normal}", "delay 100ms +-20ms normal correlation 25%"},
	{"delay: {latency: 100ms, jitter: 20ms, distribution: pareto, order: keep}", "delay 100ms +-20ms pareto in order"},
	{"delay: {latency: 0s, jitter: 20ms, distribution: paretonormal, order: free}", "delay 0s +-20ms paretonormal"},
	{"delay: {latency: 1s, jitter: 20ms, distribution: table, table: wifi.dist}", "delay 1s +-20ms table wifi.dist"},
	{"delay: {latency: 1s, jitter: 20ms, table: wifi.dist}", "delay 1s +-20ms table wifi.dist"},
	{"delay: 10ms, reorder: {probability: 25%, correlation: 50%, gap: 5}", "reorder 25% correlation 50% gap 5, delay 10ms"},
	{"reorder: 25%, delay: 10ms", "reorder 25%, delay 10ms"},
	{"duplicate: {probability: 1%, correlation: 10%}", "duplicate 1% correlation 10%"},
	{"duplicate: 0.01", "duplicate 1%"},
	{"corrupt: 0.1%", "corrupt 0.1%"},
	{"corrupt: {probability: 0.1%, kind: silent}, match: {proto: icmp}", "corrupt 0.1% silent; only icmp"},
	{"corrupt: {probability: 0.1%, kind: detected, correlation: 5%}", "corrupt 0.1% correlation 5%"},
	{"rate: 10mbit", "rate 10 Mbit/s queue 1s"},
	{"rate: {bandwidth: 1mbps, per: sender}", "rate 8 Mbit/s queue 1s per sender"},
	{"rate: {bandwidth: 1mbps, burst: 16kb, queue: 64kb}", "rate 8 Mbit/s burst 16 KiB queue 64 KiB"},
	{"rate: {bandwidth: 9600bit, queue: 50ms}", "rate 9.6 kbit/s queue 50ms"},
	{"reset: true", "reset 100% to both ends"},
	{"reset: {}", "reset 100% to both ends"},
	{"reset: 10%, match: {proto: tcp}", "reset 10% to both ends; only tcp"},
	{"reset: {ends: sender, probability: 5%}", "reset 5% to the sender"},
	{"reset: {ends: receiver}, match: {state: new}", "reset 100% to the receiver; only new tcp"},
	{"reject: true", "reject 100% with port unreachable"},
	{"reject: {with: prohibited, probability: 50%}", "reject 50% with prohibited"},
	{"reject: {with: net}", "reject 100% with net unreachable"},
	{"mtu: 1400", "mtu 1400 black hole"},
	{"mtu: {size: 68, icmp: true}", "mtu 68 with ICMP"},
	{"ecn: 10%", "ecn mark 10%"},
	{"ecn: true", "ecn mark 100%"},
	{"delay: 100ms, loss: 1%, rate: 10mbit, match: {proto: tcp, ports: 6379}", "loss 1%, rate 10 Mbit/s queue 1s, delay 100ms; only tcp port 6379"},
	{"delay: 1s, match: {http: \"GET /api/* X-Tenant: acme\", requests: 30%}", "delay 1s; only tcp requests GET /api/* with X-Tenant: acme, 30% of them"},
	{"delay: 1s, match: {http: {path: /a}}", "delay 1s; only tcp requests /a"},
	{"loss: 1%, match: {not: {ports: [22, 8080]}, connections: 30%}", "loss 1%; only not port 22,8080 30% of the connections"},
	{"loss: 1%, match: {length: 1000.., dscp: 46}", "loss 1%; only length 1000..65535 dscp 46"},
	{"loss: 1%, match: {length: ..100, dscp: af43}", "loss 1%; only length 0..100 dscp 38"},
	{"loss: 1%, match: {length: 512, dscp: EF}", "loss 1%; only length 512 dscp 46"},
	{"loss: 1%, match: {length: 100..200, dscp: cs0}", "loss 1%; only length 100..200 dscp 0"},
	{"loss: 1%, match: {length: 0..65535}", "loss 1%"},
	{"loss: 1%, match: {state: established, tcp_flags: '!syn,ack'}", "loss 1%; only established tcp flags !syn,ack"},
	{"loss: 1%, match: {nth: 10, first: 3, proto: 47}", "loss 1%; only protocol 47 1 in 10 the first 3"},
	{"loss: 1%, match: {sports: [1, 2-3], dports: 4, proto: udp}", "loss 1%; only udp source port 1,2-3 destination port 4"},
	{"loss: 0%..10%, ramp: 30s", "loss 0% to 10%; over 30s"},
	{"loss: {probability: 10%..1%, burst: 2..5}, for: 20s", "loss 10% to 1% in bursts of 2 to 5; over 20s"},
	{"loss: 1%..1%", "loss 1%"},
	{"delay: {latency: 10ms..1s, jitter: 1ms..5ms}, ramp: 2m, for: 5s", "delay 10ms to 1s +-1ms to 5ms uniform; over 2m"},
	{"rate: 10mbit..1mbit, ramp: 10s, match: {proto: udp}", "rate 10 Mbit/s to 1 Mbit/s queue 1s; over 10s; only udp"},
	{"mtu: 1500..500, ramp: 10s", "mtu 1500 to 500 black hole; over 10s"},
};

/* Invalid faults. Columns are relative to the start of the fault's own text. */
static const struct {
	const char *fault;
	int col;
	const char *description;
} refused[] = {
	{"loss: {}", 7, "no value; expected one of probability, gemodel (or p, r, h, k), state, every, first"},
	{"loss: {probability: 1%, every: 3}", 7, "several loss models; expected one of probability, gemodel (or p, r, h, k), state, every, first"},
	{"loss: {gemodel: {p: 1%, r: 1%}, k: 1}", 7, "several loss models; expected one of probability, gemodel (or p, r, h, k), state, every, first"},
	{"loss: [1%]", 7, "found a list; expected a loss: probability, correlation, burst, gemodel, p, r, h, k, state, every, first"},
	{"loss: ", 1, "found nothing; expected a loss: probability, correlation, burst, gemodel, p, r, h, k, state, every, first"},
	{"loss: true", 7, "`true` is not a valid probability; expected e.g. 1% or 0.01, or 1%..5% in a ramp"},
	{"loss: 1%..", 7, "`1%..` is not a valid probability; expected e.g. 1% or 0.01, or 1%..5% in a ramp"},
	{"loss: 1%..101%", 7, "`1%..101%` is out of range; expected more than 0% and at most 100%"},
	{"loss: 0%..0%", 7, "`0%..0%` is out of range; expected more than 0% and at most 100%"},
	{"loss: 200%, delay: 1s", 7, "`200%` is out of range; expected more than 0% and at most 100%"},
	{"loss: {probability: 1%, correlation: 100%}", 38, "`100%` is out of range; expected 0% up to, not including, 100%"},
	{"loss: {probability: 1%, correlation: 1%..2%}", 38, "`1%..2%` is not a valid fraction; expected e.g. 1.5%"},
	{"loss: {probability: 1%, corelation: 1%}", 25, "unknown key `corelation`; did you mean `correlation`?"},
	{"loss: {probability: 1%, burst: 0.5}", 32, "`0.5` is out of range; expected 1 to 1000000"},
	{"loss: {probability: 1%, burst: 1}", 32, "bursts of one packet; expected more than 1, or no `burst`"},
	{"loss: {probability: 1%, burst: 5%}", 32, "`5%` is not a valid number; expected e.g. 5 or 2.5"},
	{"loss: {probability: 1%, burst: 5, correlation: 3%}", 32, "`burst` cannot be combined with `correlation`: both define the loss pattern; expected one of them"},
	{"loss: {probability: 81%, burst: 4}", 21, "81% cannot be lost in bursts of 4: with one packet delivered between bursts, the maximum is 80%; expected at most that, or longer bursts"},
	{"loss: {probability: 100%, burst: 4}", 21, "100% cannot be lost in bursts of 4: with one packet delivered between bursts, the maximum is 80%; expected at most that, or longer bursts"},
	{"loss: {every: 3, burst: 4}", 25, "`burst` without `probability`"},
	{"loss: {every: 0}", 15, "`0` is out of range; expected 1 to 4294967295"},
	{"loss: {first: 4294967296}", 15, "`4294967296` is out of range; expected 1 to 4294967295"},
	{"loss: {p: 1%}", 7, "a Gilbert-Elliott model needs `r`"},
	{"loss: {gemodel: {p: 1%}}", 17, "a Gilbert-Elliott model needs `r`"},
	{"loss: {gemodel: {p: 1%, r: 20%, k: 101%}}", 36, "`101%` is out of range; expected 0% to 100%"},
	{"loss: {gemodel: {p: 0%, r: 20%}}", 21, "`0%` is out of range; expected more than 0% and at most 100%"},
	{"loss: {p: 1%, r: 20%, h: 1}", 7, "a model that never loses a packet"},
	{"loss: {state: {p13: 1%}}", 15, "a four-state model needs `p31`"},
	{"loss: {state: {p13: 60%, p31: 10%, p14: 50%}}", 41, "p13 and p14 are 110% together; expected at most 100%: both are transitions from the same state"},
	{"loss: {state: {p13: 60%, p31: 10%..50%, p32: 55%}}, ramp: 1s", 46, "p31 and p32 are 105% together; expected at most 100%: both are transitions from the same state"},
	{"loss: {state: {p13: 0, p31: 10%}}", 7, "a model that never loses a packet"},
	{"delay: 100", 8, "`100` is not a valid duration; expected a number with ns us ms s m h, e.g. 100ms, or 0ms..100ms in a ramp"},
	{"delay: {jitter: 1ms}", 8, "a delay needs `latency`"},
	{"delay: 0s", 8, "a delay of 0; expected a latency or a jitter above 0"},
	{"delay: 61s", 8, "`61s` is out of range; expected 0s to 1m"},
	{"delay: {latency: 1s, jitter: 15s}", 30, "latency 1s and 4 times jitter 15s are more than 1m, the maximum delay"},
	{"delay: {latency: 1s..2s, jitter: 1ms..20s}, ramp: 1s", 34, "latency 2s and 4 times jitter 20s are more than 1m, the maximum delay"},
	{"delay: {latency: 10ms, jitter: 20ms, order: keep}", 32, "jitter 20ms above latency 10ms with `order: keep`: the delay cannot be negative; expected at most the latency, or `order: free`"},
	{"delay: {latency: 10ms, order: kep}", 31, "`kep` is not a valid order; expected free or keep; did you mean `keep`?"},
	{"delay: {latency: 10ms, correlation: 25%}", 37, "`correlation` requires `jitter`"},
	{"delay: {latency: 10ms, distribution: normal}", 38, "`distribution` requires `jitter`"},
	{"delay: {latency: 10ms, jitter: 1ms, distribution: nromal}", 51, "`nromal` is not a valid distribution; expected uniform, normal, pareto, paretonormal or table; did you mean `normal`?"},
	{"delay: {latency: 10ms, jitter: 1ms, distribution: table}", 51, "distribution `table` needs `table`: a file in netem's .dist format"},
	{"delay: {latency: 10ms, jitter: 1ms, distribution: pareto, table: x}", 66, "`table` cannot be combined with distribution `pareto`; expected distribution `table`"},
	{"delay: {latency: 10ms, jitter: 1ms, latencyy: 1}", 37, "unknown key `latencyy`; expected latency, jitter, correlation, distribution, table, order, matrix"},
	{"reorder: 25%", 10, "`reorder` requires `delay`: reordered packets overtake the delayed ones"},
	{"reorder: 25%, delay: {latency: 1s, order: keep}", 10, "`reorder` cannot be combined with `order: keep`"},
	{"delay: 1s, reorder: {gap: 5}", 21, "a reordering needs `probability`"},
	{"delay: 1s, reorder: {probability: 5%, gap: 0}", 44, "`0` is out of range; expected 1 to 4294967295"},
	{"duplicate: {correlation: 1%}", 12, "a duplication needs `probability`"},
	{"corrupt: {probability: 1%, kind: silence}", 34, "`silence` is not a valid kind of corruption; expected detected or silent; did you mean `silent`?"},
	{"rate: 0mbit", 7, "`0mbit` is out of range; expected more than 0 (a rate of 0 is a partition) and at most 1000 tbit"},
	{"rate: 10mbit..0bit", 7, "`10mbit..0bit` is out of range; expected more than 0 (a rate of 0 is a partition) and at most 1000 tbit"},
	{"rate: 2000tbit", 7, "`2000tbit` is out of range; expected more than 0 (a rate of 0 is a partition) and at most 1000 tbit"},
	{"rate: 10", 7, "`10` is not a valid bandwidth; expected a number with bit kbit mbit gbit tbit (bits per second) or bps kbps mbps gbps tbps (bytes per second), e.g. 10mbit, or 10mbit..1mbit in a ramp"},
	{"rate: 10Mbps", 7, "`10Mbps` is not a valid bandwidth; expected a number with bit kbit mbit gbit tbit (bits per second) or bps kbps mbps gbps tbps (bytes per second), e.g. 10mbit, or 10mbit..1mbit in a ramp"},
	{"rate: {bandwidth: 1mbit, burst: 1mbps}", 33, "`1mbps` is not a valid size; expected bytes with b kb mb gb, e.g. 16kb"},
	{"rate: {bandwidth: 1mbit, burst: 0}", 33, "`0` is out of range; expected 1 B to 1024 GiB"},
	{"rate: {bandwidth: 1mbit, queue: fast}", 33, "`fast` is not a valid queue; expected bytes, e.g. 64kb, or a queueing delay, e.g. 50ms"},
	{"rate: {bandwidth: 1mbit, queue: 2m}", 33, "`2m` is out of range; expected 1ns to 1m"},
	{"rate: {bandwidth: 1mbit, queue: 0s}", 33, "`0s` is not a valid duration; expected more than 0"},
	{"rate: {bandwidth: 1mbit, queue: 100b}", 33, "`100b` is out of range; expected 1514 B to 1024 GiB"},
	{"rate: {burst: 16kb}", 7, "a rate needs `bandwidth`"},
	{"reset: false", 8, "`false` is not a valid probability; expected e.g. 1% or 0.01, or 1%..5% in a ramp"},
	{"reset: {ends: sendr}", 15, "`sendr` is not a valid connection end; expected both, sender or receiver; did you mean `sender`?"},
	{"reset: true, match: {proto: udp}", 8, "`reset` only applies to TCP; expected proto tcp in `match`"},
	{"reset: true, reject: true, match: {proto: tcp}", 22, "`reject` cannot be combined with `reset` for one protocol: a packet gets only one response; expected one of them"},
	{"reject: {with: hosts}", 16, "`hosts` is not a valid ICMP code; expected port, host, net or prohibited; did you mean `host`?"},
	{"mtu: 67", 6, "`67` is out of range; expected 68 to 65535"},
	{"mtu: 65536", 6, "`65536` is out of range; expected 68 to 65535"},
	{"mtu: large", 6, "`large` is not a valid size; expected a number of bytes, e.g. 1400 or 16kb"},
	{"mtu: {size: 1400, icmp: 1}", 25, "`1` is not a valid boolean; expected true or false"},
	{"ecn: {probability: 0%}", 20, "`0%` is out of range; expected more than 0% and at most 100%"},
	{"ecn: ", 1, "found nothing; expected an ECN mark: probability"},
	{"loss: 100%, delay: 1s", 20, "`delay` cannot be combined with `loss`, which drops all packets; expected a separate fault"},
	{"loss: {every: 1}, ecn: 1%", 24, "`ecn` cannot be combined with `loss`, which drops all packets; expected a separate fault"},
	{"loss: {p: 1, r: 1, k: 0}, mtu: 1400", 32, "`mtu` cannot be combined with `loss`, which drops all packets; expected a separate fault"},
	{"loss: 1%, ramp: 3s", 17, "`ramp` has no effect; expected a value that changes, e.g. latency: 0ms..100ms"},
	{"delay: 1ms..2ms", 8, "the ramp has no duration; expected `ramp` or `for`"},
	{"delay: 1ms..2ms, ramp: 0s", 24, "`0s` is not a valid duration; expected more than 0"},
	{"loss: 1%, match: {length: 200..100}", 27, "`200..100` is not a valid length; expected bytes of the IP packet, 0 to 65535, e.g. 512, 1000.., ..100 or 100..200"},
	{"loss: 1%, match: {length: ..}", 27, "`..` is not a valid length; expected bytes of the IP packet, 0 to 65535, e.g. 512, 1000.., ..100 or 100..200"},
	{"loss: 1%, match: {length: 65536}", 27, "`65536` is not a valid length; expected bytes of the IP packet, 0 to 65535, e.g. 512, 1000.., ..100 or 100..200"},
	{"loss: 1%, match: {dscp: 64}", 25, "`64` is not a valid DSCP; expected 0 to 63, ef, af11 to af43 or cs0 to cs7"},
	{"loss: 1%, match: {dscp: af14}", 25, "`af14` is not a valid DSCP; expected 0 to 63, ef, af11 to af43 or cs0 to cs7; did you mean `af11`?"},
	{"loss: 1%, match: {state: old}", 26, "`old` is not a valid connection state; expected new or established"},
	{"loss: 1%, match: {state: new, proto: udp}", 26, "udp has no connections; expected proto tcp"},
	{"loss: 1%, match: {state: new, tcp_flags: '!syn'}", 42, "these flags contradict state new, which implies `syn`"},
	{"loss: 1%, match: {state: established, tcp_flags: syn}", 50, "these flags contradict state established, which implies `!syn`"},
	{"loss: 1%, match: {ports: 80, not: {ports: 81}}", 35, "`ports` cannot be combined with `not: {ports: ...}`; expected one of them"},
	{"loss: 1%, match: {http: get}", 25, "`get` is not a valid method; expected upper case, e.g. GET"},
	{"loss: 1%, match: {http: GET /a?b=1}", 25, "`/a?b=1` is not a valid path; expected an absolute path without a query string, with at most one `*`, e.g. /api/*"},
	{"loss: 1%, match: {http: {path: home}}", 32, "`home` is not a valid path; expected an absolute path without a query string, with at most one `*`, e.g. /api/*"},
	{"loss: 1%, match: {http: {header: \"a b\"}}", 34, "`a b` is not a valid header; expected its name, or `Name: value` with at most one `*`, at the end"},
	{"loss: 1%, match: {proto: udp, http: GET}", 37, "udp has no connections; expected proto tcp"},
	{"loss: 1%, match: {connections: 1%..5%}", 32, "the fraction of connections cannot be a ramp; expected e.g. 30%"},
	{"loss: 1%, match: {nth: 0}", 24, "`0` is out of range; expected 1 to 4294967295"},
	{"loss: 1%, match: {proto: 256}", 26, "`256` is not a valid protocol; expected tcp, udp, sctp, icmp, icmpv6, vrrp or 1 to 255"},
};
/* clang-format on */

static void test_described(void **state)
{
	char buf[256];

	(void)state;
	for (size_t i = 0; i < sizeof(described) / sizeof(described[0]); i++) {
		struct experiment *e;

		e = parse(described[i].fault);
		fault__describe(&e->faults[0], buf, sizeof(buf));
		if (strcmp(buf, described[i].description))
			fail_msg("%s\nis:       %s\nexpected: %s", described[i].fault, buf,
				 described[i].description);
		/* Nothing is written past the buffer, whatever its size. */
		for (size_t size = 0; size < strlen(described[i].description); size++) {
			memset(buf, 'x', sizeof(buf));
			fault__describe(&e->faults[0], buf, size);
			assert_int_equal(buf[size], 'x');
			if (size)
				assert_int_equal(strncmp(buf, described[i].description, size - 1),
						 0);
		}
		experiment__free(e);
	}
}

static void test_refused(void **state)
{
	unsigned int wrong = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++) {
		char text[1024], expected[1024];
		struct experiment *e = NULL;
		struct error err = {0};
		int r;

		snprintf(text, sizeof(text), HEAD "%s}\n", refused[i].fault);
		snprintf(expected, sizeof(expected), "f.yaml:7:%d: %s", COLUMN + refused[i].col,
			 refused[i].description);
		r = experiment__parse("f.yaml", text, strlen(text), 1, &e, &err);
		if (r != -EINVAL || strcmp(err.msg, expected))
			wrong++, print_error("%s\nfound:    %s\nexpected: %s\n", refused[i].fault,
					     err.msg, expected);
		assert_null(e);
	}
	assert_int_equal(wrong, 0);
}

/* A partition cannot be combined with other types. */
static void test_partition_alone(void **state)
{
	static const char *const parts[] = {
		"loss: 1%",  "delay: 1s",  "duplicate: 1%", "corrupt: 1%", "rate: 1mbit",
		"reset: {}", "reject: {}", "mtu: 1400",	    "ecn: 1%",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
		char text[1024], expected[256];
		struct experiment *e = NULL;
		struct error err = {0};

		snprintf(text, sizeof(text),
			 "apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n"
			 "  duration: 60s\n  lab: {nodes: {n1: {}, n2: {}}}\n  faults:\n"
			 "  - {at: 1s, partition: {isolate: n1}, %s}\n",
			 parts[i]);
		snprintf(
			expected, sizeof(expected),
			"`%.*s` cannot be combined with `partition`, which drops all packets; expected a separate fault",
			(int)strcspn(parts[i], ":"), parts[i]);
		assert_int_equal(experiment__parse("f", text, strlen(text), 1, &e, &err), -EINVAL);
		assert_non_null(strstr(err.msg, expected));
	}
}

/* --- numbers --------------------------------------------------------------------------------------- */

static void assert_ramp(struct ramp m, double from, double to)
{
	if (m.from < from * (1 - 1e-12) || m.from > from * (1 + 1e-12) || m.to < to * (1 - 1e-12) ||
	    m.to > to * (1 + 1e-12))
		fail_msg("%.17g..%.17g, expected %.17g..%.17g", m.from, m.to, from, to);
}

static void test_numbers(void **state)
{
	struct experiment *e =
		parse("loss: {p: 1%..2%, r: 0.2, h: 5%, k: 1}, "
		      "delay: {latency: 100ms..0.2s, jitter: 20ms, correlation: 25%, "
		      "table: a/b.dist}, reorder: {probability: 25%, gap: 5}, "
		      "rate: {bandwidth: 1kibps..8kbit, burst: 2kb}, "
		      "mtu: {size: 1kb, icmp: true}, for: 7s, direction: both");
	const struct fault *f = &e->faults[0];

	(void)state;
	assert_int_equal(f->types, CHAOS_BIT_LOSS | CHAOS_BIT_DELAY | CHAOS_BIT_REORDER |
					   CHAOS_BIT_RATE | CHAOS_BIT_MTU);
	assert_int_equal(f->ramp_ns, 7 * S);
	assert_int_equal(f->loss.model, LOSS_GEMODEL);
	assert_ramp(f->loss.p, 0.01, 0.02);
	assert_ramp(f->loss.r, 0.2, 0.2);
	assert_ramp(f->loss.h, 0.05, 0.05);
	assert_ramp(f->loss.k, 1, 1);
	assert_ramp(f->delay.latency_ns, 100 * MS, 200 * MS);
	assert_ramp(f->delay.jitter_ns, 20 * MS, 20 * MS);
	assert_close(f->delay.correlation, 0.25, 0);
	assert_int_equal(f->delay.distribution, DISTRIBUTION_TABLE);
	assert_string_equal(f->delay.table_file, "a/b.dist");
	assert_int_equal(f->delay.order, ORDER_FREE);
	assert_ramp(f->reorder.probability.p, 0.25, 0.25);
	assert_int_equal(f->reorder.gap, 5);
	assert_ramp(f->rate.bytes_per_s, 1024, 1000);
	assert_int_equal(f->rate.burst_bytes, 2048);
	assert_int_equal(f->rate.queue_bytes, 0);
	assert_int_equal(f->rate.queue_ns, S);
	assert_ramp(f->mtu.bytes, 1024, 1024);
	assert_true(f->mtu.icmp);
	assert_int_equal(f->match.length_lo, 0);
	assert_int_equal(f->match.length_hi, 65535);
	assert_int_equal(f->match.dscp, -1);
	assert_true(match__is_any(&f->match));
	experiment__free(e);
}

static void test_models(void **state)
{
	static const struct {
		const char *fault;
		enum loss_model model;
	} cases[] = {
		{"loss: 1%", LOSS_RANDOM},
		{"loss: {probability: 1%, burst: 3}", LOSS_BURST},
		{"loss: {gemodel: {p: 1%, r: 2%}}", LOSS_GEMODEL},
		{"loss: {state: {p13: 1%, p31: 2%}}", LOSS_STATE},
		{"loss: {every: 5}", LOSS_EVERY},
		{"loss: {first: 5}", LOSS_FIRST},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct experiment *e = parse(cases[i].fault);

		assert_int_equal(e->faults[0].loss.model, cases[i].model);
		assert_int_equal(e->faults[0].ramp_ns, 0);
		experiment__free(e);
	}
}

/* Process faults, triggered by events. */
static void test_processes(void **state)
{
	static const char text[] =
		"apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n  duration: 60s\n"
		"  lab: {nodes: {n1: {}, n2: {}}}\n  faults:\n"
		"  - {name: k, at: 1s, for: 2s, to: [n1, n2], kill: redis-server}\n"
		"  - {name: p, after: {fault: k, ends: 2s}, to: n1, pause: true}\n"
		"  - {name: r, after: {fault: p, begins: 0s, within: 9s}, to: n2, restart: {}}\n";
	static const char *const description[][2] = {{"kill redis-server on n1,n2", NULL},
						     {"pause on n1", "the end of k and 2s"},
						     {"restart on n2", "the start of p"}};
	struct experiment *e = NULL;
	struct error err = {0};
	char buf[128];

	(void)state;
	if (experiment__parse("f.yaml", text, strlen(text), 1, &e, &err))
		fail_msg("%s", err.msg);
	for (size_t i = 0; i < 3; i++) {
		const char *event;

		assert_string_equal(fault__describe(&e->faults[i], buf, sizeof(buf)),
				    description[i][0]);
		event = fault__describe_trigger(&e->faults[i], buf, sizeof(buf));
		if (description[i][1])
			assert_string_equal(event, description[i][1]);
		else
			assert_null(event);
	}
	assert_int_equal(e->faults[2].for_ns, S);
	experiment__free(e);
}

/* A ramp in one fault does not affect the next. */
static void test_ramp_does_not_affect_the_next_fault(void **state)
{
	struct experiment *e =
		parse("loss: 1%..2%, for: 5s}\n  - {at: 9s, from: n1, loss: 1%, for: 5s");

	(void)state;
	assert_int_equal(e->n_faults, 2);
	assert_int_equal(e->faults[0].ramp_ns, 5 * S);
	assert_int_equal(e->faults[1].ramp_ns, 0);
	experiment__free(e);
}

/*
 * A fault is an error if another drops all its packets for its whole duration, but not otherwise.
 */
static void test_conflicts(void **state)
{
	static const struct {
		const char *outer, *inner;
		bool conflict;
	} cases[] = {
		{"partition: {isolate: n1}", "from: n1, to: n2, delay: 1s", true},
		{"partition: {isolate: n1}", "from: n1, delay: 1s", true},
		{"partition: {isolate: n1}", "from: n2, to: n3, delay: 1s", false},
		{"partition: {isolate: {random: 1}}", "from: n1, delay: 1s", false},
		{"partition: {simplex: {from: n1, to: n2}}", "from: n1, to: n2, loss: 1%", true},
		{"partition: {simplex: {from: n1, to: n2}}",
		 "from: n1, to: n2, direction: both, loss: 1%", false},
		{"match: {proto: tcp}, partition: {isolate: n1}", "from: n1, delay: 1s", false},
		{"from: n1, loss: 100%", "from: n1, rate: 1mbit", true},
		{"from: n1, loss: 99%", "from: n1, rate: 1mbit", false},
		{"from: n1, reject: true", "from: n1, reset: true", true},
		{"from: n1, reject: 50%", "from: n1, reset: true", false},
		{"from: n1, loss: 100%", "from: n1, loss: 100%", false},
		{"from: n1, loss: 100%", "from: n1, every: 2s, rate: 1mbit", false},
		{"from: n1, loss: 100%, every: 40s", "from: n1, rate: 1mbit", false},
	};
	static const struct {
		const char *outer, *inner;
		bool inside;
	} times[] = {
		{"at: 10s, for: 10s", "at: 12s, for: 1s", true},
		{"at: 10s, for: 10s", "at: 10s, for: 10s", true},
		{"at: 10s, for: 10s", "at: 9s, for: 5s", false},
		{"at: 10s, for: 10s", "at: 12s, for: 9s", false},
		{"at: 10s, for: 10s", "at: 12s", false},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		for (size_t j = 0; j < sizeof(times) / sizeof(times[0]); j++) {
			bool every = strstr(cases[i].inner, "every"), bad;
			struct experiment *e = NULL;
			struct error err = {0};
			char text[1024];

			if (every && !strstr(times[j].inner, "for: 1s"))
				continue;
			snprintf(text, sizeof(text),
				 "apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n"
				 "  duration: 60s\n  lab: {nodes: {n1: {}, n2: {}, n3: {}}}\n  "
				 "faults:\n"
				 "  - {name: a, %s, %s}\n  - {name: b, %s, %s}\n",
				 times[j].inner, cases[i].inner, times[j].outer, cases[i].outer);
			bad = experiment__parse("f", text, strlen(text), 1, &e, &err);
			if (bad != (cases[i].conflict && times[j].inside) ||
			    (bad &&
			     strcmp(err.msg,
				    "f:7:5: `a` never applies: `b` on line 8 drops all packets on the same edges for its whole duration")))
				fail_msg("%s%s", text, err.msg);
			experiment__free(e);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_described),
		cmocka_unit_test(test_refused),
		cmocka_unit_test(test_partition_alone),
		cmocka_unit_test(test_numbers),
		cmocka_unit_test(test_models),
		cmocka_unit_test(test_ramp_does_not_affect_the_next_fault),
		cmocka_unit_test(test_conflicts),
		cmocka_unit_test(test_processes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
