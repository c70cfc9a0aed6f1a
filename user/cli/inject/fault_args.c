// SPDX-License-Identifier: GPL-2.0-only
#include "cli/inject/fault_args.h"

#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/str/suggest.h"
#include "lib/units.h"
#include "spec/faults/fault_type.h"

#include <ctype.h>
#include <string.h>

/* ---- flags and their help ---- */

struct inject_flag {
	size_t type;	    /* fault type whose option it sets */
	const char *option; /* key in an experiment file */
	const char *value;  /* implied value of a flag without an argument; otherwise NULL */
};

static const struct option_def *option_of(const struct fault_type *t, const char *key)
{
	const struct option_def *o = t->options.v;

	while (strcmp(o->key, key))
		o++;
	return o;
}

/* Find the flag --@name of fault type @type, or of a type that @type implies. */
static bool find_flag(size_t type, const char *name, struct inject_flag *ret)
{
	const struct fault_type *t = fault_types[type];

	for (size_t i = 0; i < FAULT_FLAGS_MAX && t->flags[i]; i++)
		if (!strcmp(t->flags[i], name)) {
			bool is_bool = option_of(t, name)->type == OPTION_BOOL;

			*ret = (struct inject_flag){type, t->flags[i], is_bool ? "true" : NULL};
			return true;
		}
	for (size_t i = 0; i < FAULT_LEGACY_FLAGS_MAX && t->legacy_flags[i].flag; i++)
		if (!strcmp(t->legacy_flags[i].flag, name)) {
			*ret = (struct inject_flag){type, t->legacy_flags[i].option,
						    t->legacy_flags[i].value};
			return true;
		}
	for (size_t i = 0; i < FAULT_TYPES; i++)
		if (t->implies >> i & 1)
			return find_flag(i, name, ret);
	return false;
}

/* True if @option of @type is a ratio, so that a number without a unit is a percentage. */
static bool is_ratio(size_t type, const char *option)
{
	enum option_type t = option_of(fault_types[type], option)->type;

	return t == OPTION_PROBABILITY || t == OPTION_RATIO || t == OPTION_FRACTION;
}

/* The placeholder for the option's argument in the help: "TIME", "both|sender|receiver". */
static char *value_name(const struct option_def *o)
{
	static const char *const names[] = {
		[OPTION_STRING] = "NAME",   [OPTION_DURATION_RAMP] = "TIME",
		[OPTION_PROBABILITY] = "P", [OPTION_RATIO] = "P",
		[OPTION_FRACTION] = "P",    [OPTION_BANDWIDTH] = "BANDWIDTH",
		[OPTION_CUSTOM] = "VALUE",
	};
	struct text t = {0};

	if (!strcmp(o->key, "table"))
		return xstrdup("FILE");
	for (size_t i = 0; o->choices && o->choices[i]; i++)
		text__add(&t, "%s%s", i ? "|" : "", o->choices[i]);
	if (o->choices && o->pattern)
		text__add(&t, "|ADDRESS");
	if (!o->choices)
		text__add(&t, "%s",
			  o->type < ARRAY_SIZE(names) && names[o->type] ? names[o->type] : "N");
	return text__take(&t);
}

static const char *help_of(const struct inject_flag *f)
{
	return option_of(fault_types[f->type], f->option)->help;
}

/*
 * Build the help of flag @name, grouping the types that share a text: "loss, delay: Correlation
 * ...".
 */
static char *flag_help(const char *name)
{
	struct text t = {0};
	unsigned int listed = 0;

	for (size_t i = 0; i < FAULT_TYPES; i++) {
		struct inject_flag flag, other;

		if (listed >> i & 1 || !find_flag(i, name, &flag))
			continue;
		text__add(&t, "%s%s", t.n ? " " : "", fault_keys[i]);
		for (size_t k = i + 1; k < FAULT_TYPES; k++) {
			if (!find_flag(k, name, &other) || strcmp(help_of(&other), help_of(&flag)))
				continue;
			text__add(&t, ", %s", fault_keys[k]);
			listed |= 1U << k;
		}
		text__add(&t, ": %s", help_of(&flag));
	}
	return text__take(&t);
}

