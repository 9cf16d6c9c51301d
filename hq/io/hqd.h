/* Defines the state that all parts of trib-hq's io share.
 *
 * `struct hqd` is the daemon, `struct hq_stream` one incarnation of a store, and `struct hq_region`
 * a region with its relay. `struct hq_up` has the callbacks through which a lower folder reaches a
 * higher one. All parts run in one process, on one libev loop. */
#ifndef TRIB_HQ_HQD_H
#define TRIB_HQ_HQD_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/queue.h>

#include "common/core/chain.h"
#include "common/core/ids.h"
#include "common/core/sync.h"
#include "common/io/doctor/monitor.h"
#include "common/io/doctor/store_health.h"
#include "common/io/http/tls_listener.h"
#include "common/io/keys.h"
#include "common/io/link/envelope.h"
#include "common/io/link/link.h"
#include "common/io/worker.h"
#include "down.pb-c.h"
#include "member.pb-c.h"
#include "hq/core/growing.h"
#include "hq/core/ingest.h"
#include "hq/core/recovery.h"
#include "hq/io/books/book.h"
#include "hq/io/counters.h"
#include "common/io/pg/db.h"
#include "hq/io/rule_sets.h"

#define HQ_MAX_REGIONS 256
#define HQ_MAX_INCARNATIONS 131072u /* for enrolment; HQ loads however many the books have */
#define HQ_READERS 3 /* queries for users that run at once, however many pages are open */
#define HQ_INCARNATION 1u /* of HQ's own journal, in all epochs: no other node has its entries */
#define HQ_LOAD_SQLS 14
#define HQ_LOAD_RESULTS 9

/* How far rule sets have got on their way to a store: see rules_deliver.c. */
struct hq_delivery {
	uint64_t sent; /* the newest version in its down log */
	bool is_busy; /* the parts of a step are being read or written */
	unsigned n_parts; /* in one step */
	uint64_t awaited_seq; /* where the last step ends in the down log */
	int64_t round_ms; /* when that step was sent, by hq_mono_ms(); 0: it has been applied */
	bool has_format; /* the store has reported it */
	uint32_t format; /* these three as in Health */
	uint64_t ready, refused;
};

/* Our questions to one relay about one down log: see relays_ask.c. */
struct hq_asking {
	uint32_t epoch; /* in which we ask */
	uint64_t from_seq; /* of the last question; 0: there was none */
	int64_t again_ms; /* when it is repeated, by hq_mono_ms() */
	bool is_answered;
	uint64_t answered_seq; /* the from_seq to which the last answer belongs */
	uint64_t down_seq; /* where the relay says that the log ends */
	uint64_t pruned_seq; /* and up to where it has deleted the log */
};

enum hq_report_state { /* how far a relay is on its present connection */
	HQ_REPORTED, /* only now it gets rosters: its own may have a revocation that we lack */
	HQ_PRESENTING,
	HQ_KNOWS_MORE, /* it has presented an incarnation that we had lost, and must do so again */
	HQ_ASKED, /* for its roster */
};

/* A relay that has presented a stream which it does not serve: see relays_former.c. */
struct hq_former_relay {
	struct hq_former_relay *next;
	struct hq_region *relay;
	uint32_t connection; /* on which it did so; with a later one, this record is void */
	uint64_t spooled_seq; /* where its spool ends, as far as we know */
	struct position down; /* likewise; the head only if it has to be compared */
	enum { /* whether its down log is a part of ours (MD12) */
		HQ_BRANCH_OURS,
		HQ_BRANCH_UNKNOWN,
		HQ_BRANCH_ABANDONED
	} branch;
	int64_t compare_ms; /* a failed comparison is not repeated before then, by hq_mono_ms() */
	struct hq_asking asking;
	uint64_t reported_seq; /* of the last ack that became due */
	unsigned due; /* these two as in struct hq_stream */
	int64_t acked_ms;
};

