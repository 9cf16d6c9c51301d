/* Sends the console's files; see console.h. */
#include <fcntl.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/io/console/console.h"
#include "common/io/http/api_error.h"
#include "common/io/xalloc.h"

#define FILE_MAX_BYTES (8 << 20)
#define PATH_CHARACTERS "abcdefghijklmnopqrstuvwxyzCN0123456789-./" /* CN is for zh-CN */
#define VENDOR "/vendor/" /* its files have their versions in their names, so they never change */
#define ASSETS "/assets/" /* its files have hashes in their names, likewise */
#define DOCS "/docs/" /* the guides, whose folder is beside the console's */
#define IMMUTABLE_TAG "W/\"1\""
#define HTML "text/html; charset=utf-8"

/* The library that writes spreadsheets packs a large one in a worker, which it makes of its own text. */
#define POLICY                                                                            \
	"default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " \
	"worker-src blob:; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

static const char unbuilt_page[] =
	"<!doctype html><html lang=zh-CN><meta charset=utf-8><title>Tributary</title>"
	"<p>管理后台所需的程序库尚未安装。请运维人员安装 npm，再运行 <code>deploy/console.sh</code>。其他功能不受影响。"
	"<p lang=en>The console's libraries are not here yet. The sysadmin installs npm, and runs "
	"<code>deploy/console.sh</code>. All else works without them.";

/* NULL: CS1 forbids the path. No part of it may begin with a dot, or be empty, so a file has one path. */
static const char *type_of(const char *path)
{
	static const struct {
		const char *ending, *type;
	} types[] = { { ".html", HTML },
		      { ".js", "text/javascript; charset=utf-8" },
		      { ".css", "text/css; charset=utf-8" },
		      { ".json", "application/json" },
		      { ".map", "application/json" },
		      { ".md", "text/markdown; charset=utf-8" },
		      { ".png", "image/png" },
		      { ".svg", "image/svg+xml" },
		      { ".txt", "text/plain; charset=utf-8" } };
	const char *ending = strrchr(path, '.');

	if (path[0] != '/' || path[strspn(path, PATH_CHARACTERS)] != '\0' ||
	    strstr(path, "/.") != NULL || strstr(path, "//") != NULL || ending == NULL)
		return NULL;
	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
		if (strcmp(ending, types[i].ending) == 0)
			return types[i].type;
	}
	return NULL;
}

static bool is_below(const char *path, const char *folder)
{
	return strncmp(path, folder, strlen(folder)) == 0;
}

/* The caller frees the result. NULL: there is no such file, or it cannot be read. */
static char *read_file(const char *dir, const struct console_copy *copy, const char *path,
		       size_t *ret_len)
{
	const char *copied = console_copy_find(copy, path, ret_len);
	char whole[PATH_MAX], *bytes = NULL;
	struct stat st;
	int fd = -1;

	if (copied != NULL)
		return memcpy(xmalloc(*ret_len + 1), copied, *ret_len);
	if (snprintf(whole, sizeof(whole), "%s%s", dir, path) < (int)sizeof(whole))
		fd = open(whole, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0)
		return NULL;
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_size <= FILE_MAX_BYTES) {
		bytes = xmalloc((size_t)st.st_size + 1);
		if (read(fd, bytes, (size_t)st.st_size) == st.st_size) {
			*ret_len = (size_t)st.st_size;
		} else {
			free(bytes);
			bytes = NULL;
		}
	}
	close(fd);
	return bytes;
}

/* The name of such a file identifies its content. */
static bool is_immutable(const char *path)
{
	return is_below(path, ASSETS) || is_below(path, VENDOR);
}

/* A file that is being sent. The answers with an immutable file share it. These files are large, and anyone may ask for
 * one on each connection without reading it. */
struct open_file {
	LIST_ENTRY(open_file) in_all;
	unsigned n_users;
	char *dir, *path, *bytes; /* owned */
	size_t len;
};

static LIST_HEAD(, open_file) open_files;

/* The caller calls file_release(). NULL: as read_file(). */
static struct open_file *file_acquire(const char *dir, const struct console_copy *copy,
				      const char *path)
{
	struct open_file *f;
	char *bytes;
	size_t len;

	LIST_FOREACH(f, &open_files, in_all)
	{
		if (is_immutable(path) && strcmp(f->dir, dir) == 0 && strcmp(f->path, path) == 0) {
			f->n_users++;
			return f;
		}
	}
	bytes = read_file(dir, copy, path, &len);
	if (bytes == NULL)
		return NULL;
	f = xmalloc(sizeof(*f));
	*f = (struct open_file){
		.n_users = 1, .dir = xstrdup(dir), .path = xstrdup(path), .bytes = bytes, .len = len
	};
	LIST_INSERT_HEAD(&open_files, f, in_all);
	return f;
}

