/* Reports to each relay how far a verified backup has the streams that it serves, so that the relay
 * can prune its spool. trib-backup writes these positions into the database after a trial restore.
 * A relay gets the report when it has connected, and then every AGAIN_S. Called by relays.c. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/streams.h"
#include "hq/io/relays/relays_backup.sql.h"

#define GATHER_S 0.5 /* relays that connect together share one query */
#define RETRY_S 1.0
#define FAILED_S 60.0
#define AGAIN_S 600.0
#define POSITIONS_MAX 512 /* in one message */
#define POSITION_BYTES 128 /* at most, when it is packed */

struct position_memory {
	Trib__V1__BackupPosition m;
	Trib__V1__Position journal, down;
	uint8_t heads[2][HEAD_BYTES];
};

struct report {
	Trib__V1__BackupReport m;
	Trib__V1__BackupPosition *list[POSITIONS_MAX];
	struct position_memory positions[POSITIONS_MAX];
	uint8_t payload[(POSITIONS_MAX + 1) * POSITION_BYTES];
	_Alignas(16) uint8_t memory[2 * POSITIONS_MAX * POSITION_BYTES]; /* for signing */
};

/* The column after seq_column has the head, in hex. False: the two are no position. */
static bool read_position(const PGresult *rows, int row, int seq_column, uint8_t head[HEAD_BYTES],
			  Trib__V1__Position *ret)
{
	const char *hex = pg_text(rows, row, seq_column + 1);

	trib__v1__position__init(ret);
	ret->seq = (uint64_t)pg_int(rows, row, seq_column);
	ret->head.data = head;
	return sodium_hex2bin(head, HEAD_BYTES, hex, strlen(hex), NULL, &ret->head.len, NULL) ==
		       0 &&
	       ret->head.len == HEAD_BYTES && ret->seq <= WIRE_SEQ_MAX;
}

static void add_position(struct report *x, const struct hq_stream *s, const PGresult *rows, int row)
{
	struct position_memory *p = &x->positions[x->m.n_positions];

	if (!read_position(rows, row, POSITIONS_BOOKED_SEQ, p->heads[0], &p->journal) ||
	    !read_position(rows, row, POSITIONS_DOWN_SEQ, p->heads[1], &p->down))
		return;
	trib__v1__backup_position__init(&p->m);
	p->m.node = s->node;
	p->m.incarnation = s->incarnation;
	p->m.journal = &p->journal;
	p->m.down = &p->down;
	p->m.applied_seq = s->down_applied;
	x->list[x->m.n_positions++] = &p->m;
}

/* Send the positions that x has, and empty it. A report that is lost only delays the pruning. */
static void send_report(struct hqd *h, struct hq_region *r, struct report *x)
{
	Trib__V1__Envelope e;
	struct arena a;

	arena_init(&a, x->memory, sizeof(x->memory));
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_BACKUP_REPORT;
	if (sign_payload(&a, SIGN_DOMAIN_BACKUP, x->payload,
			 trib__v1__backup_report__pack(&x->m, x->payload), h->keys.sign_secret,
			 &e.backup_report) == 0)
		(void)!relays_send(r, &e);
	x->m.n_positions = 0;
}

/* streams[i] is the stream of row i, or NULL. */
static void report_to(struct hqd *h, struct hq_region *r, const PGresult *rows,
		      struct hq_stream *const *streams, struct report *x)
{
	trib__v1__backup_report__init(&x->m);
	x->m.chain = (ProtobufCBinaryData){ sizeof(h->chain), h->chain };
	x->m.region = r->region;
	x->m.hq_epoch = h->hq_epoch;
	x->m.has_verified_ms = PQntuples(rows) > 0;
	x->m.verified_ms = x->m.has_verified_ms ? pg_int(rows, 0, POSITIONS_VERIFIED_MS) : 0;
	x->m.positions = x->list;
	for (int i = 0; i < PQntuples(rows); i++) {
		if (streams[i] == NULL || !streams_is_served_by(streams[i], r))
			continue;
		if (x->m.n_positions == POSITIONS_MAX)
			send_report(h, r, x);
		add_position(x, streams[i], rows, i);
	}
	send_report(h, r, x);
}

static void report_to_all(struct hqd *h, const PGresult *rows)
{
	static int64_t all_due_ms;
	struct hq_stream **streams = xcalloc((size_t)PQntuples(rows) + 1, sizeof(*streams));
	struct report *x = xmalloc(sizeof(*x));
	bool are_all_due = hq_mono_ms() >= all_due_ms;

	for (int i = 0; i < PQntuples(rows); i++)
		streams[i] = streams_find(h, (int32_t)pg_int(rows, i, POSITIONS_STORE),
					  (uint32_t)pg_int(rows, i, POSITIONS_INCARNATION));
	for (struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (r->is_up && r->takes_backup_report && (r->is_backup_report_due || are_all_due))
			report_to(h, r, rows, streams, x);
		r->is_backup_report_due = false;
	}
	if (are_all_due) /* early enough that the next regular run is due, whenever it comes */
		all_due_ms = hq_mono_ms() + (int64_t)(AGAIN_S * 1000 / 2);
	free(x);
	free(streams);
}

/* During a recovery, the relays may have the only copy of something. */
static bool may_report(const struct hqd *h)
{
	return h->is_ready && h->recovery->state == RECOVERY_VERIFIED;
}

static void run(void *ctx);
static struct worker worker = { .run = run };

static void on_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hqd *h = ctx;

	if (h->is_stopping || h->has_failed) {
		worker_done(&worker, WORKER_UNTIL_WOKEN);
	} else if (err < 0) {
		log_event(LOG_LEVEL_WARNING, "backup_positions_unreadable", "why=%s",
			  log_quote(&(struct log_value){ 0 }, message));
		worker_fail(&worker, FAILED_S);
	} else if (!may_report(h)) {
		worker_fail(&worker, RETRY_S);
	} else {
		report_to_all(h, rows);
		worker_done(&worker, AGAIN_S);
	}
}

static void run(void *ctx)
{
	struct hqd *h = ctx;

	if (may_report(h))
		db_query(h->patient, positions_sql, 0, NULL, on_rows, h);
	else
		worker_fail(&worker, RETRY_S);
}

void relays_report_backup(struct hq_region *r)
{
	r->is_backup_report_due = r->takes_backup_report;
	if (r->is_backup_report_due)
		worker_wake(&worker, &relays.h->workers, GATHER_S);
}
