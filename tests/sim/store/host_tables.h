/* The tables on a simulated host's disk. They model the SQLite database of a store's agent.
 *
 * The model of io writes them in these transactions:
 *
 *   one transaction a turn      entry, account and its slices, order, key, receipt, and the
 *                               question or surplus that the entry settles
 *   one for each down batch     down messages, what they bring, questions that they ask
 *
 * Readers access the rows directly. A writer must call disk_touch() first (disk.h). Otherwise a
 * simulated power failure could not undo the uncommitted write. */
#ifndef TRIB_SIM_HOST_TABLES_H
#define TRIB_SIM_HOST_TABLES_H

#include "store-agent/core/agent.h"
#include "tests/sim/world.h"

#define HOST_MAX_ENTRIES 4096
#define HOST_MAX_DOWN 4096
#define HOST_MAX_FOREIGN 512

enum host_location { /* of a receipt */
	HOST_LOCATION_HERE,
	HOST_LOCATION_AWAY,
	HOST_LOCATION_BACK, /* here again; other stores may have refunded from it */
};

struct entry_row {
	const uint8_t *bytes;
	size_t len;
	uint8_t head[HEAD_BYTES];
	const Trib__V1__Entry *entry;
	int64_t refunded; /* if the entry is a receipt: the sum refunded so far */
	const Trib__V1__Returned *returned; /* and what has come back of its lines; or NULL */
	enum host_location location;
	int64_t refund_of; /* receipt number that the entry refunds; 0: none */
	bool is_undone; /* a cancel undid that refund */

	/* only at HQ: what its own entry about this one says */
	int64_t lost; /* value and points that were spent twice */
	/* that it paid, though its incarnation collected no such debt any more */
	int64_t points_forgiven;
	bool is_off_receipt;
	bool is_quarantined, was_quarantined;
	size_t n_lacks; /* that were written off */
	Trib__V1__SliceEffect *lacks;
	struct coupon_use { /* of a sale, as in trib.coupon_use */
		int64_t lot; /* 0: none */
		bool is_back;
	} coupons[WORLD_COUPON_RULES];
};

struct down_row {
	const uint8_t *bytes;
	size_t len;
	uint8_t head[HEAD_BYTES];
	const Trib__V1__DownMessage *message;
	bool is_question; /* HQ asks something, and no entry has answered it yet */
	bool is_redo; /* at HQ: a grant that is back, and not booked again */
	bool is_note_due; /* the same for the note of a coupon */
	bool is_refused; /* a grant that the host could not take in */
};

/* another incarnation's receipt that lies here; the core knows it as -(index + 1) */
struct foreign_row {
	const Trib__V1__ReceiptName *name;
	const Trib__V1__Entry *entry;
	int64_t refunded;
	const Trib__V1__Returned *returned;
	bool is_away;
};

struct surplus_row {
	bool is_there, is_idle;
	uint64_t after_seq;
};

struct account_row {
	bool is_known;
	int32_t used_day; /* when a till last used it, or HQ refilled it */
	int64_t points_passed; /* debt that it has taken over from other incarnations */
	int64_t points_collected; /* of that debt */
	struct surplus_row surplus;
	/* HQ's last facts that include the records of the account's lots; or NULL */
	const Trib__V1__AccountFacts *lots_reported;
	struct account account;
};

struct key_row {
	struct agent_record record;
	enum code code; /* of a refusal */
};

struct host_tables {
	uint64_t n_entries, n_down; /* row 0 of each holds only the chain's first head */
	size_t n_foreign;
	bool has_history;
	uint64_t n_history[WORLD_MAX_HOSTS]; /* entries, by earlier incarnation */
	struct position booked; /* end of what is booked, by HQ's newest ack on the disk */
	uint64_t relayed_seq;
	struct position proof; /* HQ has booked this, and the journal does not have it */
	struct run run;
	bool is_run_welcomed, is_run_old;
	struct agent_record *orders; /* by order number; each number has one verb */
	struct key_row *keys;
	struct account_row accounts[WORLD_MAX_ACCOUNTS];
	struct foreign_row foreign[HOST_MAX_FOREIGN];
	struct entry_row entries[HOST_MAX_ENTRIES + 1];
	struct down_row down[HOST_MAX_DOWN + 1];
};

/* Empty tables for (node, incarnation). */
struct host_tables *host_tables_create(struct world *w, int32_t node, uint32_t incarnation);

/* An image of the tables. */
struct host_tables *host_tables_copy(struct world *w, const struct host_tables *t);

/* Head 0 of the stream that goes in that direction. */
void host_seed(int direction, int32_t node, uint32_t incarnation, uint8_t ret_head[HEAD_BYTES]);

/* Copy an account. Only the slices and item lots in use are copied, because the arrays are large. */
void account_copy(struct account *to, const struct account *from);

/* The position after entry seq, and after down message seq. */
struct position host_entry_at(const struct host_tables *t, uint64_t seq);
struct position host_down_at(const struct host_tables *t, uint64_t seq);

#endif
