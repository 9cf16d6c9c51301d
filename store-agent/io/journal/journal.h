/* Keeps the store's journal, its down log and all other tables in one SQLite file, DATA/journal.db.
 *
 * All writes until the next journal_commit() are one transaction:
 *
 *   first write ──> BEGIN IMMEDIATE ──> writes ──> journal_commit ──> answers leave
 *                                          │             │
 *                                    disk is full     disk is full
 *                                          └── rolled back: ERR_FULL, the journal goes on ──┘
 *
 * One connection locks the file as long as the process runs. In WAL mode with synchronous=FULL, a
 * commit is one write (wal_vfs.h) and one fdatasync. Any error of SQLite other than a full disk
 * ends the process, because the agent cannot know what the operating system did with the writes.
 * SQLite recovers at the next start. */
#ifndef TRIB_STORE_JOURNAL_H
#define TRIB_STORE_JOURNAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/rules/rule_source.h"
#include "common/core/till/issued_lot.h"
#include "store-agent/core/agent.h"
#include "store-agent/io/member.h"

#define JOURNAL_ERROR_BYTES 512

struct journal;

/* Make dir/journal.db for the incarnation whose certificate payload is given: once, before its
 * enrolment is complete. An empty journal that an interrupted enrolment left is taken over. The
 * file is durable then, its directory entry is not yet. Errors of journal_open; ERR_FULL. */
int MUST_CHECK journal_create(const char *dir, const void *certificate, size_t certificate_len,
			      char *err);

/* Open dir/journal.db of the incarnation whose certificate payload is given; the payload seeds both
 * chains. Checks that the last item of each chain follows from the item before it.
 *
 * ERR_NOT_FOUND: the journal is missing or empty; it is never made anew, since its sequence numbers
 * were used. ERR_EXISTS: another process uses it. ERR_DENIED: it belongs to another certificate.
 * ERR_CHAIN: its end is damaged. ERR_VERSION: it is no journal, or more than one version ahead.
 * ERR_DAMAGED: it cannot be read, or has become shorter; see journal_salvage.h.
 * ERR_INVALID, ERR_IO. On failure err (JOURNAL_ERROR_BYTES) has one line. */
int MUST_CHECK journal_open(const char *dir, const void *certificate, size_t certificate_len,
			    struct journal **ret, char *err);

/* The same for a program that may still be rolled back. ERR_VERSION also if the program that last ran
 * could not open the journal after its upgrade; the journal is then unchanged. */
int MUST_CHECK journal_open_on_trial(const char *dir, const void *certificate,
				     size_t certificate_len, struct journal **ret, char *err);

/* Give the journal the store's identity. It needs the account key to find cards by their hash, and
 * the store's code to recognise its own receipts. Call this once, before the first load. */
void journal_know(struct journal *j, const struct agent_identity *id);

/* Close the journal and roll back what is not committed. */
void journal_close(struct journal *j);

/* For page_scan.h. */
struct sqlite3 *journal_database(struct journal *j);

/* Copy the committed run number to journal_end_file.h's record. */
void journal_record_run(struct journal *j);

/* ---- transactions ---- */

bool journal_has_writes(const struct journal *j);

/* Commit what was written since the last commit. ERR_FULL: the disk is full; all is rolled back. */
int MUST_CHECK journal_commit(struct journal *j);
void journal_rollback(struct journal *j);

/* Housekeeping for idle moments: delete the records of refusals older than 90 days (wall_ms 0: none),
 * and move pages from SQLite's log to the file. ERR_AGAIN: there are more to delete than one call takes, or a
 * transaction is open. ERR_FULL: the disk is full. */
int MUST_CHECK journal_maintain(struct journal *j, int64_t wall_ms);

/* ---- the till's side ---- */

/* What a command is judged by. The strings and the receipt live until the next journal_load. */
struct journal_loaded {
	struct agent_loaded core;
	const char *key_answer; /* stored answers, as text; NULL: there is none */
	size_t key_answer_len;
	const char *order_answer;
	size_t order_answer_len;
	const char *cancel_answer; /* of the order's cancel */
	size_t cancel_answer_len;
	const char *pin_verifier; /* of the account; NULL: it has no PIN */
	const struct history_day
		*history_day; /* CLOSE_DAY; NULL: there are no earlier incarnations */
};

