/* Validates the arguments of a request against the schemas of api/hq/.
 *
 * api/routes.py turns each schema into a constant `struct schema`, and describes the keywords. The
 * validator reports the first error in a `struct json_body`, with the field's path and a detail in
 * both languages. It never quotes a value, which could be a card or phone number. */
#ifndef TRIB_IO_VALIDATOR_H
#define TRIB_IO_VALIDATOR_H

#include <regex.h>

#include "common/io/http/json_body.h"

enum schema_type {
	SCHEMA_NULL = 1 << 0,
	SCHEMA_BOOLEAN = 1 << 1,
	SCHEMA_INTEGER = 1 << 2,
	SCHEMA_STRING = 1 << 3,
	SCHEMA_ARRAY = 1 << 4,
	SCHEMA_OBJECT = 1 << 5,
	SCHEMA_NUMBER = 1 << 6, /* whole or not; only in a body */
};

enum schema_format {
	SCHEMA_PLAIN,
	SCHEMA_DATE,
	SCHEMA_MONTH,
	SCHEMA_ACCOUNT,
	SCHEMA_STORE_CODE,
	SCHEMA_CARD_NUMBER, /* if Tributary has made it, its check digit must fit */
	SCHEMA_NOT_BLANK, /* it has more than white space */
};

struct schema_pattern { /* compiled at its first use */
	const char *text;
	bool is_compiled;
	regex_t regex;
};

struct schema_property {
	const char *name;
	const struct schema *schema;
	bool is_required;
	const char *fallback; /* the default as JSON, or NULL */
};

struct schema {
	unsigned types;
	bool is_opaque; /* the handler checks everything but the type */

	int64_t minimum, maximum;

	size_t min_length, max_length; /* in characters */
	size_t max_bytes; /* 0: no further limit */
	bool is_multiline; /* it may have control characters */
	enum schema_format format;
	const char *const *words; /* ends with NULL; or NULL for any text */
	struct schema_pattern *pattern; /* or NULL */
	const char *hint_zh, *hint_en; /* what the pattern or the format asks for */

	size_t min_items, max_items;
	const struct schema *items;

	const struct schema_property *properties; /* ends with one without a name */
};

/* The property of an object's schema, or NULL. The schema may be NULL. */
const struct schema_property *schema_find(const struct schema *object, const char *name);

/* Whether a text has this format. */
bool schema_has_format(const char *text, enum schema_format format);

/* Add a parameter of a path or a query to b, converted to the type that the object's schema gives
 * it: a list has commas between its items. name and text may be any bytes. If they are not UTF-8, or
 * the name comes twice, b keeps the error. */
void validator_add_parameter(struct json_body *b, const struct schema *object, const char *name,
			     const char *text);

/* Validate b->root against an object's schema, and fill in the defaults. An optional member that is
 * null is removed, unless its type includes null. Returns CODE_OK, or the first error, as
 * body_result() does. */
enum code validator_check(struct json_body *b, const struct schema *object);

#endif
