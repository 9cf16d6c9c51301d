/* Keeps the box's members and HQ's in step, by three errands. Each asks until HQ has answered:
 *
 *   SEND       our tills' changes go up
 *   FETCH      the records of our own accounts come down: after HQ's news, in a new box, with a new key
 *   BIRTHDAYS  who in the chain has one today, if a rule asks for it; this is kept only in memory
 *
 * Invariants
 *   M4  the journal says what is left to send and to fetch, so a restart loses nothing
 *   M5  an answer that was under way when news came is dropped: it may have a forgotten member */
#ifndef TRIB_STORE_MEMBER_SYNC_H
#define TRIB_STORE_MEMBER_SYNC_H

#include "common/core/ids.h"
#include "store-agent/io/members/member_call.h"

enum member_errand_kind {
	MEMBER_SEND,
	MEMBER_FETCH,
	MEMBER_BIRTHDAYS,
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
	uint8_t sent_to[ACCOUNT_ID_BYTES]; /* so that a change that HQ puts off holds up no other */
	bool has_other_key; /* than the one that sealed our members, or none */
	struct member_birthdays birthdays;
};

void member_sync_start(struct store *s);

/* Ends all calls too. It need not have been started. */
void member_sync_stop(struct store *s);

/* There is new work for this errand. */
void member_sync_wake(struct store *s, enum member_errand_kind kind);

#endif