/* Load what is needed to judge c. j owns the result, which is valid until the next call. */
struct journal_loaded *journal_load(struct journal *j, const struct agent_command *c);

/* Add to the last load what was used of budgets in the periods of that business day. everys: as from
 * rule_book_budget_everys(). A replacement host knows nothing until HQ has sent the earlier hosts'
 * sums. */
void journal_load_budgets(struct journal *j, unsigned int everys, int32_t day);

/* Add `code` to what journal_load() has returned, also if this store lacks the account. */
void journal_load_code_use(struct journal *j, uint32_t code_time, int32_t today);

/* MC3 Count so many fen against the command's member code, in the open transaction. */
int MUST_CHECK journal_put_code_use(struct journal *j, const struct agent_command *c,
				    const uint8_t *account, int64_t wall_ms, int64_t amount);

/* Write an entry and its answer, and what the entry changes: account, receipt and records.
 * ERR_FULL: the disk is full. */
int MUST_CHECK journal_append(struct journal *j, const struct agent_append *x, const char *answer,
			      size_t len);

/* Set the verifier of an account's PIN; NULL: it has none; "": HQ must check it. */
int MUST_CHECK journal_set_pin(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
			       const char *verifier);

/* Write the record of c's Idempotency-Key. seq is that of the entry that was answered, or 0 for a
 * refusal. The answer is stored only if no order's or day's record has it already. */
int MUST_CHECK journal_keep_key(struct journal *j, const struct agent_command *c, int status,
				uint64_t seq, const char *answer, size_t len);

/* ---- business days ---- */

/* Where the day's entries lie, committed or not. If the host's clock was days ahead once, entries
 * of other days may lie between them. A day without entries has an empty range, just before the
 * entries of later days. */
void journal_day(struct journal *j, int32_t day, struct agent_day *ret);

/* The last business day before this one that has entries; INT32_MIN: there is none. */
int32_t journal_day_before(struct journal *j, int32_t day);

/* Note in ret which days are sealed. */
void journal_sealed_days(struct journal *j, struct agent_days *ret);

/* Note that the answer about an entry did not reach its till, or that it did at last. ERR_FULL. */
int MUST_CHECK journal_put_unanswered(struct journal *j, uint64_t seq, bool is_lost);
bool journal_is_unanswered(struct journal *j, uint64_t seq);

/* The first such entry from seq on; 0: there is none. */
uint64_t journal_next_unanswered(struct journal *j, uint64_t seq);

/* ---- reading ---- */

/* Read an account; NULL: it is not known. j owns the result, which is valid until j reads another
 * account or command. */
const struct account *journal_read_account(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES]);

/* Call `each` for the account's card numbers, in order. */
typedef void journal_card_visitor(void *ctx, const uint8_t *card, const char *masked,
				  enum card_state state);
void journal_each_card(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
		       journal_card_visitor *each, void *ctx);

/* The account of a card or, if card_no is NULL, the one with that id, after all links and merges that
 * are known here. As journal_read_account(). */
const struct account *journal_read_named(struct journal *j, const char *card_no, const uint8_t *id);

struct journal_holder {
	const char *store;
	int64_t principal, bonus;
	bool has_offline_since;
	int64_t offline_since_ms;
};

/* Call `each` for the other nodes that hold value of the account, as HQ or the relay last reported,
 * and for those out of reach that may hold some. */
void journal_each_holder(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
			 void (*each)(void *ctx, const struct journal_holder *h), void *ctx);

/* Add up what became of the account's lots, apart from sales, by the entries of all nodes as far as
 * this one knows them. Returns how many records there are. If ret is full, some lots are left out. */
size_t journal_read_lots(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES],
			 struct lot_record *ret, size_t cap);

/* What refunds of the package that e sold have returned to the lots that paid (EN20); 0 for other entries. */
int64_t journal_returned_to_balance(struct journal *j, const Trib__V1__Entry *e);

/* Count what the account has used of the listed articles here on this business day. */
void journal_count_included(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES], int32_t day,
			    struct included_list *list);

/* The account's memberships and awards, queued, as far as this store knows them. NULL: it has none.
 * The result is valid until the next call. */
const Trib__V1__MembershipFacts *journal_read_memberships(struct journal *j,
							  const uint8_t account[ACCOUNT_ID_BYTES]);

