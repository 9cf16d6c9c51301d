/* Serves the backfill: sends a new host its store's history, one page for each want. HQ keeps no
 * state for this. If a page is lost, the host asks again. Called by wants.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/history_name.h"
#include "common/core/ledger/kinds.h"
#include "common/io/link/envelope.h"
#include "common/io/log.h"
#include "hq/io/db/journal.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/reports/report_sums.h"
#include "hq/io/streams.h"
#include "hq/io/wants/hq_wants_private.h"
#include "hq/io/wants/wants_history.sql.h"

#define MAX_READS 8 /* of one host at a time */
#define MAX_DAYS 1024 /* runs, and seals, of one page */
#define BUDGET_RULE_BYTES 1024 /* about the most that one rule adds to a page */
#define CERTIFICATE_ARENA_BYTES (16u * 1024)

struct reading {
	struct hq_stream *to;
	const struct hq_stream *of;
	uint64_t want, first_seq, last_seq;
	size_t max_bytes;
};

static void notify(const struct reading *x, Trib__V1__HistoryIndex *index,
		   Trib__V1__HistoryEntries *entries)
{
	Trib__V1__Verdict v = TRIB__V1__VERDICT__INIT;

	v.want = x->want;
	v.code = index != NULL || entries != NULL ? TRIB__V1__VERDICT_CODE__VERDICT_ANSWERED :
						    TRIB__V1__VERDICT_CODE__VERDICT_BUSY;
	v.history_index = index;
	v.history_entries = entries;
	hq_wants_send_verdict(x->to, &v);
}

/* Returns a copy, which end() frees. */
static struct reading *begin(const struct reading *x)
{
	struct reading *copy = xmalloc(sizeof(*copy));

	*copy = *x;
	x->to->n_history_reads++;
	return copy;
}

static void start(const struct reading *x, const char *sql, db_callback on_rows)
{
	char node[16], incarnation[16], first[24], last[24];

	snprintf(node, sizeof(node), "%d", x->of->node);
	snprintf(incarnation, sizeof(incarnation), "%u", x->of->incarnation);
	snprintf(first, sizeof(first), "%llu", (unsigned long long)x->first_seq);
	snprintf(last, sizeof(last), "%llu", (unsigned long long)x->last_seq);
	db_query(hq_wants.h->patient, sql, 4,
		 (const char *const[]){ node, incarnation, first, last }, on_rows, begin(x));
}

static void end(struct reading *x, int err, const char *message)
{
	struct log_value v;

	if (err < 0 && hq_wants.table != NULL) {
		log_event(LOG_LEVEL_WARNING, "history_unread",
			  "store=%s incarnation=%u seq=%llu why=%s", x->of->code,
			  x->of->incarnation, (unsigned long long)x->last_seq,
			  log_quote(&v, err == ERR_NOT_FOUND ? "the journal has a gap" : message));
		notify(x, NULL, NULL);
	}
	x->to->n_history_reads--;
	free(x);
}

/* ---- budgets ---- */

/* Report that the host has the whole index. budgets may be NULL. */
static void send_index_end(const struct reading *x, Trib__V1__HistoryBudgets *budgets)
{
	Trib__V1__HistoryIndex m = TRIB__V1__HISTORY_INDEX__INIT;

	m.first_seq = 1;
	m.budgets = budgets;
	notify(x, &m, NULL);
}

static void send_budgets(const struct reading *x, const PGresult *rows)
{
	Trib__V1__HistoryBudgets m = TRIB__V1__HISTORY_BUDGETS__INIT;
	Trib__V1__HistoryBudget *uses = xcalloc((size_t)PQntuples(rows), sizeof(*uses));

	m.uses = xcalloc((size_t)PQntuples(rows), sizeof(Trib__V1__HistoryBudget *));
	m.has_more = pg_bool(rows, 0, EARLIER_BUDGETS_HAS_MORE);
	for (int i = 0; i < PQntuples(rows) && !pg_null(rows, i, EARLIER_BUDGETS_RULE); i++) {
		trib__v1__history_budget__init(&uses[i]);
		uses[i].rule = PQgetvalue(rows, i, EARLIER_BUDGETS_RULE);
		uses[i].every = (uint32_t)pg_int(rows, i, EARLIER_BUDGETS_EVERY);
		uses[i].first_day = (int32_t)pg_int(rows, i, EARLIER_BUDGETS_FIRST_DAY);
		uses[i].amount = pg_int(rows, i, EARLIER_BUDGETS_AMOUNT);
		uses[i].count = pg_int(rows, i, EARLIER_BUDGETS_COUNT);
		m.uses[m.n_uses++] = &uses[i];
	}
	send_index_end(x, &m);
	free(m.uses);
	free(uses);
}

