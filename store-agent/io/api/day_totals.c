#include "store-agent/io/api/day_totals.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/day_sum.h"
#include "common/core/ledger/staff_credit.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/shift_answer.h"
#include "store-agent/io/journal/journal_counter.h"
#include "store-agent/io/journal/journal_history.h"
#include "store-agent/io/journal/journal_orders.h"
#include "store-agent/io/turn/store.h"

#define ARENA_BYTES (1024u * 1024)
#define LOOK_BACK_DAYS 31 /* for a day that is not closed */
#define STAFF_LISTED_MAX 512 /* only a till can name more than a store has */

struct staff_sums {
	char staff[OPERATOR_MAX + 1];
	int64_t sales, top_ups;
};

struct day_totals {
	struct journal *journal; /* borrowed */
	int32_t day;
	bool is_complete;
	int64_t counts[N_PAYMENT_KINDS];
	struct tender_sums tenders;
	int64_t by_balance[N_PAYMENT_KINDS]; /* for packages; it was counted when it was topped up */
	struct {
		int64_t count, amount, refunded;
	} online; /* the part of these sums that online orders have */
	size_t n_staff;
	struct staff_sums staff[STAFF_LISTED_MAX]; /* in the order in which they appeared */
};

struct day_totals *day_totals_create(struct store *s, int32_t day, bool is_complete)
{
	struct day_totals *t = xcalloc(1, sizeof(*t));

	t->journal = s->journal;
	t->day = day;
	t->is_complete = is_complete;
	return t;
}

static void credit(struct day_totals *t, const char *staff, int64_t sales, int64_t top_ups)
{
	size_t i = 0;

	while (i < t->n_staff && strcmp(t->staff[i].staff, staff) != 0)
		i++;
	if (i == STAFF_LISTED_MAX)
		return;
	if (i == t->n_staff)
		memcpy(t->staff[t->n_staff++].staff, staff, strlen(staff));
	t->staff[i].sales += sales;
	t->staff[i].top_ups += top_ups;
}

static void credit_sale(void *totals, const struct staff_share *share)
{
	credit(totals, share->staff, share->amount, 0);
}

static void credit_top_up(void *totals, const struct staff_share *share)
{
	credit(totals, share->staff, 0, share->amount);
}

/* e is the sale of an online order, a refund of one, or the reversal of such a refund. */
static void add_online(struct day_totals *t, const Trib__V1__Entry *e)
{
	int64_t amount = entry_order_amount(e);

	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE) {
		t->online.count++;
		t->online.amount += amount;
	} else {
		t->online.refunded += e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL ? -amount :
										       amount;
	}
}

/* A refund names no employee, so we read its receipt. As in book.staff_day, another store's receipt counts for that
 * store's staff. */
