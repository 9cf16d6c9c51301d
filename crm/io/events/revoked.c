#include "crm/io/events/revoked.h"

#include <string.h>

#include "common/io/file.h"

#define REVOKED_FILE "revoked"
#define LIST_BYTES (256 << 10) /* 7,000 ids */

static char list[LIST_BYTES] = "{}"; /* the same text as the file */

int revoked_load(const struct crmd *d)
{
	size_t len = 0;
	int r = file_read(d->data_dir, REVOKED_FILE, list, sizeof(list) - 1, &len);

	if (r == ERR_NOT_FOUND)
		return 0;
	list[len] = '\0';
	if (r == 0 && len >= 2 && list[0] == '{' && list[len - 1] == '}' &&
	    strspn(list + 1, "0123456789abcdef-,") == len - 2)
		return 0;
	fprintf(stderr,
		"trib-crm: %s/" REVOKED_FILE
		" is unreadable or damaged; restore it from a backup\n",
		d->data_dir);
	return ERR_IO;
}

int revoked_add(const struct crmd *d, const char *id)
{
	size_t end = strlen(list) - 1;
	int r = ERR_FULL;

	if (end + strlen(id) + 3 <= sizeof(list)) {
		snprintf(list + end, sizeof(list) - end, "%s%s}", end > 1 ? "," : "", id);
		r = file_write(d->data_dir, REVOKED_FILE, list, strlen(list), 0600);
	}
	if (r < 0)
		strcpy(list + end, "}");
	return r;
}

const char *revoked_ids(void)
{
	return list;
}
