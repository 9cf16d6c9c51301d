/* Keeps the console's files of this program's version; see console_copy.h. */
#include "common/io/console/console_copy.h"

#include <dirent.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/io/file.h"
#include "common/io/xalloc.h"

struct copied_file {
	struct copied_file *next;
	char *path;
	size_t len;
	char bytes[];
};

struct console_copy {
	char *dir;
	struct copied_file *files;
};

static void add_file(struct console_copy *copy, const char *path)
{
	char whole[PATH_MAX];
	struct copied_file *f;
	struct stat st;

	if (snprintf(whole, sizeof(whole), "%s%s", copy->dir, path) >= (int)sizeof(whole) ||
	    stat(whole, &st) < 0)
		return;
	f = xmalloc(sizeof(*f) + (size_t)st.st_size);
	if (file_read(copy->dir, path + 1, f->bytes, (size_t)st.st_size, &f->len) < 0) {
		free(f);
		return;
	}
	f->path = xstrdup(path);
	f->next = copy->files;
	copy->files = f;
}

static void add_folder(struct console_copy *copy, const char *folder)
{
	char path[PATH_MAX];
	const struct dirent *e;
	DIR *d;

	snprintf(path, sizeof(path), "%s/%s", copy->dir, folder);
	d = opendir(path);
	if (d == NULL)
		return;
	while ((e = readdir(d)) != NULL) {
		snprintf(path, sizeof(path), "/%s/%s", folder, e->d_name);
		if (fnmatch("*.js.gz", path, 0) == 0 || fnmatch("*.css.gz", path, 0) == 0)
			add_file(copy, path);
	}
	closedir(d);
}

struct console_copy *console_copy_create(const char *dir)
{
	struct console_copy *copy = xcalloc(1, sizeof(*copy));

	copy->dir = xstrdup(dir);
	add_file(copy, "/index.html");
	add_folder(copy, "assets");
	add_folder(copy, "vendor");
	return copy;
}

void console_copy_destroy(struct console_copy *copy)
{
	if (copy == NULL)
		return;
	for (struct copied_file *f = copy->files, *next; f != NULL; f = next) {
		next = f->next;
		free(f->path);
		free(f);
	}
	free(copy->dir);
	free(copy);
}

/* An engineer's new build has the same version, so it needs no restart. */
static bool has_own_version(const char *dir)
{
	static const char own[] = TRIB_VERSION "\n";
	char found[sizeof(own)];
	size_t len;

	return file_read(dir, "version", found, sizeof(found), &len) == 0 && len == strlen(own) &&
	       memcmp(found, own, len) == 0;
}

const char *console_copy_find(const struct console_copy *copy, const char *path, size_t *ret_len)
{
	if (copy == NULL || has_own_version(copy->dir))
		return NULL;
	for (const struct copied_file *f = copy->files; f != NULL; f = f->next) {
		if (strcmp(f->path, path) == 0) {
			*ret_len = f->len;
			return f->bytes;
		}
	}
	return NULL;
}
