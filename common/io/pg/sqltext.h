/* Builds text-format parameters for libpq piece by piece, and reads values from text-format
 * results. Every function aborts when out of memory. */
#ifndef TRIB_IO_SQLTEXT_H
#define TRIB_IO_SQLTEXT_H

#include <libpq-fe.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

struct sqltext { /* zero is empty; data is NUL-terminated once anything was added */
	char *data; /* owned */
	size_t len, cap;
};

void sqltext_add(struct sqltext *t, const char *s);
void sqltext_add_part(struct sqltext *t, const char *s, size_t len);
void sqltext_addf(struct sqltext *t, const char *fmt, ...)
	__attribute__((format(printf, 2, 3), nonnull(2)));

/* One bytea as \x… */
void sqltext_add_hex(struct sqltext *t, const void *data, size_t len);

/* An array such as "{a,b}", or "{}": add its items, if any, then call sqltext_array_end(). */
void sqltext_item_int(struct sqltext *t, int64_t v);
void sqltext_item_bytes(struct sqltext *t, const void *data, size_t len);
void sqltext_item_uuid(struct sqltext *t, const uint8_t id[16]);
void sqltext_array_end(struct sqltext *t);

/* Free the text. sqltext_wipe() also overwrites it first: use it for secrets. */
void sqltext_finish(struct sqltext *t);
void sqltext_wipe(struct sqltext *t);

/* Columns of a text-format result. SQL's NULL counts as 0, "" and false. */
int64_t pg_int(const PGresult *r, int row, int col);
bool pg_bool(const PGresult *r, int row, int col);
const char *pg_text(const PGresult *r, int row, int col);
bool pg_null(const PGresult *r, int row, int col);

/* Read a bytea of exactly len bytes; else ERR_INVALID. */
int MUST_CHECK pg_bytes(const PGresult *r, int row, int col, void *ret, size_t len);

/* Read a uuid; else ERR_INVALID. */
int MUST_CHECK pg_uuid(const PGresult *r, int row, int col, uint8_t ret[16]);

/* Read a bytea of any length; the caller frees *ret. ERR_INVALID. */
int MUST_CHECK pg_bytes_dup(const PGresult *r, int row, int col, uint8_t **ret, size_t *ret_len);

/* Read the text of an integer[], such as "{1,2}". The caller frees the result; NULL: it is empty. */
int32_t *pg_ints_dup(const char *text, size_t *ret_n);

/* A copy of the rows, for PQclear(). */
PGresult *pg_copy(const PGresult *r);

/* Overwrite a secret in the result's own memory. */
void pg_wipe(const PGresult *r, int row, int col);

#endif
