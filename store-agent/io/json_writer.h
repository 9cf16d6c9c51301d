/* Writes JSON text directly into a buffer that is reused.
 *
 * The agent answers tills very often, so it builds no tree of JSON values for an answer. */
#ifndef TRIB_STORE_JSON_WRITER_H
#define TRIB_STORE_JSON_WRITER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct json_writer {
	char *data; /* owned; NUL behind len */
	size_t len, cap;
};

/* All of these abort when out of memory. */
void writer_clear(struct json_writer *w);
void writer_finish(struct json_writer *w);
void writer_raw(struct json_writer *w, const char *s);
void writer_bytes(struct json_writer *w, const char *s, size_t len);
void writer_int(struct json_writer *w, int64_t v);

/* Append s as a JSON string; NULL becomes null. */
void writer_string(struct json_writer *w, const char *s);

/* Append "name": after writer_comma(). The functions below also append the value. */
void writer_key(struct json_writer *w, const char *name);
void writer_key_int(struct json_writer *w, const char *name, int64_t v);
void writer_key_string(struct json_writer *w, const char *name, const char *s);
void writer_key_bool(struct json_writer *w, const char *name, bool v);

/* Append a comma, unless the buffer is empty or ends with an opening bracket. */
void writer_comma(struct json_writer *w);

/* The value is the time in RFC 3339, with offset and milliseconds. */
void writer_key_time(struct json_writer *w, const char *name, int64_t wall_ms,
		     int32_t utc_offset_min);

/* The value is a date, "2027-01-31"; day counts from 1970-01-01, and LOT_NEVER becomes null. */
void writer_key_day(struct json_writer *w, const char *name, int32_t day);

#endif
