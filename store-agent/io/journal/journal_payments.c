#include "store-agent/io/journal/journal_payments.h"

#include <stdio.h>

#include "store-agent/io/journal/journal_internal.h"

#define READ_TEXT(to, st, column) \
	snprintf(to, sizeof(to), "%s", (const char *)sqlite3_column_text(st, column))

/* Read the next row of JOURNAL_PAYMENT_COLUMNS. */
static bool read_payment(struct journal *j, sqlite3_stmt *st, struct store_payment *ret)
{
	if (!journal_row(j, st))
		return false;
	READ_TEXT(ret->ref, st, 0);
	ret->verb = (enum agent_verb)sqlite3_column_int(st, 1);
	READ_TEXT(ret->order_no, st, 2);
	READ_TEXT(ret->tender, st, 3);
	ret->amount = sqlite3_column_int64(st, 4);
	ret->lane = (uint32_t)sqlite3_column_int64(st, 5);
	READ_TEXT(ret->operator_name, st, 6);
	ret->at_ms = sqlite3_column_int64(st, 7);
	READ_TEXT(ret->reason, st, 8);
	ret->state = (enum payment_state)sqlite3_column_int(st, 9);
	ret->voided_lane = (uint32_t)sqlite3_column_int64(st, 10);
	READ_TEXT(ret->voided_by, st, 11);
	ret->voided_seq = (uint64_t)sqlite3_column_int64(st, 12);
	return true;
}

bool journal_read_payment(struct journal *j, const char *ref, struct store_payment *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PAYMENT_GET);

	journal_bind_text(st, 1, ref);
	if (!read_payment(j, st, ret))
		return false;
	journal_reset(st);
	return true;
}

void journal_each_payment(struct journal *j, const char *order_no, journal_payment_visitor *visit,
			  void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, order_no != NULL ? JOURNAL_PAYMENT_OF_ORDER :
								   JOURNAL_PAYMENT_OPEN);
	struct store_payment p;

	if (order_no != NULL)
		journal_bind_text(st, 1, order_no);
	while (read_payment(j, st, &p))
		visit(ctx, &p);
}

void journal_each_voided_payment(struct journal *j, uint32_t lane, journal_payment_visitor *visit,
				 void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PAYMENT_VOIDED);
	struct store_payment p;

	journal_bind_int(st, 1, lane);
	while (read_payment(j, st, &p))
		visit(ctx, &p);
}

void journal_load_payments(struct journal *j, enum agent_verb verb, const char *order_no)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PAYMENT_OF_ORDER);
	struct agent_loaded *l = &j->loaded.core;
	struct store_payment p;

	journal_bind_text(st, 1, order_no);
	while (read_payment(j, st, &p)) {
		if (p.verb != verb)
			continue;
		if (l->payments == NULL)
			l->payments = arena_alloc(&j->arena, PAYMENTS_PER_ORDER_MAX * sizeof(p));
		if (l->payments == NULL || l->n_payments == PAYMENTS_PER_ORDER_MAX)
			journal_die(j, "payments_read");
		l->payments[l->n_payments++] = p;
	}
}

int journal_put_payment(struct journal *j, const struct store_payment *p)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PAYMENT_PUT);

	journal_bind_text(st, 1, p->ref);
	journal_bind_int(st, 2, p->verb);
	journal_bind_text(st, 3, p->order_no);
	journal_bind_text(st, 4, p->tender);
	journal_bind_int(st, 5, p->amount);
	journal_bind_int(st, 6, p->lane);
	journal_bind_text(st, 7, p->operator_name);
	journal_bind_int(st, 8, p->at_ms);
	journal_bind_text(st, 9, p->reason);
	journal_bind_int(st, 10, p->state);
	journal_bind_int(st, 11, p->voided_lane);
	journal_bind_text(st, 12, p->voided_by);
	journal_bind_int(st, 13, (int64_t)p->voided_seq);
	return journal_write(j, st);
}
