// SPDX-License-Identifier: GPL-2.0-only
/* Parsing frames, and tracking senders and addresses. */
#include "lib/clock.h"
#include "observe/traffic/vrrp.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <cmocka.h>

#define ETH(type) "\x01\x00\x5e\x00\x00\x12\x02\x00\x00\x00\x00\x01" type
#define IP4 "\x45\xc0\x00\x28\x00\x01\x00\x00\xff\x70\x00\x00\x0a\x63\x00\x01\xe0\x00\x00\x12"
#define IP6(proto)                       \
	"\x60\x00\x00\x00\x00\x20" proto \
	"\xff\xfe\x80\0\0\0\0\0\0\0\0\0\0\0\0\0\x01\xff\x02\0\0\0\0\0\0\0\0\0\0\0\0\0\x12"
/* router 51, priority 200, every second */
#define VRRP2 "\x21\x33\xc8\x01\x00\x01\x00\x00\xc0\x00\x02\x64\0\0\0\0\0\0\0\0"
#define VRRP3 "\x31\x33\xc8\x01\x00\x64\x00\x00"
#define ARP                                                                                    \
	"\x00\x01\x08\x00\x06\x04\x00\x01\x02\x00\x00\x00\x00\x02\xc0\x00\x02\x64\0\0\0\0\0\0" \
	"\xc0\x00\x02\x64"
#define NA                                                                             \
	"\x88\x00\x00\x00\x20\x00\x00\x00\x20\x01\x0d\xb8\0\0\0\0\0\0\0\0\0\0\x01\x00" \
	"\x02\x01\x02\x00\x00\x00\x00\x03"

static struct vrrp_frame parse(const char *frame, size_t len)
{
	uint8_t *copy = malloc(len); /* exactly this size, so that an overread is detected */
	struct vrrp_frame f = {0};

	memcpy(copy, frame, len);
	vrrp__parse_frame(copy, len, &f);
	free(copy);
	return f;
}
#define PARSE(s) parse(s, sizeof(s) - 1)

static void test_frames(void **state)
{
	struct vrrp_frame f = PARSE(ETH("\x08\x00") IP4 VRRP2);

	(void)state;
	assert_int_equal(f.kind, FRAME_VRRP);
	assert_int_equal(f.family, AF_INET);
	assert_memory_equal(f.addr, "\x0a\x63\x00\x01", 4);
	assert_memory_equal(f.mac, "\x02\x00\x00\x00\x00\x01", 6);
	assert_int_equal(f.version, 2);
	assert_int_equal(f.vrid, 51);
	assert_int_equal(f.priority, 200);
	assert_int_equal(f.interval_ns, NS_PER_S);
	f = PARSE(ETH("\x81\x00\x00\x07\x08\x00") IP4 VRRP3);
	assert_int_equal(f.kind, FRAME_VRRP);
	assert_int_equal(f.interval_ns, NS_PER_S);
	f = PARSE(ETH("\x86\xdd") IP6("\x70") VRRP3);
	assert_int_equal(f.kind, FRAME_VRRP);
	assert_int_equal(f.family, AF_INET6);
	f = PARSE(ETH("\x08\x06") ARP);
	assert_int_equal(f.kind, FRAME_ANNOUNCE);
	assert_memory_equal(f.mac, "\x02\x00\x00\x00\x00\x02", 6);
	assert_memory_equal(f.addr, "\xc0\x00\x02\x64", 4);
	f = PARSE(ETH("\x86\xdd") IP6("\x3a") NA);
	assert_int_equal(f.kind, FRAME_ANNOUNCE);
	assert_memory_equal(f.mac, "\x02\x00\x00\x00\x00\x03", 6);
}

static void test_other_frames(void **state)
{
	static const char vrrp[] = ETH("\x08\x00") IP4 VRRP2, arp[] = ETH("\x08\x06") ARP;
	static const char na[] = ETH("\x86\xdd") IP6("\x3a") NA;
	char copy[sizeof(na)];

	(void)state;
	for (size_t i = 1; i < 14 + 20 + 8; i++)
		assert_int_equal(parse(vrrp, i).kind, FRAME_OTHER);
	for (size_t i = 1; i < sizeof(arp) - 1; i++)
		assert_int_equal(parse(arp, i).kind, FRAME_OTHER);
	for (size_t i = 1; i < 14 + 40 + 24; i++)
		assert_int_equal(parse(na, i).kind, FRAME_OTHER);
	/* solicited, so not an announcement */
	memcpy(copy, na, sizeof(na));
	copy[14 + 40 + 4] = 0x60;
	assert_int_equal(parse(copy, sizeof(na) - 1).kind, FRAME_OTHER);
	/* about another's address */
	memcpy(copy, arp, sizeof(arp));
	copy[14 + 27] = 1;
	assert_int_equal(parse(copy, sizeof(arp) - 1).kind, FRAME_OTHER);
}

