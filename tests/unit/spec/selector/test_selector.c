// SPDX-License-Identifier: GPL-2.0-only
/* Selectors in the command-line syntax. */
#include "spec/experiment/experiment.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static void test_good(void **state)
{
	static const struct {
		const char *text;
		enum selector_kind kind;
		const char *value, *netns, *description;
	} cases[] = {
		{"netns:n1", SELECTOR_NETNS, "n1", NULL, "netns:n1"},
		{"netns:/proc/1/ns/net", SELECTOR_NETNS, "/proc/1/ns/net", NULL,
		 "netns:/proc/1/ns/net"},
		{"netns:4711#80", SELECTOR_NETNS, "4711", NULL, "netns:4711, port 80"},
		{"cidr:10.0.0.0/8#80,443,8000-8100", SELECTOR_CIDR, "10.0.0.0/8", NULL,
		 "cidr:10.0.0.0/8, port 80,443,8000-8100"},
		{"cidr:fd00:0::/16", SELECTOR_CIDR, "fd00::/16", NULL, "cidr:fd00::/16"},
		{"cidr:::1", SELECTOR_CIDR, "::1/128", NULL, "cidr:::1/128"},
		{"cidr:0.0.0.0/0", SELECTOR_CIDR, "0.0.0.0/0", NULL, "cidr:0.0.0.0/0"},
		{"host:db.example.org.", SELECTOR_HOST, "db.example.org.", NULL,
		 "host:db.example.org."},
		{"host:db#5432/tcp", SELECTOR_HOST, "db", NULL, "host:db, port 5432 tcp"},
		{"interface:eth0", SELECTOR_INTERFACE, "eth0", NULL, "interface:eth0"},
		{"interface:n1/eth0#1-65535", SELECTOR_INTERFACE, "eth0", "n1",
		 "interface:n1/eth0, port 1-65535"},
		{"interface:/run/netns/n1/eth0", SELECTOR_INTERFACE, "eth0", "/run/netns/n1",
		 "interface:/run/netns/n1/eth0"},
		{"pid:12", SELECTOR_PROCESS, "pid:12", NULL, "pid:12"},
		{"tree:12#/udp", SELECTOR_PROCESS, "tree:12", NULL, "tree:12, udp"},
		{"comm:my daemon", SELECTOR_PROCESS, "comm:my daemon", NULL, "comm:my daemon"},
		{"comm:сервер#53/udp", SELECTOR_PROCESS, "comm:сервер", NULL,
		 "comm:сервер, port 53 udp"},
		{"comm:a##b##", SELECTOR_PROCESS, "comm:a#b#", NULL, "comm:a#b#"},
		{"comm:a##80#90", SELECTOR_PROCESS, "comm:a#80", NULL, "comm:a#80, port 90"},
		{"comm:a:b", SELECTOR_PROCESS, "comm:a:b", NULL, "comm:a:b"},
		{"comm:fifteen-bytes-x", SELECTOR_PROCESS, "comm:fifteen-bytes-x", NULL,
		 "comm:fifteen-bytes-x"},
		{"exe:/usr/bin/etcd", SELECTOR_PROCESS, "exe:/usr/bin/etcd", NULL,
		 "exe:/usr/bin/etcd"},
		{"exe:etcd", SELECTOR_PROCESS, "exe:etcd", NULL, "exe:etcd"},
		{"args:*--name n[1]*", SELECTOR_PROCESS, "args:*--name n[1]*", NULL,
		 "args:*--name n[1]*"},
		{"user:106", SELECTOR_PROCESS, "user:106", NULL, "user:106"},
		{"cgroup:/", SELECTOR_CGROUP, "/", NULL, "cgroup:/"},
		{"cgroup:/a b/c\\x2dd.slice/", SELECTOR_CGROUP, "/a b/c\\x2dd.slice", NULL,
		 "cgroup:/a b/c\\x2dd.slice"},
		{"unit:web-*", SELECTOR_UNIT, "web-*", NULL, "unit:web-*"},
		{"unit:getty@tty1.service#22", SELECTOR_UNIT, "getty@tty1.service", NULL,
		 "unit:getty@tty1.service, port 22"},
		{"container:db", SELECTOR_CONTAINER, "db", NULL, "container:db"},
		{"container:web-0/app", SELECTOR_CONTAINER, "app", NULL, "container:web-0/app"},
		{"container:shop/web-0/app", SELECTOR_CONTAINER, "app", NULL,
		 "container:shop/web-0/app"},
		{"pod:shop/web-0", SELECTOR_PODS, "shop/web-0", NULL, "pod:shop/web-0"},
		{"pod:mypod#80", SELECTOR_PODS, "mypod", NULL, "pod:mypod, port 80"},
		{"pods:shop", SELECTOR_PODS, "shop", NULL, "pods:shop"},
		{"pods:shop/tier=,app=web", SELECTOR_PODS, "shop/app=web,tier=", NULL,
		 "pods:shop/app=web,tier="},
		{"pods:shop/app.kubernetes.io/name=web", SELECTOR_PODS,
		 "shop/app.kubernetes.io/name=web", NULL, "pods:shop/app.kubernetes.io/name=web"},
		{"pods:app=a/b", SELECTOR_PODS, "app=a/b", NULL, "pods:app=a/b"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct selector s;
		struct error err = {0};
		char description[128];

		if (selector__parse_short(cases[i].text, &s, &err))
			fail_msg("%s: %s", cases[i].text, err.msg);
		assert_int_equal(s.kind, cases[i].kind);
		assert_string_equal(selector__describe(&s, description, sizeof(description)),
				    cases[i].description);
		/* with the container's pod left out */
		assert_string_equal(s.value, cases[i].value);
		assert_int_equal(!s.query, s.kind == SELECTOR_HOST);
		if (cases[i].netns)
			assert_string_equal(s.netns, cases[i].netns);
		else
			assert_null(s.netns);
		selector__reset(&s);
		assert_null(s.value);
		assert_null(s.query);
		assert_int_equal(s.ports.n, 0);
	}
}

#define KINDS                                                                                    \
	"pid, tree, comm, exe, args, user, cgroup, unit, container, compose, pod, pods, netns, " \
	"interface, cidr, host, ssh"
#define PORT "expected 1 to 65535 or a range such as 8000-8100"
#define NETNS "is not a valid network namespace; expected a name, a path or a pid"
#define PROTOS "expected tcp, udp, sctp, icmp, icmpv6, vrrp or 1 to 255"

static void test_bad(void **state)
{
	static const struct {
		const char *text, *expected;
	} cases[] = {
		{"n1", "`n1` is not a valid selector; expected KIND:VALUE, e.g. `container:n1`"},
		{"", "an empty selector; expected KIND:VALUE, e.g. `container:web`"},
		{"nets:n1", "unknown selector `nets:`; did you mean `netns:`?"},
		{"hosts:n1", "unknown selector `hosts:`; did you mean `host:`?"},
		{"process:etcd", "unknown selector `process:`; use `comm:nginx`, or pid:1234"},
		{":n1", "unknown selector `:`; expected " KINDS},
		{"netns:", "`netns:` needs a value"},
		{"netns:#80", "`netns:` needs a value"},
		{"netns:a/b", "`a/b` " NETNS},
		{"netns:n1#", "`#`: a port is missing; expected `#6379,7000-7005`"},
		{"netns:n1#1,,2", "`#1,,2`: a port is missing; expected `#6379,7000-7005`"},
		{"netns:n1#0", "`0` is not a valid port; " PORT},
		{"netns:n1#65536", "`65536` is not a valid port; " PORT},
		{"netns:n1#99999999999999999999",
		 "`99999999999999999999` is not a valid port; " PORT},
		{"netns:n1#5-", "`5-` is not a valid port; " PORT},
		{"netns:n1#5#6", "`5#6` is not a valid port; " PORT},
		{"netns:n1#80/tpc", "`tpc` is not a valid protocol; " PROTOS},
		{"netns:n1#80/", "`` is not a valid protocol; " PROTOS},
		{"netns:n1#/256", "`256` is not a valid protocol; " PROTOS},
		{"netns:n1#80/icmp", "icmp has no ports; expected tcp, udp or sctp"},
		{"cidr:10.0.0.1/8",
		 "`10.0.0.1/8` has bits set past its prefix; the network is `10.0.0.0/8`"},
		{"cidr:fd00::1/127/1", "`fd00::1/127/1` has no prefix length; expected /0 to /128"},
		{"cidr:10.0.0.0/-1", "`10.0.0.0/-1` has no prefix length; expected /0 to /32"},
		{"cidr:ten", "`ten` is not a valid network; expected e.g. 10.0.0.0/8 or fd00::/8"},
		{"host:a b", "`a b` is not a valid host name; expected e.g. db.example.org"},
		{"interface:ab/",
		 "`` is not a valid interface; expected e.g. eth0, at most 15 characters"},
		{"interface:/eth0", "`` " NETNS},
		{"pid:0", "`0` is not a valid process id; expected a number from 1 to 4194303"},
		{"pid:-1", "`-1` is not a valid process id; expected a number from 1 to 4194303"},
		{"tree:4194304",
		 "`4194304` is not a valid process id; expected a number from 1 to 4194303"},
		{"pid:1x", "`1x` is not a valid process id; expected a number from 1 to 4194303"},
		{"comm:postgres-exporter",
		 "`postgres-exporter` is longer than the 15 bytes that the kernel keeps of a process name; expected `postgres-export`, or a match by exe"},
		{"comm:серверсервер",
		 "`серверсервер` is longer than the 15 bytes that the kernel keeps of a process name; expected `серверс`, or a match by exe"},
		{"exe:bin/etcd", "`bin/etcd` is not a valid program; expected an absolute path, or "
				 "a name without `/`"},
		{"exe:/usr/../etcd", "`/usr/../etcd` is not a valid program; expected an absolute "
				     "path, or a name without `/`"},
		{"user:a b",
		 "`a b` is not a valid user; expected a name or a number, e.g. postgres or 106"},
		{"user:-1",
		 "`-1` is not a valid user; expected a name or a number, e.g. postgres or 106"},
		{"user:4294967295",
		 "`4294967295` is not a valid user; expected a name or a number, e.g. postgres or 106"},
		{"cgroup:system.slice",
		 "`system.slice` is a relative path; expected `/system.slice`, from the root of "
		 "the cgroup tree"},
		{"cgroup:/a/../b",
		 "`/a/../b` is not a valid cgroup; expected a path such as /system.slice/nginx.service"},
		{"cgroup:/a//b",
		 "`/a//b` is not a valid cgroup; expected a path such as /system.slice/nginx.service"},
		{"unit:web[12]",
		 "`web[12]` is not a valid glob; expected `*` for any string and `?` for one character"},
		{"unit:a/b",
		 "`a/b` is not a valid unit; expected a name or a glob, e.g. nginx.service or web-*"},
		{"container:a/b/c/d", "`b/c` is not a valid pod; expected its name, e.g. web-0"},
		{"container:a/",
		 "`` is not a valid container; expected a name, a glob, an ID prefix, or a label as KEY=VALUE"},
		{"container:/a", "`` is not a valid pod; expected its name, e.g. web-0"},
		{"pod:a/b/c", "`a/b/c`: expected NAMESPACE/NAME"},
		{"pods:a/b", "`b` is not a valid label; expected KEY=VALUE"},
		{"pods:a/=b", "`=b` is not a valid label; expected KEY=VALUE"},
		{"pods:a/b=c,", "`` is not a valid label; expected KEY=VALUE"},
		{"pods:/b=c", "`/b=c`: expected NAMESPACE/KEY=VALUE"},
		{"pods:a/b=c,b=d", "label `b` has two values; expected one, since all must match"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct selector s = {.value = NULL};
		struct error err = {0};

		assert_int_equal(selector__parse_short(cases[i].text, &s, &err), -EINVAL);
		assert_string_equal(err.msg, cases[i].expected);
		assert_null(s.value);
	}
}

/* Truncation never splits a character. */
static void test_description_is_truncated(void **state)
{
	struct selector s;
	struct error err = {0};
	char whole[64], part[64];

	(void)state;
	assert_int_equal(selector__parse_short("comm:сервер#80,443/tcp", &s, &err), 0);
	selector__describe(&s, whole, sizeof(whole));
	for (size_t size = 1; size < sizeof(part); size++) {
		selector__describe(&s, part, size);
		assert_true(strlen(part) < size);
		assert_memory_equal(part, whole, strlen(part));
		assert_true(!part[0] || (part[strlen(part) - 1] & 0xc0) != 0xc0);
	}
	selector__reset(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_good),
		cmocka_unit_test(test_bad),
		cmocka_unit_test(test_description_is_truncated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