size_t fault_args__list_flags(const struct fault_flag_help **ret)
{
	static struct fault_flag_help v[FAULT_TYPES * (FAULT_FLAGS_MAX + FAULT_LEGACY_FLAGS_MAX)];
	size_t n = 0;

	for (size_t i = 0; i < FAULT_TYPES; i++) {
		const struct fault_type *t = fault_types[i];

		for (size_t k = 0; k < FAULT_FLAGS_MAX + FAULT_LEGACY_FLAGS_MAX; k++) {
			bool deprecated = k >= FAULT_FLAGS_MAX;
			const char *name = deprecated ? t->legacy_flags[k - FAULT_FLAGS_MAX].flag
						      : t->flags[k];
			struct inject_flag flag;
			size_t same = 0;

			while (name && same < n && strcmp(v[same].name, name))
				same++;
			if (!name || same < n || !find_flag(i, name, &flag))
				continue;
			v[n] = (struct fault_flag_help){
				.name = name, .text = flag_help(name), .deprecated = deprecated};
			if (!flag.value)
				v[n].value = value_name(option_of(t, flag.option));
			n++;
		}
	}
	*ret = v;
	return n;
}

void fault_args__usage(struct text *t)
{
	for (size_t i = 0; i < FAULT_TYPES; i++)
		for (size_t k = 0; k < FAULT_FORMS_MAX && fault_types[i]->forms[k].usage; k++) {
			const struct fault_form *form = &fault_types[i]->forms[k];

			if (!form->keyword || form->inner)
				text__add(t, "  %s%s%s%s%s\n", fault_keys[i],
					  form->keyword ? " " : "",
					  form->keyword ? form->keyword : "",
					  *form->usage ? " " : "", form->usage);
		}
	text__add(t, "Only in an experiment file, for `chaos run`:");
	for (size_t i = 0, n = 0; i < FAULT_TYPES; i++)
		if (!fault_types[i]->forms[0].usage)
			text__add(t, "%s %s", n++ ? "," : "", fault_keys[i]);
	text__add(t, ".\n");
}

/* ---- the parser ---- */

void fault_args__init(struct fault_args *args)
{
	*args = (struct fault_args){.type = FAULT_TYPES,
				    .default_type = FAULT_TYPES,
				    .types = json_object(),
				    .labels = json_object()};
}

void fault_args__reset(struct fault_args *args)
{
	json_decref(args->types);
	json_decref(args->labels);
	*args = (struct fault_args){0};
}

/* ---- values ---- */

/* Return types[type] or, with @inner, types[type][inner], creating it if necessary. */
static json_t *object_of(struct fault_args *args, size_t type, const char *inner)
{
	const char *path[] = {fault_keys[type], inner};
	json_t *o = args->types;

	for (size_t i = 0; i < 2 && path[i]; i++) {
		if (!json_object_get(o, path[i])) {
			json_object_set_new(o, path[i], json_object());
			json_object_set_new(args->labels, path[i], json_string(fault_keys[type]));
		}
		o = json_object_get(o, path[i]);
	}
	return o;
}

/* @label names the option in messages. */
static int set_option(struct fault_args *args, size_t type, const char *inner, const char *name,
		      const char *value, const char *label, struct error *err)
{
	json_t *o = object_of(args, type, inner);
	const char *previous = json__text(o, name, NULL);
	const char *parent = inner ?: fault_keys[type];
	char path[64];

	if (previous)
		return err__set(err, -EINVAL, "%s: the %s of `%s` is `%s` already", label, name,
				parent, previous);
	/* "true" must become a boolean, not a string */
	if (!o ||
	    json_object_set_new(o, name, strcmp(value, "true") ? json_string(value) : json_true()))
		return err__set(err, -EINVAL, "%s: `%.64s` is not UTF-8 text", label, value);
	snprintf(path, sizeof(path), "%s/%s", parent, name);
	json_object_set_new(args->labels, path, json_string(label));
	return 0;
}

