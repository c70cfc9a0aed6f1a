// SPDX-License-Identifier: GPL-2.0-only
#include "cli/inject/experiment.h"

#include "cli/cli.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"
#include "lib/units.h"
#include "spec/experiment/experiment.h"

#include <ctype.h>
#include <stdint.h>
#include <string.h>

/*
 * Limits of a run without a duration: 30 days, and the number of repetitions that a plan can hold.
 */
#define DURATION_MAX_NS (720 * 3600 * NS_PER_S)
enum { REPETITIONS_MAX = 90000, NAME_SIZE = 64 };

/* ---- selectors in file syntax ---- */

static int short_json(const char *text, const char *flag, json_t **ret, struct error *err)
{
	json_auto_t *utf8 = json_string(text);
	struct selector s = {0};
	int r = cli__check_selector(text, err);

	if (r)
		return err__prefix(err, "%s", flag);
	r = selector__parse_short(text, &s, err);
	if (r)
		return err__prefix(err, "%s", flag);
	if (utf8)
		*ret = selector__json(&s);
	selector__reset(&s);
	return utf8 ? 0 : err__set(err, -EINVAL, "%s takes UTF-8 text", flag);
}

static int excludes_json(const struct inject_selector *selector, json_t *list, struct error *err)
{
	for (size_t i = 0; i < selector->n_excludes; i++) {
		json_t *o = NULL;
		int r = short_json(selector->excludes[i], "--not", &o, err);

		if (r)
			return r;
		for (size_t k = 0; k < i; k++) {
			if (!json_equal(json_array_get(list, k), o))
				continue;
			json_decref(o);
			return err__set(err, -EINVAL, "--not %.64s is given twice",
					selector->excludes[i]);
		}
		json_array_append_new(list, o);
	}
	return 0;
}

int inject_selector__json(const struct inject_selector *selector, const char *flag, json_t **ret,
			  struct error *err)
{
	json_auto_t *o = NULL, *list = json_array();
	int r = short_json(selector->text, flag, &o, err);

	if (r)
		return r;
	r = excludes_json(selector, list, err);
	if (r)
		return r;
	if (selector->n_excludes)
		json_object_set(o, "not", list);
	*ret = json_incref(o);
	return 0;
}

/* ---- endpoints ---- */

static int64_t duration_of(const char *text)
{
	int64_t ns = 0;

	return text && !units__duration(text, &ns) ? ns : 0;
}

int64_t inject_spec__duration(const struct inject_spec *spec)
{
	int64_t times = spec->times ? strtol(spec->times, NULL, 10) : 0;

	if (!spec->every)
		return duration_of(spec->duration);
	return times > 0 ? (times - 1) * duration_of(spec->every) + duration_of(spec->duration) : 0;
}

static int add_endpoint(json_t *endpoints, const char *name, const struct inject_side *side,
			const char *flag, struct error *err)
{
	json_auto_t *list = json_array();
	json_t *s;

	for (size_t i = 0; i < side->n; i++) {
		int r = inject_selector__json(&side->v[i], flag, &s, err);

		if (r)
			return r;
		json_array_extend(json_object_get(s, "ports"), side->ports);
		json_array_append_new(list, s);
	}
	json_array_extend(list, side->backends);
	return side->n ? json_object_set(endpoints, name, list) : 0;
}

static bool is_address(const char *selector)
{
	struct selector s = {0};
	struct error err;
	bool found = !selector__parse_short(selector, &s, &err) &&
		     (s.kind == SELECTOR_CIDR || s.kind == SELECTOR_HOST);

	selector__reset(&s);
	return found;
}

bool inject_spec__lacks_sender(const struct inject_spec *spec)
{
	for (size_t i = 0; i < spec->to.n; i++)
		if (!is_address(spec->to.v[i].text))
			return false;
	return spec->to.n && !spec->from.n;
}

const char *inject_spec__spared_address(const struct inject_spec *spec)
{
	const struct inject_side *side = spec->to.n	? &spec->to
					 : spec->from.n ? &spec->from
							: &spec->isolate;
	const char *address = NULL;
	bool other = false;

	for (size_t i = 0; i < side->n && !(spec->from.n && spec->to.n); i++) {
		if (is_address(side->v[i].text))
			address = side->v[i].text;
		else
			other = true;
	}
	return other ? address : NULL;
}

/* Find the side with an address selector, since only addresses can be virtual. */
static struct inject_side *side_with_address(struct inject_spec *spec)
{
	struct inject_side *const side[] = {&spec->to, &spec->from, &spec->isolate};

