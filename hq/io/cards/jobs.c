/* Runs the jobs of this folder, one at a time. Between two jobs, the writer can commit grants and a
 * group of ingest. */
#include <stdlib.h>

#include "common/core/ledger/items.h"
#include "common/io/fault.h"
#include "common/io/log.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/clock.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/members/member_news.h"
#include "hq/io/wants/hq_wants.h"

#define WAY_FOR_TILLS_MS 200
#define WAY_FOR_OPS_MS 2000

/* Each epoch skips more numbers than a restore can have lost. */
#define NUMBERS_OF_AN_EPOCH (UINT64_C(1) << 24)

/* If HQ continues without a region, it stays in its epoch. But that region may have decisions which
 * an undetected restore has lost, so HQ skips some numbers then too. */
#define NUMBERS_OF_A_SKIP (UINT64_C(1) << 16)

/* Up to this entry of HQ's journal, a decision's number follows the journal's seq.
 * But most entries are grants, and would use up the 32 bits that a lot's id has for the number. So
 * from here on, only decisions count. */
#define LAST_NUMBERING_SEQ (UINT64_C(1) << 30)

static struct {
	struct hqd *h;
	struct card_job *first, *last; /* the first one is under way, or about to be */
	ev_timer start;
	struct card_bulk bulk;
	struct book_op read;
	char *param; /* owned */
	PGresult *rows; /* owned */
	bool has_entries; /* the job's transaction adds entries to HQ's journal */
	bool has_merge; /* one of them merges accounts */
	bool has_refund; /* one of them is a refund or a closing, which may end a tier */
	bool has_tier; /* one of them imports or transfers a tier to an account that exists */
	bool has_refill; /* one of them transfers a package, which goes on to a store */
} jobs; /* a process has one HQ */

static uint64_t number_after(const struct hqd *h, uint64_t seq)
{
	return (seq < LAST_NUMBERING_SEQ ? seq : LAST_NUMBERING_SEQ) + h->counted_decisions + 1 +
	       (h->hq_epoch - 1) * NUMBERS_OF_AN_EPOCH + h->n_skips * NUMBERS_OF_A_SKIP;
}

uint64_t cards_next_decision_no(const struct hqd *h)
{
	return number_after(h, ingest_hq_journal(h->ingest)->seq);
}

void cards_begin_entry(const struct card_batch *b, const uint8_t *account, Trib__V1__Decision *d,
		       Trib__V1__Entry *ret)
{
	trib__v1__decision__init(d);
	d->no = number_after(b->h, b->own.at.seq);
	d->at_ms = b->own.wall_ms;
	trib__v1__entry__init(ret);
	cards_set_id(&ret->has_account, &ret->account, account);
	ret->decision = d;
}

Trib__V1__LotTerms *cards_read_terms(const PGresult *rows, int row, int first, int64_t lot,
				     Trib__V1__LotTerms *ret)
{
	enum {
		ITEM,
		PER_USE,
		LAST_DAY,
		ISSUED_PRINCIPAL,
		ISSUED_BONUS
	};
	struct lot_item item = { .per_use = pg_int(rows, row, first + PER_USE),
				 .last_day = LOT_NEVER };

	if (pg_null(rows, row, first + ITEM))
		return NULL;
	if (!pg_null(rows, row, first + LAST_DAY))
		item.last_day = (int32_t)pg_int(rows, row, first + LAST_DAY);
	trib__v1__lot_terms__init(ret);
	ret->issuer = lot_issuer(lot);
	ret->principal = pg_int(rows, row, first + ISSUED_PRINCIPAL);
	ret->bonus = pg_int(rows, row, first + ISSUED_BONUS);
	ret->has_bonus = ret->bonus != 0;
	item_put(ret, PQgetvalue(rows, row, first + ITEM), &item);
	return ret;
}

json_t *cards_add_entry(struct card_batch *b, Trib__V1__Entry *e)
{
	struct log_value v;
	const char *why;
	json_t *item;

	if (entry_check(e, &why) < 0 || own_entries_post(&b->own, e, &why) < 0) {
		log_event(LOG_LEVEL_ERROR, "card_entry_refused", "why=%s", log_quote(&v, why));
		b->err = ERR_INVALID;
	} else if (b->own.at.seq > LAST_NUMBERING_SEQ) {
		b->h->counted_decisions++; /* if the job fails, the number stays unused */
	}
	jobs.has_tier |= e->body_case == TRIB__V1__ENTRY__BODY_ISSUED &&
			 e->issued->opened == NULL &&
			 (e->issued->tier != NULL || e->issued->membership != NULL);
	jobs.has_tier |= e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED &&
			 e->card_changed->pause != NULL;
	jobs.has_tier |= transfer_of(e) != NULL && !transfer_of(e)->has_lot;
	jobs.has_refill |= transfer_of(e) != NULL && transfer_of(e)->has_lot;
	jobs.has_merge |= e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED &&
			  e->card_changed->has_into;
	jobs.has_refund |= entry_refund_top_up(e) != NULL || entry_refund(e) != NULL ||
			   (e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED &&
			    e->card_changed->action == TRIB__V1__CARD_ACTION__CARD_CLOSE);
	item = cards_item_of(e); /* the entry has its position now */
	sqljson_append(b->items, item);
	return item;
}

