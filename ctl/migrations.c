#include "ctl/migrations.h"

#include <dirent.h>
#include <errno.h>
#include <sodium.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "ctl/text.h"

#define FILE_MAX_BYTES ((size_t)16 * 1024 * 1024)
#define PATH_BYTES 1024

static int is_sql(const struct dirent *e)
{
	size_t len = strlen(e->d_name);

	return len > 4 && strcmp(e->d_name + len - 4, ".sql") == 0;
}

/* "0001_access.sql" -> 1, "access". */
static int parse_name(struct migration *m)
{
	size_t len = strlen(m->file);

	if (strspn(m->file, "0123456789") != 4 || m->file[4] != '_' || len <= 9)
		return EXIT_FAILED;
	m->version = atoi(m->file);
	m->name = strndup(m->file + 5, len - 9);
	return m->name != NULL ? EXIT_OK : EXIT_FAILED;
}

/* Read a whole file. The caller frees *ret. */
static int read_text(const char *dir, const char *file, char **ret)
{
	char path[PATH_BYTES];
	char *text = malloc(FILE_MAX_BYTES + 1);
	size_t len = 0;
	int r = EXIT_FAILED;
	FILE *f;

	snprintf(path, sizeof(path), "%s/%s", dir, file);
	f = fopen(path, "re");
	if (f != NULL && text != NULL)
		len = fread(text, 1, FILE_MAX_BYTES + 1, f);
	if (f == NULL || text == NULL || ferror(f) || len > FILE_MAX_BYTES)
		say("%s: %s", path, len > FILE_MAX_BYTES ? strerror(EFBIG) : strerror(errno));
	else if (memchr(text, '\0', len) != NULL)
		say(T("%s holds a NUL byte", "%s 含有 NUL 字节"), path);
	else
		r = EXIT_OK;
	if (f != NULL)
		fclose(f);
	if (r != EXIT_OK) {
		free(text);
		return r;
	}
	text[len] = '\0';
	*ret = text;
	return EXIT_OK;
}

static void hash_migration(struct migration *m)
{
	unsigned char hash[crypto_generichash_BYTES];

	crypto_generichash(hash, sizeof(hash), (unsigned char *)m->text, strlen(m->text), NULL, 0);
	sodium_bin2hex(m->hash, sizeof(m->hash), hash, sizeof(hash));
}

static void free_names(struct dirent **names, int n)
{
	for (int i = 0; i < n; i++)
		free(names[i]);
	free(names);
}

/* Load the files of a directory, whose names are sorted, into the list. */
static int take_files(const char *dir, struct dirent **names, size_t n, struct migrations *ret)
{
	ret->list = calloc(n, sizeof(*ret->list));
	if (ret->list == NULL)
		return EXIT_FAILED;
	for (size_t i = 0; i < n; i++) {
		struct migration *m = &ret->list[ret->n++];

		m->file = strdup(names[i]->d_name);
		if (m->file == NULL || parse_name(m) != EXIT_OK)
			return say_failed(T("%s/%s is not named NNNN_name.sql",
					    "%s/%s 的文件名不是 NNNN_名称.sql"),
					  dir, names[i]->d_name);
		if (m->version != (int)i + 1)
			return say_failed(T("%s/%s: migration %04zu is missing or exists twice",
					    "%s/%s：迁移 %04zu 缺失或重复"),
					  dir, m->file, i + 1);
		if (read_text(dir, m->file, &m->text) != EXIT_OK)
			return EXIT_FAILED;
		hash_migration(m);
	}
	return EXIT_OK;
}

/* Append a file of schema/. `dir` is that folder's path. */
static int take_schema_file(const char *dir, const char *name, struct migrations *m)
{
	struct schema_file *f;

	m->schema = xreallocarray(m->schema, m->n_schema + 1, sizeof(*m->schema));
	f = &m->schema[m->n_schema++];
	*f = (struct schema_file){ .file = xmalloc(sizeof("schema/") + strlen(name)) };
	sprintf(f->file, "schema/%s", name);
	return read_text(dir, name, &f->text);
}

static void hash_schema(struct migrations *m)
{
	unsigned char hash[crypto_generichash_BYTES];
	crypto_generichash_state state;

	crypto_generichash_init(&state, NULL, 0, sizeof(hash));
	for (size_t i = 0; i < m->n_schema; i++)
		crypto_generichash_update(&state, (unsigned char *)m->schema[i].text,
					  strlen(m->schema[i].text));
	crypto_generichash_final(&state, hash, sizeof(hash));
	sodium_bin2hex(m->schema_hash, sizeof(m->schema_hash), hash, sizeof(hash));
}

/* Load the files that schema/order lists, from beside the migrations' folder. */
static int load_schema(const char *migrations_dir, struct migrations *m)
{
	char dir[PATH_BYTES / 2], *order = NULL, *rest;
	int r;

	snprintf(dir, sizeof(dir), "%s/../schema", migrations_dir);
	r = read_text(dir, "order", &order);
	for (rest = order; r == EXIT_OK && rest != NULL;) {
		const char *line = strsep(&rest, "\n");

		if (line[0] != '\0' && line[0] != '#')
			r = take_schema_file(dir, line, m);
	}
	free(order);
	if (r == EXIT_OK && m->n_schema == 0)
		r = say_failed(T("%s/order lists no files", "%s/order 未列出任何文件"), dir);
	if (r == EXIT_OK)
		hash_schema(m);
	return r;
}

int migrations_load(const char *dir, struct migrations *ret)
{
	struct dirent **names = NULL;
	bool is_given = dir != NULL;
	int n, r = EXIT_FAILED;

	if (!is_given) {
		dir = TRIB_MIGRATIONS_DIR;
		n = scandir(dir, &names, is_sql, alphasort);
		if (n < 0) {
			dir = "migrations";
			n = scandir(dir, &names, is_sql, alphasort);
		}
	} else {
		n = scandir(dir, &names, is_sql, alphasort);
	}
	if (n < 0 && is_given)
		say("%s: %s", dir, strerror(errno));
	else if (n < 0)
		say(T("no folder 'migrations' here; name it with --dir",
		      "此处没有 migrations 目录，请用 --dir 指定"));
	else if (n == 0)
		say(T("%s: holds no migrations", "%s：没有迁移脚本"), dir);
	else
		r = take_files(dir, names, (size_t)n, ret);
	free_names(names, n);
	if (r == EXIT_OK)
		r = load_schema(dir, ret);
	if (r != EXIT_OK)
		migrations_finish(ret);
	return r;
}

void migrations_finish(struct migrations *m)
{
	for (size_t i = 0; i < m->n; i++) {
		free(m->list[i].file);
		free(m->list[i].name);
		free(m->list[i].text);
	}
	free(m->list);
	for (size_t i = 0; i < m->n_schema; i++) {
		free(m->schema[i].file);
		free(m->schema[i].text);
	}
	free(m->schema);
	*m = (struct migrations){ .n = 0 };
}
