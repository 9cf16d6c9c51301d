/* Records the expiry dates that entries claim for a lot.
 *
 * `fold_entry()` checks an expiry only against the lot's terms as the entry itself states them.
 * So a store could expire value early by stating false terms. To detect that, the database and
 * the books check compare the claimed dates with the lot's real ones. */
#ifndef TRIB_HQ_EXPIRY_RECORD_H
#define TRIB_HQ_EXPIRY_RECORD_H

#include "common/core/ledger/account.h"

struct expiry_record { /* zeroed: no value has expired */
	bool is_claimed;
	/* The earliest last days that were claimed. LOT_NEVER: nothing of that part has expired. */
	int32_t expires, principal_expires;
};

/* Note an effect of an entry that fold_entry() has accepted, if value expires by it. */
void expiry_record_note(struct expiry_record *l, const Trib__V1__Entry *e,
			const Trib__V1__SliceEffect *s);

/* Whether a lot with these last days lasts longer than an expiry has claimed. */
bool expiry_record_is_early(const struct expiry_record *l, int32_t expires,
			    int32_t principal_expires);

#endif