char *fault_args__percent(const char *text)
{
	static const char digits[] = "0123456789.";
	const char *dots = strstr(text, "..");
	const size_t n = dots ? (size_t)(dots - text) : strlen(text);
	const bool first = n && strspn(text, digits) >= n,
		   second = dots && dots[2] && !dots[2 + strspn(dots + 2, digits)];

	return xasprintf("%.*s%s%s%s", (int)n, text, first ? "%" : "", dots ?: "",
			 second ? "%" : "");
}

/*
 * Compute 1 - @text, also for A..B. An invalid probability is passed on for the parser to reject.
 */
static char *complement(const char *text)
{
	const char *dots = strstr(text, "..");
	_cleanup_free_ char *first = dots ? xstrndup(text, (size_t)(dots - text)) : xstrdup(text);
	double a = 0, b = 0;
	if (units__probability(first, &a) || (dots && units__probability(dots + 2, &b)))
		return xstrdup(text);
	return dots ? xasprintf("%.10f%%..%.10f%%", 100 * (1 - a), 100 * (1 - b))
		    : xasprintf("%.10f%%", 100 * (1 - a));
}

/* Set the option of @f to the flag's implied value, or else to @value. */
static int set_flag_value(struct fault_args *args, const struct inject_flag *f, const char *value,
			  const char *label, struct error *err)
{
	_cleanup_free_ char *text =
		is_ratio(f->type, f->option) && value ? fault_args__percent(value) : NULL;

	return set_option(args, f->type, NULL, f->option,
			  f->value ? f->value
			  : text   ? text
				   : value,
			  label, err);
}

static int set_flag(struct fault_args *args, const struct inject_flag *f, const char *name,
		    const char *value, struct error *err)
{
	char label[40];

	snprintf(label, sizeof(label), "--%s", name);
	return set_flag_value(args, f, value, label, err);
}

static int set_value(struct fault_args *args, size_t i, const char *value, bool inverted,
		     struct error *err)
{
	const struct fault_form *form = args->form;
	/* All parameters of the loss models are probabilities. */
	_cleanup_free_ char *with_unit = form->inner || is_ratio(args->type, form->values[i])
						 ? fault_args__percent(value)
						 : xstrdup(value);
	_cleanup_free_ char *text = inverted ? complement(with_unit) : xstrdup(with_unit);
	char label[64];

	snprintf(label, sizeof(label), "%s%s%s", fault_keys[args->type], form->inner ? " " : "",
		 form->inner ? form->inner : "");
	return set_option(args, args->type, form->inner, form->values[i], text, label, err);
}

/* ---- arguments ---- */

/* clang-format off */
static const struct foreign_spelling foreign_faults[] = {
	{"latency lag slow jitter", "use `delay 100ms 20ms`, where the second value is the jitter"},
	{"drop packetloss packet-loss", "use `loss 5%`"},
	{"loss-state loss-gemodel", "use `loss gemodel 1% 30%`, or loss state"},
	{"bandwidth throttle limit tbf", "use `rate 1mbit`"},
	{"dup", "use `duplicate 1%`"},
	{"corruption", "use `corrupt 1%`"},
	{"isolate cut block blackhole down timeout", "use `partition`"},
	{"disconnect rst reset_peer", "use `reset`"},
	{"limit_data", "use `reset --after 64kb`"},
	{"slicer", "use `rate 8kbit`, which makes data arrive slowly"},
	{"refuse", "use `reject`"},
	{"stop freeze", "use `pause`"},
	{"crash rm", "use `kill`"},
	{"netem qdisc add root toxic", "leave it out, and begin with the fault, as in `delay 100ms`"},
	{"dev", "use `--from interface:eth0`"},
	{0},
};
/* clang-format on */

