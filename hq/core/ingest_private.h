/* The state of ingest, and the functions that the `ingest*.c` files share. Other modules use
 * ingest.h, which also has the invariants. */
#ifndef TRIB_HQ_INGEST_PRIVATE_H
#define TRIB_HQ_INGEST_PRIVATE_H

#include "hq/core/ingest.h"

#define HOLDING_CELLS 65536u
#define POSTING_CELLS 32768u
#define TOTAL_CELLS 16384u
#define OWED_CELLS 8192u
#define RECEIPT_CELLS 8192u
#define INGEST_ARENA_BYTES (32u << 20)

struct blocked_key {
	int32_t store;
	uint32_t incarnation;
	uint8_t account[ACCOUNT_ID_BYTES];
};
struct blocked {
	struct blocked_key key;
	uint64_t n; /* entries in quarantine */
};

/* The memory of one group. There are two: one group can be built while another is written. */
struct ingest_room {
	uint64_t no; /* the group's number, which is never used again */
	struct ingest_queue *queue; /* that it takes entries from */
	size_t n_store_rows; /* rows without HQ's own */
	struct position hq_end; /* end of HQ's journal after this group */
	struct cells blocked; /* pairs that this group adds to those in the books */
	struct arena arena; /* unpacked entries */
	struct ingest_group group;

	struct holding_delta holding_rows[HOLDING_CELLS];
	uint32_t holding_slots[2 * HOLDING_CELLS], holding_order[2 * HOLDING_CELLS];
	struct lot_sum lot_rows[HOLDING_CELLS]; /* each lot has at least one holding */
	uint32_t lot_slots[2 * HOLDING_CELLS], lot_order[2 * HOLDING_CELLS];
	struct posting_sum posting_rows[POSTING_CELLS];
	uint32_t posting_slots[2 * POSTING_CELLS], posting_order[2 * POSTING_CELLS];
	struct total_sum total_rows[TOTAL_CELLS];
	uint32_t total_slots[2 * TOTAL_CELLS], total_order[2 * TOTAL_CELLS];
	struct owed_delta owed_rows[OWED_CELLS];
	uint32_t owed_slots[2 * OWED_CELLS], owed_order[2 * OWED_CELLS];
	struct receipt_sum receipt_rows[RECEIPT_CELLS];
	uint32_t receipt_slots[2 * RECEIPT_CELLS], receipt_order[2 * RECEIPT_CELLS];
	struct blocked blocked_rows[INGEST_MAX_ENTRIES];
	uint32_t blocked_slots[2 * INGEST_MAX_ENTRIES], blocked_order[2 * INGEST_MAX_ENTRIES];
	uint8_t arena_memory[INGEST_ARENA_BYTES];
};

struct ingest_late {
	const Trib__V1__Entry *entry; /* at which the last build ended; or NULL */
	uint32_t stream;
	uint64_t seq;
	const struct late_facts *facts; /* borrowed; NULL: not read yet */
};

struct ingest {
	uint32_t hq_epoch;
	uint8_t account_key[ACCOUNT_KEY_BYTES];
	struct position hq_journal; /* booked */

	struct ingest_queue shared; /* of all streams that are not set apart */
	uint32_t n_apart;
	uint32_t *apart; /* these are (G11); it has cap_streams slots */
	uint32_t next_apart; /* index in `apart`: whose turn is next */
	unsigned n_since; /* shared groups since the last one of a stream set apart */

	bool must_quarantine; /* the database refused the culprit in a group of its own */
	uint32_t culprit_stream;
	uint64_t culprit_seq;
	size_t group_max; /* limit of all groups, by ingest_set_group_max() */
	uint64_t group_no; /* number of the last group */
	char detail[200]; /* why the database refused the culprit */

	uint32_t free_transit, n_transits;
	struct {
		uint32_t next; /* index + 1 */
		struct transit t;
	} transits[INGEST_MAX_TRANSITS];

	uint32_t n_streams, cap_streams;
	struct ingest_stream *streams; /* first_streams, or borrowed; so is `apart` */
	struct ingest_stream first_streams[INGEST_FIRST_STREAMS];
	uint32_t first_apart[INGEST_FIRST_STREAMS];
	struct cells blocked; /* pairs in quarantine in the books */
	struct blocked blocked_rows[INGEST_MAX_BLOCKED];
	uint32_t blocked_slots[2 * INGEST_MAX_BLOCKED], blocked_order[2 * INGEST_MAX_BLOCKED];

	ingest_rules_finder *find_rules;
	void *rules_ctx;
	uint64_t lacking_rules;
	bool is_paused;
	uint32_t waiter; /* the stream at whose waiting entry the last build ended; index + 1 */
	struct ingest_late late;
	int64_t clock_ms; /* by ingest_set_clock() */
	int32_t utc_offset_min; /* by ingest_set_utc_offset() */
	int32_t first_open_day;

	struct fold fold; /* of the entry at hand */
	bool is_typed; /* that entry belongs into the group's `typed` */
	unsigned n_out; /* groups that are out */
	struct ingest_room *now; /* of the group that is being built, or was built last */
	struct ingest_room rooms[2];
};

/* ---- ingest.c ---- */

/* While a group is being built: the group before it, which is still out; NULL: there is none. */
const struct ingest_room *ingest_before(const struct ingest *g);

void ingest_clear_room(struct ingest_room *r);

/* Bring the group's sums into key order (G6). */
void ingest_sort(struct ingest_group *out);

/* Number an entry of HQ's own, which is in the group's arena, and add it to the group's rows. */
void ingest_add_own(struct ingest *g, Trib__V1__Entry *e, int64_t wall_ms);