/* One incarnation of a store. It exists until the process ends. */
struct hq_stream {
	uint32_t index; /* in hqd.streams and in ingest */
	struct hq_stream *older; /* earlier incarnation of the node */
	struct hq_stream *next_of_region; /* see streams_of_region() */
	int32_t node;
	uint32_t incarnation;
	char code[STORE_CODE_MAX];
	int32_t region; /* changed only by streams_set_region() */
	bool is_active;
	bool is_loaded; /* the database had its row when we last read the state */
	bool has_kinds; /* its down log has its settings, with the entry kinds that this HQ books */
	uint8_t sign_key[32];
	uint8_t curve_key[32];
	uint8_t *certificate; /* Signed, packed; owned */
	size_t certificate_len;
	struct sync_in up; /* durable = booked */
	struct sync_out down; /* to the region's relay */
	struct position down_end; /* the down log's end in the database */
	/* By an account's first byte: the seq of the last grant since the books were loaded; or 0. */
	uint64_t granted_seqs[UINT8_MAX + 1];
	uint64_t down_skip_seq; /* after the next batch, sending continues behind this seq; or 0 */
	bool has_missed_refills; /* it could get none then, so its next report starts another run */
	bool is_presented; /* the relay has presented it on its present connection */
	unsigned due; /* enum hq_due: what is still to be sent for it */
	STAILQ_ENTRY(hq_stream) in_due, in_unsent; /* in these lists of struct relays */
	bool is_in_due, is_in_unsent;
	size_t moved_index; /* in the down_op that last had a message for it */
	int64_t acked_ms; /* when the last ack was sent, by hq_mono_ms() */
	bool is_reading; /* a query for its next down messages is under way */
	uint64_t read_from; /* the seq at which that query begins */
	unsigned n_history_reads; /* queries under way for the store's history */
	unsigned n_card_asks; /* under way */
	uint64_t parked; /* bytes of its batches that wait, but count against no window */
	bool is_pull_due; /* later batches were dropped: ask for them when none is parked */
	uint64_t spooled_seq; /* where its relay's spool ended when it last presented the stream */
	uint64_t stored_seq, relayed_seq, down_applied; /* as reported */
	uint64_t quarantined; /* its entries in quarantine that nobody has dealt with */
	bool is_restored; /* its relay has down messages that the database lacks */
	uint64_t presented_seq; /* where they end */
	struct hq_asking asking; /* its own relay */
	uint64_t once_booked_seq; /* of our highest ack that a relay has handed back */
	Trib__V1__Batch *back; /* verified messages that wait to be written; owned */
	uint64_t down_watched; /* down_applied when watch_down() last saw it move, or complete */
	int64_t down_watched_ms; /* when that was, by hq_mono_ms() */
	uint64_t rules_version; /* as reported */
	struct hq_delivery rules;
	uint32_t relay_faults; /* as reported */
	uint64_t availability_checksum; /* of its row of trib.availability; 0: nothing to report */
	int64_t damage_checksum; /* of the damage for which HQ has opened exceptions */
	uint64_t misses_checksum; /* of the refused lanes for which HQ has opened alerts */
	uint64_t upgrade_checksum; /* of its last version and UpgradeReport; 0: none was taken */
	int64_t last_seen_ms;
	int64_t heard_ms; /* last_seen_ms by hq_mono_ms(); 0: not seen by this process */
	enum { /* what this process has written into its row of trib.reported_status */
		HQ_STATUS_UNWRITTEN,
		HQ_STATUS_OWN_TIME,
		HQ_STATUS_REPORTING
	} written;
	int64_t linked_ms; /* when its relay last said that it is linked, by hq_mono_ms() */
	bool is_closed; /* the host has closed its connection to the relay */
	uint8_t health_hash[32]; /* of the newest Health that it signed */
	struct health_keys {
		uint8_t sign_key[SIGN_KEY_BYTES]; /* the host's */
		bool has_mac_key;
		uint8_t mac_key[SHARED_KEY_BYTES]; /* derived from that */
	} health_keys; /* with which its last Health was verified */
	struct health_report *queued_health; /* borrowed from relays_health.c, or NULL */
	bool is_health_unverified; /* a Health is in that queue, or in its thread */
	struct store_health health; /* what that Health says */
	int64_t health_ms; /* when it arrived, by hq_mono_ms(); 0: not in this process */
	int64_t complete_ms; /* the last health_ms at which retention.c has found all its entries booked */
	char software[SOFTWARE_MAX + 1];
	char certified_code[STORE_CODE_MAX]; /* by which its host prices; `code` differs only by MD24 */
	int32_t first_region; /* of its certificate */
	int32_t *moved_to; /* the regions that it has been in since; owned */
	size_t n_moves;
	bool is_immovable; /* its Health says that its program cannot find another relay */
	struct hq_former_relay *former_relays; /* owned */
	unsigned n_member_asks; /* that are not answered yet */
	unsigned n_payment_asks; /* the same */
	unsigned n_counter_calls; /* that it has started in its present minute */
	int64_t counter_calls_until_ms; /* when that minute ends, by hq_mono_ms() */
	const struct hq_stream *branch_of; /* as its certificate says; or NULL */
	struct run run; /* the newest that a host of it has claimed */
	ProtobufCBinaryData claim; /* a Signed Health with that; owned */
	int64_t claimed_ms; /* when it last arrived, by hq_mono_ms(); 0: not in this process */
	uint64_t n_fenced_claims; /* received since the fence */
	bool is_claim_unwritten;
	bool is_status_dirty; /* reported state not written to the database yet */
};

