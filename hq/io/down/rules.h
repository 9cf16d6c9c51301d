/* Publishes rule sets: checks each one, gives it a version, signs it, and sends it to every store.
 *
 * A plain set that fits into one down message and begins at once is sent in the transaction that
 * publishes it. rules_deliver.c sends any other set afterwards, in parts.
 *
 * Invariants
 *   CG6  If the newest version came from changes or from a recovery, a file must name the version that it is to
 *        become. Otherwise a file that its author has kept since before would undo them unnoticed. */
#ifndef TRIB_HQ_RULES_H
#define TRIB_HQ_RULES_H

#include <jansson.h>

#include "common/core/ledger/entry.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/hqd.h"

/* The most bytes of a signed rule set: it must fit into one down message, with a header. */
#define RULES_MAX_SIGNED (ENTRY_MAX_BYTES - 256)
#define RULES_MAX_WAITING 4 /* versions that have not begun; each costs every store memory */

/* A set in parts that is compiled, but has no number yet. Zero is empty. */
struct rules_draft {
	struct rule_file *file; /* owned */
	struct rule_bytes top; /* owned */
	uint8_t source_hash[RULE_HASH_BYTES];
	int64_t starts_s, effective_ms; /* as in struct published_rules; 0: at once */
};

/* Compile a source, and set the draft's file and hash. Any thread may call it. ERR_INVALID or ERR_FULL, with one line
 * in `why` (RULES_ERROR_BYTES). */
int MUST_CHECK rules_draft_read(struct rules_draft *d, const uint8_t *source, size_t len,
				char *why);
void rules_draft_finish(struct rules_draft *d);

struct rules_request { /* all is borrowed for the call, except that the drafts are taken */
	const json_t *json; /* a rule file without price lists; or NULL, and */
	ProtobufCBinaryData top; /* that of a source whose parts are in the database; or else */
	/* what changes have made of the version in force and of each one that waits, with their parts in the database.
	 * They get consecutive numbers in one transaction. */
	struct rules_draft *drafts;
	size_t n_drafts;
	const char *names; /* rule_names_list() of the first draft */
	const char *proposal; /* the id of the changes' proposal; NULL in a dry run */
	int64_t starts_s; /* in store time; 0: at once */
	uint64_t version; /* that it must get; 0: any */
	const char *reason;
	bool is_dry_run; /* only report what would happen */
};

struct rules_result {
	int err; /* as in book_op.done */
	const char *param; /* not NULL: this part of the request is at fault */
	const char *message;
	uint64_t version; /* of the first set */
	uint32_t format; /* that a store needs to run it; 0: it is a plain set */
	uint64_t overtaken[RULES_MAX_WAITING]; /* versions that waited, and now never begin */
	size_t n_overtaken;
	json_t *warnings; /* of SKUs that were never sold, or NULL; borrowed for the call of done */
};

/* Publish rules as the next version. A plain set that fits one message and begins at once is put into
 * all down logs in the same transaction; rules_deliver() sends any other. Rules that name an unknown
 * store or region are refused. done (may be NULL) is called once, perhaps before this returns. */
void rules_publish(struct hqd *h, const struct rules_request *request,
		   void (*done)(void *ctx, const struct rules_result *result), void *ctx);

/* Put parts, a whole array of bytea, into the database. They are durable once a set is published. */
void rules_store_parts(struct hqd *h, const struct sqltext *parts, db_callback done, void *ctx);

/* Publish version 1, the base rules, if there are no rules yet: a store needs some to enrol. */
void rules_ensure_base(struct hqd *h);

/* ---- rules_deliver.c ---- */

/* The next version for a store whose down log has those up to `sent`; NULL: it has all. */
const struct published_rules *rules_next(const struct hqd *h, uint64_t sent);

/* Send the store the next parts that it lacks, if it has applied those before. */
void rules_deliver(struct hqd *h, struct hq_stream *s);

/* The same for all stores. Call it regularly, because nothing else retries a failed delivery. */
void rules_deliver_all(struct hqd *h);

/* The version that the next rule set gets. */
uint64_t rules_next_version(const struct hqd *h);

#endif