static void file_release(void *file)
{
	struct open_file *f = file;

	if (--f->n_users > 0)
		return;
	LIST_REMOVE(f, in_all);
	free(f->dir);
	free(f->path);
	free(f->bytes);
	free(f);
}

/* Takes f, which an immutable file's 304 does not need. Such a file is too large to hash for each request. The ETag of
 * another is its hash: two versions of a page have the same size, and a package may give them the same time. */
static void reply_file(struct http_request *req, const char *type, struct open_file *f)
{
	const char *known = http_header(req, "If-None-Match");
	uint8_t hash[crypto_generichash_BYTES_MIN];
	char hex[2 * sizeof(hash) + 1], tag[sizeof(hex) + 2] = IMMUTABLE_TAG;
	bool may_change = !is_immutable(http_path(req));

	if (may_change) {
		crypto_generichash(hash, sizeof(hash), (const uint8_t *)f->bytes, f->len, NULL, 0);
		snprintf(tag, sizeof(tag), "\"%s\"",
			 sodium_bin2hex(hex, sizeof(hex), hash, sizeof(hash)));
	}
	http_reply_header(req, "Content-Type", type);
	http_reply_header(req, "ETag", tag);
	http_reply_header(req, "Vary", "Accept-Encoding");
	http_reply_header(req, "Cache-Control",
			  may_change ? "no-cache" : "public, max-age=31536000, immutable");
	if (known == NULL || strcmp(known, tag) != 0) {
		http_reply_borrow(req, f->bytes, f->len, file_release, f);
		return;
	}
	if (f != NULL)
		file_release(f);
	http_reply_take(req, 304, NULL, 0);
}

static void serve(const char *dir, const struct console_copy *copy, const char *path,
		  struct http_request *req)
{
	const char *type = type_of(path), *accepted = http_header(req, "Accept-Encoding");
	const char *known = http_header(req, "If-None-Match");
	struct open_file *f = NULL;
	char packed[PATH_MAX];

	if (type != NULL && is_immutable(http_path(req)) && known != NULL &&
	    strcmp(known, IMMUTABLE_TAG) == 0) {
		reply_file(req, type, NULL);
		return;
	}
	if (type != NULL && accepted != NULL && strstr(accepted, "gzip") != NULL &&
	    snprintf(packed, sizeof(packed), "%s.gz", path) < (int)sizeof(packed))
		f = file_acquire(dir, copy, packed);
	if (f != NULL)
		http_reply_header(req, "Content-Encoding", "gzip");
	else if (type != NULL)
		f = file_acquire(dir, copy, path);
	if (f != NULL)
		reply_file(req, type, f);
	else
		api_reply_error(req, CODE_NOT_FOUND, NULL, NULL);
}

static bool has_libraries(const char *dir)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s" VENDOR, dir);
	return access(path, X_OK) == 0;
}

/* Answer with the file `path` of dir. The libraries are in console_dir. */
static bool serve_site(const char *console_dir, const char *dir, const struct console_copy *copy,
		       const char *path, struct http_request *req)
{
	http_reply_header(req, "X-Content-Type-Options", "nosniff");
	if (strcmp(http_method(req), "GET") != 0 || is_below(path, "/v1/")) {
		http_reply_header(req, "Cache-Control", "no-store");
		return false;
	}
	http_reply_header(req, "Content-Security-Policy", POLICY);
	http_reply_header(req, "X-Frame-Options", "DENY");
	http_reply_header(req, "Referrer-Policy", "same-origin");
	if (strcmp(path, "/") != 0) {
		serve(dir, copy, path, req);
	} else if (has_libraries(console_dir)) {
		serve(dir, copy, "/index.html", req);
	} else {
		http_reply_header(req, "Content-Type", HTML);
		http_reply_header(req, "Refresh", "10");
		http_reply(req, 503, unbuilt_page, sizeof(unbuilt_page) - 1);
	}
	return true;
}

bool console_serve(const char *dir, const struct console_copy *copy, struct http_request *req)
{
	const char *path = http_path(req);
	char docs_dir[PATH_MAX];

	if (!is_below(path, DOCS))
		return serve_site(dir, dir, copy, path, req);
	snprintf(docs_dir, sizeof(docs_dir), "%s/../docs", dir);
	return serve_site(dir, docs_dir, NULL, path + strlen(DOCS) - 1, req);
}

bool console_serve_counter(const char *dir, struct http_request *req)
{
	const char *path = http_path(req);
	char counter_dir[PATH_MAX];

	if (is_below(path, VENDOR))
		return serve_site(dir, dir, NULL, path, req);
	snprintf(counter_dir, sizeof(counter_dir), "%s/../counter", dir);
	return serve_site(dir, counter_dir, NULL, path, req);
}
