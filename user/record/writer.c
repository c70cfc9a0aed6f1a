// SPDX-License-Identifier: GPL-2.0-only
#include "record/writer.h"
#include "lib/cleanup.h"
#include "record/validate.h"

#include <string.h>

/*
 * Returns the length including the newline, which exceeds @size if the line was truncated, or 0 if
 * @fields cannot be serialized.
 */
static size_t format(char *buf, size_t size, const char *type, int64_t t_ns, const json_t *fields)
{
	int n = snprintf(buf, size, "{\"t_ns\":%lld,\"type\":\"%s\"", (long long)t_ns, type);
	size_t head = (size_t)n, body = 1;

	if (!json_object_size(fields)) {
		buf[head] = '}';
	} else {
		/* Replace the opening brace of @fields by a comma. */
		body = json_dumpb(fields, buf + head, size - head, JSON_COMPACT);
		if (!body)
			return 0;
		buf[head] = ',';
	}
	if (head + body + 1 <= size)
		buf[head + body] = '\n';
	return head + body + 1;
}

int event_line__format(struct event_line *line, enum event_type type, int64_t t_ns,
		       const char *host, json_t *fields, struct error *err)
{
	const struct event_spec *spec = &event_specs[type];
	struct validation v = {.version = RECORD_VERSION, .strict = true};
	char problem[256];

	line->text = line->buf;
	if (!validate__object(&v, spec->fields, fields))
		return err__set(err, -EINVAL, "event `%s`: %s", spec->name,
				validation__describe(&v, problem, sizeof(problem)));
	if (host)
		json_object_set_new(fields, head_fields[HEAD_HOST].name, json_string(host));
	line->len = format(line->buf, sizeof(line->buf), spec->name, t_ns, fields);
	if (line->len > sizeof(line->buf)) {
		line->text = xmalloc(line->len);
		line->len = format(line->text, line->len, spec->name, t_ns, fields);
	}
	return line->len ? 0 : err__set(err, -EINVAL, "event `%s`: not valid JSON", spec->name);
}

void event_line__extend(struct event_line *line, const struct text *members)
{
	const size_t head = line->len - strlen("}\n");
	char *text = xmalloc(line->len + members->n);

	memcpy(text, line->text, head);
	memcpy(text + head, members->v, members->n);
	memcpy(text + head + members->n, line->text + head, line->len - head);
	event_line__reset(line);
	line->text = text;
	line->len += members->n;
}

void event_line__reset(struct event_line *line)
{
	if (line->text != line->buf)
		free(line->text);
}
