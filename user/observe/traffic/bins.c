// SPDX-License-Identifier: GPL-2.0-only
#include "observe/traffic/bins.h"
#include "lib/cleanup.h"

#include <netinet/in.h>
#include <string.h>

/* A member of struct chaos_bin, which is also a field of the event. */
struct bin_column {
	const char *name;
	size_t offset;
	bool wide; /* 64 bits */
};

#define COLUMN_AS(key, f)                                                                      \
	{                                                                                      \
		key, offsetof(struct chaos_bin, f), sizeof(((struct chaos_bin *)NULL)->f) == 8 \
	}
#define COLUMN(f) COLUMN_AS(#f, f)

static const struct bin_column columns[] = {
	COLUMN(packets),
	COLUMN(bytes),
	COLUMN_AS("back_packets", reply_packets),
	COLUMN_AS("back_bytes", reply_bytes),
	COLUMN(syn),
	COLUMN_AS("syn_again", syn_retransmits),
	COLUMN(syn_ipv6),
	COLUMN(synack),
	COLUMN(rst),
	COLUMN_AS("back_rst", reply_rst),
	COLUMN(fin),
	COLUMN_AS("back_fin", reply_fin),
	COLUMN(retransmits),
	COLUMN_AS("back_retransmits", reply_retransmits),
	COLUMN(opened),
	COLUMN(closed),
	COLUMN(dropped),
	COLUMN(connect_us),
	COLUMN(connect_n),
	COLUMN(first_byte_us),
	COLUMN(first_byte_n),
	COLUMN(rtt_us),
	COLUMN(rtt_n),
	COLUMN(data_packets),
	COLUMN_AS("back_data_packets", reply_data_packets),
	COLUMN(gets),
	COLUMN(same_url_max),
	COLUMN(identical_max),
};

static uint64_t value(const struct chaos_bin *b, const struct bin_column *c)
{
	const void *at = (const char *)b + c->offset;

	return c->wide ? *(const __u64 *)at : *(const __u32 *)at;
}

static json_t *array(const struct dp_bins *b, const struct bin_column *c)
{
	json_t *a;
	bool any = false;

	for (size_t i = 0; i < b->n; i++)
		any |= value(&b->v[i], c) != 0;
	if (!any)
		return NULL;
	a = json_array();
	for (size_t i = 0; i < b->n; i++)
		json_array_append_new(a, json_integer((json_int_t)value(&b->v[i], c)));
	return a;
}

static json_t *proto(uint8_t number)
{
	switch (number) {
	case IPPROTO_TCP:
		return json_string("tcp");
	case IPPROTO_UDP:
		return json_string("udp");
	default:
		return json_integer(number);
	}
}

json_t *bins__event(const struct dp_bins *b, int64_t start_ns, int64_t bin_ns)
{
	json_t *o = json_pack("{s:s,s:s,s:o,s:i,s:I,s:I,s:I}", "client", b->client, "server",
			      b->server, "proto", proto(b->proto), "port", (int)b->port, "start_ns",
			      (json_int_t)start_ns, "bin_ns", (json_int_t)bin_ns, "n",
			      (json_int_t)b->n);

	for (size_t i = 0; i < ARRAY_SIZE(columns); i++) {
		json_t *a = array(b, &columns[i]);

		if (a)
			json_object_set_new(o, columns[i].name, a);
	}
	return o;
}

/* ---- drop and reset reasons ---- */

static bool same_node(const struct dp_reason *a, const struct dp_reason *b)
{
	return a->endpoint == b->endpoint ||
	       (a->endpoint && b->endpoint && !strcmp(a->endpoint, b->endpoint));
}

static uint64_t packets_of(const struct dp_reason *v, size_t n, const struct dp_reason *of)
{
	for (size_t i = 0; i < n; i++)
		if (v[i].code == of->code && same_node(&v[i], of))
			return v[i].packets;
	return 0;
}

json_t *reasons__events(const struct dp_reason *before, size_t n_before,
			const struct dp_reason *now, size_t n_now, int64_t from_ns)
{
	json_t *events = json_array();

	for (size_t i = 0; i < n_now; i++) {
		uint64_t delta = now[i].packets - packets_of(before, n_before, &now[i]);
		json_t *event = NULL, *e;
		char code[16];
		size_t k;

		if (!delta)
			continue;
		json_array_foreach(events, k, e) {
			const char *name = json_string_value(json_object_get(e, "node"));

			if (same_node(&now[i], &(struct dp_reason){.endpoint = name}))
				event = e;
		}
		if (!event) {
			event = json_pack("{s:s?,s:I,s:{}}", "node", now[i].endpoint, "from_ns",
					  (json_int_t)from_ns, "reasons");
			json_array_append_new(events, event);
		}
		snprintf(code, sizeof(code), "0x%x", now[i].code);
		json_object_set_new(json_object_get(event, "reasons"),
				    now[i].reason ? now[i].reason : code,
				    json_integer((json_int_t)delta));
	}
	return events;
}