struct reported {
	unsigned int appeared, stopped, moves;
	struct vrrp_sender last;
	struct address_move move;
};

static void on_sender(void *arg, const struct vrrp_sender *s, bool stopped)
{
	struct reported *t = arg;

	t->appeared += !stopped;
	t->stopped += stopped;
	t->last = *s;
}

static void on_move(void *arg, const struct address_move *m, int64_t now_ns)
{
	struct reported *t = arg;

	(void)now_ns;
	t->moves++;
	t->move = *m;
}

static void test_senders(void **state)
{
	struct reported t = {0};
	struct vrrp_tracker *w = calloc(1, sizeof(*w));
	struct vrrp_frame a = PARSE(ETH("\x08\x00") IP4 VRRP2), b = a;

	(void)state;
	*w = (struct vrrp_tracker){.on_sender = on_sender, .on_move = on_move, .arg = &t};
	b.mac[5] = 9;
	for (int i = 0; i < 5; i++)
		vrrp_tracker__frame(w, &a, i * NS_PER_S);
	assert_int_equal(t.appeared, 1);
	vrrp_tracker__frame(w, &b, 5 * NS_PER_S);
	assert_int_equal(t.appeared, 2);
	vrrp_tracker__tick(w, 8 * NS_PER_S);
	assert_int_equal(t.stopped, 0);
	vrrp_tracker__tick(w, 8 * NS_PER_S + 1);
	assert_int_equal(t.stopped, 1);
	assert_int_equal(t.last.adverts, 5);
	assert_int_equal(t.last.last_ns, 4 * NS_PER_S);
	/* Frames that are read late, behind those of another sender, do not count as silence. */
	vrrp_tracker__frame(w, &a, 8 * NS_PER_S + 1);
	assert_int_equal(t.appeared, 3);
	vrrp_tracker__frame(w, &b, 20 * NS_PER_S);
	vrrp_tracker__frame(w, &a, 20 * NS_PER_S);
	vrrp_tracker__tick(w, 20 * NS_PER_S);
	assert_int_equal(t.appeared, 3);
	assert_int_equal(t.stopped, 1);
	/* resigns */
	b.priority = 0;
	vrrp_tracker__frame(w, &b, 20 * NS_PER_S + 2);
	assert_int_equal(t.stopped, 2);
	/* more than the capacity */
	b.priority = 1;
	for (int i = 0; i < 300; i++) {
		b.mac[4] = (uint8_t)(i >> 8);
		b.mac[5] = (uint8_t)i;
		vrrp_tracker__frame(w, &b, 21 * NS_PER_S);
	}
	assert_int_equal(t.appeared, 2 + VRRP_SENDERS_MAX);
	vrrp_tracker__end(w);
	assert_int_equal(t.stopped, t.appeared);
	free(w);
}

static void test_moves(void **state)
{
	struct reported t = {0};
	struct vrrp_tracker *w = calloc(1, sizeof(*w));
	struct vrrp_frame f = PARSE(ETH("\x08\x06") ARP);

	(void)state;
	*w = (struct vrrp_tracker){.on_sender = on_sender, .on_move = on_move, .arg = &t};
	vrrp_tracker__frame(w, &f, NS_PER_S);
	assert_int_equal(t.moves, 1);
	assert_true(t.move.is_first);
	vrrp_tracker__frame(w, &f, NS_PER_S);
	assert_int_equal(t.moves, 1);
	/* flapping faster than the rate limit */
	for (int i = 0; i < 1000; i++) {
		f.mac[5] = (uint8_t)(i & 1);
		vrrp_tracker__frame(w, &f, NS_PER_S + i);
	}
	assert_int_equal(t.moves, ADDRESS_MOVES_PER_S);
	f.mac[5] = 7;
	vrrp_tracker__frame(w, &f, 3 * NS_PER_S);
	assert_int_equal(t.move.skipped, 1001 - ADDRESS_MOVES_PER_S);
	free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_frames),
		cmocka_unit_test(test_other_frames),
		cmocka_unit_test(test_senders),
		cmocka_unit_test(test_moves),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
