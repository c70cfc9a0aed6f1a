// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/submit/differences.h"

#include "lib/json.h"
#include "spec/chaosmesh/chaosmesh.h"

#include <string.h>
#include <strings.h>

/* The smallest queue that a bandwidth limit gets, in bytes. */
enum { QUEUE_MIN_BYTES = 1514 };

static const char *difference(const char *kind, const json_t *spec)
{
	const char *action = json__text(spec, "action", "");
	const char *direction = json__text(spec, "direction", "");

	if (!strcmp(action, "pod-failure"))
		return "pod-failure pauses the processes and refuses connections; it does not restart the containers";
	if (!strcmp(kind, "DNSChaos") && !strcmp(action, "random"))
		return "the action random always responds with 192.0.2.1";
	if (!strcmp(action, "bandwidth") &&
	    json__integer(json_object_get(spec, "bandwidth"), "limit", 0) < QUEUE_MIN_BYTES)
		return "a bandwidth limit below one packet queues one packet";
	if ((!strcmp(action, "bandwidth") || json_object_get(spec, "rate")) &&
	    !json_object_get(spec, "target") &&
	    (!strcmp(direction, "from") || !strcmp(direction, "both")))
		return "the rate limits each pair of pods; the receivers of a pod do not share it";
	if (!strcmp(kind, "HTTPChaos") && json_object_get(spec, "delay"))
		return "an HTTP delay applies to each packet, so a message that needs several round trips is delayed several times";
	if (!strcmp(kind, "StatusCheck"))
		return "a StatusCheck is sent from a pod in the namespaces of the selected pods, not from a controller";
	if (chaosmesh__unsupported_kind(kind))
		return "steps of kinds that chaos does not support are skipped";
	return NULL;
}

static void collect(json_t *set, const char *kind, const json_t *spec);

/* The key of an embedded spec is its kind, with some letters in lower case. */
static void collect_embedded(json_t *set, const char *kind, const json_t *parent)
{
	const json_t *spec = NULL, *value;
	const char *key;

	json_object_foreach((json_t *)parent, key, value)
		if (!strcasecmp(key, kind))
			spec = value;
	collect(set, kind, spec);
}

static void collect(json_t *set, const char *kind, const json_t *spec)
{
	const char *text = difference(kind, spec);
	const json_t *step;
	size_t i;

	if (text)
		json_object_set_new(set, text, json_true());
	if (spec && !strcmp(kind, "Schedule"))
		collect_embedded(set, json__text(spec, "type", ""), spec);
	json_array_foreach(json_object_get(spec, "templates"), i, step)
		collect_embedded(set, json__text(step, "templateType", ""), step);
}

json_t *differences__of(const char *kind, const json_t *spec)
{
	json_auto_t *set = json_object();
	json_t *list = json_array(), *unused;
	const char *text;

	collect(set, kind, spec);
	json_object_foreach(set, text, unused)
		json_array_append_new(list, json_string(text));
	return list;
}