/* Read the account's newest issued lot whose number is below before_no. False: none is known here. */
bool journal_issued_lot_before(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES],
			       uint64_t before_no, struct issued_lot *ret);

struct journal_order {
	enum agent_verb verb;
	uint64_t seq; /* of the success; of an order that never arrived: of the cancel */
	/* of the success; "" if there is none, NULL if an earlier incarnation gave it */
	const char *answer;
	size_t len;
	uint64_t cancel_seq; /* or 0 */
	bool is_reversed;
};

/* Call `each` for the records of an order number, in the order of their verbs. */
void journal_each_order(struct journal *j, const char *order_no,
			void (*each)(void *ctx, const struct journal_order *o), void *ctx);

/* Read the record of an order, without its answers. False: there is none. */
bool journal_find_order(struct journal *j, enum agent_verb verb, const char *order_no,
			struct agent_record *ret);

/* Read the record of the last order that had the same number on the same lane on an earlier day.
 * order_no has lane and day (order_name.h). False: there is none. */
bool journal_find_order_before(struct journal *j, enum agent_verb verb, const char *order_no,
			       struct agent_record *ret);

/* Find the earlier request with the command's Idempotency-Key, verb and fingerprint, and read the
 * name of its order. False: there was none. */
bool journal_find_key(struct journal *j, const struct agent_command *c,
		      char ret_order[ORDER_NO_MAX + 1]);

/* Call `each` for the entries from first_seq to last_seq, until it returns false. bytes are valid
 * during the call. With refs (history.h) they are the entries of earlier incarnations that are
 * here. */
void journal_each_entry(struct journal *j, uint64_t first_seq, uint64_t last_seq,
			bool (*each)(void *ctx, const struct position *at, const uint8_t *bytes,
				     size_t len),
			void *ctx);

/* Call `each` for at most max of the account's entries before before_seq, newest first, until it
 * returns false. Those of all accounts that were merged with it count too. bytes are valid during the
 * call. */
void journal_each_activity(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
			   uint64_t before_seq, size_t max,
			   bool (*each)(void *ctx, uint64_t seq, const uint8_t *bytes, size_t len),
			   void *ctx);

/* Head of the journal (own entries) or of the down log at seq; at 0 it is the chain's seed. False:
 * there is no such item. */
bool journal_head_at(struct journal *j, uint64_t seq, uint8_t ret_head[HEAD_BYTES]);
bool journal_down_head_at(struct journal *j, uint64_t seq, uint8_t ret_head[HEAD_BYTES]);

/* Ends of both chains, committed or not. */
void journal_end(struct journal *j, struct position *ret);
void journal_down_end(struct journal *j, struct position *ret);

/* ---- members ---- */

/* Keep an account's member as member.h sealed it; it replaces an earlier one. The indexes are NULL
 * if the phone number is not known. ERR_FULL: the disk is full. */
int MUST_CHECK journal_put_member(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
				  const uint8_t sealed[MEMBER_SEALED_BYTES],
				  const uint8_t *phone_index, const uint8_t *last4_index);

/* Read any sealed member; false: there is none. */
bool journal_any_member(struct journal *j, uint8_t ret_sealed[MEMBER_SEALED_BYTES]);

/* Keep a MemberChange that is sealed for HQ, as not sent. These calls fail with ERR_FULL too. */
int MUST_CHECK journal_put_change(struct journal *j, const uint8_t *id, ProtobufCBinaryData sealed);

/* Replace `id` by the next account whose change is not sent, and copy that, for free(). 
 * False: there are no more. */
bool journal_next_change(struct journal *j, uint8_t *id, ProtobufCBinaryData *ret_sealed);
int MUST_CHECK journal_change_is_sent(struct journal *j, const uint8_t *id);
int MUST_CHECK journal_send_changes_again(struct journal *j);

/* Delete an account's member and change. Older pages stay in the WAL until journal_empty_wal(). */
int MUST_CHECK journal_forget_member(struct journal *j, const uint8_t *id);

/* An account that HQ has found by a phone number, with its masked member. */
struct journal_found {
	uint8_t account[ACCOUNT_ID_BYTES], sealed[MEMBER_SEALED_BYTES];
};

int MUST_CHECK journal_put_found(struct journal *j, const uint8_t *phone_index,
				 const struct journal_found *f);

/* Read at most `max` that have this number, the latest customer first. Returns how many. */
size_t journal_read_found(struct journal *j, const uint8_t *phone_index, struct journal_found *ret,
			  size_t max);

