// SPDX-License-Identifier: GPL-2.0-only
/* inject_flags.c: the flags and value forms of the fault types on the command line. */
#include "cli/inject.h"
#include "spec/faults/fault_type.h"
#include "lib/cleanup.h"

#include <string.h>

static const struct option_def *option_of(const struct fault_type *t, const char *key)
{
	const struct option_def *o = t->options.v;

	while (strcmp(o->key, key))
		o++;
	return o;
}

bool inject_flag__find(size_t type, const char *name, struct inject_flag *ret)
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
			return inject_flag__find(i, name, ret);
	return false;
}

bool inject_flag__is_ratio(size_t type, const char *option)
{
	enum option_type t = option_of(fault_types[type], option)->type;

	return t == OPTION_PROBABILITY || t == OPTION_RATIO || t == OPTION_FRACTION;
}

/* The placeholder for the option's argument in the help: "TIME", "both|sender|receiver". */
static char *value_name(const struct option_def *o)
{
	static const char *const names[] = {
		[OPTION_STRING] = "FILE",   [OPTION_DURATION_RAMP] = "TIME",
		[OPTION_PROBABILITY] = "P", [OPTION_RATIO] = "P",
		[OPTION_FRACTION] = "P",    [OPTION_BANDWIDTH] = "BANDWIDTH",
		[OPTION_CUSTOM] = "VALUE",
	};
	struct text t = {0};

	for (size_t i = 0; o->words && o->words[i]; i++)
		text__add(&t, "%s%s", i ? "|" : "", o->words[i]);
	if (!o->words)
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

		if (listed >> i & 1 || !inject_flag__find(i, name, &flag))
			continue;
		text__add(&t, "%s%s", t.n ? " " : "", fault_keys[i]);
		for (size_t k = i + 1; k < FAULT_TYPES; k++) {
			if (!inject_flag__find(k, name, &other) ||
			    strcmp(help_of(&other), help_of(&flag)))
				continue;
			text__add(&t, ", %s", fault_keys[k]);
			listed |= 1U << k;
		}
		text__add(&t, ": %s", help_of(&flag));
	}
	return text__take(&t);
}

size_t inject__flags(const struct inject_help **ret)
{
	static struct inject_help v[FAULT_TYPES * (FAULT_FLAGS_MAX + FAULT_LEGACY_FLAGS_MAX)];
	size_t n = 0;

	for (size_t i = 0; i < FAULT_TYPES; i++) {
		const struct fault_type *t = fault_types[i];

		for (size_t k = 0; k < FAULT_FLAGS_MAX + FAULT_LEGACY_FLAGS_MAX; k++) {
			bool old = k >= FAULT_FLAGS_MAX;
			const char *name =
				old ? t->legacy_flags[k - FAULT_FLAGS_MAX].flag : t->flags[k];
			struct inject_flag flag;
			size_t same = 0;

			while (name && same < n && strcmp(v[same].name, name))
				same++;
			if (!name || same < n || !inject_flag__find(i, name, &flag))
				continue;
			v[n] = (struct inject_help){
				.name = name, .text = flag_help(name), .old = old};
			if (!flag.value)
				v[n].value = value_name(option_of(t, flag.option));
			n++;
		}
	}
	*ret = v;
	return n;
}

void inject__forms(struct text *t)
{
	for (size_t i = 0; i < FAULT_TYPES; i++)
		for (size_t k = 0; k < FAULT_FORMS_MAX && fault_types[i]->forms[k].usage; k++) {
			const struct fault_form *form = &fault_types[i]->forms[k];

			if (!form->word || form->inner)
				text__add(t, "  %s%s%s%s%s\n", fault_keys[i], form->word ? " " : "",
					  form->word ? form->word : "", *form->usage ? " " : "",
					  form->usage);
		}
}
