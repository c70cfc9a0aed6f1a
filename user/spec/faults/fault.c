// SPDX-License-Identifier: GPL-2.0-only
/* fault.c: the code that is common to all fault types. */
#include "spec/faults/after.h"
#include "spec/faults/fault_type.h"
#include "spec/faults/match.h"
#include "spec/faults/endpoint_set.h"
#include "lib/cleanup.h"
#include "lib/units.h"

#include <math.h>
#include <string.h>

const struct fault_type *const fault_types[FAULT_TYPES] = {
#define X(NAME, key, ...) &fault_type__##key,
	CHAOS_FAULTS(X) PROCESS_FAULTS(X)
#undef X
};

const char *const fault_keys[FAULT_TYPES] = {
#define X(NAME, key, ...) #key,
	CHAOS_FAULTS(X) PROCESS_FAULTS(X)
#undef X
};

const unsigned int fault_needs[CHAOS_FAULT_TYPES] = {
#define X(NAME, key, side, needs, counter) (needs),
	CHAOS_FAULTS(X)
#undef X
};

const char *fault__list(char *buf, size_t size)
{
	struct text t = text__in(buf, size);

	for (size_t i = 0; i < FAULT_TYPES; i++)
		text__add(&t, "%s%s", !i ? "" : i + 1 < FAULT_TYPES ? ", " : " or ", fault_keys[i]);
	return buf;
}

void fault__reset(struct fault *f)
{
	for (size_t i = 0; i < f->partition.n_groups; i++)
		endpoint_set__reset(&f->partition.groups[i]);
	free(f->partition.groups);
	endpoint_set__reset(&f->from);
	endpoint_set__reset(&f->to);
	endpoint_set__reset(&f->except);
	match__reset(&f->match);
	after__reset(&f->after);
	free(f->occurrences);
	free(f->unsampled_name);
	free(f->only_if.resource);
	free(f->only_if.endpoint);
	free(f->delay.table_file);
	free(f->process.name);
	free(f->process.container);
	free(f->command.line);
	for (size_t i = 0; i < FAULT_TYPES; i++)
		free(f->private_options[i]);
	free(f->name);
	*f = (struct fault){0};
}

/* Returns the length of the first @n characters of @name without @suffix, if they end in it. */
static size_t without_suffix(const char *name, size_t n, const char *suffix)
{
	const size_t tail = strlen(suffix);

	return n > tail && !strncmp(name + n - tail, suffix, tail) ? n - tail : n;
}

size_t fault__base_name_length(const struct fault *f)
{
	const size_t all = strlen(f->unsampled_name ?: f->name);
	size_t n = f->only_if.endpoint ? without_suffix(f->name, all, f->only_if.endpoint) : all;

	if (n == all || f->name[n - 1] != '-')
		return all;
	return without_suffix(f->name, n, FOLLOWER_OF) - 1;
}

bool fault__has_name(const struct fault *f, const char *name)
{
	const size_t n = fault__base_name_length(f);

	return !strcmp(f->name, name) || (strlen(name) == n && !strncmp(f->name, name, n));
}

json_t *fault__types_json(const struct fault *f)
{
	static const char *const disks[] = {
		[DISK_FULL] = "disk", [DISK_ERRORS] = "disk errors", [DISK_SLOW] = "disk latency"};
	json_t *a = json_array();

	for (size_t i = 0; i < FAULT_TYPES; i++)
		if (f->types >> i & 1)
			json_array_append_new(a, json_string(i == FAULT_DISK ? disks[f->disk.state]
									     : fault_keys[i]));
	return a;
}

/* --- parsing ---------------------------------------------------------------------------------- */

bool ramp__is_constant(const struct ramp *r, double x)
{
	return r->from == x && r->to == x;
}

static void parse_one(struct reader *r, const struct yaml_node *n, size_t type, struct fault *f)
{
	const struct fault_type *t = fault_types[type];
	const struct option_table *o = &t->options;
	size_t errors = reader__errors(r);
	char *options;

	if (t->size)
		f->private_options[type] = xcalloc(1, t->size);
	options = t->size ? f->private_options[type] : (char *)f + t->offset;
	f->types |= 1U << type;
	f->type_pos[type] = n->pos;
	if (t->defaults)
		t->defaults(f);
	if (t->optional_probability)
		*(struct ramp *)(options + o->v[0].offset) = (struct ramp){1, 1};
	if (o->or_true && n->plain && yaml__is(n, "true"))
		return;
	if (t->read)
		t->read(r, n, f);
	else if (reader__shorthand(r, n, o, options) && t->check && reader__errors(r) == errors)
		t->check(r, n, f);
}

