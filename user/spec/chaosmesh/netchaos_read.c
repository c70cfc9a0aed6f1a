// SPDX-License-Identifier: GPL-2.0-only
/*
 * netchaos_read.c: reads the fields of a NetworkChaos as api/v1alpha1/networkchaos_types.go of
 * Chaos Mesh 2.x defines them, and checks values as its webhooks do.
 */
#include "spec/chaosmesh/netchaos.h"
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <ctype.h>
#include <string.h>

#define DURATION_MAX_NS (30 * 24 * 3600 * NS_PER_S)

const char *const netchaos_actions[NETCHAOS_ACTIONS + 1] = {
	"netem", "delay", "loss", "duplicate", "corrupt", "partition", "bandwidth", NULL,
};

/* The schema of values in a CRD. As in Chaos Mesh, numbers are strings there. */
#define PERCENT                                     \
	.parse = read_percent, .like = OPTION_TEXT, \
	.pattern = "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
#define GO_TIME .parse = read_latency, .like = OPTION_TEXT, .pattern = NETCHAOS_TIME
#define CORRELATION .help = "Correlation with the packet before it, in percent."

/* --- values ----------------------------------------------------------------------------------- */

static void read_go_duration(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t *ret)
{
	int64_t ns = 0;
	int err = yaml__is_string(n) ? units__go_duration(n->text, &ns) : -EINVAL;

	if (!err && ns >= lo && ns <= DURATION_MAX_NS) {
		*ret = ns;
		return;
	}
	if (err == -EINVAL)
		reader__refuse(
			r, n,
			"is not a valid duration; expected numbers with ns us ms s m h, as in 100ms or 1m30s");
	else
		reader__refuse(r, n, "is out of range; expected %s and at most 720h",
			       lo ? "more than 0" : "0 or more");
}

void netchaos__read_duration(struct reader *r, const struct yaml_node *n, void *ns)
{
	read_go_duration(r, n, 1, ns);
}

static void read_latency(struct reader *r, const struct yaml_node *n, void *ns)
{
	read_go_duration(r, n, 0, ns);
}

/* A percentage without the % sign: "25", "0.5". @field: a double. */
static void read_percent(struct reader *r, const struct yaml_node *n, void *field)
{
	double x = 0;
	int err = yaml__is_string(n) ? units__number(n->text, &x) : -EINVAL;

	if (!err && x <= 100) {
		*(double *)field = x;
		return;
	}
	if (!err || err == -ERANGE)
		reader__refuse(r, n, "is out of range; expected 0 to 100");
	else
		reader__refuse(
			r, n,
			"is not a valid percentage; expected a number from 0 to 100, without %%, as in \"25\"");
}

/* --- delay ------------------------------------------------------------------------------------ */

static const struct option_def reorder_options[] = {
	FIELD("reorder", CUSTOM, netchaos_delay, reorder.percent, .required = true, PERCENT,
	      .help = "How many packets overtake the delayed ones, in percent."),
	FIELD("correlation", CUSTOM, netchaos_delay, reorder.correlation, PERCENT, CORRELATION),
	FIELD("gap", UINT, netchaos_delay, gap, .lo = 0, .hi = UINT32_MAX,
	      .help = "Only every Nth packet overtakes the delayed ones."),
};
static const struct option_table reorder_table =
	KEYS("a reordering", "Packets that are not delayed, and so overtake.", reorder_options);

static const struct option_def delay_options[] = {
	FIELD("latency", CUSTOM, netchaos_delay, latency_ns, .required = true, GO_TIME,
	      .help = "How long each packet is held."),
	FIELD("jitter", CUSTOM, netchaos_delay, jitter_ns, GO_TIME,
	      .help = "How much the latency varies."),
	FIELD("correlation", CUSTOM, netchaos_delay, correlation, PERCENT, CORRELATION),
	OPTION("reorder", TABLE, .sub = &reorder_table),
};
static const struct option_table delay_table =
	KEYS("a delay", "Packets arrive later.", delay_options);

