/* Reads a string of a JSON object. Both functions accept any value as the object, also NULL. A result
 * that is not a constant belongs to the object. */
#ifndef TRIB_JSON_TEXT_H
#define TRIB_JSON_TEXT_H

#include <jansson.h>

/* The member with this name, or NULL if it is missing or no string. */
static inline const char *json_text_or_null(const json_t *object, const char *name)
{
	return json_string_value(json_object_get(object, name));
}

/* The same, but "" in place of NULL. */
static inline const char *json_text(const json_t *object, const char *name)
{
	const char *text = json_text_or_null(object, name);

	return text != NULL ? text : "";
}

#endif
