/* SPDX-License-Identifier: GPL-2.0-only */
/* ports.h: ports and protocols, of selectors and of what a fault matches. */
#ifndef CHAOS_PORTS_H
#define CHAOS_PORTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct reader;
struct yaml_node;

struct port_range {
	uint16_t lo, hi; /* inclusive */
};

struct port_list {
	struct port_range *v;
	size_t n;
};

/* ports: 6379, "8000-8100" or a list of these. @field: a struct port_list. */
void parse_ports(struct reader *r, const struct yaml_node *n, void *field);
/* One port or a range as 8000-8100; false for a bad one. */
bool parse_port_range(const char *s, struct port_range *ret);
#define PARSE_PORTS_MAX 64
#define PORTS_VALUE                                                                             \
	.like = OPTION_PORT, .pattern = "^[0-9]+(-[0-9]+)?$", .forms = FORM_SCALAR | FORM_LIST, \
	.items_max = PARSE_PORTS_MAX

/* proto: a name or a number. @field: a uint8_t. */
#define PARSE_PROTOS "tcp, udp, sctp, icmp, icmpv6, vrrp or 1 to 255"
void parse_proto(struct reader *r, const struct yaml_node *n, void *field);
extern const char *const proto_words[];
#define PROTO_VALUE \
	.like = OPTION_UINT, .lo = 1, .hi = 255, .words = proto_words, .pattern = "[0-9]{1,3}"
bool parse_proto_name(const char *s, uint8_t *ret);
/* Can packets of this protocol have ports? 0 is any protocol. */
bool parse_proto_has_ports(uint8_t proto);
/* "tcp" or the number. Writes @buf, cut at @size, and returns it. */
const char *proto__format(uint8_t proto, char *buf, size_t size);

#endif
