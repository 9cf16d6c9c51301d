/* Stores and reads the store's members in the journal.
 *
 * Each member is sealed, and has the keyed hashes by which a search finds it (member.h). A record
 * from a till is also queued for HQ; member_sync.h sends it. */
#ifndef TRIB_STORE_MEMBERS_H
#define TRIB_STORE_MEMBERS_H

#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "store-agent/io/member.h"
#include "store-agent/io/members/found_members.h"
#include "store-agent/io/members/member_sync.h"
#include "store-agent/io/members/staff_log.h"

struct members {
	struct member_keys keys;
	struct member_call *calls; /* that wait for HQ; borrowed */
	size_t n_calls;
	struct member_sync sync;
	struct found_members found;
	struct staff_log staff_log;
};

/* Store the member of an account. The members' key must be ready. ERR_FULL: the disk is full. */
int MUST_CHECK members_keep(struct store *s, const uint8_t id[ACCOUNT_ID_BYTES],
			    const struct member *m);

/* As members_keep(), for a till's record, which then goes to HQ too. */
int MUST_CHECK members_register(struct store *s, const uint8_t *id, const json_t *record);

/* As members_keep(), for a record that comes from HQ with its account. Also ERR_INVALID. */
int MUST_CHECK members_take_back(struct store *s, const Trib__V1__MemberFound *found);

/* Keep only the account's facts, and copy its id. Errors as above. */
int MUST_CHECK members_take_account(struct store *s, const Trib__V1__MemberFound *found,
				    uint8_t *ret_id);

/* False: we have no member of this account, or cannot read it. */
bool members_read(struct store *s, const uint8_t *id, struct member *ret);

/* True if the account has a member with another name, phone number or birthday than the record. */
bool members_has_other(struct store *s, const uint8_t *id, const json_t *record);

/* Fill in the birthday of the account's member, if this store has the record or if it is today.
 * It stays unknown if HQ has reported that it is a second one of its phone number. */
void members_load_birthday(struct store *s, struct account *a);

/* Store a privacy notice that HQ has sent (privacy_notice.h). ERR_FULL. */
int MUST_CHECK members_keep_notice(struct store *s, const char *notice);

/* The newest privacy notice that this host has, as a new object. */
json_t *members_read_notice(struct store *s);

#endif