/* The host must be able to sell even if the sums cannot be read. It asks for them again. */
static void on_budgets(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct reading *x = ctx;
	struct log_value v;

	if (err == ERR_INVALID) /* other code reports an unreachable database */
		log_event(LOG_LEVEL_WARNING, "budgets_unread", "store=%s why=%s", x->to->code,
			  log_quote(&v, message));
	if (err == 0 && PQntuples(rows) == 0) /* the earlier hosts' entries are not all summed */
		report_sums_wake(NULL);
	if (err == 0 && PQntuples(rows) > 0)
		send_budgets(x, rows);
	else if (hq_wants.table != NULL)
		send_index_end(x, NULL);
	end(x, 0, NULL);
}

static void serve_budgets(const struct reading *x, const char *after)
{
	char node[16], incarnation[16], rules[24];

	snprintf(node, sizeof(node), "%d", x->to->node);
	snprintf(incarnation, sizeof(incarnation), "%u", x->to->incarnation);
	snprintf(rules, sizeof(rules), "%zu", 1 + x->max_bytes / BUDGET_RULE_BYTES);
	db_query(hq_wants.h->patient, earlier_budgets_sql, 4,
		 (const char *const[]){ node, incarnation, after, rules }, on_budgets, begin(x));
}

/* ---- the index ---- */

struct days {
	size_t n;
	Trib__V1__HistoryDay days[MAX_DAYS], *list[MAX_DAYS];
};

static void add_day(struct days *d, const PGresult *rows, int row, int column)
{
	int32_t day = (int32_t)pg_int(rows, row, column);
	uint64_t seq = (uint64_t)pg_int(rows, row, INDEX_SEQ);

	if (pg_null(rows, row, column))
		return;
	if (d->n == 0 || d->days[d->n - 1].day != day) {
		trib__v1__history_day__init(&d->days[d->n]);
		d->days[d->n].day = day;
		d->days[d->n].first_seq = seq;
		d->list[d->n] = &d->days[d->n];
		d->n++;
	}
	d->days[d->n - 1].last_seq = seq;
}

static void name_entry(const PGresult *rows, int row, uint8_t ret[HISTORY_NAME_BYTES])
{
	const struct entry_kind *k = kind_find((int)pg_int(rows, row, INDEX_KIND));
	int verb = !pg_null(rows, row, INDEX_CANCELS) ? (int)pg_int(rows, row, INDEX_CANCELS) :
							(int)kind_record_verb(k);
	const char *order = pg_text(rows, row, INDEX_ORDER_NO);
	uint8_t account[ACCOUNT_ID_BYTES];

	if (verb != ORDER_NONE && !pg_null(rows, row, INDEX_ORDER_NO))
		history_name(verb, order, strlen(order), ret);
	else if (!pg_null(rows, row, INDEX_OPENED) &&
		 pg_uuid(rows, row, INDEX_OPENED, account) == 0)
		history_name(HISTORY_OPENING, account, sizeof(account), ret);
	else
		memset(ret, 0, HISTORY_NAME_BYTES);
}

static int send_index(const struct reading *x, const PGresult *rows)
{
	static uint8_t names[HISTORY_PAGE_MAX_BYTES];
	static struct days runs, seals;
	Trib__V1__HistoryIndex m = TRIB__V1__HISTORY_INDEX__INIT;

	if ((uint64_t)PQntuples(rows) != x->last_seq - x->first_seq + 1)
		return ERR_NOT_FOUND;
	runs.n = seals.n = 0;
	for (int i = 0; i < PQntuples(rows) && runs.n < MAX_DAYS && seals.n < MAX_DAYS; i++) {
		name_entry(rows, i, names + m.names.len);
		m.names.len += HISTORY_NAME_BYTES;
		add_day(&runs, rows, i, INDEX_DAY);
		add_day(&seals, rows, i, INDEX_SEALED_DAY);
	}
	m.incarnation = x->of->incarnation;
	m.first_seq = x->first_seq;
	m.names.data = names;
	m.n_runs = runs.n;
	m.runs = runs.list;
	m.n_seals = seals.n;
	m.seals = seals.list;
	notify(x, &m, NULL);
	return 0;
}

static void on_index(void *ctx, int err, const PGresult *rows, const char *message)
{
	end(ctx, err < 0 ? err : send_index(ctx, rows), message);
}

/* A host keeps asking, to learn of late entries. Usually there are none, and that answer needs no
 * query. */
