/* SPDX-License-Identifier: GPL-2.0-only */
/* ports.h: ports and protocols, as used by selectors and by `match`. */
#ifndef CHAOS_PORTS_H
#define CHAOS_PORTS_H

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

/* Parses 6379, "8000-8100" or a list of these into the struct port_list @field. */
void parse_ports(struct reader *r, const struct yaml_node *n, void *field);
/* Parses a port, or a range such as 8000-8100. Returns false if it is invalid. */
bool parse_port_range(const char *s, struct port_range *ret);
#define PARSE_PORTS_MAX 64
#define PORTS_VALUE                                                 \
	.value_type = OPTION_PORT, .pattern = "^[0-9]+(-[0-9]+)?$", \
	.forms = FORM_SCALAR | FORM_LIST, .items_max = PARSE_PORTS_MAX

/* Parses a protocol name or number into the uint8_t @field. */
#define PARSE_PROTOS "tcp, udp, sctp, icmp, icmpv6, vrrp or 1 to 255"
void parse_proto(struct reader *r, const struct yaml_node *n, void *field);
extern const char *const proto_names[];
#define PROTO_VALUE                                                            \
	.value_type = OPTION_UINT, .lo = 1, .hi = 255, .choices = proto_names, \
	.pattern = "[0-9]{1,3}"
bool parse_proto_name(const char *s, uint8_t *ret);
/* True if packets of this protocol can have ports. 0 means any protocol. */
bool parse_proto_has_ports(uint8_t proto);
/* Writes the name or else the number of @proto to @buf, truncated to @size, and returns @buf. */
const char *proto__format(uint8_t proto, char *buf, size_t size);

#endif
