/* Splits the source of a rule set into parts for sending to stores, and joins the parts again.
 *
 * The source is the rule file with its price lists, as one byte string. The catalog travels as one
 * more price list.
 *
 *   source   rule file ‖ 0 ‖ name ‖ 0 ‖ price list ‖ 0 ‖ name ‖ 0 ‖ price list …
 *   parts    pieces of the source; each is named by its SHA-256
 *   index    these names in their order, cut into parts too
 *   top      the names of the index's parts: what HQ signs
 *
 * The content decides where a part ends, not a fixed length. So a changed or added line changes one
 * part of the source and one of the index, and shifts no other part. A store keeps its parts, so HQ
 * sends only those that changed.
 */
#ifndef TRIB_IO_RULE_SOURCE_H
#define TRIB_IO_RULE_SOURCE_H

#include "common/io/rules/rule_file.h"

#define RULE_SOURCE_MAX_BYTES ((size_t)64 * 1024 * 1024)
#define RULE_PART_MAX_BYTES 16384
#define RULE_HASH_BYTES 32
#define RULE_TOP_MAX_BYTES (1024 * RULE_HASH_BYTES)

struct rule_bytes { /* zero is empty */
	uint8_t *data; /* owned: free() it */
	size_t len, cap;
};

/* Append. ERR_FULL: memory ran out, or the whole would be longer than RULE_SOURCE_MAX_BYTES. */
int MUST_CHECK rule_bytes_add(struct rule_bytes *b, const void *data, size_t len);

void rule_hash(const void *data, size_t len, uint8_t ret[RULE_HASH_BYTES]);

/* Append a price list to a source that has its rule file, unless it has that list already.
 * ERR_INVALID: the text has a NUL. ERR_FULL as above. */
int MUST_CHECK rule_source_add_list(struct rule_bytes *source, const char *name, const char *text,
				    size_t len);

/* The text of a source's price list, which is not followed by a NUL if it is the last one. Borrowed from the source.
 * NULL: it has no such list. */
const char *rule_source_list(const uint8_t *source, size_t len, const char *name, size_t *ret_len);

/* rule_file_read() of a source. The result borrows nothing. */
int MUST_CHECK rule_source_read(const uint8_t *source, size_t len, struct rule_file **ret,
				char *err);

/* Call `each` for all parts of the source and of its index, and append the top to *top. A negative
 * result of `each` ends this, and is returned. ERR_FULL. */
int MUST_CHECK rule_source_cut(const uint8_t *source, size_t len,
			       int (*each)(void *ctx, const uint8_t *part, size_t len), void *ctx,
			       struct rule_bytes *top);

/* Appends the part of that name to *to. ERR_NOT_FOUND, ERR_FULL. */
typedef int rule_part_reader(void *ctx, const uint8_t hash[RULE_HASH_BYTES], struct rule_bytes *to);

/* Append the source of a top to *source. The reader's errors; ERR_INVALID: it is no top. */
int MUST_CHECK rule_source_join(const uint8_t *top, size_t len, rule_part_reader *read_part,
				void *ctx, struct rule_bytes *source);

#endif
