// SPDX-License-Identifier: GPL-2.0-only
/* nats_config.c: the configuration of a workload's stream in NATS JetStream. No I/O. */
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "systems/parsers.h"
#include "systems/system.h"

#include <string.h>

/* What the experiment sets. A value that is no JSON, such as `memory`, is a string. */
static json_t *given_config(const struct topic_options *t)
{
	json_t *config = json_object();

	for (const struct topic_setting *s = t->config; s && s < t->config + t->n_config; s++)
		json_object_set_new(config, s->name,
				    json_loads(s->value, JSON_DECODE_ANY, NULL)
					    ?: json_string(s->value));
	if (t->replicas)
		json_object_set_new(config, "num_replicas", json_integer(t->replicas));
	return config;
}

/* What the data type needs. */
static json_t *own_config(enum object object)
{
	if (object == OBJECT_SET)
		return json_object();
	return object == OBJECT_QUEUE ? json_pack("{s:s}", "retention", "workqueue")
				      : json_pack("{s:i}", "max_msgs_per_subject", 1);
}

json_t *nats__stream_config(const struct store_spec *spec, const char *stream)
{
	json_t *config = own_config(spec->object);

	json_object_set_new(config, "name", json_string(stream));
	json_object_set_new(config, "subjects", json_pack("[o]", json_sprintf("%s.*", stream)));
	json_object_update_new(config, given_config(spec->topic));
	return config;
}

/* The caller frees the result. */
static char *format_value(const json_t *value)
{
	if (!value || json_is_string(value))
		return xstrdup(json_string_value(value) ?: "(none)");
	return json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
}

/* The server omits some settings if they are false or 0, and adds members to objects. */
static bool has_value(const json_t *actual, json_t *wanted)
{
	const char *key;
	json_t *member;

	if (!json_is_object(wanted))
		return actual ? json_equal(actual, wanted)
			      : json_is_false(wanted) ||
					(json_is_integer(wanted) && !json_integer_value(wanted));
	json_object_foreach(wanted, key, member)
		if (!has_value(json_object_get(actual, key), member))
			return false;
	return true;
}

/* Returns whether one of @subjects matches all that the clients publish to: STREAM.VALUE. */
static bool captures_all(const json_t *subjects, const char *stream)
{
	const json_t *x;
	size_t i;

	json_array_foreach(subjects, i, x) {
		const char *s = json_string_value(x) ?: "", *rest = strchrnul(s, '.');
		const size_t n = (size_t)(rest - s);

		if (!strcmp(s, ">") ||
		    ((!strcmp(rest, ".*") || !strcmp(rest, ".>")) &&
		     ((n == 1 && *s == '*') || (n == strlen(stream) && !strncmp(s, stream, n)))))
			return true;
	}
	return false;
}

bool nats__suits_check(const struct store_spec *spec, const char *stream, struct response *resp)
{
	json_auto_t *given = given_config(spec->topic), *own = own_config(spec->object);
	const char *key;
	json_t *value;

	for (size_t i = 0; spec->topic->replicas && i < spec->topic->n_config; i++)
		if (!strcmp(spec->topic->config[i].name, "num_replicas")) {
			response__error(
				resp, OUTCOME_FAIL,
				"`replicas` sets num_replicas; remove that key from `topic_config`");
			resp->non_retryable = true;
			return false;
		}
	if (json_object_get(given, "subjects") &&
	    !captures_all(json_object_get(given, "subjects"), stream)) {
		response__error(resp, OUTCOME_FAIL,
				"the clients publish to %.64s.*; add that to `subjects`", stream);
		resp->non_retryable = true;
		return false;
	}
	json_object_foreach(own, key, value) {
		_cleanup_free_ char *needs = format_value(value);

		if (!json_object_get(given, key) || json_equal(json_object_get(given, key), value))
			continue;
		response__error(resp, OUTCOME_FAIL,
				"this check needs %s=%s; remove that key from `topic_config`", key,
				needs);
		resp->non_retryable = true;
		return false;
	}
	return true;
}

void nats__compare_config(json_t *wanted, const json_t *actual, struct response *resp)
{
	const char *key;
	json_t *value;

	json_object_foreach(wanted, key, value) {
		_cleanup_free_ char *has = format_value(json_object_get(actual, key));
		_cleanup_free_ char *wants = format_value(value);

		if (has_value(json_object_get(actual, key), value))
			continue;
		response__error(resp, OUTCOME_FAIL, "stream %.32s has %s=%s, not %s; expected %s",
				json__text(wanted, "name", ""), key, has, wants,
				json_object_get(actual, key) ? "another `topic`, or no such stream"
							     : "a setting that this server knows");
		resp->non_retryable = true;
		return;
	}
}

void nats__report_config(const struct store_spec *spec, json_t *actual, struct settings *ret)
{
	static const char relevant[] = "num_replicas storage retention duplicate_window";
	json_auto_t *given = given_config(spec->topic), *own = own_config(spec->object);
	const char *key;
	json_t *value;

	json_object_foreach(actual, key, value) {
		_cleanup_free_ char *text = format_value(value);
		json_t *by_file = json_object_get(given, key),
		       *by_driver = json_object_get(own, key);

		if (by_file && has_value(value, by_file))
			settings__add(ret, key, SETTING_FILE, "%s", text);
		else if (by_driver && has_value(value, by_driver))
			settings__add(ret, key, SETTING_DRIVER, "%s", text);
		else if (by_file || by_driver || system__has(relevant, key))
			settings__add(ret, key, SETTING_SERVER, "%s", text);
	}
}
