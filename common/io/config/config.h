/* Reads configuration files strictly: each key must be declared, appear once, and have a valid
 * value.
 *
 * The parser, inih, accepts duplicate keys, joins indented lines and splits long ones, which would
 * hide mistakes. This module reports each of these as an error, with the file and the line:
 *
 *   hq.conf:12: unknown key 'listne' in [hq]; did you mean 'listen'?
 */
#ifndef TRIB_IO_CONFIG_H
#define TRIB_IO_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "common/core/err.h"

#define CONFIG_LINE_MAX 198 /* bytes, without the newline; inih reads at most 199 with it */
#define CONFIG_ERROR_BYTES 512

enum config_type {
	CONFIG_STRING, /* not empty */
	CONFIG_INT, /* decimal int64 in [min, max]; min == max == 0: any */
	CONFIG_BOOL, /* yes, no, true, false, on, off */
	CONFIG_ENDPOINT, /* HOST:PORT, [IPV6]:PORT or *:PORT; tcp:// may stand before each */
	CONFIG_PATH, /* a relative path starts at the directory of the configuration file */
};

struct config_key {
	const char *section, *key;
	enum config_type type;
	const char *fallback; /* default, written as in the file; NULL: none */
	bool required;
	int64_t min, max; /* CONFIG_INT */
	const char *help; /* one line */
};

struct config; /* values of one file */

struct endpoint {
	char host[256]; /* without brackets; "*" is any address */
	uint16_t port; /* 0: the kernel chooses */
};

/* Read the file at `path` and check it against the n_keys declared keys, which the config borrows
 * for its whole lifetime. On failure, err (CONFIG_ERROR_BYTES) gets one line without a newline.
 * ERR_IO: the file cannot be read. ERR_INVALID: everything else. */
int MUST_CHECK config_read(const char *path, const struct config_key *keys, size_t n_keys,
			   struct config **ret, char *err);

/* The same for text in memory. `name` is used as the file's name: in messages, and for the
 * directory at which relative paths start. */
int MUST_CHECK config_parse(const char *name, const char *text, size_t len,
			    const struct config_key *keys, size_t n_keys, struct config **ret,
			    char *err);

void config_destroy(struct config *c);

/* Return a copy, which config_set() may change. Aborts when out of memory. */
struct config *config_copy(const struct config *c);

/* Give a declared key a value, as a line of the file would; NULL gives it its fallback. ERR_INVALID. */
int MUST_CHECK config_set(struct config *c, const char *section, const char *key, const char *value,
			  char *err);

/* The value of a declared key of any type as text, or NULL. */
const char *config_text(const struct config *c, const char *section, const char *key);

/* Whether the key has a value, from the file or as its fallback. */
bool config_has(const struct config *c, const char *section, const char *key);

/* Values of declared keys, borrowed from c. Asking for an undeclared key or for another type is a
 * bug and asserts. config_string() is for strings, paths and endpoints; an endpoint always begins
 * with tcp://. It returns NULL where nothing is set. config_int() and config_bool() need a key that
 * has a fallback or is `required`. */
const char *config_string(const struct config *c, const char *section, const char *key);
int64_t config_int(const struct config *c, const char *section, const char *key);
bool config_bool(const struct config *c, const char *section, const char *key);

/* Report that a declared key's value is wrong, for a reason that the check of its type does not
 * know. Writes "FILE:LINE: 'key' in [section] " and then fmt to err. Returns ERR_INVALID. */
int config_refuse(const struct config *c, const char *section, const char *key, char *err,
		  const char *fmt, ...) __attribute__((format(printf, 5, 6)));

/* Host and port of a CONFIG_ENDPOINT key, which must have a value. */
void config_endpoint(const struct config *c, const char *section, const char *key,
		     struct endpoint *ret);

/* Parse one endpoint, written as CONFIG_ENDPOINT allows. ERR_INVALID leaves *ret untouched. */
int MUST_CHECK endpoint_parse(const char *s, struct endpoint *ret);

/* Write the keys as a sample configuration file, with their sections, fallbacks and help. */
void config_print_help(const struct config_key *keys, size_t n_keys, FILE *f);

#endif
