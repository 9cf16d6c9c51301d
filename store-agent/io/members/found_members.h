/* Remembers HQ's answers to this store's searches by phone, so that the usual store finds its regulars
 * offline. A search comes before the sale that makes a store the usual one, so each answer first waits
 * in memory:
 *
 *   HQ's answer ──> memory, for an hour ──this is the usual store──> journal
 *
 * Invariants
 *   M6  The journal has an answer only while this is the account's usual store. It has the masked
 *       name, sealed, and a keyed hash of the number.
 *   M7  When a number is changed or erased, HQ notifies each store that has found the account by it.
 *       The store then deletes its answer, and keeps none that was under way. */
#ifndef TRIB_STORE_FOUND_MEMBERS_H
#define TRIB_STORE_FOUND_MEMBERS_H

#include "store-agent/io/journal/journal.h"

#define FOUND_WAITING_MAX 128
#define FOUND_MASKED_BYTES 128

struct store;

struct found_members {
	uint64_t n_forgotten; /* a search compares it before and after HQ's answer (M7) */
	uint64_t down_seq; /* at which the waiting answers were last looked at */
	size_t next; /* the slot of the oldest */
	struct found_waiting {
		uint64_t until_ms; /* monotonic; 0: the slot is empty */
		uint8_t phone_index[MEMBER_INDEX_BYTES];
		struct journal_found found;
	} waiting[FOUND_WAITING_MAX];
};

struct found_member {
	uint8_t account[ACCOUNT_ID_BYTES];
	char masked[FOUND_MASKED_BYTES]; /* JSON, as HQ has sent it */
};

/* Take one account of HQ's answer, whose facts are in the journal. The caller commits. */
void found_members_note(struct store *s, const char *phone, const uint8_t *id, const char *masked);

/* Commit the waiting answers of accounts whose usual store this has become, and drop old ones. No
 * transaction may be open. */
void found_members_keep(struct store *s);

/* Get the remembered accounts with this number. Returns how many. */
size_t found_members_find(struct store *s, const char *phone,
			  struct found_member ret[MEMBER_SEARCH_MAX]);

/* Delete the answers for an account, or all if id is NULL. ERR_FULL. */
int MUST_CHECK found_members_forget(struct store *s, const uint8_t *id);

#endif
