/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * settings.h: the settings with which a workload ran, such as `acks` or an isolation level. An
 * outcome holds only for these, so each driver reports them (store_ops.settings), and the report
 * shows them.
 */
#ifndef CHAOS_SYSTEMS_SETTINGS_H
#define CHAOS_SYSTEMS_SETTINGS_H

#include <stddef.h>

/* Who chose a value. */
enum setting_source {
	SETTING_FILE,	/* the experiment */
	SETTING_SERVER, /* the server, which has reported it */
	SETTING_DRIVER, /* chaos: it is a default of the driver, or fixed */
	SETTING_SOURCES
};
extern const char *const setting_source_names[SETTING_SOURCES];

/* A zeroed struct is empty. It owns its strings. */
struct settings {
	struct setting {
		char *name, *value; /* as the system spells them */
		enum setting_source source;
	} * v;
	size_t n;
};

/* Append a setting, unless there is one called @name already. */
void settings__add(struct settings *s, const char *name, enum setting_source source,
		   const char *fmt, ...) __attribute__((format(printf, 4, 5)));
/* The same for a key of the experiment: @given, or the driver's @fallback if that is NULL. */
void settings__add_option(struct settings *s, const char *name, const char *given,
			  const char *fallback);
/* Return the value of the setting called @name, or NULL. */
const char *settings__value(const struct settings *s, const char *name);
/*
 * A server reports a value in its own spelling. This compares numbers by their value, words without
 * case, and comma-separated lists item by item.
 */
bool settings__same_value(const char *a, const char *b);
void settings__reset(struct settings *s);

#endif
