#include "hq/core/expiry_record.h"

void expiry_record_note(struct expiry_record *l, const Trib__V1__Entry *e,
			const Trib__V1__SliceEffect *s)
{
	if (e->body_case != TRIB__V1__ENTRY__BODY_EXPIRED ||
	    s->unit != TRIB__V1__UNIT__UNIT_VALUE || s->terms == NULL)
		return;
	if (!l->is_claimed)
		*l = (struct expiry_record){ true, LOT_NEVER, LOT_NEVER };
	if (s->bonus != 0 && s->terms->expires < l->expires)
		l->expires = s->terms->expires;
	if (s->principal != 0 && s->terms->principal_expires < l->principal_expires)
		l->principal_expires = s->terms->principal_expires;
}

bool expiry_record_is_early(const struct expiry_record *l, int32_t expires,
			    int32_t principal_expires)
{
	return l->is_claimed && (l->expires < expires || l->principal_expires < principal_expires);
}