/* --- loss, duplicate, corrupt ----------------------------------------------------------------- */

/* The percentage has the same key as the part itself: {loss: {loss: "25"}}. */
#define CHANCE(name, what, text)                                                                  \
	static const struct option_def name##_options[] = {                                       \
		FIELD(#name, CUSTOM, netchaos_chance, percent, .required = true, PERCENT,         \
		      .help = "How many packets, in percent."),                                   \
		FIELD("correlation", CUSTOM, netchaos_chance, correlation, PERCENT, CORRELATION), \
	};                                                                                        \
	static const struct option_table name##_table = KEYS(what, text, name##_options)
CHANCE(loss, "a loss", "Packets are lost.");
CHANCE(duplicate, "a duplication", "Packets arrive twice.");
CHANCE(corrupt, "a corruption", "A bit of a packet is changed.");

/* --- rate, bandwidth -------------------------------------------------------------------------- */

static void read_rate(struct reader *r, const struct yaml_node *n, void *field)
{
	char **rate = field;
	double x;

	if (yaml__is_string(n) && !units__bandwidth(n->text, &x)) {
		*rate = xstrdup(n->text);
		for (char *s = *rate; *s; s++)
			*s = (char)tolower((unsigned char)*s);
		return;
	}
	reader__refuse(
		r, n,
		"is not a valid rate; expected a number above 0 with bps kbps mbps gbps tbps (bytes a second) or bit kbit mbit gbit (bits a second), as in 1mbps");
}

#define RATE                                                                                 \
	FIELD("rate", CUSTOM, netchaos_rate, rate, .required = true, .parse = read_rate,     \
	      .like = OPTION_TEXT,                                                           \
	      .pattern = "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$",   \
	      .help = "What may pass: bps, kbps, mbps, gbps are bytes a second; bit, kbit, " \
		      "mbit, gbit "                                                          \
		      "bits a second.")

static const struct option_def rate_options[] = {RATE};
static const struct option_table rate_table =
	KEYS("a rate", "A limit of the bandwidth beside other faults.", rate_options);

/* Chaos Mesh passes this number to tc, which reads it as bits a second. 0: no peak rate. */
static void read_peak(struct reader *r, const struct yaml_node *n, void *bits)
{
	reader__u64(r, n, 0, INT64_MAX, bits);
}

static const struct option_def bandwidth_options[] = {
	RATE,
	FIELD("limit", UINT, netchaos_rate, limit, .required = true, .lo = 1, .hi = UINT32_MAX,
	      .help = "Bytes that may wait."),
	FIELD("buffer", UINT, netchaos_rate, buffer, .required = true, .lo = 1, .hi = UINT32_MAX,
	      .help = "Bytes that may pass at once."),
	FIELD("peakrate", CUSTOM, netchaos_rate, peak_bits, .parse = read_peak, .like = OPTION_UINT,
	      .help = "Bits a second at most, also while the buffer is not used up."),
	FIELD("minburst", UINT, netchaos_rate, min_burst, .lo = 0, .hi = UINT32_MAX,
	      .help = "Bytes that may pass at once in spite of the peak rate."),
};

static const struct option_table bandwidth_table =
	KEYS("a bandwidth", "A limit of the bandwidth, as tbf of tc.", bandwidth_options);

/* --- who -------------------------------------------------------------------------------------- */

void mesh_spec__value(struct reader *r, const struct yaml_node *n, void *field)
{
	struct pod_pick *pick = field;
	bool percent = pick->mode >= PICK_FIXED_PERCENT;
	uint64_t value = 0;

	if (n->kind == YAML_SCALAR && (yaml__is_null(n) || !*n->text))
		return;
	if (pick->mode < PICK_FIXED) {
		reader__error(r, n->pos, "mode %s takes no value", pick_modes[pick->mode]);
		return;
	}
	if (reader__u64(r, n, 1, percent ? 100 : 1000000, &value))
		pick->value = (unsigned int)value;
}