/* Returns whether @arg asks for an HTTP error response, as the fault injection of proxies does. */
static bool is_response(const char *arg)
{
	static const char *const names[] = {"http",  "http-error", "status",
					    "abort", "response",   "error"};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (!strcmp(arg, names[i]))
			return true;
	return strlen(arg) == 3 && (*arg == '4' || *arg == '5') && strspn(arg, "0123456789x") == 3;
}

int fault_args__no_responses(const char *arg, struct error *err)
{
	return err__set(
		err, -EINVAL,
		"`%.64s` is not supported; use %s.\nFor example: chaos inject reset --http 'GET /api/*' --requests 30%% --to SELECTOR",
		arg, FAULT_NO_RESPONSES);
}

static int unknown_fault(const char *arg, struct error *err)
{
	const char *suggestion = suggest__closest(arg, fault_keys, FAULT_TYPES);
	const char *advice = suggest__foreign(foreign_faults, arg);
	char list[FAULT_LIST_SIZE];

	if (is_response(arg))
		return fault_args__no_responses(arg, err);
	if (strchr(arg, ':'))
		return err__set(
			err, -EINVAL,
			"`%.64s` is not a fault; to select a target, put --from or --to before it",
			arg);
	if (advice)
		return err__set(err, -EINVAL, "unknown fault `%.64s`; %s", arg, advice);
	if (suggestion)
		return err__set(err, -EINVAL, "unknown fault `%.64s`; did you mean `%s`?", arg,
				suggestion);
	/* pumba takes its targets as operands, and timeout(1) its command. */
	if (isalpha((unsigned char)*arg))
		return err__set(
			err, -EINVAL,
			"unknown fault `%.64s`; expected %s; for a target use `--to container:%.64s`, and for a command `-- %.64s`",
			arg, fault__list(list, sizeof(list)), arg, arg);
	return err__set(err, -EINVAL, "unknown fault `%.64s`; expected %s", arg,
			fault__list(list, sizeof(list)));
}

static int parse_value(struct fault_args *args, const char *arg, struct error *err)
{
	const struct fault_form *form = args->form;
	size_t i = args->n_values;

	if (i == FAULT_VALUES_MAX || !form->values[i])
		return err__set(err, -EINVAL, "`%.64s` is one value too many; expected %s%s%s%s%s",
				arg, fault_keys[args->type], form->keyword ? " " : "",
				form->keyword ? form->keyword : "",
				form->usage && *form->usage ? " " : "", form->usage ?: "");
	args->n_values++;
	return set_value(args, i, arg, form->complements >> i & 1, err);
}

/*
 * Handle @arg if it selects a syntax of the current fault or names one of its options; @ret_known
 * says whether it did.
 */
static int parse_keyword(struct fault_args *args, const char *arg, bool *ret_known,
			 struct error *err)
{
	const struct fault_type *t = fault_types[args->type];
	struct inject_flag flag;

	*ret_known = true;
	for (size_t i = 1; !args->n_values && !args->form->keyword && i < FAULT_FORMS_MAX; i++)
		if (t->forms[i].keyword && !strcmp(arg, t->forms[i].keyword)) {
			args->form = &t->forms[i];
			object_of(args, args->type, args->form->inner);
			return 0;
		}
	*ret_known = find_flag(args->type, arg, &flag);
	if (!*ret_known)
		return 0;
	if (flag.value)
		return set_option(args, flag.type, NULL, flag.option, flag.value, arg, err);
	args->keyword = arg;
	return 0;
}

/* Complete the current fault before the next one starts. */
static int finish_fault(struct fault_args *args, struct error *err)
{
	const struct fault_form *form = args->form;
	const char *first;

	if (args->keyword)
		return err__set(err, -EINVAL, "`%s` needs a value", args->keyword);
	if (!form || !form->complement_second || args->n_values != 1)
		return 0;
	first = json__text(object_of(args, args->type, form->inner), form->values[0], NULL);
	return first ? set_value(args, 1, first, true, err) : 0;
}