static void serve_index(struct reading *x, const Trib__V1__HistoryRequest *ask)
{
	for (uint32_t incarnation = 1; incarnation < x->to->incarnation; incarnation++) {
		uint64_t has = incarnation <= ask->n_indexed ? ask->indexed[incarnation - 1] : 0;

		x->of = streams_find(hq_wants.h, x->to->node, incarnation);
		if (x->of == NULL || has >= x->of->up.durable.seq)
			continue;
		x->first_seq = has + 1;
		x->last_seq = has + x->max_bytes / HISTORY_NAME_BYTES;
		if (x->last_seq > x->of->up.durable.seq)
			x->last_seq = x->of->up.durable.seq;
		start(x, index_sql, on_index);
		return;
	}
	if (ask->budgets_after != NULL)
		serve_budgets(x, ask->budgets_after);
	else
		send_index_end(x, NULL);
}

/* ---- entries ---- */

_Static_assert(JOURNAL_ROW_MAX - 1 == MORE_IN_ROW_IN_SQL, "entries_sql finds every row");

/* Leave out entries at the beginning that were not asked for, or don't fit. */
static void trim(const struct reading *x, Trib__V1__HistoryEntries *m)
{
	size_t bytes = 0;

	for (size_t i = 0; i < m->n_items; i++)
		bytes += m->items[i].len;
	while (m->n_items > 1 && (m->first_seq < x->first_seq || bytes > x->max_bytes)) {
		chain_next(m->prev_head.data, m->items->data, m->items->len, m->prev_head.data);
		bytes -= m->items->len;
		m->items++;
		m->n_items--;
		m->first_seq++;
	}
}

static int send_entries(const struct reading *x, const PGresult *rows)
{
	_Alignas(16) uint8_t memory[CERTIFICATE_ARENA_BYTES];
	ProtobufCBinaryData items[HISTORY_PAGE_MAX_ENTRIES] = { 0 };
	Trib__V1__HistoryEntries m = TRIB__V1__HISTORY_ENTRIES__INIT;
	size_t n = (size_t)PQntuples(rows) - 1;
	const Trib__V1__Signed *certificate;
	uint8_t head[HEAD_BYTES];
	struct arena a;
	int r = 0;

	arena_init(&a, memory, sizeof(memory));
	m.first_seq = (uint64_t)pg_int(rows, 0, ENTRIES_SEQ) + 1;
	if (n > HISTORY_PAGE_MAX_ENTRIES || m.first_seq - 1 + n != x->last_seq ||
	    payload_unpack_signed(&a, x->of->certificate, x->of->certificate_len, &certificate) < 0)
		return ERR_NOT_FOUND;
	m.certificate = certificate->payload;
	if (m.first_seq == 1)
		chain_seed(TRIB__V1__DIRECTION__UP, m.certificate.data, m.certificate.len, head);
	else
		r = pg_bytes(rows, 0, ENTRIES_HEAD_OR_BYTES, head, sizeof(head));
	for (size_t i = 0; i < n && r == 0; i++)
		r = pg_bytes_dup(rows, (int)i + 1, ENTRIES_HEAD_OR_BYTES, &items[i].data,
				 &items[i].len);
	m.incarnation = x->of->incarnation;
	m.prev_head = (ProtobufCBinaryData){ sizeof(head), head };
	m.n_items = n;
	m.items = items;
	if (r == 0) {
		trim(x, &m);
		m.has_certificate = m.first_seq == 1;
		notify(x, NULL, &m);
	}
	for (size_t i = 0; i < n; i++)
		free(items[i].data);
	return r < 0 ? ERR_NOT_FOUND : 0;
}

static void on_entries(void *ctx, int err, const PGresult *rows, const char *message)
{
	end(ctx, err < 0 ? err : send_entries(ctx, rows), message);
}

void hq_wants_send_history(struct hq_stream *s, const Trib__V1__Want *w)
{
	const Trib__V1__HistoryRequest *ask = w->history;
	struct reading x = {
		.to = s,
		.of = streams_find(hq_wants.h, s->node, ask->incarnation),
		.want = w->id,
		.first_seq = ask->first_seq,
		.last_seq = ask->last_seq,
		.max_bytes = ask->max_bytes < HISTORY_PAGE_MAX_BYTES ? ask->max_bytes :
								       HISTORY_PAGE_MAX_BYTES,
	};
	bool has_room = s->n_history_reads < MAX_READS;

	if (has_room && ask->incarnation == 0)
		serve_index(&x, ask);
	else if (has_room && x.of != NULL && x.last_seq <= x.of->up.durable.seq)
		start(&x, entries_sql, on_entries);
	else
		notify(&x, NULL, NULL);
}