	for (size_t i = 0; i < ARRAY_SIZE(side); i++)
		for (size_t k = 0; k < side[i]->n; k++)
			if (is_address(side[i]->v[k].text))
				return side[i];
	return NULL;
}

/*
 * The side to which backend @x is added: the one that `beside` names, or else the one with an
 * address selector.
 */
static struct inject_side *side_of(struct inject_spec *spec, const json_t *x)
{
	const char *beside = json__text(x, "beside", NULL);

	if (!beside)
		return side_with_address(spec);
	return !strcmp(beside, "from") ? &spec->from
	       : !strcmp(beside, "to") ? &spec->to
				       : &spec->isolate;
}

static void add_port(struct inject_side *side, const char *port)
{
	side->ports = side->ports ?: json_array();
	json_array_append_new(side->ports, json_string(port));
}

bool inject_spec__add_backends(struct inject_spec *spec, const json_t *backends)
{
	static const char *const ports[] = {"ports", "dports"};
	bool added = false;
	const json_t *x;
	size_t i;
	/*
	 * What is cut off from everything sees all of its packets, by whichever address they came.
	 */
	const bool isolates =
		json_object_get(spec->faults.types, fault_keys[CHAOS_FAULT_PARTITION]) &&
		!(spec->from.n && spec->to.n) && !side_with_address(spec);

	json_array_foreach(backends, i, x) {
		const char *addr = json__text(x, "address", NULL);
		struct inject_side *side = side_of(spec, x);
		char port[8];

		snprintf(port, sizeof(port), "%d", (int)json__integer(x, "port", 0));
		if (addr && (!side || isolates))
			continue;
		if (addr && !side->backends)
			side->backends = json_array();
		if (addr)
			json_array_append_new(side->backends, json_pack("{s:s,s:[s]}", "cidr", addr,
									"ports", port));
		/* A selector with a published port, as in container:web#8080, needs the inner one. */
		if (!addr)
			add_port(spec->to.n ? &spec->to : &spec->isolate, port);
		for (size_t k = 0; k < ARRAY_SIZE(ports); k++)
			json_array_append_new(json_object_get(spec->match, ports[k]),
					      json_string(port));
		added = true;
	}
	return added;
}

/* ---- faults ---- */

static json_t *partition_json(const struct inject_spec *spec)
{
	const char *direction = spec->direction ? spec->direction : "both";
	json_t *p;

	if (spec->isolate.n)
		p = json_pack("{s:s}", "isolate", "isolated");
	else if (!spec->from.n || !spec->to.n)
		p = json_pack("{s:s}", "isolate", spec->from.n ? "from" : "to");
	else if (!strcmp(direction, "both"))
		p = json_pack("{s:[[s],[s]]}", "halves", "from", "to");
	else if (!strcmp(direction, "to"))
		p = json_pack("{s:{s:s,s:s}}", "simplex", "from", "from", "to", "to");
	else
		p = json_pack("{s:{s:s,s:s}}", "simplex", "from", "to", "to", "from");
	json_object_update(p,
			   json_object_get(spec->faults.types, fault_keys[CHAOS_FAULT_PARTITION]));
	return p;
}

/* Build a name such as "delay-loss". Names of faults and runs have at most 63 characters. */
static void name_of(const json_t *types, const char *suffix, char buf[NAME_SIZE])
{
	struct text t = text__in(buf, NAME_SIZE);
	const char *type;
	json_t *values;

	json_object_foreach((json_t *)types, type, values)
		text__add(&t, "%s%s", t.n ? "-" : "", type);
	text__add(&t, "%s", suffix);
}

/* @proto, if not NULL, overrides the protocol of the command line. */
static json_t *fault_json(const struct inject_spec *spec, json_t *types, const char *suffix,
			  const char *proto)
{
	json_auto_t *match = json_copy(spec->match);
	char name[NAME_SIZE];
	json_t *f;

	name_of(types, suffix, name);
	f = json_pack("{s:s,s:s,s:s*,s:s*,s:o*}", "name", name, "at", "0s", "for", spec->duration,
		      "every", spec->every, "times",
		      spec->times ? json_integer(strtol(spec->times, NULL, 10)) : NULL);
	json_object_update(f, spec->extra);
	if (proto)
		json_object_set_new(match, "proto", json_string(proto));
	if (json_object_size(match))
		json_object_set(f, "match", match);
	if (spec->except.n_excludes)
		json_object_set_new(f, "except", json_string("excluded"));
	if (spec->faults.named & CHAOS_BIT_PARTITION) {
		json_object_set_new(f, "partition", partition_json(spec));
		/*
		 * A partition cannot be combined with other types; pass them on so that the parser
		 * rejects them.
		 */
		json_object_update_missing(f, types);
		return f;
	}
	json_object_update(f, types);
	if (spec->isolate.n || spec->from.n)
		json_object_set_new(f, "from", json_string(spec->isolate.n ? "isolated" : "from"));
	if (spec->to.n)
		json_object_set_new(f, "to", json_string("to"));
	if (spec->direction || spec->isolate.n)
		json_object_set_new(f, "direction",
				    json_string(spec->direction ? spec->direction : "both"));
	return f;
}

