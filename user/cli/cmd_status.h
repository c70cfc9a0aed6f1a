/* SPDX-License-Identifier: GPL-2.0-only */
/* cmd_status.h: the text output of `chaos status`, exposed for tests and fuzzing. */
#ifndef CHAOS_CLI_CMD_STATUS_H
#define CHAOS_CLI_CMD_STATUS_H

#include "run/registry.h"

#include <stdio.h>

/* Print run @s. @status is its response, which may be incomplete, or NULL if it did not respond. */
void status__print(FILE *out, const struct registry_entry *s, const json_t *status);

#endif
