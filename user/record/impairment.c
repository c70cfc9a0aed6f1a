// SPDX-License-Identifier: GPL-2.0-only
#include "record/impairment.h"

const char *const impairment_names[IMPAIRMENT_KINDS] = {
#define X(kind, name) [IMPAIRMENT_##kind] = name,
	IMPAIRMENTS(X)
#undef X
};
