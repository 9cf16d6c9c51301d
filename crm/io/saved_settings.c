#include "crm/io/saved_settings.h"

#include <dirent.h>
#include <errno.h>
#include <sodium.h>
#include <sys/stat.h>

#include "common/io/file.h"
#include "common/io/keys.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"

#define FOLDER "settings"
#define PATH_BYTES 4200
#define RECORD_BYTES 65536

static json_t *records, *replaced; /* owned */

json_t *saved_settings_all(void)
{
	if (records == NULL) {
		records = xcheck(json_object());
		replaced = xcheck(json_array());
	}
	return records;
}

json_t *saved_settings_values(const char *name)
{
	return json_object_get(json_object_get(records, name), "values");
}

static bool is_name(const char *name)
{
	size_t len = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_-");

	return len > 0 && len < SETTINGS_NAME_BYTES && name[len] == '\0';
}

static int read_record(const char *data_dir, const char *name)
{
	static char text[RECORD_BYTES];
	char path[PATH_BYTES], why[KEYS_WHY_BYTES] = "it is damaged";
	json_t *record = NULL;

	snprintf(path, sizeof(path), "%s/" FOLDER "/%s", data_dir, name);
	if (key_file_read(path, text, sizeof(text), why) == 0)
		record = json_loads(text, 0, NULL);
	sodium_memzero(text, sizeof(text));
	if (json_is_object(json_object_get(record, "values")))
		return json_object_set_new(saved_settings_all(), name, record) < 0 ? ERR_IO : 0;
	json_decref(record);
	log_event(LOG_LEVEL_ERROR, "settings_not_read", "file=" FOLDER "/%s why=%s", name,
		  log_quote(&(struct log_value){ 0 }, why));
	return ERR_INVALID;
}

int saved_settings_load(const char *data_dir)
{
	const struct dirent *entry;
	char path[PATH_BYTES];
	DIR *folder;
	int r = 0;

	snprintf(path, sizeof(path), "%s/" FOLDER, data_dir);
	folder = opendir(path);
	if (folder == NULL && errno == ENOENT)
		return 0;
	if (folder == NULL) {
		log_event(LOG_LEVEL_ERROR, "settings_not_read", "file=" FOLDER " why=%s",
			  log_quote(&(struct log_value){ 0 }, strerror(errno)));
		return ERR_IO;
	}
	while (r == 0 && (entry = readdir(folder)) != NULL) {
		if (is_name(entry->d_name) && saved_settings_values(entry->d_name) == NULL)
			r = read_record(data_dir, entry->d_name);
	}
	closedir(folder);
	return r;
}

int saved_settings_put(const char *data_dir, const char *name, json_t *record)
{
	char path[PATH_BYTES], *text = xcheck(json_dumps(record, JSON_INDENT(1) | JSON_SORT_KEYS));
	json_t *old = json_object_get(saved_settings_all(), name);
	size_t len = strlen(text);
	int r = is_name(name) && len < RECORD_BYTES ? 0 : ERR_INVALID;

	snprintf(path, sizeof(path), "%s/" FOLDER, data_dir);
	if (r == 0 && mkdir(path, 0700) == 0)
		r = file_sync_dir(data_dir);
	if (r == 0)
		r = file_write(path, name, text, len, 0600);
	sodium_memzero(text, len);
	free(text);
	if (r < 0)
		json_decref(record);
	else if ((old != NULL && json_array_append(replaced, old) < 0) ||
		 json_object_set_new(records, name, record) < 0)
		abort();
	return r;
}
