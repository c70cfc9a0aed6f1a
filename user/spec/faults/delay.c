// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"
#include "spec/parser/admission.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/algo/dist.h"
#include "lib/units.h"

#include <errno.h>
#include <string.h>

/*
 * The maximum delay. More would need more memory for queued packets, and no sender waits longer for
 * a response.
 */
#define DELAY_MAX_NS (60 * NS_PER_S)
/*
 * Nearly all delays are at most the latency plus this many times the jitter: with a normal
 * distribution, all but 3 in 100,000.
 */
#define JITTER_FACTOR 4

static const char *const distributions[] = {
	"uniform", "normal", "pareto", "paretonormal", "table", NULL,
};
static const char *const orders[] = {"free", "keep", NULL};

static const struct option_def options[] = {
	FIELD("latency", DURATION_RAMP, delay, latency_ns, .hi = DELAY_MAX_NS,
	      .help = "Delay added to each packet."),
	FIELD("jitter", DURATION_RAMP, delay, jitter_ns, .hi = DELAY_MAX_NS, .def = "0s",
	      .help = "Variation of the delay."),
	FIELD("correlation", FRACTION, delay, correlation, .def = "0%",
	      .help = "Correlation with the previous packet."),
	FIELD("distribution", ENUM, delay, distribution, .choices = distributions, .def = "uniform",
	      .help = "Distribution of the jitter."),
	FIELD("table", STRING, delay, table_file, .example = "wan.dist",
	      .help = "Distribution table in netem's .dist format.", .local_only = true),
	FIELD("order", ENUM, delay, order, .choices = orders, .def = "free",
	      .help = "Whether jitter may reorder packets (free) or not (keep)."),
	OPTION("matrix", MANUAL, .forms = FORM_NAMED | FORM_MAP,
	       .example = "{eu: {us: 90ms, ap: 160ms}, us: {ap: 120ms}}",
	       .help = "Latency for each pair of endpoints, instead of `latency`, `from` and `to`. If only one direction is given, it applies to both. A latency from an endpoint to itself applies between its members."),
};

/* Checks `distribution` and `table` in the mapping @n. */
static void check_distribution(struct reader *r, const struct yaml_node *n, struct delay *d)
{
	static const char *const jitter_keys[] = {"correlation", "distribution", "table"};
	const struct yaml_node *distribution = yaml__get(n, "distribution");
	const struct yaml_node *table = yaml__get(n, "table");

	for (size_t i = 0; !yaml__get(n, "jitter") && i < ARRAY_SIZE(jitter_keys); i++) {
		const struct yaml_node *extra = yaml__get(n, jitter_keys[i]);

		if (extra) {
			reader__error(r, extra->pos, "`%s` requires `jitter`", jitter_keys[i]);
			return;
		}
	}
	if (table && !distribution)
		d->distribution = DISTRIBUTION_TABLE;
	if (table && d->distribution != DISTRIBUTION_TABLE)
		reader__error(
			r, table->pos,
			"`table` cannot be combined with distribution `%s`; expected distribution `table`",
			distribution->text);
	if (!table && d->distribution == DISTRIBUTION_TABLE)
		reader__error(r, distribution->pos,
			      "distribution `table` needs `table`: a file in netem's .dist format");
}

/* @n is a mapping, or only the latency. */
static void check(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	const struct yaml_node *jitter = yaml__get(n, "jitter");
	struct delay *d = &f->delay;
	const double latency[] = {d->latency_ns.from, d->latency_ns.to};
	const double jitters[] = {d->jitter_ns.from, d->jitter_ns.to};
	char a[32], b[32], c[32];
	bool nonzero = false;

	if (n->kind == YAML_MAPPING && !yaml__get(n, "latency")) {
		/* In a list of faults, a matrix has already been expanded. */
		reader__error(r, n->pos, "%s",
			      yaml__get(n, "matrix")
				      ? "a matrix outside of a list; expected `faults: [...]`"
				      : "a delay needs `latency`");
		return;
	}
	if (n->kind == YAML_MAPPING)
		check_distribution(r, n, d);
	for (size_t i = 0; i < 2; i++) {
		nonzero |= latency[i] > 0 || jitters[i] > 0;
		if (latency[i] + JITTER_FACTOR * jitters[i] > (double)DELAY_MAX_NS) {
			reader__error(
				r, jitter ? jitter->pos : n->pos,
				"latency %s and %d times jitter %s are more than %s, the maximum delay",
				units__format_duration((int64_t)latency[i], a, sizeof(a)),
				JITTER_FACTOR,
				units__format_duration((int64_t)jitters[i], b, sizeof(b)),
				units__format_duration(DELAY_MAX_NS, c, sizeof(c)));
			return;
		}
		if (d->order == ORDER_KEEP && jitters[i] > latency[i]) {
			reader__error(
				r, jitter->pos,
				"jitter %s above latency %s with `order: keep`: the delay cannot be negative; expected at most the latency, or `order: free`",
				units__format_duration((int64_t)jitters[i], a, sizeof(a)),
				units__format_duration((int64_t)latency[i], b, sizeof(b)));
			return;
		}
	}
	if (!nonzero)
		reader__error(r, n->pos, "a delay of 0; expected a latency or a jitter above 0");
}

