// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"
#include "spec/parser/admission.h"
#include "lib/algo/markov_loss.h"
#include "lib/cleanup.h"

#include <errno.h>
#include <math.h>

/* Longer bursts are outages: use a partition with `flap` for them. */
#define BURST_MAX 1000000

/* --- options ---------------------------------------------------------------------------------- */

/* h and k have defaults, so that p and r alone are Gilbert's model. */
static const struct option_def gemodel_options[] = {
	FIELD("p", PROBABILITY, loss, p, .required = true,
	      .help = "Per-packet transition probability from the good state to the bad state."),
	FIELD("r", PROBABILITY, loss, r, .required = true,
	      .help = "Per-packet transition probability from the bad state to the good state."),
	FIELD("h", RATIO, loss, h, .def = "0%", .help = "Delivery probability in the bad state."),
	FIELD("k", RATIO, loss, k, .def = "100%",
	      .help = "Delivery probability in the good state."),
};
static const struct option_table gemodel =
	KEYS("a Gilbert-Elliott model", "Gilbert-Elliott loss model, with a good and a bad state.",
	     gemodel_options);

static const struct option_def state_options[] = {
	FIELD("p13", RATIO, loss, p13, .required = true,
	      .help = "Transition probability from state 1 (good reception) to state 3 (burst loss)."),
	FIELD("p31", RATIO, loss, p31, .required = true,
	      .help = "Transition probability from state 3 (burst loss) to state 1 (good reception)."),
	FIELD("p32", RATIO, loss, p32, .def = "0%",
	      .help = "Transition probability from state 3 (burst loss) to state 2 (reception within a burst)."),
	FIELD("p23", RATIO, loss, p23, .def = "100%",
	      .help = "Transition probability from state 2 (reception within a burst) to state 3 (burst loss)."),
	FIELD("p14", RATIO, loss, p14, .def = "0%",
	      .help = "Transition probability from state 1 (good reception) to state 4 (isolated loss)."),
};

/* clang-format off */
static const struct cel_rule state_policy[] = {
	{CEL_PERCENT("self.p13") " + " CEL_PERCENT("self.p14") " < 100.001 && " CEL_PERCENT("self.p31") " + " CEL_PERCENT("self.p32") " < 100.001",
	 "p13 and p14, or p31 and p32, are more than 100% together"},
	{0},
};
/* clang-format on */

static const struct option_table state =
	KEYS("a four-state model", "Four-state Markov loss model, as in netem.", state_options,
	     .policy = state_policy);

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, loss, probability.p,
	      .help = "Probability that a packet is dropped."),
	FIELD("correlation", FRACTION, loss, probability.correlation, .def = "0%",
	      .help = "Correlation with the previous packet."),
	FIELD("burst", NUMBER, loss, burst, .lo = 1, .hi = BURST_MAX, .unit = "packets",
	      .help = "Mean length of a loss burst."),
	OPTION("gemodel", TABLE, .sub = &gemodel),
	FIELD("p", PROBABILITY, loss, p, .help = "The same as gemodel.p."),
	FIELD("r", PROBABILITY, loss, r, .help = "The same as gemodel.r."),
	FIELD("h", RATIO, loss, h, .help = "The same as gemodel.h."),
	FIELD("k", RATIO, loss, k, .help = "The same as gemodel.k."),
	OPTION("state", TABLE, .sub = &state),
	FIELD("every", UINT, loss, every, .lo = 1, .hi = UINT32_MAX, .unit = "packets",
	      .help = "Drops every Nth packet from one endpoint to another."),
	FIELD("first", UINT, loss, first, .lo = 1, .hi = UINT32_MAX, .unit = "packets",
	      .help = "Drops the first N packets of an edge after the fault starts."),
};

/* --- model selection -------------------------------------------------------------------------- */

