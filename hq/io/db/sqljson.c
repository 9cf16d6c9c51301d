#include "hq/io/db/sqljson.h"

#include <sodium.h>
#include <stdlib.h>

#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"

json_t *sqljson_uuid(const uint8_t *id)
{
	char hex[33];

	return id != NULL ? xcheck(json_string(sodium_bin2hex(hex, sizeof(hex), id, 16))) :
			    json_null();
}

json_t *sqljson_bytea(const void *data, size_t len)
{
	struct sqltext text = { 0 };
	json_t *json;

	sqltext_add_hex(&text, data, len);
	json = json_string(text.data);
	sqltext_finish(&text);
	return xcheck(json);
}

void sqljson_set(json_t *row, json_t *fields)
{
	if (json_object_update_new(row, fields) < 0)
		abort();
}

void sqljson_append(json_t *rows, json_t *row)
{
	if (json_array_append_new(rows, row) < 0)
		abort();
}

char *sqljson_finish(json_t *value)
{
	char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);

	json_decref(value);
	return xcheck(text);
}