enum hq_due {
	HQ_DUE_RESUME = 1,
	HQ_DUE_ACK = 2,
	HQ_DUE_PULL = 4,
};

/* The rate limit for enrolment requests from one relay, or from the open socket; zero is unused. */
struct enroll_bucket {
	double taken; /* requests that count at at_ms (by hq_mono_ms()); falls with time */
	int64_t at_ms;
	unsigned under_way;
};

/* A region with its relay, or a relay that was replaced. */
struct hq_region {
	int32_t region; /* 0: unused */
	bool is_enrolled;
	bool is_replaced;
	struct hq_region *next; /* in hqd.relays */
	char user_id[LINK_USER_ID_BYTES]; /* on the link; it follows from the CURVE key */
	uint8_t sign_key[32];
	uint8_t curve_key[32];
	bool is_up; /* welcomed on its present connection */
	uint32_t connection; /* number of its present connection, unique in the process */
	struct sync_window in; /* bytes that the relay may send to us, and has sent */
	struct sync_window out; /* bytes that we may send to the relay, and have sent */
	bool is_roster_due, is_credit_due;
	int64_t next_roster_ms; /* it gets no roster before this time, by hq_mono_ms() */
	uint64_t full_in; /* the number of the last relays_flush() that found its queue full */
	bool hands_back; /* its program answers AskBack */
	bool is_awaited; /* the books are unverified, and this relay has not reported yet */
	bool has_our_roster; /* from this process */
	enum hq_report_state report_state;
	int64_t ask_again_ms; /* for its roster; by hq_mono_ms() */
	uint32_t n_unpresented;
	struct enroll_bucket enrolments;
	uint64_t sent_roster;
	bool takes_directory; /* its program does */
	bool takes_backup_report; /* likewise */
	bool is_backup_report_due;
	uint64_t directory_version; /* the highest that it has reported, or was sent */
	uint8_t directory_hash[32]; /* of the last one on this connection, without its version */
	uint64_t upgrade_checksum; /* as in struct hq_stream */
	Trib__V1__Watermark watermark; /* the last one that HQ has sent it; zero: none */
	int64_t last_seen_ms;
	int64_t heard_ms; /* last_seen_ms by hq_mono_ms() */
	int64_t damage_checksum; /* as in struct hq_stream */
	int64_t up_ms; /* when its present connection began, by hq_mono_ms() */
	bool is_closed; /* the relay has closed that connection */
	int64_t clock_ms; /* what its relay's clock showed at clock_at_ms, by hq_mono_ms() */
	int64_t clock_at_ms;
	char listen_endpoint[ENDPOINT_MAX + 1], enroll_endpoint[ENDPOINT_MAX + 1];
	char software[SOFTWARE_MAX + 1];
	bool is_status_dirty;
};

struct records_key { /* see member_vault.h */
	uint8_t bytes[32];
};

struct down_fresh;
struct http_client;
struct route;

/* Gets the code of a refusal, or else a Signed IncarnationAnswer. */
typedef void incarnation_answered(void *ctx, const char *refused, const void *answer, size_t len);

/* Gets the status and the body for a MemberAnswer. The body is borrowed, or NULL. Status 0: there is no answer. */
typedef void counter_answered(void *ctx, int status, const char *body);