void cards_recall(struct card_batch *b, struct hq_stream *s, const uint8_t *account,
		  Trib__V1__Unit unit, int64_t lot, uint32_t ttl_ms)
{
	if (b->err == 0)
		b->err = down_op_recall(b->op, s, account, unit, lot, ttl_ms);
}

static int fill(void *ctx, struct down_op *op)
{
	struct book_statement apply = { .sql = "SELECT trib.apply_cards($1::jsonb)",
					.n_params = 1,
					.want_rows = 1 };
	struct card_batch b = { .h = jobs.h, .op = op, .items = json_array() };
	const struct card_job *job = ctx;
	char *items;

	own_entries_init(&b.own, jobs.h);
	job->decide(job->ctx, jobs.rows, &b);
	if (b.err == 0 && !job->decides_nothing && !job->needs_no_note)
		b.err = cards_add_notes(&b);
	own_entries_state(&b.own, op);
	if (b.own.n_entries > 0 && b.own.at.seq > LAST_NUMBERING_SEQ)
		down_op_numbers(op, "UPDATE trib.chain SET counted_decisions = $1::int8", 1,
				(const int64_t[]){ (int64_t)jobs.h->counted_decisions });
	apply.values[0] = items = sqljson_finish(b.items);
	down_op_statement(op, &apply);
	if (b.members.changes.len > 0) {
		apply = member_rows_statement(&b.members, MEMBER_IMPORTED);
		down_op_statement(op, &apply);
	}
	member_rows_finish(&b.members);
	jobs.has_entries = b.own.n_entries > 0;
	own_entries_finish(&b.own);
	free(items);
	return b.err;
}

static void on_written(void *ctx, int err, const char *message)
{
	struct card_job *job = ctx;
	struct hqd *h = jobs.h;

	if (err == 0 && jobs.has_entries) {
		FAULT_POINT("hq.after_card_job");
		facts_send_due(h);
		usual_stores_wake(h);
		h->up->pool_grew();
	}
	/* These also after an error: only the commit's answer may be lost. */
	if (jobs.has_merge || jobs.has_refund || jobs.has_tier)
		tier_review_start(h);
	if (jobs.has_merge)
		member_news_send(h);
	if (jobs.has_refill)
		refills_wake(h);
	jobs.has_merge = jobs.has_refund = jobs.has_tier = jobs.has_refill = false;
	PQclear(jobs.rows);
	jobs.rows = NULL;
	free(jobs.param);
	jobs.first = job->next;
	if (jobs.first != NULL)
		ev_timer_start(h->loop, &jobs.start);
	job->done(job->ctx, err, message);
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	(void)op;
	if (jobs.rows == NULL)
		jobs.rows = pg_copy(rows);
}

static void on_read(struct book_op *op, int err, const char *message)
{
	if (err == ERR_STATE) /* a store's entry may have made a lost decision bookable */
		cards_do_due(jobs.h);
	if (err != 0)
		on_written(op->ctx, err == ERR_STATE ? ERR_AGAIN : err, message);
	else
		(jobs.first->decides_nothing ? down_recovery : down_append)(jobs.h, fill,
									    on_written, op->ctx);
}

static void start(void *ctx)
{
	(void)ctx;
	jobs.param = sqljson_finish(jobs.first->param);
	jobs.read = (struct book_op){ .on_rows = on_rows,
				      .done = on_read,
				      .ctx = jobs.first,
				      .n_statements = jobs.first->decides_nothing ? 1 : 2 };
	jobs.read.statements[0] = (struct book_statement){
		.sql = jobs.first->sql, .n_params = 1, .values = { jobs.param }, .want_rows = -1
	};
	/* What was decided before a restore comes first, or a card could be taken over twice. */
	jobs.read.statements[1] =
		(struct book_statement){ .sql = "SELECT FROM trib.card_work() WHERE NOT has_redo",
					 .want_rows = 1 };
	if (book_is_open(jobs.h->book) && !jobs.h->is_stopping)
		book_submit(jobs.h->book, &jobs.read);
	else
		on_written(jobs.first, ERR_IO, "the books are not open");
}

static void on_look(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct card_bulk *b = w->data;
	int64_t waited_ms = hq_mono_ms() - b->since_ms;

	(void)revents;
	if (!b->h->is_stopping && ((waited_ms < WAY_FOR_TILLS_MS && hq_wants_are_open()) ||
				   (waited_ms < WAY_FOR_OPS_MS && book_has_ops(b->h->book))))
		return;
	ev_timer_stop(loop, w);
	b->start(b->ctx);
}

void cards_give_way(struct card_bulk *b)
{
	b->since_ms = hq_mono_ms();
	ev_timer_init(&b->timer, on_look, 0., 0.002);
	b->timer.data = b;
	ev_timer_start(b->h->loop, &b->timer);
}

static void on_start(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)w;
	(void)revents;
	jobs.bulk = (struct card_bulk){ .h = jobs.h, .start = start };
	if (jobs.first->is_bulk)
		cards_give_way(&jobs.bulk);
	else
		start(NULL);
}

void cards_submit(struct hqd *h, struct card_job *job)
{
	jobs.h = h;
	job->next = NULL;
	if (jobs.first == NULL) {
		jobs.first = job;
		ev_timer_init(&jobs.start, on_start, 0., 0.);
		ev_timer_start(h->loop, &jobs.start);
	} else {
		jobs.last->next = job;
	}
	jobs.last = job;
}
