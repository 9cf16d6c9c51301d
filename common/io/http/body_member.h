/* Enters a part of a body that the validator has accepted, for checks across fields. */
#ifndef TRIB_IO_BODY_MEMBER_H
#define TRIB_IO_BODY_MEMBER_H

#include "common/io/http/json_body.h"

/* The scope of a member of s, so that body_refuse() can report its path. Nothing is checked. The
 * scope's value is NULL if the member is absent. It must not outlive s. */
static inline struct body_scope body_member(const struct body_scope *s, const char *name)
{
	return (struct body_scope){
		.body = s->body, .parent = s, .value = json_object_get(s->value, name), .name = name
	};
}

#endif
