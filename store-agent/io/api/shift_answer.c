#include "store-agent/io/api/shift_answer.h"

#include "store-agent/io/journal/journal_counter.h"
#include "store-agent/io/turn/store.h"

#define LISTED_MAX 100 /* movements or counts that an answer lists; the sums have all */

const char *const shift_action_words[] = { "open", "cash_in", "cash_out", "close", "recount", NULL };
const char *const payment_kind_words[N_PAYMENT_KINDS] = { "sales", "top_ups", "refunds" };

struct writing {
	const struct shift *shift;
	struct json_writer *w;
	struct json_writer movements, counts;
	size_t n_movements, n_counts;
	int64_t counted; /* at the last count */
};

static bool has_sums(const struct tender_sums *t, size_t row)
{
	const int64_t *x = t->amounts[row];

	return x[PAYMENT_SALE] != 0 || x[PAYMENT_TOP_UP] != 0 || x[PAYMENT_REFUND] != 0;
}

static void put_sums(const struct tender_sums *t, size_t row, struct json_writer *w)
{
	for (size_t kind = 0; kind < N_PAYMENT_KINDS; kind++)
		writer_key_int(w, payment_kind_words[kind], t->amounts[row][kind]);
	writer_key_int(w, "net", tender_sums_net(t, row));
}

void answer_put_tender_sums(const struct tender_sums *t, struct json_writer *w)
{
	writer_key(w, "tenders");
	writer_raw(w, "[");
	for (size_t row = TENDER_KIND_STORED_VALUE; row <= TENDER_ROW_USES; row++) {
		bool is_uses = row == TENDER_ROW_USES;

		if (!has_sums(t, row))
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "tender",
				  is_uses ? "package" : tender_name((enum tender_kind)row));
		put_sums(t, row, w);
		if (!is_uses && has_sums(t, TENDER_ROW_COLLECTED + row)) {
			writer_key(w, "collected");
			writer_raw(w, "{");
			put_sums(t, TENDER_ROW_COLLECTED + row, w);
			writer_raw(w, "}");
		}
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

/* Append a cash movement or a count. */
static void put_listed(const Trib__V1__Entry *e, struct json_writer *w)
{
	writer_comma(w);
	writer_raw(w, "{");
	if (e->shift->action != TRIB__V1__SHIFT_ACTION__SHIFT_CLOSE)
		writer_key_string(w, "action", shift_action_words[e->shift->action - 1]);
	writer_key_int(w, "amount", e->shift->amount);
	if (e->shift->reason != NULL)
		writer_key_string(w, "reason", e->shift->reason);
	writer_key_time(w, "at", e->wall_ms, e->utc_offset_min);
	writer_key_string(w, "staff", e->operator_);
	if (e->approved_by != NULL)
		writer_key_string(w, "approved_by", e->approved_by);
	writer_raw(w, "}");
}

/* CT16 */
static void put_close(const struct shift *shift, const Trib__V1__Entry *e, struct json_writer *w)
{
	writer_key_time(w, "closed_at", e->wall_ms, e->utc_offset_min);
	writer_key_string(w, "closed_by", e->operator_);
	writer_key_int(w, "sales", shift->cash.exact[PAYMENT_SALE]);
	writer_key_int(w, "top_ups", shift->cash.exact[PAYMENT_TOP_UP]);
	writer_key_int(w, "refunds", shift->cash.exact[PAYMENT_REFUND]);
	writer_key_int(w, "expected", e->shift->expected);
}

static void put_entry(void *ctx, const Trib__V1__Entry *e)
{
	struct writing *x = ctx;

	if (e->shift->action == TRIB__V1__SHIFT_ACTION__SHIFT_OPEN) {
		writer_key_time(x->w, "opened_at", e->wall_ms, e->utc_offset_min);
		writer_key_string(x->w, "opened_by", e->operator_);
		writer_key_day(x->w, "opened_day", e->business_day);
	} else if (e->shift->action == TRIB__V1__SHIFT_ACTION__SHIFT_CLOSE) {
		if (x->n_counts == 0)
			put_close(x->shift, e, x->w);
		if (x->n_counts++ < LISTED_MAX)
			put_listed(e, &x->counts);
		x->counted = e->shift->amount;
	} else if (x->n_movements++ < LISTED_MAX) {
		put_listed(e, &x->movements);
	}
}

/* Append the shift's members. `newest` is an entry that the journal lacks yet, or NULL. */
static void put_members(struct store *s, const struct shift *shift, const Trib__V1__Entry *newest,
			struct json_writer *w)
{
	struct writing x = { .shift = shift, .w = w };
	char txn[TXN_TEXT_BYTES];

	answer_txn(s, shift->seq, txn);
	writer_key_string(w, "shift", txn);
	writer_key_int(w, "lane", shift->lane);
	writer_key_string(w, "state", shift->is_open ? "open" : "closed");
	writer_key_int(w, "float", shift->opening_float);
	writer_key_int(w, "cash_in", shift->cash_in);
	writer_key_int(w, "cash_out", shift->cash_out);
	writer_raw(&x.movements, "[");
	writer_raw(&x.counts, "[");
	journal_each_shift_entry(s->journal, shift->seq, put_entry, &x);
	if (newest != NULL)
		put_entry(&x, newest);
	writer_raw(&x.movements, "]");
	writer_key(w, "movements");
	writer_raw(w, x.movements.data);
	writer_finish(&x.movements);
	if (!shift->is_open) { /* CT16 */
		struct tender_sums tenders;

		writer_key_int(w, "counted", x.counted);
		writer_key_int(w, "difference", x.counted - shift_expected(shift));
		writer_raw(&x.counts, "]");
		writer_key(w, "counts");
		writer_raw(w, x.counts.data);
		journal_shift_tenders(s->journal, shift, &tenders);
		answer_put_tender_sums(&tenders, w);
	}
	writer_finish(&x.counts);
}

void answer_put_shift(struct store *s, const struct shift *shift, struct json_writer *w)
{
	writer_raw(w, "{");
	put_members(s, shift, NULL, w);
	writer_raw(w, "}");
}

void answer_of_shift(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	char txn[TXN_TEXT_BYTES];

	answer_txn(s, x->at.seq, txn);
	writer_raw(w, "{");
	writer_key_string(w, "txn", txn);
	put_members(s, x->shift, x->entry, w);
	answer_put_payments(s, "unused_payments", NULL, w);
	if (!x->shift->is_open &&
	    !x->command->shift.is_recount) /* the journal does not have this close yet */
		answer_put_voided_payments(s, x->shift->lane, w);
	writer_raw(w, "}");
}