/* `reset reject` becomes two faults that imitate a closed port: RST for TCP, and ICMP for UDP. */
static json_t *closed_port_json(const struct inject_spec *spec, size_t type, const char *proto)
{
	const char *key = fault_keys[type];
	json_auto_t *types = json_pack("{s:O}", key, json_object_get(spec->faults.types, key));

	return fault_json(spec, types, "", proto);
}

static json_t *fault_list_json(const struct inject_spec *spec)
{
	json_t *faults = json_array(), *f;

	if (spec->faults.named == (CHAOS_BIT_RESET | CHAOS_BIT_REJECT) &&
	    !json_object_get(spec->match, "proto")) {
		json_array_append_new(faults, closed_port_json(spec, CHAOS_FAULT_RESET, "tcp"));
		json_array_append_new(faults, closed_port_json(spec, CHAOS_FAULT_REJECT, "udp"));
	} else {
		f = fault_json(spec, spec->faults.types, "", NULL);
		if (spec->reverse.named)
			json_object_set_new(f, "direction", json_string("to"));
		json_array_append_new(faults, f);
	}
	if (spec->reverse.named) {
		f = fault_json(spec, spec->reverse.types, "-back", NULL);
		json_object_set_new(f, "direction", json_string("from"));
		json_array_append_new(faults, f);
	}
	return faults;
}

/* ---- the experiment ---- */

