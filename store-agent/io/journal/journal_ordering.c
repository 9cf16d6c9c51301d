#include "store-agent/io/journal/journal_ordering.h"

#include <stdio.h>
#include <stdlib.h>

#include "common/io/xalloc.h"
#include "store-agent/io/journal/journal_internal.h"

#define QUARTER_MS (INT64_C(60000) * PICKUP_SLOT_MIN)
#define SOLD_KEPT_MS (INT64_C(30) * 24 * 3600 * 1000)
#define CLOSED_KEPT 10000 /* far more than a host can take within ONLINE_ORDER_LATE_MS */

/* The table's columns between `reason` and `data`. */
/* clang-format off */
#define NUMBERS(X) \
	X(state) X(version) X(reported) X(is_gift) X(is_later) X(is_inherited) \
	X(confirmed_ms) X(sold_ms) X(started_ms) X(ready_ms) X(ended_ms) X(pickup_ms) X(due_ms) \
	X(pickup_day) X(sale_day) X(pickup_no) X(started_lane) X(sale_incarnation) X(sale_seq) X(entry_seq) \
	X(shelf) X(payable) X(refunded) X(points_used) X(points_earned)
/* clang-format on */

static bool read_order(struct journal *j, sqlite3_stmt *st, struct online_order *ret)
{
	int column = 2;

	*ret = (struct online_order){ .version = 0 };
	if (!journal_row(j, st))
		return false;
	snprintf(ret->number, sizeof(ret->number), "%s", (const char *)sqlite3_column_text(st, 0));
	snprintf(ret->reason, sizeof(ret->reason), "%s", (const char *)sqlite3_column_text(st, 1));
#define X(field) ret->field = (typeof(ret->field))sqlite3_column_int64(st, column++);
	NUMBERS(X)
#undef X
	return true;
}

static bool read_one(struct journal *j, sqlite3_stmt *st, struct online_order *ret)
{
	if (!read_order(j, st, ret))
		return false;
	journal_reset(st);
	return true;
}

bool journal_read_online_order(struct journal *j, const char *number, struct online_order *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ONLINE_ORDER_GET);

	journal_bind_text(st, 1, number);
	return read_one(j, st, ret);
}

void journal_each_online_order(struct journal *j, enum order_list list,
			       journal_order_visitor *visit, void *ctx)
{
	static const enum journal_statement statements[] = {
		[ORDERS_OPEN] = JOURNAL_ONLINE_ORDER_OPEN,
		[ORDERS_UNREPORTED] = JOURNAL_ONLINE_ORDER_UNREPORTED,
		[ORDERS_ENDED] = JOURNAL_ONLINE_ORDER_ENDED,
	};
	sqlite3_stmt *st = journal_statement(j, statements[list]);
	struct online_order o;

	while (read_order(j, st, &o))
		visit(ctx, &o);
}

json_t *journal_online_order_data(struct journal *j, const char *number)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ONLINE_ORDER_DATA);
	json_t *data = NULL;

	journal_bind_text(st, 1, number);
	if (journal_row(j, st))
		data = json_loads((const char *)sqlite3_column_text(st, 0), 0, NULL);
	journal_reset(st);
	if (data == NULL)
		journal_die(j, "online_order_read");
	return data;
}

int journal_put_online_order(struct journal *j, const struct online_order *o, const json_t *data)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ONLINE_ORDER_PUT);
	char *text = data != NULL ? xcheck(json_dumps(data, JSON_COMPACT)) : NULL;
	int at = 3, r;

	journal_bind_text(st, 1, o->number);
	journal_bind_text(st, 2, o->reason);
#define X(field) journal_bind_int(st, at++, (int64_t)o->field);
	NUMBERS(X)
#undef X
	journal_bind_text(st, at, text);
	r = journal_write(j, st);
	free(text);
	return r;
}

int journal_forget_online_orders(struct journal *j, int64_t now_ms)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ONLINE_ORDER_ANY_ENDED);

	if (!journal_row(j, st)) /* a store without online orders commits nothing for them */
		return 0;
	journal_reset(st);
	st = journal_statement(j, JOURNAL_ONLINE_ORDER_FORGET);
	journal_bind_int(st, 1, now_ms - SOLD_KEPT_MS);
	journal_bind_int(st, 2, CLOSED_KEPT);
	return journal_write(j, st);
}

int journal_forget_order_notes(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ONLINE_ORDER_DROP_NOTES);
	char account[ACCOUNT_TEXT_BYTES];

	account_format(id, account);
	journal_bind_text(st, 1, account);
	return journal_write(j, st);
}

int64_t journal_refunded_of_earlier(struct journal *j, uint32_t incarnation, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ONLINE_ORDER_REFUNDED);
	int64_t fen;

	journal_bind_int(st, 1, j->node);
	journal_bind_int(st, 2, incarnation);
	journal_bind_int(st, 3, (int64_t)seq);
	if (!journal_row(j, st))
		journal_die(j, "online_order_refunded");
	fen = sqlite3_column_int64(st, 0);
	journal_reset(st);
	return fen;
}

void journal_count_online_orders(struct journal *j, int32_t day, struct order_facts *f)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ONLINE_ORDER_COUNT);
	int64_t quarter_ms = f->pickup_ms / QUARTER_MS * QUARTER_MS;

	journal_bind_int(st, 1, day);
	journal_bind_int(st, 2, f->pickup_day);
	journal_bind_int(st, 3, quarter_ms);
	journal_bind_int(st, 4, quarter_ms + QUARTER_MS);
	if (!journal_row(j, st))
		journal_die(j, "online_order_count");
	f->n_unpaid = sqlite3_column_int(st, 0);
	f->shelf_today = sqlite3_column_int64(st, 1);
	f->n_in_quarter = sqlite3_column_int(st, 2);
	f->last_no = (uint32_t)sqlite3_column_int64(st, 3);
	journal_reset(st);
}

static void load_by_sale(struct journal *j, uint32_t incarnation, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ONLINE_ORDER_OF_SALE);

	journal_bind_int(st, 1, incarnation);
	journal_bind_int(st, 2, (int64_t)seq);
	(void)read_one(j, st, &j->loaded.core.order);
}

/* The cancel of a sale concerns no gift that has the same number, and the other way round. */
void journal_load_online_order(struct journal *j, const struct agent_command *c)
{
	enum agent_verb verb = c->verb == AGENT_VERB_CANCEL ? c->cancel : c->verb;
	struct online_order *o = &j->loaded.core.order;
	const Trib__V1__Entry *of = j->loaded.core.receipt;

	if (verb == AGENT_VERB_SALE || verb == AGENT_VERB_REDEMPTION) {
		if (online_order_is_number(c->order_no) &&
		    journal_read_online_order(j, c->order_no, o) && c->verb == AGENT_VERB_CANCEL &&
		    o->is_gift != (verb == AGENT_VERB_REDEMPTION))
			*o = (struct online_order){ .version = 0 };
	} else if (of == NULL || of->node != j->node) {
		return;
	} else if (of->pickup != NULL) {
		load_by_sale(j, of->incarnation, of->seq);
	} else if (c->verb == AGENT_VERB_CANCEL && of->body_case == TRIB__V1__ENTRY__BODY_REFUND &&
		   !of->refund->has_of_node) {
		load_by_sale(j, of->refund->of_incarnation, of->refund->of_seq);
	}
}
