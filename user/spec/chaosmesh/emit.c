// SPDX-License-Identifier: GPL-2.0-only
#include "spec/chaosmesh/emit.h"

#include "lib/cleanup.h"
#include "lib/clock.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>
#include <strings.h>

/* Can @s be without quotes? Text as `true` and `1` would be read as something else. */
static bool is_plain(const char *s)
{
	static const char *const others[] = {"true", "false", "null", "yes", "no", "on", "off"};
	const char last = *s ? s[strlen(s) - 1] : '\0';

	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (!strcasecmp(s, others[i]))
			return false;
	return isalpha((unsigned char)*s) ||
	       (isdigit((unsigned char)*s) && (isalpha((unsigned char)last) || last == '%'));
}

static struct yaml_node *make(struct yaml *y, struct pos pos, const json_t *value)
{
	const char *text = json_string_value(value), *key;
	struct yaml_node *n;
	json_t *x;
	size_t i;

	if (json_is_object(value)) {
		n = yaml__new_mapping(y);
		json_object_foreach((json_t *)value, key, x)
			yaml__put(y, n, key, make(y, pos, x));
	} else if (json_is_array(value)) {
		n = yaml__new_sequence(y);
		json_array_foreach(value, i, x)
			yaml__add(n, make(y, pos, x));
	} else if (text) {
		n = is_plain(text) ? yaml__new_scalar(y, text) : yaml__new_string(y, text);
	} else {
		_cleanup_free_ char *plain = json_dumps(value, JSON_ENCODE_ANY);

		n = yaml__new_scalar(y, plain);
	}
	n->pos = pos;
	return n;
}

struct yaml_node *emit__node(struct yaml *y, struct pos pos, json_t *value)
{
	struct yaml_node *n = make(y, pos, value);

	json_decref(value);
	return n;
}

void emit__put(struct yaml *y, struct yaml_node *map, const char *key, struct pos pos,
	       json_t *value)
{
	if (value)
		yaml__put(y, map, key, emit__node(y, pos, value));
}

json_t *emit__percent(double percent)
{
	char text[40];
	size_t n;

	/* enough digits for what people write, but without the rounding error of a double */
	snprintf(text, sizeof(text), "%.15f", percent);
	for (n = strlen(text); text[n - 1] == '0'; n--)
		;
	n -= text[n - 1] == '.';
	return json_sprintf("%.*s%%", (int)n, text);
}

json_t *emit__time(int64_t ns)
{
	static const struct {
		int64_t ns;
		const char *name;
	} units[] = {{3600 * NS_PER_S, "h"}, {60 * NS_PER_S, "m"}, {NS_PER_S, "s"},
		     {NS_PER_MS, "ms"},	     {NS_PER_US, "us"},	   {1, "ns"}};
	size_t i = ns ? 0 : 2;

	while (ns % units[i].ns)
		i++;
	return json_sprintf("%" PRId64 "%s", ns / units[i].ns, units[i].name);
}

static bool has_name(const struct yaml_node *list, const char *name)
{
	for (size_t i = 0; i < list->n; i++) {
		const struct yaml_node *other = yaml__get(list->items[i], "name");

		if (other && !strcmp(other->text, name))
			return true;
	}
	return false;
}

void emit__new_name(const struct yaml_node *list, const char *name, char ret[64])
{
	snprintf(ret, 64, "%.63s", name);
	for (unsigned int k = 2; has_name(list, ret); k++)
		snprintf(ret, 64, "%.50s-%u", name, k);
}

json_t *emit__fault(const struct emission *em, const struct mesh_chaos *c, const char *end,
		    const struct mesh_times *t)
{
	json_t *f = json_object(), *at = t->at_ns || !t->step ? emit__time(t->at_ns) : NULL, *after;
	char name[64];

	snprintf(name, sizeof(name), "%.*s%s", (int)(sizeof(name) - 1 - strlen(end)),
		 c->name ? c->name : "", end);
	/* Different objects may have the same name. It may be cut inside of a character. */
	if (c->name && !has_name(em->faults, name))
		json_object_set_new(f, "name", json_string_nocheck(name));
	if (t->step) {
		after = json_object();
		json_object_set_new(after, "step", json_string_nocheck(t->step));
		json_object_set_new(after, "wait", at);
		json_object_set_new(f, "after", after);
	} else {
		json_object_set_new(f, "at", at);
	}
	json_object_set_new(f, "for", t->for_ns ? emit__time(t->for_ns) : NULL);
	json_object_set_new(f, "every", t->every_ns ? emit__time(t->every_ns) : NULL);
	json_object_set_new(f, "times", t->times ? json_integer(t->times) : NULL);
	return f;
}

void emit__add_fault(struct emission *em, const struct mesh_chaos *c, json_t *fault)
{
	yaml__add(em->faults, emit__node(em->y, c->pos, fault));
}
