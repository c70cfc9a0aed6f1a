// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/minimal.h"

#include "explore/search/trial.h"
#include "explore/variant.h"
#include "lib/cleanup.h"
#include "lib/units.h"
#include "spec/options/yaml.h"

#include <inttypes.h>
#include <string.h>

/* Return the start of line @line (from 1) in @s, or the end of @s if it has fewer lines. */
static const char *line_of(const char *s, int line)
{
	while (line-- > 1 && *s) {
		s += strcspn(s, "\n");
		s += *s == '\n';
	}
	return s;
}

/* Return the key @key of @spec, or NULL if it is missing or not at the start of its line. */
static const struct yaml_node *block_key(const char *source, const struct yaml_node *spec,
					 const char *key, size_t *ret_i)
{
	for (size_t i = 0; spec && i < spec->n; i += 2) {
		const struct yaml_node *k = spec->items[i];
		const char *line = line_of(source, k->pos.line);

		if (strcmp(k->text, key) != 0)
			continue;
		*ret_i = i;
		line += strspn(line, " ");
		return strncmp(line, key, strlen(key)) ? NULL : k;
	}
	return NULL;
}

/* Return the start of the comment lines directly above the line @at, or @at if there are none. */
static const char *comments_above(const char *source, const char *at)
{
	while (at > source) {
		const char *before = at - 1;

		while (before > source && before[-1] != '\n')
			before--;
		if (before[strspn(before, " ")] != '#')
			break;
		at = before;
	}
	return at;
}

static bool has_includes(const struct yaml_node *systems)
{
	bool any = systems && systems->kind == YAML_SCALAR;

	for (size_t i = 0; systems && systems->kind == YAML_SEQUENCE && i < systems->n; i++)
		any |= systems->items[i]->kind == YAML_SCALAR;
	return any;
}

/* True if a trial may omit one of the @conditions. */
static bool has_inapplicable(const struct yaml_node *conditions)
{
	const struct yaml_node *n = yaml__get(conditions, "when") ?: conditions;
	bool any = n && n->kind == YAML_SCALAR && !variant__can_expect(n->text, true);

	for (size_t i = 0; n && n->kind == YAML_SEQUENCE && i < n->n; i++)
		any |= has_inapplicable(n->items[i]);
	return any;
}

/* Copy the source. If it has faults, drop its description, which is about those faults. */
static char *without_description(const char *source)
{
	_cleanup_(yaml__reset) struct yaml y = {0};
	const struct yaml_node *metadata, *key = NULL, *next = NULL;
	const char *from, *to;
	struct pos pos;
	size_t i;

	if (!yaml__parse(source, strlen(source), &y, &pos, NULL) &&
	    yaml__get(yaml__get(y.root, "spec"), "faults")) {
		metadata = yaml__get(y.root, "metadata");
		key = block_key(source, metadata, "description", &i);
		if (key && i + 2 < metadata->n)
			next = metadata->items[i + 2];
		for (i = 0; key && !next && i + 2 < y.root->n; i += 2)
			if (y.root->items[i + 1] == metadata)
				next = y.root->items[i + 2];
	}
	if (!next)
		return xstrdup(source);
	from = line_of(source, key->pos.line);
	to = comments_above(source, line_of(source, next->pos.line));
	return xasprintf("%.*s%s", (int)(from - source), source, to);
}

/* Remove the line of `seed` from @source, if it has one of its own. */
static void remove_seed(char *source)
{
	_cleanup_(yaml__reset) struct yaml y = {0};
	const struct yaml_node *key;
	const char *from, *to;
	struct pos pos;
	size_t i;

	if (yaml__parse(source, strlen(source), &y, &pos, NULL))
		return;
	key = block_key(source, yaml__get(y.root, "spec"), "seed", &i);
	if (!key)
		return;
	from = line_of(source, key->pos.line);
	to = line_of(source, key->pos.line + 1);
	memmove(source + (from - source), to, strlen(to) + 1);
}

/* Write the source with the new faults, seed and duration. Returns false if its layout prevents that. */
static bool edit(const struct minimal *m, const struct yaml_node *spec, struct text *out)
{
	size_t i_observe, i_duration, i_faults = 0;
	const struct yaml_node *observe = block_key(m->source, spec, "observe", &i_observe),
			       *duration = block_key(m->source, spec, "duration", &i_duration),
			       *faults = block_key(m->source, spec, "faults", &i_faults), *value;
	const char *at_duration, *at_observe, *skip_from = NULL, *skip_to = NULL;
	char time[32];

	if (has_inapplicable(yaml__get(spec, "expect")) ||
	    has_inapplicable(yaml__get(spec, "guard")))
		return false;
	if (!observe || !duration || yaml__get(spec, "vars") ||
	    has_includes(yaml__get(spec, "systems")) || (!faults && yaml__get(spec, "faults")))
		return false;
	value = spec->items[i_duration + 1];
	at_duration = line_of(m->source, value->pos.line) + value->pos.col - 1;
	at_observe = comments_above(m->source, line_of(m->source, observe->pos.line));
	if (strncmp(at_duration, value->text, strlen(value->text)) != 0 || at_duration > at_observe)
		return false;
	if (faults) {
		skip_from = comments_above(m->source, line_of(m->source, faults->pos.line));
		skip_to = i_faults + 2 < spec->n
				  ? comments_above(
					    m->source,
					    line_of(m->source, spec->items[i_faults + 2]->pos.line))
				  : NULL;
		if (!skip_to || skip_from < at_duration || skip_to > at_observe)
			return false;
	}
	text__put(out, m->source, (size_t)(at_duration - m->source));
	text__add(out, "%s", units__format_duration(m->duration_ns, time, sizeof(time)));
	at_duration += strlen(value->text);
	if (faults) {
		text__put(out, at_duration, (size_t)(skip_from - at_duration));
		at_duration = skip_to;
	}
	text__put(out, at_duration, (size_t)(at_observe - at_duration));
	text__add(out, "%*sseed: %" PRIu64 "\n", observe->pos.col - 1, "", m->seed);
	text__add(out, "%*sfaults:\n", observe->pos.col - 1, "");
	snprintf(time, sizeof(time), "%*s", observe->pos.col + 1, "");
	trial__write_faults(m->trial, m->servers, time, out);
	text__add(out, "%s", at_observe);
	return true;
}

char *minimal__generate(const struct minimal *m)
{
	_cleanup_(cleanup_text) struct text out = {0}, faults = {0};
	_cleanup_(yaml__reset) struct yaml y = {0};
	_cleanup_free_ char *plain = NULL, *source = without_description(m->source);
	struct minimal edited = *m;
	struct experiment *e = NULL;
	struct variant v = {.duration_ns = m->duration_ns, .seed = m->seed};
	struct pos pos;
	size_t comment;

	remove_seed(source);
	edited.source = source;
	text__add(&out, "%s", m->comment);
	comment = out.n;
	if (!yaml__parse(source, strlen(source), &y, &pos, NULL) &&
	    edit(&edited, yaml__get(y.root, "spec"), &out) &&
	    !experiment__parse("minimal.yaml", out.v, out.n, m->seed, &e, NULL)) {
		experiment__free(e);
		return text__take(&out);
	}
	out.n = comment;
	trial__write_faults(m->trial, m->servers, "", &faults);
	v.faults = faults.v;
	variant__generate(m->resolved, &v, &plain, NULL);
	text__add(&out, "%s", plain);
	return text__take(&out);
}
