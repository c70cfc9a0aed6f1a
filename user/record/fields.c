// SPDX-License-Identifier: GPL-2.0-only
#include "record/fields.h"
#include "lib/cleanup.h"
#include "lib/str/escape.h"
#include "lib/str/secret.h"

#include <string.h>
#include <sys/wait.h>

static void add(json_t *o, const char *key, const char *text, bool hide)
{
	_cleanup_(cleanup_text) struct text clean = {0};

	if (!text)
		return fields__null(o, key);
	escape__string(text, &clean);
	if (hide)
		secret__redact_truncated(clean.v, clean.n);
	json_object_set_new_nocheck(o, key, json_stringn_nocheck(clean.v, clean.n));
}

void fields__string(json_t *o, const char *key, const char *text)
{
	add(o, key, text, false);
}

void fields__redacted(json_t *o, const char *key, const char *text)
{
	add(o, key, text, true);
}

void fields__exit_status(json_t *o, int status)
{
	if (status < 0)
		return;
	if (WIFSIGNALED(status))
		json_object_set_new(o, "signal",
				    json_sprintf("SIG%s", sigabbrev_np(WTERMSIG(status)) ?: "?"));
	else
		fields__int(o, "status", WEXITSTATUS(status));
}