/* Delete those of an account, or all if id is NULL. */
int MUST_CHECK journal_forget_found(struct journal *j, const uint8_t *id);

/* Move SQLite's log into the file, and empty the log. False: a transaction or a reader prevents
 * it. */
bool journal_empty_wal(struct journal *j);

struct journal_owner {
	bool has_pin;
	bool has_member;
	uint8_t sealed[MEMBER_SEALED_BYTES];
};
void journal_read_owner(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
			struct journal_owner *ret);

enum journal_find {
	JOURNAL_BY_CARD, /* what: the card number, ending with NUL */
	JOURNAL_BY_PHONE, /* what: an index of MEMBER_INDEX_BYTES */
	JOURNAL_BY_LAST4
};

/* Find at most max accounts, those with the latest entry first. Returns how many it found. */
size_t journal_find_accounts(struct journal *j, enum journal_find by, const void *what, size_t len,
			     uint8_t (*ret)[ACCOUNT_ID_BYTES], size_t max);

/* ---- the link's side ---- */

/* Keep HQ's signed head with the last message of the down log. */
int MUST_CHECK journal_down_sign(struct journal *j, const void *signed_head, size_t len);

/* Call each() for the down messages from first_seq on, until it returns false. The signed head may be
 * empty. Both are borrowed for the call. */
void journal_each_down(struct journal *j, uint64_t first_seq,
		       bool (*each)(void *ctx, ProtobufCBinaryData item,
				    ProtobufCBinaryData signed_head),
		       void *ctx);

int MUST_CHECK journal_down_append(struct journal *j, const struct position *at, const void *bytes,
				   size_t len);

/* Note that this message of the down log has that part of a rule set. */
int MUST_CHECK journal_put_rule_part(struct journal *j, uint64_t down_seq, const void *part,
				     size_t len);

/* ERR_EXISTS: the journal has this version or a newer one, and stays as it is. */
int MUST_CHECK journal_put_rule_set(struct journal *j, uint64_t version, int64_t effective_ms,
				    const void *payload, size_t len);

/* ---- journal_holdings.c: HQ's facts of accounts, grants and recalls ---- */

/* Keep HQ's facts of an account, unless we have newer ones. An account that this store never saw is
 * made if the facts have its type; otherwise *ret_known is false and nothing is written. */
int MUST_CHECK journal_put_facts(struct journal *j, const Trib__V1__AccountFacts *f,
				 bool *ret_known);

/* After a restore, HQ may find that it has passed on points debt that was paid. Give that up, except for
 * what we have collected already. Only for facts that are a down message of their own: HQ sends these
 * again if they were outdated. ERR_FULL. */
int MUST_CHECK journal_lower_debt(struct journal *j, const Trib__V1__AccountFacts *f);

/* Keep the holders that a relay named for a known account. A relay's other facts are not used. */
int MUST_CHECK journal_put_holders(struct journal *j, const Trib__V1__AccountFacts *f);

/* Take in the facts and value of the grant that is the down message `seq`. *ret_taken is false if the
 * account is not known, has no space for the value or contradicts it: then no value was taken in. */
int MUST_CHECK journal_take_grant(struct journal *j, uint64_t seq, const Trib__V1__Grant *g,
				  bool *ret_taken);

/* Take in a receipt that HQ granted: another store's, an earlier incarnation's, or an own one that
 * comes back. ERR_INVALID: it cannot be read. ERR_FULL. */
int MUST_CHECK journal_take_receipt(struct journal *j, const Trib__V1__ReceiptGrant *g);

/* Store txns that may name two orders (MD26). If their store has got another code, so do the receipts of that store
 * which are here. ERR_FULL. */
int MUST_CHECK journal_put_ambiguous(struct journal *j, const Trib__V1__AmbiguousTxns *x);

/* Note that the down message at seq has to be answered by an entry: it is a question. */
int MUST_CHECK journal_put_question(struct journal *j, uint64_t seq);

/* The next question after `after_seq`; false: there is none. The bytes live until j's next read. */
bool journal_next_question(struct journal *j, uint64_t after_seq, uint64_t *ret_seq,
			   const uint8_t **ret_bytes, size_t *ret_len);

struct journal_surplus {
	uint8_t account[ACCOUNT_ID_BYTES];
	uint64_t after_seq;
	bool is_idle;
};

