// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes frames captured on an observed node (VRRP, ARP, neighbour advertisements). The first byte
 * of each is its length, and the second its delay in tenths of a second.
 */
#include "fuzz.h"
#include "lib/clock.h"
#include "observe/traffic/vrrp.h"

static void on_sender(void *arg, const struct vrrp_sender *s, bool stopped)
{
	(void)arg;
	(void)stopped;
	MUST(s->last_ns >= s->first_ns && s->adverts);
}

static void on_move(void *arg, const struct address_move *m, int64_t now_ns)
{
	(void)arg;
	(void)now_ns;
	MUST(m->is_first || memcmp(m->frame.mac, m->previous_mac, sizeof(m->frame.mac)) != 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct vrrp_tracker *w = calloc(1, sizeof(*w));
	int64_t now = 1;

	MUST(w);
	w->on_sender = on_sender;
	w->on_move = on_move;
	while (size > 2) {
		size_t len = data[0] < size - 2 ? data[0] : size - 2;
		uint8_t *frame = fuzz__bytes(data + 2, len);
		struct vrrp_frame f;

		now += data[1] * 100 * NS_PER_MS;
		if (vrrp__parse_frame(frame, len, &f))
			vrrp_tracker__frame(w, &f, now);
		vrrp_tracker__tick(w, now);
		free(frame);
		data += 2 + len;
		size -= 2 + len;
	}
	vrrp_tracker__end(w);
	free(w);
	return 0;
}
