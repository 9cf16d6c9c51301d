/* Reads a request's JSON object strictly, field by field.
 *
 * The caller asks for each field by name, with its bounds. A field that the caller never asks for
 * is an error, so a client notices a misspelt field.
 *
 *   struct json_body b;
 *   struct body_scope lines, line;
 *
 *   body_init(&b, text, len);
 *   card = body_text(&b.top, "card_no", BODY_REQUIRED, &(struct body_text){1, 64, BODY_PRINTABLE});
 *   amount = body_int(&b.top, "amount", BODY_REQUIRED, 1, AMOUNT_MAX, 0);
 *   n = body_array(&b.top, "lines", BODY_OPTIONAL, 1, SALE_MAX_LINES, &lines);
 *   for (i = 0; i < n && body_item(&lines, i, &line); i++) {
 *           sku = body_text(&line, ...);
 *           body_end(&line);
 *   }
 *   code = body_result(&b);       // CODE_OK, or the first error, with b.param "lines[3].sku"
 *   ...                           // strings are valid until
 *   body_finish(&b);
 *
 * The body keeps the first error. After an error, every reader returns its empty value, so the
 * caller checks for an error only once, at the end.
 */
#ifndef TRIB_IO_JSON_BODY_H
#define TRIB_IO_JSON_BODY_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/code.h"
#include "common/core/err.h"

#define BODY_MAX_DEPTH 16
#define BODY_SCOPE_MAX_FIELDS 40
#define BODY_PARAM_BYTES 160
#define BODY_DETAIL_BYTES 320

struct json_body;

/* One object or array of the request. */
struct body_scope {
	struct json_body *body;
	const struct body_scope *parent; /* NULL: this is the whole request */
	json_t *value; /* borrowed from the body; NULL: absent */
	const char *name; /* in the parent, or NULL */
	size_t index; /* in the parent, where name is NULL */
	size_t n_known;
	const char *known[BODY_SCOPE_MAX_FIELDS]; /* names asked for */
};

struct json_body { /* points into itself: do not copy */
	json_t *root;
	struct body_scope top;
	/* The first error, but an unknown field replaces a missing one. CODE_OK: no error. */
	enum code code;
	char param[BODY_PARAM_BYTES]; /* where it is, or "" */
	char detail[BODY_DETAIL_BYTES]; /* what is wrong in English, or "" */
	char detail_zh[BODY_DETAIL_BYTES]; /* the same in Chinese */
};

enum body_need {
	BODY_OPTIONAL,
	BODY_REQUIRED
};

enum body_charset {
	BODY_ANY, /* valid UTF-8 without control characters */
	BODY_PRINTABLE, /* ASCII 0x21 to 0x7e: no spaces */
	BODY_DIGITS,
	BODY_NAME, /* [A-Za-z0-9_.-] */
};

struct body_text {
	size_t min, max; /* bytes */
	enum body_charset charset;
};

/* Parse the text; an empty text counts as {}. b->code keeps an error: CODE_BAD_JSON (syntax, depth
 * over BODY_MAX_DEPTH, duplicate keys, not an object, NUL in a string), CODE_BAD_VALUE (a number
 * that neither int64 nor double can hold). Borrows nothing. Pair with body_finish. */
void body_init(struct json_body *b, const char *text, size_t len);

/* The same for a value that is parsed already; the body holds a reference to it. Only the value's
 * parser can refuse duplicate keys. */
void body_init_value(struct json_body *b, json_t *value);

/* End the top scope. Returns the first error, or CODE_OK. */
enum code body_result(struct json_body *b);
void body_finish(struct json_body *b);

/* Facts for api_reply_error: those of api_detail(), or NULL where there is none; new reference. */
json_t *body_facts(const struct json_body *b);

/* Whether the object has the field, null included. Counts as asking for it. */
bool body_has(struct body_scope *s, const char *name);

/* Readers. name is static. null counts as absent where optional, else as a wrong value. Wrong type
 * or range: CODE_BAD_VALUE; absent though required: CODE_MISSING_FIELD. */
const char *body_text(struct body_scope *s, const char *name, enum body_need need,
		      const struct body_text *bounds); /* NULL where absent */
int64_t body_int(struct body_scope *s, const char *name, enum body_need need, int64_t min,
		 int64_t max, int64_t fallback);
bool body_bool(struct body_scope *s, const char *name, enum body_need need, bool fallback);
json_t *body_raw(struct body_scope *s, const char *name, enum body_need need); /* borrowed */

/* Index of the field's word in the NULL-ended words, or -1 where absent or wrong. */
int body_word(struct body_scope *s, const char *name, enum body_need need,
	      const char *const *words);

/* The same for a value that the caller has read already. v may be NULL. */
int body_check_word(const struct body_scope *s, const char *name, const json_t *v,
		    const char *const *words);

/* Enter an object; false where it is absent or wrong. Leave it with body_end. ret must not outlive
 * s, and s must not move. */
bool body_object(struct body_scope *s, const char *name, enum body_need need,
		 struct body_scope *ret);

/* Enter an array of min to max items; the number of items, 0 where it is absent or wrong. */
size_t body_array(struct body_scope *s, const char *name, enum body_need need, size_t min,
		  size_t max, struct body_scope *ret);

/* Enter the i-th item, which must be an object. False if it is not, or after an error. */
bool body_item(const struct body_scope *array, size_t i, struct body_scope *ret);

/* The i-th item, which must be a string. NULL if it is not, or after an error. */
const char *body_item_text(const struct body_scope *array, size_t i,
			   const struct body_text *bounds);

/* Refuse a field whose text is a mistyped card number (cards.h). card_no may be NULL. */
void body_check_card(struct body_scope *s, const char *name, const char *card_no);

/* Refuse the fields of an object that were not asked for: CODE_UNKNOWN_FIELD. */
void body_end(struct body_scope *s);

/* Report an error of the caller's own at a field of s (name NULL: s itself). zh and en say what is
 * wrong, in words that follow the field's name. */
void body_refuse(const struct body_scope *s, const char *name, enum code code, const char *zh,
		 const char *en);

/* The same at the i-th item of an array. */
void body_refuse_item(const struct body_scope *array, size_t i, enum code code, const char *zh,
		      const char *en);

/* As body_refuse(), but zh and en are formats for printf(), which both take the same arguments. */
#define BODY_REFUSEF(s, name, code, zh, en, ...)                     \
	do {                                                         \
		char zh_[BODY_DETAIL_BYTES], en_[BODY_DETAIL_BYTES]; \
		body_format(zh_, zh, __VA_ARGS__);                   \
		body_format(en_, en, __VA_ARGS__);                   \
		body_refuse(s, name, code, zh_, en_);                \
	} while (0)

/* Format a detail. If it is too long, it is cut between two characters. */
void body_format(char ret[BODY_DETAIL_BYTES], const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));

/* Whether all len bytes of the text, which is UTF-8, belong to the charset. */
bool body_is_in_charset(const char *s, size_t len, enum body_charset charset);

#endif
