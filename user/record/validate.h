/* SPDX-License-Identifier: GPL-2.0-only */
/* validate.h: checks events against their table (events.h), for the writer and the reader alike. */
#ifndef CHAOS_RECORD_VALIDATE_H
#define CHAOS_RECORD_VALIDATE_H

#include "record/events.h"

/* A value in an event. Strings, integers and booleans need no JSON tree. */
struct event_value {
	enum { VALUE_NONE, VALUE_INT, VALUE_STRING, VALUE_BOOL, VALUE_JSON } type;
	int64_t i; /* an integer or a boolean; after validation also the index of an enum's value */
	const char *s;
	json_t *json; /* a real number, an array or an object */
};

/* @v may be NULL, which gives VALUE_NONE, as null does. The result borrows from @v. */
struct event_value event_value__of(const json_t *v);

struct validation {
	unsigned int version; /* of the record; later fields are not required */
	/*
	 * An undeclared field is an error for the writer. For the reader it is removed, so that
	 * nothing can use a value that was not checked.
	 */
	bool strict;
	char path[128], problem[160]; /* of the first violation */
};

/* Return the field @name of @fields, or NULL. The search starts at @hint, which may be NULL. */
const struct field_spec *field__find(const struct field_spec *fields, const struct field_spec *hint,
				     const char *name);

/* These return false, with the violation in @v. */
bool validate__field(struct validation *v, const struct field_spec *f, struct event_value *x);
bool validate__object(struct validation *v, const struct field_spec *fields, json_t *o);

/* Describe the violation, as in "`faults[0].name` is missing". Returns @buf. */
const char *validation__describe(const struct validation *v, char *buf, size_t size);

#endif
