// SPDX-License-Identifier: GPL-2.0-only
/* Fuzzes a run's info.json and its response on the control socket. */
#include "cli/cmd_status.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	json_t *j = json_loadb((const char *)data, size, 0, NULL);
	struct registry_entry s = {.alive = true, .info = j};
	char *text = NULL;
	size_t len = 0;
	FILE *f = open_memstream(&text, &len);
	pid_t pid = registry__pid(j);

	MUST(f && (!pid || pid > 1));
	/* The directory name is untrusted too. */
	memcpy(s.id, data, size < sizeof(s.id) ? size : sizeof(s.id) - 1);
	status__print(f, &s, j);
	status__print(f, &s, NULL);
	s.alive = false;
	status__print(f, &s, NULL);
	fclose(f);
	/* The output contains no terminal control characters. */
	for (size_t i = 0; i < len; i++)
		MUST(text[i] == '\n' || ((unsigned char)text[i] >= 0x20 && text[i] != 0x7f));
	free(text);
	json_decref(j);
	return 0;
}