/* ---- ingest_late.c ---- */

bool ingest_is_late(const struct ingest_stream *of, const Trib__V1__Entry *e);

/* Why an incarnation in this state cannot have the entry, or NULL. */
const char *ingest_incarnation_fault(const struct ingest_stream *of, const Trib__V1__Entry *e);

/* False: the late entry must wait for the next group. */
bool ingest_has_late_facts(struct ingest *g, const struct cursor_row *c, const Trib__V1__Entry *e);

/* Make the group that of this late entry. */
void ingest_judge_late(struct ingest *g, struct cursor_row *c, const Trib__V1__Entry *e);

/* Add the verdict on the group's late entry, if any, and what it posts. */
void ingest_add_verdict(struct ingest *g, int64_t wall_ms);

/* ---- ingest_dates.c ---- */

/* The day on which e spends what it takes; 0: its kind may take expired value. */
int32_t ingest_spending_day(const struct ingest *g, const Trib__V1__Entry *e);

/* Whether the effect takes a part that had expired by that day, as far as the group knows. d may
 * be NULL. */
bool ingest_takes_expired(const Trib__V1__SliceEffect *s, const struct holding_delta *d,
			  int32_t day);

/* Note the date of an entry that is being booked, after its verdict if it is late. Returns its posting day. */
int32_t ingest_note_date(struct ingest *g, const struct cursor_row *c, const Trib__V1__Entry *e);

/* The same for an entry that leaves the quarantine. */
int32_t ingest_note_repair_date(struct ingest *g, const Trib__V1__Entry *e);

/* Add HQ's entries for the group's runs of such entries. */
void ingest_add_redated(struct ingest *g, int64_t wall_ms);

/* ---- ingest_blocked.c ---- */

struct blocked_key ingest_blocked_key(int32_t store, uint32_t incarnation,
				      const uint8_t account[ACCOUNT_ID_BYTES]);
void ingest_add_blocked(struct cells *to, const struct blocked_key *key, uint64_t n);

/* ---- ingest_queue.c ---- */

void ingest_queue_init(struct ingest_queue *q);

/* The queue that the stream's batches wait in. */
struct ingest_queue *ingest_queue_of(struct ingest *g, struct ingest_stream *s);

/* The queue for the next group; NULL: nothing can be booked. */
struct ingest_queue *ingest_next_queue(struct ingest *g);

/* True if the next group is for a stream that is set apart, though others wait as well. */
bool ingest_is_turn_apart(const struct ingest *g);

/* The group in r was booked: the next groups are larger, and its store may return to the shared
 * queue. */
void ingest_go_on(struct ingest *g, const struct ingest_room *r);

/* Set the culprit's stream apart (G11). No group may be out. */
void ingest_set_apart(struct ingest *g, uint32_t stream);

/* The same for a stream that is not at fault. */
void ingest_give_queue(struct ingest *g, uint32_t stream);

/* ---- ingest_wait.c ---- */

/* True: the group ends before this entry. */
bool ingest_must_wait(struct ingest *g, uint32_t stream, const Trib__V1__Entry *e);

/* The database has refused this entry alone. True: it waits, instead of being quarantined. */
bool ingest_bears_refusal(struct ingest *g, uint32_t stream, const Trib__V1__Entry *e);

/* ---- ingest_transit.c ---- */

/* How many slices an entry with this down_seq covers that no earlier entry covers. */
size_t ingest_count_covered(const struct ingest *g, const struct ingest_stream *s,
			    uint64_t down_seq);

/* Add these slices to the store's holdings, and count them in its cursor (G8). */
void ingest_cover(struct ingest *g, struct cursor_row *c, uint64_t down_seq);

/* The cursor's group is booked: the slices that it covered are no longer in transit. */
void ingest_drop_covered(struct ingest *g, const struct cursor_row *c);

/* ---- ingest_entry.c ---- */

/* Compute the entry's postings and totals into g->fold. Returns why it can't be booked, or NULL. */
const char *ingest_fold(struct ingest *g, const struct ingest_stream *of, const Trib__V1__Entry *e,
			const char **ret_detail);

/* Judge one entry, and add it to the group's sums or quarantine. False: it must wait for the next
 * group. */
bool ingest_add_entry(struct ingest *g, struct cursor_row *c, struct journal_row *row);

/* ---- ingest_sums.c ---- */

/* Add to a holding of the group. The caller has checked that the table has a free row. */
struct holding_delta *ingest_add_holding(struct ingest_group *out, const struct holding_key *key,
					 int64_t principal, int64_t bonus);

/* Add the entry that was just folded to the group's sums. It posts on `day`. */
void ingest_add_sums(struct ingest *g, struct journal_row *row, int32_t day);

/* Add an entry's postings, on that day, and its totals. */
void ingest_add_postings(struct ingest_group *out, const Trib__V1__Entry *e, const struct fold *f,
			 int32_t posting_day);

/* ---- ingest_price.c ---- */

/* Price an entry again that fold_entry() has accepted. Sets reason and detail if it must be
 * quarantined. False: it must wait for its rules. */
bool ingest_price(struct ingest *g, struct cursor_row *c, const Trib__V1__Entry *e,
		  const char **ret_reason, const char **ret_detail);

/* ---- ingest_order.c ---- */

/* Compare keys in the order of PostgreSQL's primary keys (G6). */
bool holding_less(const void *a, const void *b);
bool posting_less(const void *a, const void *b);
bool total_less(const void *a, const void *b);
bool owed_less(const void *a, const void *b);
bool receipt_less(const void *a, const void *b);

#endif