const char *const mesh_no_words[] = {"", NULL};

static const struct option_def peer_options[] = {MESH_PODS(0)};
static const struct option_table peer_table =
	KEYS("a target", "The pods at the other end.", peer_options);

void mesh_spec__check_value(struct reader *r, const struct yaml_node *n,
			    const struct netchaos_peer *p)
{
	const struct yaml_node *value = yaml__get(n, "value");
	bool given =
		value && !(value->kind == YAML_SCALAR && (yaml__is_null(value) || !*value->text));

	if (p->pods.pick.mode >= PICK_FIXED && !given)
		reader__error(r, value ? value->pos : n->pos, "mode %s needs `value`",
			      pick_modes[p->pods.pick.mode]);
}

static void read_target(struct reader *r, const struct yaml_node *n, void *field)
{
	struct netchaos_peer *p = field;

	p->at = n;
	if (reader__table(r, n, &peer_table, p))
		mesh_spec__check_value(r, n, p);
}

/* An empty text means that no direction is given. */
static const char *const direction_words[] = {"to", "from", "both", "", NULL};

static void read_direction(struct reader *r, const struct yaml_node *n, void *field)
{
	int i;

	if (n->kind == YAML_SCALAR && !*n->text)
		return;
	i = reader__word(r, n, "direction", direction_words, 3);
	if (i >= 0)
		*(enum direction *)field = DIRECTION_TO + (unsigned int)i;
}

static void read_device(struct reader *r, const struct yaml_node *n, void *pods)
{
	if (n->kind != YAML_SCALAR || *n->text)
		parse_target_key(r, n, SELECTOR_KEY_POD_DEVICE, pods);
}

static const char *const behavior_words[] = {"drop", "reject", NULL};

void mesh_spec__remote(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	if (n->kind != YAML_SCALAR || *n->text)
		reader__error(r, n->pos,
			      "another cluster cannot be reached from here; apply it there");
}

/* --- spec ------------------------------------------------------------------------------------- */

/* Chaos Mesh 1 had repetitions in the fault itself. */
#define REPETITION                                                                            \
	"the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this " \
	"spec as `networkChaos`"

static const struct option_def spec_options[] = {
	FIELD("action", ENUM, mesh_chaos, action, .required = true, .words = netchaos_actions,
	      .help = "What happens to packets."),
	MESH_SELECTION,
	FIELD("target", CUSTOM, mesh_chaos, target, .parse = read_target, .sub = &peer_table),
	FIELD("direction", CUSTOM, mesh_chaos, direction, .parse = read_direction,
	      .words = direction_words,
	      .help = "Packets to the target, from it, or both. Default: to."),
	ARRAY_FIELD("externalTargets", "addresses", mesh_chaos, externals, n_externals,
		    netchaos__read_external, .like = OPTION_STRING, .forms = FORM_LIST | FORM_NULL,
		    .help = "Addresses, networks and host names outside the cluster."),
	FIELD("device", CUSTOM, mesh_chaos, source.pods, .parse = read_device, .like = OPTION_TEXT,
	      .help = "Only packets of this device of the pods."),
	FIELD("targetDevice", CUSTOM, mesh_chaos, target.pods, .parse = read_device,
	      .like = OPTION_TEXT, .help = "The same for the target."),
	FIELD("partitionBehavior", ENUM, mesh_chaos, behavior, .words = behavior_words,
	      .unit = "behavior of a partition",
	      .help = "Whether packets vanish, or the sender is told."),
	FIELD("delay", TABLE, mesh_chaos, delay, .sub = &delay_table),
	FIELD("loss", TABLE, mesh_chaos, loss, .sub = &loss_table),
	FIELD("duplicate", TABLE, mesh_chaos, duplicate, .sub = &duplicate_table),
	FIELD("corrupt", TABLE, mesh_chaos, corrupt, .sub = &corrupt_table),
	FIELD("rate", TABLE, mesh_chaos, rate, .sub = &rate_table),
	FIELD("bandwidth", TABLE, mesh_chaos, bandwidth, .sub = &bandwidth_table),
	OPTION("scheduler", UNSUPPORTED, .instead = REPETITION),
	OPTION("schedule", UNSUPPORTED, .instead = REPETITION),
	OPTION("cron", UNSUPPORTED, .instead = REPETITION),
};
const struct option_table chaosmesh_network_table =
	KEYS("a NetworkChaos", "A fault of the network between pods.", spec_options);