/* Determines the model from the mapping @n. There must be exactly one, with only its options. */
static void choose_model(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	static const struct {
		const char *key;
		enum loss_model model;
	} keys[] = {
		{"probability", LOSS_RANDOM}, {"gemodel", LOSS_GEMODEL}, {"state", LOSS_STATE},
		{"every", LOSS_EVERY},	      {"first", LOSS_FIRST},
	};
	static const char *const flat[] = {"p", "r", "h", "k"};
	static const char *const random_model_keys[] = {"correlation", "burst"};
	const struct yaml_node *burst = yaml__get(n, "burst");
	struct loss *l = &f->loss;
	unsigned int models = 0;
	bool is_flat = false;

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		if (!yaml__get(n, keys[i].key))
			continue;
		l->model = keys[i].model;
		models++;
	}
	for (size_t i = 0; i < ARRAY_SIZE(flat); i++)
		is_flat |= !!yaml__get(n, flat[i]);
	if (is_flat) {
		l->model = LOSS_GEMODEL;
		models++;
	}
	/* With `match: {nth: 10}, loss: {}`, all packets that match are dropped. */
	if (!n->n && (f->match.nth || f->match.first)) {
		l->probability.p = (struct ramp){1, 1};
		return;
	}
	if (models != 1) {
		reader__error(
			r, n->pos,
			"%s; expected one of probability, gemodel (or p, r, h, k), state, every, first",
			models ? "several loss models" : "no value");
		return;
	}
	for (size_t i = 0; is_flat && i < 2; i++) {
		if (!yaml__get(n, flat[i]))
			reader__error(r, n->pos, "a Gilbert-Elliott model needs `%s`", flat[i]);
	}
	for (size_t i = 0; l->model != LOSS_RANDOM && i < ARRAY_SIZE(random_model_keys); i++)
		reader__reject_key(r, n, random_model_keys[i], "without `probability`");
	if (l->model != LOSS_RANDOM || !burst)
		return;
	l->model = LOSS_BURST;
	if (yaml__get(n, "correlation"))
		reader__error(
			r, burst->pos,
			"`burst` cannot be combined with `correlation`: both define the loss pattern; expected one of them");
}

/* --- consistency checks ----------------------------------------------------------------------- */

/*
 * With a mean burst length of b packets, a burst ends after each packet with probability 1/b. For a
 * loss ratio of p, a burst must start after a delivered packet with probability p / (b (1 - p)),
 * which must not exceed 1.
 */
static void check_burst(struct reader *r, const struct yaml_node *n, const struct loss *l)
{
	const struct yaml_node *p = yaml__get(n, "probability"), *burst = yaml__get(n, "burst");
	const double ps[] = {l->probability.p.from, l->probability.p.to};
	const double bs[] = {l->burst.from, l->burst.to};

	for (size_t i = 0; i < 2; i++) {
		if (bs[i] <= 1) {
			reader__error(r, burst->pos,
				      "bursts of one packet; expected more than 1, or no `burst`");
			return;
		}
		if (ps[i] > bs[i] / (1 + bs[i])) {
			reader__error(
				r, p->pos,
				"%.4g%% cannot be lost in bursts of %.4g: with one packet delivered between bursts, the maximum is %.4g%%; expected at most that, or longer bursts",
				100 * ps[i], bs[i], 100 * bs[i] / (1 + bs[i]));
			return;
		}
	}
}

/* Checks the sum of @a and @b, which are transition probabilities out of the same state. */
static void check_sum(struct reader *r, const struct yaml_node *map, const char *a, struct ramp va,
		      const char *b, struct ramp vb)
{
	const struct yaml_node *at = yaml__get(map, b) ?: yaml__get(map, a);
	double from = va.from + vb.from, to = va.to + vb.to;
	double sum = from > to ? from : to;

	/* In floating point, 30% + 70% may be slightly more than 1. */
	if (sum > 1 + 1e-9)
		reader__error(
			r, at->pos,
			"%s and %s are %.4g%% together; expected at most 100%%: both are transitions from the same state",
			a, b, 100 * sum);
}

static void check(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	const struct loss *l = &f->loss;
	size_t errors = reader__errors(r);

	if (n->kind != YAML_MAPPING)
		return;
	choose_model(r, n, f);
	if (reader__errors(r) != errors)
		return;
	if (l->model == LOSS_BURST)
		check_burst(r, n, l);
	if (l->model == LOSS_STATE) {
		const struct yaml_node *map = yaml__get(n, "state");

		check_sum(r, map, "p13", l->p13, "p14", l->p14);
		check_sum(r, map, "p31", l->p31, "p32", l->p32);
	}
	if ((l->model == LOSS_STATE && ramp__is_constant(&l->p13, 0) &&
	     ramp__is_constant(&l->p14, 0)) ||
	    (l->model == LOSS_GEMODEL && ramp__is_constant(&l->h, 1) &&
	     ramp__is_constant(&l->k, 1)))
		reader__error(r, n->pos, "a model that never loses a packet");
}