void fault_type__parse(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	size_t errors = reader__errors(r);
	char list[FAULT_LIST_SIZE];

	for (size_t i = 0; i < FAULT_TYPES; i++) {
		const struct yaml_node *value = yaml__get(n, fault_keys[i]);
		size_t path = reader__enter(r, fault_keys[i], 0);

		if (value)
			parse_one(r, value, i, f);
		reader__leave(r, path);
	}
	if (!f->types)
		reader__error(r, n->pos, "this fault has no type; expected %s",
			      fault__list(list, sizeof(list)));
	for (size_t i = 0; i < FAULT_TYPES && reader__errors(r) == errors; i++)
		if (f->types >> i & 1 && fault_types[i]->check_combination)
			fault_types[i]->check_combination(r, n, f);
}

void fault_type__check_alone(struct reader *r, const struct yaml_node *fault,
			     enum chaos_fault_type by)
{
	for (size_t i = 0; i < FAULT_TYPES; i++) {
		const struct yaml_node *other = yaml__get(fault, fault_keys[i]);

		if (other && i != by)
			reader__error(
				r, other->pos,
				"`%s` cannot be combined with `%s`, which drops all packets; expected a separate fault",
				fault_keys[i], fault_keys[by]);
	}
}

/* --- formatting ------------------------------------------------------------------------------- */

const char *fault_text__percent(double x, char *buf, size_t size)
{
	snprintf(buf, size, "%.4g%%", 100 * x);
	return buf;
}

const char *fault_text__number(double x, char *buf, size_t size)
{
	snprintf(buf, size, "%.4g", x);
	return buf;
}

const char *fault_text__duration(double ns, char *buf, size_t size)
{
	return units__format_duration((int64_t)ns, buf, size);
}

void fault_text__ramp(struct text *t, const char *before, const struct ramp *r,
		      const char *(*format)(double x, char *buf, size_t size))
{
	char a[40], b[40];

	text__add(t, "%s%s", before, format(r->from, a, sizeof(a)));
	if (r->from != r->to)
		text__add(t, " to %s", format(r->to, b, sizeof(b)));
}

void fault_text__correlation(struct text *t, double correlation)
{
	if (correlation > 0)
		text__add(t, " correlation %.4g%%", 100 * correlation);
}

void fault_text__probability(struct text *t, const char *before, const struct probability *c)
{
	fault_text__ramp(t, before, &c->p, fault_text__percent);
	fault_text__correlation(t, c->correlation);
}

const char *fault__describe(const struct fault *f, char *buf, size_t size)
{
	struct text t;
	char ramp[32];

	if (!size)
		return buf;
	t = text__in(buf, size);
	for (size_t i = 0; i < FAULT_TYPES; i++) {
		if (!(f->types >> i & 1))
			continue;
		if (t.n)
			text__add(&t, ", ");
		fault_types[i]->describe(f, &t);
	}
	if (f->ramp_ns)
		text__add(&t, "; over %s", units__format_duration(f->ramp_ns, ramp, sizeof(ramp)));
	if (!match__is_any(&f->match)) {
		text__add(&t, "; only");
		match__describe(&f->match, &t);
	}
	return buf;
}

/* --- compiling -------------------------------------------------------------------------------- */

/* Prefixes the message in @err with the position, and returns @r. */
static int error_at(const char *file, struct pos pos, int r, struct error *err)
{
	err__prefix(err, "%s:%d:%d", file, pos.line, pos.col);
	return r;
}

int fault__compile(const struct fault *f, uint64_t seed, const char *file, struct chaos_rule *ret,
		   int16_t **ret_table, struct error *err)
{
	struct fault_compilation c = {
		.rule = ret, .file = file, .ret_table = ret_table, .err = err};
	int r = match__compile(&f->match, &ret->match, err);

	if (r)
		return error_at(file, f->pos, r, err);
	ret->seed = seed;
	match__compile_request(&f->match, ret);
	r = after__compile(f, &ret->trigger, err);
	if (r)
		return error_at(file, f->pos, r, err);
	if (ret->match.ratio || ret->match.after || f->match.existing ||
	    match__has_request(&f->match) || f->types & CHAOS_BIT_RESET)
		ret->match.conn_seed = (__u32)(seed ^ seed >> 32);
	/* The kernel divides the time by this: a ramp has at most 65,536 steps. */
	ret->ramp_step_ns = f->ramp_ns ? (__u64)f->ramp_ns / 65536 + 1 : 0;
	ret->types = f->types & ((1U << CHAOS_FAULT_TYPES) - 1);
	for (size_t i = 0; i < CHAOS_FAULT_TYPES; i++) {
		if (f->types >> i & 1)
			r = fault_types[i]->compile(f, &c);
		if (r)
			return error_at(file, f->type_pos[i], r, err);
	}
	return 0;
}