/* Report that @key of @n does not belong to the action. */
static void refuse_part(struct reader *r, const struct yaml_node *n, const char *key,
			const struct mesh_chaos *c)
{
	const struct yaml_node *part = yaml__get(n, key);
	size_t path = reader__enter(r, key, 0);

	if (part)
		reader__error(r, part->pos, "`%s` with action %s, which has none", key,
			      netchaos_actions[c->action]);
	reader__leave(r, path);
}

/* For each action: the parts that it must have, and those that it may have. */
static void check_parts(struct reader *r, const struct yaml_node *n, const struct mesh_chaos *c)
{
	static const char *const netem[] = {"delay", "loss", "duplicate", "corrupt", "rate"};
	const char *own = netchaos_actions[c->action];
	bool any = false;

	for (size_t i = 0; i < ARRAY_SIZE(netem); i++) {
		any |= yaml__get(n, netem[i]) != NULL;
		if (c->action >= NETCHAOS_PARTITION)
			refuse_part(r, n, netem[i], c);
	}
	if (c->action != NETCHAOS_BANDWIDTH)
		refuse_part(r, n, "bandwidth", c);
	if (c->action != NETCHAOS_PARTITION)
		refuse_part(r, n, "partitionBehavior", c);
	if (c->action == NETCHAOS_NETEM && !any)
		reader__error(r, n->pos,
			      "action netem needs one of delay, loss, duplicate, corrupt, rate");
	else if (c->action != NETCHAOS_NETEM && c->action != NETCHAOS_PARTITION &&
		 !yaml__get(n, own))
		reader__error(r, n->pos, "action %s needs `%s`", own, own);
	if (c->target.pods.device && !c->target.at)
		reader__refuse_key(r, n, "targetDevice", "without `target`");
}

void netchaos__read_spec(struct reader *r, const struct yaml_node *n, struct mesh_chaos *c)
{
	size_t before = reader__errors(r);

	/* compare values only if each of them is valid */
	if (!reader__table(r, n, &chaosmesh_network_table, c) || reader__errors(r) != before)
		return;
	c->delay.at = yaml__get(n, "delay");
	c->delay.reorder.at = yaml__get(c->delay.at, "reorder");
	c->loss.at = yaml__get(n, "loss");
	c->duplicate.at = yaml__get(n, "duplicate");
	c->corrupt.at = yaml__get(n, "corrupt");
	c->rate.at = yaml__get(n, "rate");
	c->bandwidth.at = yaml__get(n, "bandwidth");
	mesh_spec__check_value(r, n, &c->source);
	check_parts(r, n, c);
}

/* --- memory ----------------------------------------------------------------------------------- */

static void free_texts(struct netchaos_texts *t)
{
	for (size_t i = 0; i < t->n; i++)
		free(t->v[i]);
	free(t->v);
}

static void free_peer(struct netchaos_peer *p)
{
	selector_query__reset(&p->pods);
	free_texts(&p->nodes);
}

void mesh_chaos__reset(struct mesh_chaos *c)
{
	for (size_t i = 0; i < c->n_externals; i++) {
		free(c->externals[i].addr);
		free(c->externals[i].host);
	}
	free(c->externals);
	free_peer(&c->source);
	free_peer(&c->target);
	free(c->rate.rate);
	free(c->bandwidth.rate);
	free_texts(&c->pod.containers);
	free_texts(&c->dns.patterns);
	free(c->http.header);
	free(c->http.path);
	free(c->http.method);
	free(c->name);
	free(c->ns);
	*c = (struct mesh_chaos){0};
}
