// SPDX-License-Identifier: GPL-2.0-only
/* status_text.c: the state of a run. The answer may be incomplete: missing values are "?". */
#include "cli/status.h"

#include "cli/targets.h"
#include "lib/json.h"

#include <string.h>
#include <unistd.h>

static const char *escaped_field(const json_t *object, const char *key, char *buf, size_t size)
{
	const char *s = json__text(object, key, NULL);

	return printable__escape(s ?: "?", false, buf, size);
}

static void print_faults(FILE *out, const json_t *status)
{
	char name[128], effects[512];
	json_t *f;
	size_t i;

	json_array_foreach(json_object_get(status, "faults"), i, f) {
		fprintf(out, "  %-20s %-8s ", escaped_field(f, "name", name, sizeof(name)),
			json_is_true(json_object_get(f, "active")) ? "ACTIVE" : "off");
		if (!json_is_null(json_object_get(f, "matched")))
			fprintf(out, "%lld matched, ", (long long)json__integer(f, "matched", 0));
		fprintf(out, "%s\n", escaped_field(f, "effects", effects, sizeof(effects)));
	}
}

/* Format " (user 1000)" for a run of another user. */
static const char *owner_suffix(const struct registry_entry *s, char *buf, size_t size)
{
	buf[0] = 0;
	if (s->owner.uid != geteuid())
		snprintf(buf, size, " (user %u)", (unsigned int)s->owner.uid);
	return buf;
}

void status__print(FILE *out, const struct registry_entry *s, const json_t *status)
{
	const json_t *duration = json_object_get(status, "duration_s");
	int pid = (int)registry__pid(s->info);
	char id[256], phase[64], user[32];

	printable__escape(s->id, false, id, sizeof(id));
	owner_suffix(s, user, sizeof(user));
	if (!s->alive) {
		/* Its clsact filters remain, but have no effect. */
		fprintf(out,
			"%s%s  crashed; its faults have ended; `chaos clear --crashed` cleans up\n",
			id, user);
		return;
	}
	if (!status) {
		fprintf(out,
			"%s%s  pid %d  does not respond (stopped?); its faults end by their own deadlines\n",
			id, user, pid);
		return;
	}
	escaped_field(status, "phase", phase, sizeof(phase));
	fprintf(out, "%s%s  pid %d  %s  %.1f s", id, user, pid,
		!strcmp(phase, PHASE_REPORT) ? "writing its report" : phase,
		json__number(status, "t_s", 0));
	if (json_is_number(duration))
		fprintf(out, " of %.0f s", json_number_value(duration));
	fprintf(out, "\n");
	print_faults(out, status);
}