/* Functions of higher folders that lower folders need. run.c fills this table before anything runs,
 * so that no folder calls one above it directly. */
struct hq_up {
	/* HQ_LOAD_SQLS statements that run in one pipeline after each connect. Only the last
	 * HQ_LOAD_RESULTS of them return rows. */
	const char *const *load_sqls;

	/* The calls of the API, with their handlers. A route without a method ends the table. */
	const struct route *routes;

	/* The writing connection is open, and these are the results of load_sqls: take over the
	 * state that the database has. Negative, with the reason in the log, when the database does
	 * not fit this HQ. */
	int (*books_loaded)(struct hqd *h, PGresult *const *results);

	/* The books can be written, for the first time or again. What was in flight is dropped. */
	void (*books_opened)(struct hqd *h);

	/* Group g is in the books: notify everything that waits for it. Takes the batches in
	 * `released`. g is NULL when the connection broke and these batches were dropped.
	 * are_facts_due: the commit left rows in trib.facts_due. */
	void (*books_grew)(struct hqd *h, const struct ingest_group *g,
			   struct ingest_batch *released, bool are_facts_due);

	/* The database refuses entries of this stream, so ingest has set it apart, or has stopped
	 * it: see G11, G12 and G21 of ingest.h. is_stopped is true only for G12. */
	void (*stream_is_apart)(struct hqd *h, uint32_t stream, bool is_stopped);

	/* The writer needs this entry, which is in the archive: see archive_fetch(). */
	void (*entry_archived)(const char *entry);

	/* True if a grant is likely soon; the writer then keeps transactions short. */
	bool (*is_grant_likely)(void);

	/* True if it is being decided right now whether something is granted. */
	bool (*is_grant_due)(void);

	/* True if some till waits for our answer, and so perhaps for an entry to be booked. */
	bool (*is_want_open)(void);

	/* Somebody sent a Signed IncarnationRequest. done() is called once, maybe later. */
	void (*incarnation_asked)(struct hqd *h, ProtobufCBinaryData request,
				  incarnation_answered *done, void *ctx);

	/* Rows may have come into trib.card_due: that happens only together with facts that are due. */
	void (*cards_due)(struct hqd *h);

	/* Rows of trib.refill_due may have become ready. */
	void (*refills_due)(struct hqd *h);

	/* A verified want has a CardAsk. */
	void (*card_asked)(struct hqd *h, struct hq_stream *s, const Trib__V1__Want *w);

	/* The same with `payment_ask`. */
	void (*payment_asked)(struct hqd *h, struct hq_stream *s, const Trib__V1__Want *w);

	/* A verified want has a counter's call, which must stay valid until done(). That runs once, maybe later. */
	void (*counter_called)(struct hqd *h, struct hq_stream *from,
			       const Trib__V1__CounterCall *m, counter_answered *done, void *ctx);

	/* The same for a question with `orders`. */
	void (*orders_asked)(struct hqd *h, struct hq_stream *from, const Trib__V1__MemberAsk *ask,
			     counter_answered *done, void *ctx);

	/* Stranded value was released: wants that wait may be served now. */
	void (*pool_grew)(void);

	/* The down log of s has grown, and s->down_end has moved: send the new messages. first is
	 * the first of them, so that it need not be read again; or NULL. */
	void (*down_extended)(struct hqd *h, struct hq_stream *s, const struct down_fresh *first);

	/* HQ may decide: for the first time, again, or for one more store. Start what is due. */
	void (*may_decide)(struct hqd *h);

	/* A peer has shown a certificate that HQ does not know. True: a restore has lost it, and
	 * recovery will soon have it back. */
	bool (*certificate_shown)(const Trib__V1__Signed *certificate);

	/* A relay or host has shown the watermark that it has kept, or NULL. Its MAC is not verified yet. */
	void (*watermark_shown)(const Trib__V1__Watermark *w);

	/* A relay has answered about s or, if that is NULL, with its roster. Nothing is verified yet. */
	void (*handed_back)(struct hq_region *r, struct hq_stream *s, const Trib__V1__Back *m,
			    struct arena *a);

	/* A former relay's down log of s ends at last_seq, on another branch than ours. */
	void (*branch_abandoned)(const struct hq_stream *s, uint64_t last_seq);