static int start_fault(struct fault_args *args, size_t type, struct error *err)
{
	size_t kept = 0;
	int r = finish_fault(args, err);

	if (r)
		return r;
	if (!fault_types[type]->forms[0].usage)
		return err__set(err, -EINVAL,
				"`%s` %s, so it needs an experiment file: see `chaos help %s`",
				fault_keys[type],
				type == FAULT_COMMAND ? "is an action on a timeline"
						      : "acts on a lab node",
				type == FAULT_COMMAND ? "faults.command" : fault_keys[type]);
	if (args->named >> type & 1)
		return err__set(err, -EINVAL, "`%s` twice; expected it once", fault_keys[type]);
	args->named |= 1U << type;
	args->type = type;
	args->form = &fault_types[type]->forms[0];
	args->n_values = 0;
	object_of(args, type, NULL);
	for (size_t i = 0; i < args->n_pending; i++) {
		struct inject_flag flag;

		if (!find_flag(type, args->pending[i].name, &flag)) {
			args->pending[kept++] = args->pending[i];
			continue;
		}
		r = set_flag(args, &flag, args->pending[i].name, args->pending[i].value, err);
		if (r)
			return r;
	}
	args->n_pending = kept;
	return 0;
}

int fault_args__parse_arg(struct fault_args *args, const char *arg, struct error *err)
{
	const char *keyword = args->keyword;
	struct inject_flag flag;
	bool known = false;
	int r;

	for (size_t i = 0; i < FAULT_TYPES; i++)
		if (!strcmp(arg, fault_keys[i]))
			return start_fault(args, i, err);
	if (keyword) {
		args->keyword = NULL;
		find_flag(args->type, keyword, &flag);
		return set_flag_value(args, &flag, arg, keyword, err);
	}
	if (args->named) {
		r = parse_keyword(args, arg, &known, err);
		if (r || known)
			return r;
	}
	/* Values start with a digit or a decimal point. */
	if (!strchr("0123456789.", *arg))
		return unknown_fault(arg, err);
	if (!args->named && args->default_type < FAULT_TYPES) {
		r = start_fault(args, args->default_type, err);
		if (r)
			return r;
	}
	if (!args->named)
		return unknown_fault(arg, err);
	return parse_value(args, arg, err);
}

int fault_args__parse_flag(struct fault_args *args, const char *name, const char *value,
			   struct error *err)
{
	struct inject_flag flag;
	bool found = args->named && find_flag(args->type, name, &flag);
	const char *key;
	json_t *o;

	/* Otherwise the flag applies to the last earlier fault that has it. */
	if (!found) {
		json_object_foreach(args->types, key, o) {
			for (size_t i = 0; i < FAULT_TYPES; i++)
				if (!strcmp(key, fault_keys[i]))
					found |= find_flag(i, name, &flag);
		}
	}
	if (found)
		return set_flag(args, &flag, name, value, err);
	if (args->n_pending == INJECT_FLAGS_MAX)
		return err__set(err, -EINVAL,
				"too many flags before the fault that they belong to");
	args->pending[args->n_pending].name = name;
	args->pending[args->n_pending++].value = value;
	return 0;
}

int fault_args__finish(struct fault_args *args, struct error *err)
{
	char list[FAULT_LIST_SIZE];
	struct text type_names = text__in(list, sizeof(list));
	int r = finish_fault(args, err);

	if (r)
		return r;
	if (!args->named)
		return err__set(err, -EINVAL, "missing fault; expected %s",
				fault__list(list, sizeof(list)));
	for (size_t i = 0; args->n_pending && i < FAULT_TYPES; i++) {
		struct inject_flag flag;

		if (find_flag(i, args->pending[0].name, &flag))
			text__add(&type_names, "%s%s", type_names.n ? " or " : "", fault_keys[i]);
	}
	return type_names.n ? err__set(err, -EINVAL, "--%s applies only to %s",
				       args->pending[0].name, list)
			    : 0;
}
