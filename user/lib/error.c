// SPDX-License-Identifier: GPL-2.0-only
#include "lib/error.h"
#include "lib/text.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

int err__set(struct error *err, int code, const char *fmt, ...)
{
	va_list ap;

	if (!err)
		return code;
	err->code = code;
	errno = -code; /* for %m */
	va_start(ap, fmt);
	vsnprintf(err->msg, sizeof(err->msg), fmt, ap);
	va_end(ap);
	return code;
}

int err__prefix(struct error *err, const char *fmt, ...)
{
	char old[sizeof(err->msg)];
	struct text t;
	va_list ap;

	if (!err)
		return 0;
	memcpy(old, err->msg, sizeof(old));
	t = text__in(err->msg, sizeof(err->msg));
	va_start(ap, fmt);
	text__add_va(&t, fmt, ap);
	va_end(ap);
	text__add(&t, ": %s", old);
	return err->code;
}

void err__collect(struct error *err, struct error *from)
{
	size_t n = err ? strlen(err->msg) : 0;

	if (err && from->msg[0]) {
		err->code = err->code ?: from->code;
		snprintf(err->msg + n, sizeof(err->msg) - n, "%s%s", n ? "\n" : "", from->msg);
	}
	*from = (struct error){0};
}