static void credit_entry(struct day_totals *t, const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *refund = entry_refund(e);
	const Trib__V1__RefundTopUp *back = entry_refund_top_up(e);
	const Trib__V1__Entry *of = e;

	if (refund != NULL && (!refund->has_of_node || refund->of_node == e->node))
		of = journal_own_entry(t->journal, refund->of_incarnation, refund->of_seq);
	else if (back != NULL && back->of_incarnation != 0)
		of = journal_own_entry(t->journal, back->of_incarnation, back->of_seq);
	if (of != NULL && of->body_case == TRIB__V1__ENTRY__BODY_SALE && of->pickup != NULL)
		add_online(t, e);
	if (of != NULL && of->body_case == TRIB__V1__ENTRY__BODY_SALE)
		staff_credit_visit(e, of, credit_sale, t);
	else if (of != NULL && of->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		staff_credit_visit(e, of, credit_top_up, t);
}

void day_totals_add(void *totals, const Trib__V1__Entry *e)
{
	struct day_totals *t = totals;
	int64_t sign = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL ? -1 : 1;
	const struct payment by_balance = tender_sums_by_balance(e);

	tender_sums_add(&t->tenders, e);
	t->by_balance[by_balance.kind] += by_balance.amount;
	t->counts[PAYMENT_SALE] += e->body_case == TRIB__V1__ENTRY__BODY_SALE;
	t->counts[PAYMENT_TOP_UP] += e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP;
	if (entry_refund(e) != NULL || entry_refund_top_up(e) != NULL)
		t->counts[PAYMENT_REFUND] += sign;
	credit_entry(t, e);
}

static void put_sums(const struct day_totals *t, struct json_writer *w)
{
	int64_t received = 0;

	for (size_t kind = 0; kind < N_PAYMENT_KINDS; kind++) {
		int64_t amount = -t->by_balance[kind];

		for (size_t row = 0; row <= TENDER_ROW_USES; row++)
			amount += t->tenders.amounts[row][kind];
		writer_key(w, payment_kind_words[kind]);
		writer_raw(w, "{");
		writer_key_int(w, "count", t->counts[kind]);
		writer_key_int(w, "amount", amount);
		writer_raw(w, "}");
	}
	for (size_t tender = TENDER_CASH; tender <= TENDER_OTHER; tender++)
		received += tender_sums_net(&t->tenders, tender);
	writer_key_int(w, "received", received);
}

static void put_online(const struct day_totals *t, struct json_writer *w)
{
	if (t->online.count == 0 && t->online.refunded == 0)
		return;
	writer_key(w, "online_orders");
	writer_raw(w, "{");
	writer_key_int(w, "count", t->online.count);
	writer_key_int(w, "amount", t->online.amount);
	writer_key_int(w, "refunded", t->online.refunded);
	writer_raw(w, "}");
}

static void put_staff(const struct day_totals *t, struct json_writer *w)
{
	writer_key(w, "staff");
	writer_raw(w, "[");
	for (size_t i = 0; i < t->n_staff; i++) {
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "staff", t->staff[i].staff);
		writer_key_int(w, "sales", t->staff[i].sales);
		writer_key_int(w, "top_ups", t->staff[i].top_ups);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

/* Append the totals that a seal would have now. */
static int put_seal_totals(struct day_sum *sum, struct json_writer *w)
{
	Trib__V1__DaySealed seal = TRIB__V1__DAY_SEALED__INIT;
	void *memory = xmalloc(ARENA_BYTES);
	struct arena arena;
	int r;

	arena_init(&arena, memory, ARENA_BYTES);
	r = day_sum_fill(sum, &arena, &seal);
	if (r == 0)
		answer_put_totals(w, &seal);
	free(memory);
	return r;
}

static bool is_closed(const struct store *s, int32_t day)
{
	return agent_days_open(&s->agent->durable_days, day) != day;
}

/* Append the last day before this one that has entries but no seal, if there is such a day. */
static void put_unclosed_day(struct store *s, int32_t day, struct json_writer *w)
{
	const int32_t first = day - LOOK_BACK_DAYS;

	do {
		int32_t own = journal_day_before(s->journal, day);
		int32_t earlier = journal_history_day_before(s->journal, day);

		day = own > earlier ? own : earlier;
	} while (day >= first && is_closed(s, day));
	if (day >= first)
		writer_key_day(w, "unclosed_day", day);
}

struct shift_list {
	struct store *store;
	struct json_writer *w;
};

static void put_open_shift(void *ctx, const struct shift *shift)
{
	struct shift_list *list = ctx;

	writer_comma(list->w);
	answer_put_shift(list->store, shift, list->w);
}

int day_totals_answer(struct store *s, const struct day_totals *t, struct day_sum *sum,
		      struct json_writer *w)
{
	int r;

	writer_clear(w);
	writer_raw(w, "{");
	writer_key_day(w, "business_day", t->day);
	writer_key_string(w, "state", is_closed(s, t->day) ? "closed" : "open");
	writer_key_bool(w, "complete", t->is_complete);
	put_sums(t, w);
	put_online(t, w);
	answer_put_tender_sums(&t->tenders, w);
	put_staff(t, w);
	r = put_seal_totals(sum, w);
	put_unclosed_day(s, t->day, w);
	answer_put_queue_sums(s, false, w);
	writer_key(w, "open_shifts");
	writer_raw(w, "[");
	journal_each_open_shift(s->journal, put_open_shift, &(struct shift_list){ s, w });
	writer_raw(w, "]}");
	return r;
}
