#include "store-agent/io/api/day_run.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/day_sum.h"
#include "common/core/ledger/entry.h"
#include "common/core/pickup.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer_internal.h"

#define ARENA_BYTES (1024u * 1024)

struct day_run {
	struct journal *journal; /* borrowed */
	const struct agent_identity *id; /* borrowed */
	int32_t day;
	struct agent_day_sum result;
	struct agent_day seen; /* the day at the last step */
	size_t n_parts; /* parts of `result.history` that are summed */
	uint64_t history_ref; /* the last entry of them that is */
	struct json_writer rows;
	size_t n_rows;
	bool has_more_rows;
	size_t orders_cap; /* of result.orders, which we own; 0: none are kept */
	void (*visit)(void *ctx, const Trib__V1__Entry *e); /* or NULL */
	void *visit_ctx;
	struct arena arena; /* over memory */
	void *memory; /* owned */
	struct day_sum sum;
};

struct day_run *day_run_start(struct journal *j, const struct agent_identity *id, int32_t day)
{
	struct day_run *r = xcalloc(1, sizeof(*r));

	r->memory = xmalloc(ARENA_BYTES);
	r->journal = j;
	r->id = id;
	r->day = day;
	day_sum_init(&r->sum);
	arena_init(&r->arena, r->memory, ARENA_BYTES);
	journal_day(j, day, &r->seen);
	r->result.of.first_seq = r->seen.first_seq;
	r->result.of.last.seq = r->seen.first_seq - 1;
	r->result.sum = &r->sum;
	return r;
}

/* The name of the entry's verb; "": it belongs to no order. */
static const char *verb_of(const Trib__V1__Entry *e)
{
	int verb = entry_order_verb(e);

	if (e->has_cancels && e->body_case != TRIB__V1__ENTRY__BODY_ORDER_CANCELLED)
		return agent_verb_name(AGENT_VERB_CANCEL);
	return verb != 0 ? agent_verb_name((enum agent_verb)verb) : "";
}

static void make_room(struct day_run *r, size_t cap)
{
	r->result.orders.items =
		xreallocarray(r->result.orders.items, cap, sizeof(struct day_order));
	r->orders_cap = cap;
}

void day_run_keep_orders(struct day_run *r)
{
	make_room(r, DAY_RUN_MAX_ROWS);
}

void day_run_visit(struct day_run *r, void (*visit)(void *ctx, const Trib__V1__Entry *e), void *ctx)
{
	r->visit = visit;
	r->visit_ctx = ctx;
}

static void keep_order(struct day_run *r, const Trib__V1__Entry *e)
{
	struct day_orders *all = &r->result.orders;

	if (r->orders_cap == 0)
		return;
	if (all->n == r->orders_cap)
		make_room(r, 2 * r->orders_cap);
	all->n += day_order_of(e, &all->items[all->n]);
}

/* Make the result ready for the seal. */
static void end_day(struct day_run *r)
{
	struct agent_day_sum *x = &r->result;
	uint64_t seq = journal_next_unanswered(r->journal, x->of.first_seq);

	if (x->orders.n > 0)
		qsort(x->orders.items, x->orders.n, sizeof(struct day_order), day_order_compare);
	x->n_unanswered = 0;
	for (; seq != 0 && seq <= x->of.last.seq && x->n_unanswered < SEAL_MAX_UNANSWERED;
	     seq = journal_next_unanswered(r->journal, seq + 1))
		x->unanswered[x->n_unanswered++] = seq;
}

static void put_row(struct day_run *r, const Trib__V1__Entry *e, int64_t stored_value)
{
	const char *verb = verb_of(e);
	struct json_writer *w = &r->rows;
	char txn[TXN_TEXT_BYTES];

	if (r->visit != NULL)
		r->visit(r->visit_ctx, e);
	if (online_order_is_number(e->order_no)) /* no till has it */
		return;
	keep_order(r, e);
	if (verb[0] == '\0')
		return;
	r->has_more_rows = r->n_rows == DAY_RUN_MAX_ROWS;
	if (r->has_more_rows)
		return;
	r->n_rows++;
	txn_format(r->id->store, e->incarnation, e->seq, txn);
	writer_comma(w);
	writer_raw(w, "{");
	answer_put_order(w, e->order_no);
	writer_key_string(w, "verb", verb);
	writer_key_string(w, "kind", entry_kind_name(entry_kind(e)));
	writer_key_string(w, "txn", txn);
	writer_key_int(w, "amount", entry_order_amount(e));
	writer_key_int(w, "stored_value", stored_value);
	if (e->operator_ != NULL)
		writer_key_string(w, "operator", e->operator_);
	writer_raw(w, "}");
}

