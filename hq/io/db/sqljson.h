/* Builds rows as JSON, to be passed to SQL functions such as jsonb_populate_recordset().
 *
 * Every function aborts when it runs out of memory. */
#ifndef TRIB_HQ_SQLJSON_H
#define TRIB_HQ_SQLJSON_H

#include <jansson.h>
#include <stdint.h>

/* New references. A NULL id is null. */
json_t *sqljson_uuid(const uint8_t *id);
json_t *sqljson_bytea(const void *data, size_t len);

/* Add fields to a row, or a row to an array. Both take their second argument. */
void sqljson_set(json_t *row, json_t *fields);
void sqljson_append(json_t *rows, json_t *row);

/* The parameter's text, for free(). Takes the value. */
char *sqljson_finish(json_t *value);

#endif