static void describe(const struct fault *f, struct text *t)
{
	const struct delay *d = &f->delay;

	fault_text__ramp(t, "delay ", &d->latency_ns, fault_text__duration);
	if (!ramp__is_constant(&d->jitter_ns, 0)) {
		fault_text__ramp(t, " +-", &d->jitter_ns, fault_text__duration);
		text__add(t, " %s", distributions[d->distribution]);
		if (d->table_file)
			text__add(t, " %.80s", d->table_file);
		fault_text__correlation(t, d->correlation);
	}
	if (d->order == ORDER_KEEP)
		text__add(t, " in order");
}

char *fault__table_path(const char *file, const char *table)
{
	const char *slash = strrchr(file, '/');

	if (*table == '/' || !slash)
		return xstrdup(table);
	return xasprintf("%.*s%s", (int)(slash - file + 1), file, table);
}

char *fault__table_copy_path(const char *table)
{
	char *path = *table == '/' ? NULL : xstrdup(table);

	for (char *dots = path; dots && (dots = strstr(dots, ".."));)
		dots[0] = dots[1] = '_';
	return path;
}

static int load_table(const char *table, struct fault_compilation *c)
{
	_cleanup_free_ char *path = fault__table_path(c->file, table);
	size_t n;
	int r;

	r = dist__load(path, c->ret_table, &n, c->err);
	c->rule->delay.table_len = r ? 0 : (__u32)n;
	return r;
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	static const __u32 tables[] = {
		[DISTRIBUTION_NORMAL] = CHAOS_TABLE_NORMAL,
		[DISTRIBUTION_PARETO] = CHAOS_TABLE_PARETO,
		[DISTRIBUTION_PARETONORMAL] = CHAOS_TABLE_PARETONORMAL,
	};
	const struct delay *d = &f->delay;
	struct chaos_delay *ret = &c->rule->delay;

	ret->latency_ns = fault_rule__param(&d->latency_ns);
	ret->jitter_ns = fault_rule__param(&d->jitter_ns);
	if (dist__weights(d->correlation, &ret->correlation, &ret->innovation))
		return err__set(c->err, -EINVAL,
				"a correlation must be at least 0 and below 100%%");
	if (!d->correlation)
		ret->correlation = 0;
	ret->in_order = d->order == ORDER_KEEP;
	if (d->distribution == DISTRIBUTION_UNIFORM)
		return 0;
	if (d->distribution == DISTRIBUTION_TABLE)
		return load_table(d->table_file, c);
	ret->table = tables[d->distribution];
	ret->table_len = CHAOS_TABLE_LEN;
	return 0;
}

/* clang-format off */
static const struct foreign_spelling foreign_delay_keys[] = {
	{"time delay duration ms value mean", "use `latency: 100ms`"},
	{"variation variance deviation", "use `jitter: 20ms`"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule policy[] = {
	{CEL_COUNT("'latency', 'matrix'") " == 1", "expected either `latency` or `matrix`"},
	{CEL_IF("'correlation', 'distribution'", "has(self.jitter) && " CEL_GET("distribution", "''") " != 'table'"),
	 "`correlation` and `distribution` require `jitter`, and a table is not available in a cluster"},
	{"[" CEL_TIME(CEL_GET("jitter", "0")) "].all(j, [" CEL_TIME("self.latency") " + j + j + j + j].all(d, d > duration('0s') && d <= duration('1m')))",
	 "latency and 4 times jitter are out of range; expected more than 0 and at most 1m"},
	{"self.order != 'keep' || " CEL_TIME("self.jitter") " <= " CEL_TIME("self.latency"),
	 "with `order: keep`, the jitter cannot be above the latency"},
	{"size(self.matrix) > 0 && self.matrix.all(a, a in variables.endpoints && type(self.matrix[a]) == map"
	 " && size(self.matrix[a]) > 0 && self.matrix[a].all(b, b in variables.endpoints))",
	 "`matrix` is not valid; expected names of spec.endpoints, e.g. {eu: {us: 90ms}}"},
	{"self.matrix.all(a, self.matrix[a].all(b, [self.matrix[a][b]].all(v, type(v) != list && type(v) != map && string(v).split('..')"
	 ".all(s, s.matches(r'^ *" TIME_PATTERN " *$') && !s.matches('^[1-9][0-9]{6,}h') && " CEL_TIME("s") " <= duration('1m')))))",
	 "`matrix` has an invalid latency; expected a duration of at most 1m"},
	{0},
};
/* clang-format on */

const struct fault_type fault_type__delay = {
	.options = KEYS("a delay", "Delays packets.", options, .foreign = foreign_delay_keys,
			.policy = policy),
	.offset = offsetof(struct fault, delay),
	.check = check,
	.describe = describe,
	.compile = compile,
	.forms =
		{{NULL, NULL, "TIME [JITTER [CORRELATION]]", {"latency", "jitter", "correlation"}}},
	.flags = {"latency", "jitter", "correlation", "distribution", "table", "order"},
	.examples =
		{{"add a constant delay", "delay 100ms --from netns:a --to netns:b"},
		 {"add correlated, normally distributed jitter",
		  "delay 100ms 20ms 25% --distribution normal --from netns:a --to netns:b"},
		 {"add jitter without reordering",
		  "delay 100ms 20ms --order keep --from netns:a --to netns:b"},
		 {"use a netem distribution table",
		  "delay 100ms 20ms --table /usr/lib/x86_64-linux-gnu/tc/experimental.dist --from netns:a --to netns:b"}},
};
