#include "store-agent/io/journal/journal_queue.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/till/savings.h"
#include "common/io/fault.h"
#include "common/io/pin_seal.h"
#include "common/io/xalloc.h"
#include "store-agent/io/journal/journal_internal.h"

/* ---- reading ---- */

/* A copy in the arena, or NULL for SQL's null. */
static const uint8_t *keep_blob(struct journal *j, sqlite3_stmt *st, int column, size_t len)
{
	const uint8_t *copy = NULL;

	if (sqlite3_column_type(st, column) == SQLITE_NULL)
		return NULL;
	if ((size_t)sqlite3_column_bytes(st, column) == len)
		copy = arena_memdup(&j->arena, sqlite3_column_blob(st, column), len);
	if (copy == NULL)
		journal_die(j, "queued_read");
	return copy;
}

/* Codes are stored by name, because their numbers change between versions. */
static enum code code_of(const char *text)
{
#define X(name, word, status) CODE_##name,
	static const enum code all[] = { CODES(X) };
#undef X

	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
		if (strcmp(code_name(all[i]), text) == 0)
			return all[i];
	}
	return CODE_INTERNAL;
}

/* Read JOURNAL_QUEUED_COLUMNS. */
static bool read_order(struct journal *j, sqlite3_stmt *st, struct queued_order *ret)
{
	size_t len;

	if (!journal_row(j, st))
		return false;
	ret->order_no = journal_text_keep(j, st, 0, &len);
	ret->fingerprint = keep_blob(j, st, 1, AGENT_FINGERPRINT_BYTES);
	ret->lane = (uint32_t)sqlite3_column_int64(st, 2);
	ret->at_ms = sqlite3_column_int64(st, 3);
	ret->operator_name = journal_text_keep(j, st, 4, &len);
	ret->approved_by = journal_text_keep(j, st, 5, &len);
	ret->card = keep_blob(j, st, 6, ACCOUNT_ID_BYTES);
	ret->masked = journal_text_keep(j, st, 7, &len);
	ret->pin_sealed = keep_blob(j, st, 8, PIN_TRY_BYTES);
	ret->sale = trib__v1__sale__unpack(&j->arena.allocator, (size_t)sqlite3_column_bytes(st, 9),
					   sqlite3_column_blob(st, 9));
	ret->rules_version = (uint64_t)sqlite3_column_int64(st, 10);
	ret->position = sqlite3_column_int64(st, 11);
	ret->is_refused = sqlite3_column_int(st, 12) != 0;
	ret->code_sealed = keep_blob(j, st, 14, PIN_CODE_BYTES);
	ret->why = code_of((const char *)sqlite3_column_text(st, 13));
	if (ret->sale == NULL)
		journal_die(j, "queued_read");
	journal_reset(st);
	return true;
}

bool journal_load_queued(struct journal *j, const char *order_no, struct queued_order *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_GET);

	journal_bind_text(st, 1, order_no);
	return read_order(j, st, ret);
}

bool journal_read_queued(struct journal *j, const char *order_no, struct queued_order *ret)
{
	arena_reset(&j->arena);
	return journal_load_queued(j, order_no, ret);
}

bool journal_next_queued(struct journal *j, bool is_refused, struct queued_order *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_NEXT);

	arena_reset(&j->arena);
	journal_bind_int(st, 1, ret->position);
	journal_bind_int(st, 2, is_refused);
	return read_order(j, st, ret);
}

struct queue_sums journal_queue_sums(struct journal *j, int64_t wall_ms)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_SUM);
	struct queue_sums sums = { 0 };

	journal_bind_int(st, 1, wall_ms - QUEUE_LOSS_MS);
	while (journal_row(j, st)) {
		sums.count = sqlite3_column_int64(st, 0);
		sums.amount = sqlite3_column_int64(st, 1);
		sums.refused = sqlite3_column_int64(st, 2);
		sums.lost = sqlite3_column_int64(st, 3);
	}
	return sums;
}

void journal_load_queue(struct journal *j, const struct agent_command *c)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_OF_CARD);
	struct agent_loaded *l = &j->loaded.core;

	journal_bind_blob(st, 1, l->card.id, ACCOUNT_ID_BYTES);
	journal_bind_blob(st, 2, l->has_account ? l->account->id : l->named, ACCOUNT_ID_BYTES);
	while (journal_row(j, st)) {
		l->queue_card.amount = sqlite3_column_int64(st, 0);
		l->queue_card.first_waiting = sqlite3_column_int64(st, 1);
		l->queue_card.has_refused = sqlite3_column_int(st, 2) != 0;
	}
	if (c->queue == QUEUE_ROLE_OFFER)
		l->queue_sums = journal_queue_sums(j, c->wall_ms);
}