static bool drops_all(const struct fault *f)
{
	const struct loss *l = &f->loss;

	switch (l->model) {
	case LOSS_RANDOM:
		return ramp__is_constant(&l->probability.p, 1);
	case LOSS_GEMODEL:
		return ramp__is_constant(&l->h, 0) && ramp__is_constant(&l->k, 0);
	case LOSS_EVERY:
		return l->every == 1;
	default:
		return false;
	}
}

static void defaults(struct fault *f)
{
	f->loss.k = f->loss.p23 = (struct ramp){1, 1};
}

static void check_combination(struct reader *r, const struct yaml_node *fault,
			      const struct fault *f)
{
	if (drops_all(f) && f->match.nth <= 1 && !f->match.first)
		fault_type__check_alone(r, fault, CHAOS_FAULT_LOSS);
}

/* --- formatting ------------------------------------------------------------------------------- */

static void describe(const struct fault *f, struct text *t)
{
	const struct loss *l = &f->loss;

	switch (l->model) {
	case LOSS_RANDOM:
		fault_text__probability(t, "loss ", &l->probability);
		break;
	case LOSS_BURST:
		fault_text__ramp(t, "loss ", &l->probability.p, fault_text__percent);
		fault_text__ramp(t, " in bursts of ", &l->burst, fault_text__number);
		break;
	case LOSS_GEMODEL:
		fault_text__ramp(t, "loss gemodel p ", &l->p, fault_text__percent);
		fault_text__ramp(t, " r ", &l->r, fault_text__percent);
		fault_text__ramp(t, " h ", &l->h, fault_text__percent);
		fault_text__ramp(t, " k ", &l->k, fault_text__percent);
		break;
	case LOSS_STATE:
		fault_text__ramp(t, "loss state p13 ", &l->p13, fault_text__percent);
		fault_text__ramp(t, " p31 ", &l->p31, fault_text__percent);
		fault_text__ramp(t, " p32 ", &l->p32, fault_text__percent);
		fault_text__ramp(t, " p23 ", &l->p23, fault_text__percent);
		fault_text__ramp(t, " p14 ", &l->p14, fault_text__percent);
		break;
	case LOSS_EVERY:
		text__add(t, "loss of 1 in %u", l->every);
		break;
	case LOSS_FIRST:
		text__add(t, "loss of the first %u", l->first);
		break;
	}
}

/* --- compiling -------------------------------------------------------------------------------- */

/* The Markov chain of the model, with the parameters at one end of the ramp. */
static int chain_at(const struct loss *l, bool end, struct markov_loss *ret, struct error *err)
{
#define v(field) (end ? l->field.to : l->field.from)
	switch (l->model) {
	case LOSS_BURST:
		return markov_loss__burst(v(probability.p), v(burst), ret, err);
	case LOSS_GEMODEL:
		return markov_loss__gemodel(v(p), v(r), v(h), v(k), ret, err);
	case LOSS_STATE: {
		const struct four_states p = {
			.p13 = v(p13), .p31 = v(p31), .p32 = v(p32), .p23 = v(p23), .p14 = v(p14)};

		return markov_loss__four_states(&p, ret, err);
	}
	default:
		return -EINVAL;
	}
#undef v
}

double loss__max_rate(const struct loss *l)
{
	const unsigned int packets = 1000;
	struct error err = {0};
	struct markov_loss c;
	double rate = 0;

	if (l->model == LOSS_RANDOM)
		return fmax(l->probability.p.from, l->probability.p.to);
	if (l->model == LOSS_EVERY)
		return 1.0 / l->every;
	for (int end = 0; end < 2; end++)
		if (!chain_at(l, end, &c, &err))
			rate = fmax(rate, markov_loss__mean(&c, packets));
	return rate;
}