static bool take(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct day_run *r = ctx;
	const char *why = "it does not fold";
	struct log_value v;
	int64_t stored_value;
	Trib__V1__Entry *e;
	int err;

	arena_reset(&r->arena);
	err = entry_unpack(bytes, len, r->id->node, r->id->incarnation, at->seq, &r->arena, &e,
			   &why);
	if (err == 0 && e->business_day != r->day) {
		r->result.of.last = *at;
		return true;
	}
	if (err < 0 || day_sum_add(&r->sum, e, &stored_value) < 0) {
		log_event(LOG_LEVEL_CRITICAL, "day_not_summed", "seq=%llu why=%s",
			  (unsigned long long)at->seq, log_quote(&v, why));
		r->result.sum = NULL;
		return false;
	}
	put_row(r, e, stored_value);
	r->result.of.last = *at;
	return true;
}

/* What HQ could not book of an earlier incarnation is left out, or the day could never be
 * closed. */
static bool take_history(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct day_run *r = ctx;
	int64_t stored_value;
	Trib__V1__Entry *e;
	const char *why;
	int err;

	arena_reset(&r->arena);
	if (entry_unpack(bytes, len, r->id->node, history_incarnation(at->seq),
			 history_seq(at->seq), &r->arena, &e, &why) < 0 ||
	    e->business_day != r->day)
		return true;
	err = day_sum_add(&r->sum, e, &stored_value);
	if (err == 0)
		put_row(r, e, stored_value);
	else if (err != ERR_INVALID)
		r->result.sum = NULL;
	return r->result.sum != NULL;
}

static void step_history(struct day_run *r, size_t n)
{
	const struct history_span *x = &r->result.history->parts[r->n_parts].span;
	uint64_t first = r->history_ref < x->first ? x->first : r->history_ref + 1;

	r->history_ref = first + n < x->last ? first + n : x->last;
	r->n_parts += r->history_ref == x->last;
	journal_each_entry(r->journal, first, r->history_ref, take_history, r);
}

void day_run_include(struct day_run *r, const struct history_day *history)
{
	r->result.history = history;
}

bool day_run_step(struct day_run *r, size_t n)
{
	struct agent_day *of = &r->result.of, now;
	uint64_t end;

	if (r->result.history != NULL && r->n_parts < r->result.history->n) {
		step_history(r, n);
		return r->result.sum == NULL;
	}
	journal_day(r->journal, r->day, &now);
	if (of->last.seq < of->first_seq) /* nothing yet: an empty day's range may have moved */
		*of = (struct agent_day){ .first_seq = now.first_seq,
					  .last = { .seq = now.first_seq - 1 } };
	end = of->last.seq + n + (now.last.seq - r->seen.last.seq);
	if (end > now.last.seq)
		end = now.last.seq;
	r->seen = now;
	journal_each_entry(r->journal, of->last.seq + 1, end, take, r);
	if (r->result.sum != NULL && end < now.last.seq)
		return false;
	if (now.last.seq < now.first_seq)
		of->last = now.last;
	end_day(r);
	return true;
}

const struct agent_day_sum *day_run_sum(const struct day_run *r)
{
	return &r->result;
}

const struct json_writer *day_run_rows(const struct day_run *r, bool *ret_has_more)
{
	*ret_has_more = r->has_more_rows;
	return &r->rows;
}

void day_run_finish(struct day_run *r)
{
	if (r == NULL)
		return;
	writer_finish(&r->rows);
	free(r->result.orders.items);
	free(r->memory);
	free(r);
}