static void add_common_labels(struct inject_spec *spec)
{
	static const char *const labels[][2] = {
		{"isolated", "--isolate"},    {"from", "--from"},     {"to", "--to"},
		{"direction", "--direction"}, {"ramp", "--ramp"},     {"for", "--for"},
		{"duration", "--for"},	      {"every", "--every"},   {"times", "--times"},
		{"partition", "partition"},   {"seed", "--seed"},     {"not", "--not"},
		{"excluded", "--not"},	      {"metadata", "--name"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(labels); i++)
		json_object_set_new(spec->faults.labels, labels[i][0], json_string(labels[i][1]));
	json_object_update_missing(spec->faults.labels, spec->reverse.labels);
}

char *inject__serialize(const json_t *doc)
{
	return json_dumps(doc, JSON_INDENT(1));
}

/*
 * Describes the selectors of the endpoints, since reports call them only `from` and `to`. May
 * return NULL.
 */
static json_t *description_json(const struct inject_spec *spec)
{
	const struct inject_side *sides[] = {&spec->isolate, &spec->from, &spec->to};
	static const char *const names[] = {"isolated", "from", "to"};
	_cleanup_(cleanup_text) struct text t = {0};

	for (size_t k = 0; k < ARRAY_SIZE(sides); k++) {
		if (sides[k]->n)
			text__add(&t, "%s`%s` is ", t.n ? "; " : "", names[k]);
		for (size_t i = 0; i < sides[k]->n; i++)
			text__add(&t, "%s%s", i ? ", " : "", sides[k]->v[i].text);
	}
	return t.n && !strstr(t.v, "${") ? json_sprintf("%s.", t.v) : NULL;
}

int inject_spec__serialize(struct inject_spec *spec, char **ret, struct error *err)
{
	json_auto_t *endpoints = json_object(), *except = json_array(), *doc = NULL;
	int64_t ns = inject_spec__duration(spec);
	char fault[NAME_SIZE], name[80], duration[32];
	int r;

	add_common_labels(spec);
	if (spec->except.n_excludes)
		json_object_set(endpoints, "excluded", except);
	r = excludes_json(&spec->except, except, err);
	if (r)
		return r;
	r = add_endpoint(endpoints, "isolated", &spec->isolate, "--isolate", err);
	if (r)
		return r;
	r = add_endpoint(endpoints, "from", &spec->from, "--from", err);
	if (r)
		return r;
	r = add_endpoint(endpoints, "to", &spec->to, "--to", err);
	if (r)
		return r;
	if (!ns && duration_of(spec->every) < DURATION_MAX_NS / REPETITIONS_MAX)
		ns = duration_of(spec->every) * REPETITIONS_MAX;
	name_of(spec->faults.types, "", fault);
	snprintf(name, sizeof(name), "inject-%.56s", fault);
	snprintf(duration, sizeof(duration), "%lldns", (long long)(ns ?: DURATION_MAX_NS));
	doc = json_pack("{s:s,s:s,s:{s:s,s:o*},s:{s:I,s:s,s:O,s:o}}", "apiVersion",
			"netchaos.dev/v1alpha1", "kind", "Experiment", "metadata", "name",
			spec->name ?: name, "description", description_json(spec), "spec", "seed",
			(json_int_t)spec->seed, "duration",
			spec->duration ? duration : "until-stopped", "endpoints", endpoints,
			"faults", fault_list_json(spec));
	*ret = inject__serialize(doc);
	return 0;
}

/* ---- error messages: each value has its own line, so a line number identifies it ---- */

/* The maximum nesting depth. The deepest lines have spec, faults, [], type, model, value. */
enum { DEPTH_MAX = 12, KEY_SIZE = 64 };

static const char *line_at(const char *text, unsigned long number)
{
	while (text && --number) {
		text = strchr(text, '\n');
		text = text ? text + 1 : NULL;
	}
	return text;
}

/* Extract the key from a line of the form ` "key": value`; empty if there is none. */
static void key_of(const char *line, char key[KEY_SIZE])
{
	const char *end;

	*key = '\0';
	line += strspn(line, " ");
	if (*line != '"')
		return;
	end = strchr(line + 1, '"');
	if (end && end[1] == ':' && end - line < KEY_SIZE)
		snprintf(key, KEY_SIZE, "%.*s", (int)(end - line - 1), line + 1);
}

/* Collect the key of line @number and the enclosing keys, innermost first. */
static size_t keys_above(const char *text, unsigned long number, char keys[DEPTH_MAX][KEY_SIZE])
{
	size_t n = 0, indent = SIZE_MAX;

	for (; number && n < DEPTH_MAX; number--) {
		const char *line = line_at(text, number);
		size_t own = line ? strspn(line, " ") : SIZE_MAX;

		if (own >= indent)
			continue;
		indent = own;
		key_of(line, keys[n]);
		n += *keys[n] != '\0';
	}
	return n;
}

/* The command-line name of the innermost key that has one, or NULL. */
static const char *label_of(const char *text, unsigned long line, const json_t *labels)
{
	char keys[DEPTH_MAX][KEY_SIZE], path[2 * KEY_SIZE];
	size_t n = keys_above(text, line, keys);

	for (size_t i = 0; i < n; i++) {
		const char *label = NULL;

		if (i + 1 < n) {
			snprintf(path, sizeof(path), "%.63s/%.63s", keys[i + 1], keys[i]);
			label = json__text(labels, path, NULL);
		}
		if (!label)
			label = json__text(labels, keys[i], NULL);
		if (label)
			return label;
	}
	return NULL;
}

/* Skip "inject:LINE:COLUMN: " at the beginning of @message. */
static const char *skip_location(const char *message, unsigned long *ret_line)
{
	static const char name[] = "inject:";
	char *end;

	if (strncmp(message, name, strlen(name)) || !isdigit((unsigned char)message[strlen(name)]))
		return NULL;
	*ret_line = strtoul(message + strlen(name), &end, 10);
	if (*end != ':' || !isdigit((unsigned char)end[1]))
		return NULL;
	strtoul(end + 1, &end, 10);
	return strncmp(end, ": ", 2) ? NULL : end + 2;
}

void inject__translate_errors(const char *text, const json_t *labels, struct error *err)
{
	struct error out = {.code = err->code};
	size_t used = 0;

	for (const char *line = err->msg; *line && used < sizeof(out.msg) - 1;) {
		size_t len = strcspn(line, "\n");
		unsigned long number = 0;
		const char *rest = skip_location(line, &number);
		const char *label = rest ? label_of(text, number, labels) : NULL;

		rest = rest ?: line;
		used += (size_t)snprintf(out.msg + used, sizeof(out.msg) - used, "%s%s%s%.*s",
					 used ? "\n" : "", label ?: "", label ? ": " : "",
					 (int)(len - (size_t)(rest - line)), rest);
		line += len + (line[len] == '\n');
	}
	*err = out;
}