json_t *journal_queued_goods(struct journal *j)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_SALES);
	json_t *goods = xcheck(json_object());

	while (journal_row(j, st)) {
		Trib__V1__Sale *sale = trib__v1__sale__unpack(
			NULL, (size_t)sqlite3_column_bytes(st, 0), sqlite3_column_blob(st, 0));

		if (sale == NULL)
			journal_die(j, "queued_read");
		for (size_t i = 0; i < sale->n_lines; i++) {
			const Trib__V1__SaleLine *l = sale->lines[i];
			json_int_t before = json_integer_value(json_object_get(goods, l->sku));

			(void)json_object_set_new(goods, l->sku,
						  json_integer(before + l->qty_milli));
		}
		trib__v1__sale__free_unpacked(sale, NULL);
	}
	return goods;
}

void journal_add_queued_savings(struct journal *j, const struct till_context *t,
				const struct account *a)
{
	static _Alignas(16) uint8_t memory[16 * ENTRY_MAX_BYTES];
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_SALES_OF);

	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	while (journal_row(j, st)) {
		Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
		const Trib__V1__Sale *sale;
		struct arena scratch;

		arena_init(&scratch, memory, sizeof(memory));
		sale = trib__v1__sale__unpack(&scratch.allocator,
					      (size_t)sqlite3_column_bytes(st, 0),
					      sqlite3_column_blob(st, 0));
		if (sale == NULL || savings_of_sale(t, a->memberships, sale, &scratch, &e) < 0)
			journal_die(j, "queued_read");
		savings_add(&e, a->memberships);
	}
}

void journal_load_queued_goods(struct journal *j, const Trib__V1__Stock *count)
{
	int64_t *queued = arena_alloc(&j->arena, count->n_lines * sizeof(*queued));
	json_t *goods = journal_queued_goods(j);

	if (queued == NULL)
		journal_die(j, "queued_read");
	for (size_t i = 0; i < count->n_lines; i++)
		queued[i] = json_integer_value(json_object_get(goods, count->lines[i]->sku));
	json_decref(goods);
	j->loaded.core.queued_milli = queued;
}

/* ---- writing ---- */

static int write_by_name(struct journal *j, enum journal_statement which, const char *order_no)
{
	sqlite3_stmt *st = journal_statement(j, which);

	journal_bind_text(st, 1, order_no);
	return journal_write(j, st);
}

int journal_put_queued(struct journal *j, struct queued_order *o)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_PUT);
	uint8_t *sale = xmalloc(trib__v1__sale__get_packed_size(o->sale));
	int r;

	journal_bind_text(st, 1, o->order_no);
	journal_bind_blob(st, 2, o->fingerprint, AGENT_FINGERPRINT_BYTES);
	journal_bind_int(st, 3, o->lane);
	journal_bind_int(st, 4, o->at_ms);
	journal_bind_text(st, 5, o->operator_name);
	journal_bind_text(st, 6, o->approved_by);
	journal_bind_blob(st, 7, o->card, ACCOUNT_ID_BYTES);
	journal_bind_text(st, 8, o->masked);
	journal_bind_blob(st, 9, o->pin_sealed, PIN_TRY_BYTES);
	journal_bind_blob(st, 10, sale, trib__v1__sale__pack(o->sale, sale));
	journal_bind_int(st, 11, (int64_t)o->rules_version);
	journal_bind_int(st, 12, o->sale->payable);
	journal_bind_blob(st, 13, o->code_sealed, PIN_CODE_BYTES);
	r = journal_write(j, st);
	free(sale);
	if (r < 0)
		return r;
	o->position = sqlite3_last_insert_rowid(j->db);
	FAULT_POINT("store.order_queued");
	/* An earlier attempt may have counted as a refused sale. */
	return write_by_name(j, JOURNAL_REFUSED_DROP, o->order_no);
}

int journal_put_queue_result(struct journal *j, const char *order_no, enum queue_result result,
			     enum code why)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_TRIED);

	if (result == QUEUE_ENDED_BEFORE)
		return write_by_name(j, JOURNAL_QUEUED_DROP, order_no);
	journal_bind_text(st, 1, order_no);
	journal_bind_int(st, 2, result == QUEUE_REFUSED);
	journal_bind_text(st, 3, code_name(why));
	return journal_write(j, st);
}

int journal_end_queued(struct journal *j, const Trib__V1__Entry *e)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUEUED_LOST);

	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE && !e->sale->queued->is_written_off)
		return write_by_name(j, JOURNAL_QUEUED_DROP, e->order_no);
	journal_bind_text(st, 1, e->order_no);
	journal_bind_int(st, 2, e->wall_ms);
	return journal_write(j, st);
}
