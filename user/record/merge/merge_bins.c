// SPDX-License-Identifier: GPL-2.0-only
/*
 * merge_bins.c: a packet between places on two nodes is counted by both: by the sender's node where
 * it is sent, and by the receiver's node where it arrives. So from each node only the counts are
 * used that are about its own places. A dropped packet is counted only by the node that drops it.
 */
#include "record/merge/merge_internal.h"
#include "lib/json.h"

void bins__place(struct merge *m, const struct part *p, const json_t *place)
{
	if (!json_is_string(place))
		return;
	json_object_set_new(m->here[p->node_index], json_string_value(place), json_true());
	json_object_set_new(m->anywhere, json_string_value(place), json_true());
}

/* Does another node, and not @p, have the place that is the @end ("client" or "server") of @o? */
static bool others_count(const struct merge *m, const struct part *p, const json_t *o,
			 const char *end)
{
	const char *place = json__text(o, end, NULL);

	return place && !json_object_get(m->here[p->node_index], place) &&
	       json_object_get(m->anywhere, place);
}

int bins__tell(struct merge *m, struct part *p)
{
	static const char *const of_client[] = {
		"packets",	"bytes",       "syn",	     "syn_again", "rst",
		"fin",		"retransmits", "connect_us", "connect_n", "first_byte_us",
		"first_byte_n", "rtt_us",      "rtt_n",	     NULL,
	};
	static const char *const of_server[] = {
		"back_packets",	    "back_bytes", "synack", "back_rst", "back_fin",
		"back_retransmits", "opened",	  "closed", NULL,
	};
	json_auto_t *o = NULL;
	bool client, server;

	if (m->n_nodes < 2 || !json_object_size(m->anywhere))
		return part__copy(m, p);
	o = part__json(m, p);
	if (!o)
		return m->err->code;
	client = others_count(m, p, o, "client");
	server = others_count(m, p, o, "server");
	if (!client && !server)
		return part__copy(m, p);
	for (size_t i = 0; client && of_client[i]; i++)
		json_object_del(o, of_client[i]);
	for (size_t i = 0; server && of_server[i]; i++)
		json_object_del(o, of_server[i]);
	json_object_del(o, "t_ns");
	json_object_del(o, "type");
	json_object_set_new(o, "host", json_string(p->node));
	return merge__emit(m, "bins", p->t_ns, json_incref(o));
}
