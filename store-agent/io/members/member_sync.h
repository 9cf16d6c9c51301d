/* Synchronises the members on this host with those at HQ.
 *
 * Four background tasks (errands) do this. Each repeats its question until HQ has answered:
 *
 *   SEND       sends the changes that our tills made to HQ
 *   FETCH      gets our own accounts' records: after MemberNews, on a new host, with a new key
 *   BIRTHDAYS  gets who in the chain has a birthday today, if a rule needs it; only kept in memory
 *   STAFF_LOG  sends the staff's sign-ins and sensitive acts, which are personal data too
 *
 * Invariants
 *   M4  The journal records what is left to send and to fetch, so a restart loses nothing.
 *   M5  If MemberNews arrives while a fetch is waiting for its answer, the agent drops that answer.
 *       It may contain a member whom HQ has just instructed the host to delete. */
#ifndef TRIB_STORE_MEMBER_SYNC_H
#define TRIB_STORE_MEMBER_SYNC_H

#include "common/core/ids.h"
#include "store-agent/io/members/member_call.h"

enum member_errand_kind {
	MEMBER_SEND,
	MEMBER_FETCH,
	MEMBER_BIRTHDAYS,
	MEMBER_STAFF_LOG,
	MEMBER_ERRANDS
};

struct member_errand {
	struct member_call call;
	ev_timer timer; /* runs unless the call is under way */
	uint32_t pause_ms; /* grows while the errand gets nowhere */
	bool is_overtaken; /* M5 */
};

struct member_birthdays {
	int32_t day;
	int64_t last_no;
	uint64_t again_ms; /* monotonic */
	size_t n;
	uint8_t (*accounts)[ACCOUNT_ID_BYTES]; /* as member_post_birthday() names them; owned */
};

struct member_sync {
	struct member_errand errands[MEMBER_ERRANDS];
	uint8_t sent_to[ACCOUNT_ID_BYTES]; /* so that a change that HQ postpones delays no other */
	bool has_other_key; /* our key is not the one that sealed our members, or is lost */
	struct member_birthdays birthdays;
};

void member_sync_start(struct store *s);

/* Ends all calls too. It need not have been started. */
void member_sync_stop(struct store *s);

/* There is new work for this errand. */
void member_sync_wake(struct store *s, enum member_errand_kind kind);

#endif