	/* Wake the recovery: for example, a relay has reported some of what it has, or an entry was repaired. */
	void (*on_relay_report)(void);

	/* A relay passed on a store's want. The callee may use the arena to unpack it. */
	void (*want_came)(struct hq_region *r, const Trib__V1__Signed *want, struct arena *a);

	/* The tables of streams have grown to hqd.cap_streams. */
	void (*streams_grew)(const struct hqd *h);

	/* The relay has presented the stream, on a new link or once more; or the store was offline, and has linked. */
	void (*stream_linked)(const struct hq_stream *s);
};

struct hqd {
	const struct hq_up *up;
	struct ev_loop *loop;
	int64_t started_ms; /* by hq_mono_ms() */
	int64_t clock_disputed_ms; /* when the relays last voted against our clock, likewise; 0: never */
	/* configuration; strings owned by the config */
	const char *data_dir, *postgres, *chain_name, *http_listen, *listen, *enroll_listen;
	const char *advertise, *advertise_enroll; /* the addresses that we give to others */
	const char *config_path; /* for the child that checks the books */
	const struct config *config;
	struct console_copy *console;
	struct node_keys keys;
	uint8_t chain[16];
	uint8_t account_key[ACCOUNT_KEY_BYTES];
	struct records_key records_key;
	uint8_t admin_token_hash[32];
	uint32_t hq_epoch;
	uint32_t n_skips; /* how often HQ has skipped decision numbers, after a possible restore */
	uint64_t counted_decisions; /* see cards_next_decision_no() */
	uint64_t roster_version;

	struct ingest *ingest;
	struct recovery *recovery;
	bool is_taking_back; /* something has come back that our state does not show yet */
	int64_t unknown_relays_until_ms; /* so long unknown relays may show a certificate; by hq_mono_ms() */
	struct hq_stream **streams; /* by index; has cap_streams slots */
	struct hq_stream **by_node; /* newest incarnation of each node; NODE_MAX + 1 slots */
	uint32_t n_streams, cap_streams;
	void *ingest_streams; /* the memory of ingest's table; owned */
	struct growing by_code, by_key, by_region; /* indexes of the streams: see streams.c */
	struct hq_region regions[HQ_MAX_REGIONS];
	struct hq_region *relays; /* all that may link: those of regions, and replaced ones (owned) */

	struct rule_sets rule_sets;
	uint64_t rules_version; /* the newest; 0 before the first */
	uint64_t first_rules; /* lower versions may be taken by rule sets that we have lost */
	ProtobufCBinaryData plain_rules; /* the newest plain set, Signed, for new stores; owned */
	uint64_t plain_version; /* 0: there is none that they need */

	struct book *book;
	struct db *db;
	struct db *live; /* reads that a till may wait for: wants, and down logs with grants */
	struct db *patient; /* reads that may take long */
	struct db *views; /* reads of whole accounts, for facts and for crowded accounts */
	struct db *members; /* pages of members for stores */
	struct db *tier_reviews; /* reads of histories, for tiers */
	struct db *
		decisions; /* proposals and ticks, whose commits wait for the disk or the standby */
	struct db *user_readers[HQ_READERS]; /* reads for a user: see api_reader() */
	struct db *counter_reader; /* the same for counters, so that neither waits for the other */
	struct db *actions; /* writes the audit log */
	struct db *finance; /* writes what is known of days and bills, one change at a time */
	struct link_context *links;
	struct link_server *relay_server, *enroll_server;
	struct http_server *http; /* for this machine */
	struct tls_listener tls; /* for other machines, if the configuration wants it */
	struct http_client *client; /* for calls to trib-crm */
	char crm_url[96];
	struct hq_counters counters;
	struct monitor monitor;
	struct worker_group workers; /* of the background jobs; each run() gets this struct hqd */
	bool is_ready; /* state was read from the database */
	bool has_failover; /* `failover = synchronous`: see term.h */
	bool is_standby; /* it reaches the database, and leaves the books to another process */
	bool is_report_lost; /* the database lacks the standby's last committed report (FO5) */
	bool has_failed; /* the process ends with status 1 */
	bool is_stopping; /* finish what was taken, take nothing new */
};

#endif
