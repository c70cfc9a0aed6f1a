// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "systems/system.h"

#include <string.h>

/* A probe or client runs inside the endpoint: it must have a network namespace to run in. */
static bool is_enterable(const struct endpoint *ep)
{
	for (size_t i = 0; i < ep->n_selectors; i++)
		switch (ep->selectors[i].kind) {
		case SELECTOR_NODE:
		case SELECTOR_NETNS:
		case SELECTOR_PODS:
		case SELECTOR_CONTAINER:
			return true;
		default:
			break;
		}
	return false;
}

void parse_enterables(struct reader *r, const struct yaml_node *n, void *field)
{
	char ***names = field;
	size_t *n_names = option__length(r->option, field);
	size_t count = reader__list(r, n, "an endpoint or a list of them");

	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *item = reader__item(n, i);
		size_t index = endpoint_scope__find(r, item);

		if (index == SIZE_MAX)
			continue;
		if (!is_enterable(&r->e->endpoints[index])) {
			reader__error(
				r, item->pos,
				"`%s` is not a network namespace that could be entered; expected %s",
				item->text,
				r->ctx->place == EXPERIMENT_LOCAL
					? "a lab node, a netns, pods or a container"
					: "pods");
			continue;
		}
		for (size_t j = 0; j < *n_names && index != SIZE_MAX; j++)
			if (!strcmp((*names)[j], item->text))
				index = SIZE_MAX;
		if (index == SIZE_MAX)
			reader__error(r, item->pos, "`%s` is in this list twice", item->text);
		else
			*ARRAY_ADD(*names, *n_names) = xstrdup(item->text);
	}
}

/* --- observe ---------------------------------------------------------------------------------- */

static const struct option_def traffic_options[] = {
	FIELD("bin", DURATION, experiment, traffic_bin_ns, .lo = 10 * NS_PER_MS,
	      .hi = 10 * NS_PER_S, .def = "100ms",
	      .help = "Width of the intervals that are counted."),
};
static const struct option_table traffic_table =
	KEYS("traffic", "Counts of packets and bytes for each service.", traffic_options);

static const struct option_def capture_options[] = {
	FIELD("snaplen", UINT, capture_options, snaplen, .lo = 64, .hi = 2048, .def = "256",
	      .unit = "bytes", .help = "How much of each packet is written."),
	FIELD("max", SIZE, capture_options, max, .lo = 64 << 10, .hi = 4LL << 30, .def = "64mb",
	      .help = "Largest size of the file."),
	ENTERABLES(
		capture_options, .example = "[n1, n2]",
		.help = "Whose packets are written. Without it, those of all endpoints of the faults."),
};
static const struct option_table capture_table =
	KEYS("capture", "Write packets, with the faults that hit them, to capture.pcapng.",
	     capture_options);

static void read_capture(struct reader *r, const struct yaml_node *n, void *capture)
{
	struct capture_options *c = capture;

	c->on = reader__table(r, n, &capture_table, c);
	if (c->max.from != c->max.to)
		reader__error(r, n->pos, "`max` cannot be a ramp; expected one size");
}

static const struct option_def observe_options[] = {
	FIELD("capture", CUSTOM, experiment, capture, .parse = read_capture, .sub = &capture_table),
	OPTION("traffic", TABLE, .sub = &traffic_table),
	ARRAY_FIELD(
		"roles", "a list of roles", experiment, roles, n_roles, parse_role,
		.sub = &role_table, .forms = FORM_LIST,
		.help = "Systems whose nodes are asked, again and again, which role they have."),
	ARRAY_FIELD("probes", "a list of probes", experiment, probes, n_probes, parse_probe,
		    .sub = &probe_table, .forms = FORM_LIST,
		    .help = "Questions that have a good answer or none."),
	ARRAY_FIELD(
		"workloads", "a list of workloads", experiment, workloads, n_workloads,
		parse_workload, .sub = &workload_table, .forms = FORM_LIST,
		.help = "Clients that use a system during the run, and whose record is checked."),
};
const struct option_table observe_table =
	KEYS("observe", "What is recorded during the run.", observe_options);

/* --- guard and expect ------------------------------------------------------------------------- */

static void guard_then(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	if (!yaml__is(n, "abort"))
		reader__refuse(r, n, "is not an action of a guard; expected abort");
}

static const char *const guard_actions[] = {"abort", NULL};

static const struct option_def guard_options[] = {
	OPTION("when", CUSTOM, .required = true, .parse = parse_expectation, .like = OPTION_STRING,
	       .unit = "text", .example = "writes.failed > 1000",
	       .help = "Condition, written as those of `expect`."),
	OPTION("then", CUSTOM, .parse = guard_then, .words = guard_actions, .def = "abort",
	       .help = "What happens then: the run ends and the network is restored."),
};
const struct option_table guard_table =
	KEYS("a guard", "A condition that ends the run.", guard_options);

void parse_guard(struct reader *r, const struct yaml_node *n, void *guard)
{
	reader__table(r, n, &guard_table, guard);
}

void parse_expectation(struct reader *r, const struct yaml_node *n, void *expectation)
{
	struct expectation *x = expectation;

	x->pos = n->pos;
	x->quoted = !n->plain;
	reader__string(r, n, r->option->unit, &x->text);
}