static int compile_chain(const struct loss *l, struct chaos_loss *ret, struct error *err)
{
	uint64_t transition[2][MARKOV_STATES][MARKOV_STATES - 1], lost[2][MARKOV_STATES];
	struct markov_loss c;

	static_assert((int)MARKOV_STATES == (int)CHAOS_LOSS_STATES, "the same chain");
	for (int end = 0; end < 2; end++) {
		int r = chain_at(l, end, &c, err);

		if (r)
			return r;
		markov_loss__thresholds(&c, transition[end], lost[end]);
	}
	ret->n_states = c.n;
	for (size_t s = 0; s < MARKOV_STATES; s++) {
		for (size_t j = 0; j < MARKOV_STATES - 1; j++)
			ret->transition[s][j] =
				(struct chaos_param){transition[0][s][j], transition[1][s][j]};
		ret->lost[s] = (struct chaos_param){lost[0][s], lost[1][s]};
	}
	return 0;
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	const struct loss *l = &f->loss;

	switch (l->model) {
	case LOSS_RANDOM:
		c->rule->loss.probability = fault_rule__probability(&l->probability);
		return 0;
	case LOSS_EVERY:
		c->rule->loss.every = l->every;
		return 0;
	case LOSS_FIRST:
		c->rule->loss.first = l->first;
		return 0;
	default:
		return compile_chain(l, &c->rule->loss, c->err);
	}
}

/* clang-format off */
static const struct foreign_spelling foreign_loss_keys[] = {
	{"percent percentage loss rate ratio random", "use `probability: 5%`"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule policy[] = {
	{"size(self) == 0 || " CEL_COUNT("'probability', 'gemodel', 'p', 'state', 'every', 'first'") " == 1 && ("
	 CEL_IF("'p', 'r', 'h', 'k'", "has(self.p) && has(self.r)") ")",
	 "expected exactly one of probability, gemodel (or p, r, h, k), state, every and first"},
	{CEL_COUNT("'correlation', 'burst'") " <= (has(self.probability) ? 1 : 0)", "`probability` may have either `correlation` or `burst`"},
	{"double(self.burst) > 1.0 && " CEL_PERCENT("self.probability") " <= 100.001 * double(self.burst) / (1.0 + double(self.burst))",
	 "`burst` is too short; expected more than 1, and at least probability / (1 - probability)"},
	{0},
};
/* clang-format on */

const struct fault_type fault_type__loss = {
	.options = KEYS("a loss", "Drops packets.", options, .foreign = foreign_loss_keys,
			.policy = policy),
	.offset = offsetof(struct fault, loss),
	.defaults = defaults,
	.check = check,
	.check_combination = check_combination,
	.drops_all = drops_all,
	.describe = describe,
	.compile = compile,
	.forms = {{NULL, NULL, "P [CORRELATION]", {"probability", "correlation"}},
		  {"random", NULL, "P [CORRELATION]", {"probability", "correlation"}},
		  {"gemodel",
		   "gemodel",
		   "P [R [1-H [1-K]]]",
		   {"p", "r", "h", "k"},
		   1 << 2 | 1 << 3,
		   true},
		  {"state",
		   "state",
		   "P13 [P31 [P32 [P23 [P14]]]]",
		   {"p13", "p31", "p32", "p23", "p14"},
		   0,
		   true}},
	.flags = {"correlation", "burst"},
	/* The match flags --nth and --first replace these. */
	.legacy_flags = {{"every", "every"}, {"first-n", "first"}},
	.examples = {{"drop packets at random", "loss 1% --from netns:a --to netns:b"},
		     {"correlated loss", "loss 1% 25% --from netns:a --to netns:b"},
		     {"in bursts of 5 packets on average",
		      "loss 1% --burst 5 --from netns:a --to netns:b"},
		     {"Gilbert-Elliott (P, R, 1-H, 1-K, as in netem)",
		      "loss gemodel 1% 20% 70% 0.1% --from netns:a --to netns:b"},
		     {"four states (P13, P31, P32, P23, P14)",
		      "loss state 1% 30% 10% 50% 0.1% --from netns:a --to netns:b"},
		     {"every 10th packet", "loss --nth 10 --from netns:a --to netns:b"},
		     {"the first 3 packets", "loss --first 3 --from netns:a --to netns:b"}},
};