/* The next account after `after` (ACCOUNT_ID_BYTES) that may have more value here than may stay. */
bool journal_next_surplus(struct journal *j, const uint8_t *after, struct journal_surplus *ret);
int MUST_CHECK journal_put_surplus(struct journal *j, const struct journal_surplus *x);

/* Note that more of the account may be here than may stay: look again once after_seq is booked. */
int MUST_CHECK journal_look_again(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES],
				  uint64_t after_seq);

/* A command of the store's own is done: drop the question or surplus that it came from. */
int MUST_CHECK journal_drop_own(struct journal *j, const struct agent_command *c);

/* Seq of the account's last entry by a till; 0: none. */
uint64_t journal_last_by_till(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES]);

/* The next account after `after` with value here, and the seq of its last entry by a till. */
bool journal_next_holder(struct journal *j, const uint8_t *after, uint8_t ret[ACCOUNT_ID_BYTES],
			 uint64_t *ret_seq);

/* Seq of the first entry of that business day or a later one; UINT64_MAX: there is none. Days after
 * `until` count only if there are no others: entries may have them from a clock that was ahead. */
uint64_t journal_first_since(struct journal *j, int32_t day, int32_t until);

/* Seq of the first entry after this one that belongs to another business day; 0: there is none. */
uint64_t journal_next_run(struct journal *j, uint64_t seq);

/* A message of the down log, for free_unpacked(); NULL: there is none, or it is unreadable. */
Trib__V1__DownMessage *journal_down_message(struct journal *j, uint64_t seq);

/* Append the part of a rule set to *to. ERR_NOT_FOUND, ERR_FULL. */
int MUST_CHECK journal_read_rule_part(struct journal *j, const uint8_t hash[RULE_HASH_BYTES],
				      struct rule_bytes *to);

/* Call `each` for the rule sets, the newest first, until it returns false. */
void journal_each_rule_set(struct journal *j,
			   bool (*each)(void *ctx, int64_t effective_ms, const void *payload,
					size_t len),
			   void *ctx);

/* Small named values. journal_get copies at most cap bytes; false: missing or larger. */
int MUST_CHECK journal_put(struct journal *j, const char *name, const void *value, size_t len);
bool journal_get(struct journal *j, const char *name, void *ret, size_t cap, size_t *ret_len);
int MUST_CHECK journal_put_int(struct journal *j, const char *name, int64_t value);
int64_t journal_get_int(struct journal *j, const char *name, int64_t fallback);

/* ---- lanes ---- */

#define JOURNAL_HASH_BYTES 32
#define LANE_LABEL_MAX 64

struct journal_lane {
	uint32_t number;
	char label[LANE_LABEL_MAX + 1];
	bool is_manager; /* it may close a day early, and refund more onto a card than a top-up */
	bool has_chain_prices; /* rules price its sales even if they have no lines */
	bool has_daily_numbers; /* its order numbers start anew each business day */
	bool is_counter; /* a browser, whose rights are those of its employee */
	bool is_for_online; /* trib-crm at the store ONLINE; never with is_counter or is_manager */
};

void journal_each_lane(struct journal *j,
		       void (*each)(void *ctx, const struct journal_lane *lane,
				    const uint8_t token_hash[JOURNAL_HASH_BYTES]),
		       void *ctx);
int MUST_CHECK journal_put_lane(struct journal *j, const struct journal_lane *lane,
				const uint8_t token_hash[JOURNAL_HASH_BYTES]);

/* Drop a lane's token and its pending codes. ERR_NOT_FOUND: it has neither. */
int MUST_CHECK journal_drop_lane(struct journal *j, uint32_t lane, int64_t wall_ms);

/* Keep a new pairing code. It replaces those of the same lane. */
int MUST_CHECK journal_put_pairing(struct journal *j, const uint8_t code_hash[JOURNAL_HASH_BYTES],
				   const struct journal_lane *lane, int64_t expires_ms);

/* Use up a pairing code. ERR_NOT_FOUND: unknown, used or expired; or it would live for longer than
 * lifetime_ms, because the clock was ahead when it was made. */
int MUST_CHECK journal_take_pairing(struct journal *j, const uint8_t code_hash[JOURNAL_HASH_BYTES],
				    int64_t wall_ms, int64_t lifetime_ms, struct journal_lane *ret);

#endif
