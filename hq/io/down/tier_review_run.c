#include "hq/io/down/tier_review_run.h"

#include <endian.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/tier_status.h"
#include "common/io/fault.h"
#include "common/io/rules/rule_file.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/membership_rows.h"
#include "hq/io/down/own_entries.h"
#include "hq/io/streams.h"
#include "hq/io/down/tier_review_run.sql.h"

_Static_assert(TIER_REVIEW_AT_ONCE <= JOURNAL_ROW_MAX, "each account may get an entry");
_Static_assert(RULE_FILE_MAX_TIERS <= TIER_LIST_MAX && TIER_LIST_MAX <= PRICING_MAX_PAID_TIERS &&
		       TIER_LIST_MAX <= 64,
	       "a member may have paid for each tier, and a decision has a bit for each");

enum {
	PUT_ACCOUNT,
	PUT_TIER,
	PUT_WAS_NO,
	PUT_TIER_NO,
	PUT_UNTIL,
	PUT_FROM,
	PUT_TO,
	PUT_HAS_BOUGHT,
	PUT_TOP_UP_NO,
	PUT_EARNED,
	PUT_PAID,
	KNOWN_ACCOUNT,
	KNOWN_STORE,
	KNOWN_SOLD,
	DONE_ACCOUNT,
	N_COLUMNS
};

static int64_t next_number(const char **list)
{
	char *end;
	int64_t n = strtoll(*list, &end, 10);

	*list = end;
	return n;
}

/* Change the facts as the statement `end_imported` will change the books. */
static void end_imported(Trib__V1__MembershipFacts *f, int32_t today)
{
	for (size_t i = 0; i < f->n_sold; i++) {
		Trib__V1__MembershipFact *m = f->sold[i];

		if (m->node != 0 || m->has_days_used || m->has_given_on)
			continue;
		m->has_days_used = 1;
		m->days_used = membership_days_used(m, today);
		m->ended_on = today;
	}
	memberships_queue(f);
}

/* Change the facts as trib.cut_award() will change the books: a period waits only for the new award. */
static void shorten_waits(Trib__V1__MembershipFacts *f, const struct tier_award *award,
			  int32_t today)
{
	for (size_t i = 0; i < f->n_sold; i++) {
		Trib__V1__Membership *m = f->sold[i]->membership;
		int32_t last = strcmp(m->tier, award->tier) == 0 ? award->until : today - 1;

		if (m->not_before - 1 > last)
			m->not_before = last + 1;
	}
	memberships_queue(f);
}

/* Decide by the history, by the best of the awards, and by the memberships, which go to `periods`. */
static struct tier_decision decide_with_awards(const struct tier_review_run *x, int row,
					       struct tier_history h, struct sqltext *periods)
{
	const Trib__V1__RuleSet *rules = tier_review_rules(x->h);
	int32_t today = (int32_t)pg_int(x->rows, row, READ_TODAY);
	Trib__V1__MembershipFacts f =
		*membership_rows_read(pg_text(x->rows, row, READ_MEMBERSHIPS));
	Trib__V1__AwardFact award = TRIB__V1__AWARD_FACT__INIT, *only = &award;
	struct tier_decision best = tiers_decide(rules, &h, today);

	if (x->award != NULL) { /* it replaces the others */
		award.tier = (char *)(uintptr_t)x->award->tier;
		award.until = x->award->until;
		f.awards = &only;
		f.n_awards = 1;
		shorten_waits(&f, x->award, today);
		if (x->award->ends_imported)
			end_imported(&f, today);
	}
	membership_rows_write(&f, today, periods);
	for (size_t i = 0; i < f.n_awards; i++) {
		h.given = f.awards[i]->tier;
		h.given_until = f.awards[i]->until;
		best = tiers_choose(rules, best, tiers_decide(rules, &h, today));
	}
	return tiers_add_paid(rules, best, &f, today);
}

static int by_value(const void *x, const void *y)
{
	int64_t a = *(const int64_t *)x, b = *(const int64_t *)y;

	return (a > b) - (a < b);
}

/* A history is nearly in order, so an insertion sort is quickest. If it is not, as after a merge,
 * qsort() takes over. */
static void sort_receipts(int64_t *receipts, size_t n)
{
	size_t n_moves = 0;

	for (size_t i = 1; i < n; i++) {
		int64_t receipt = receipts[i];
		size_t at = i;

		for (; at > 0 && receipts[at - 1] > receipt; at--)
			receipts[at] = receipts[at - 1];
		receipts[at] = receipt;
		n_moves += i - at;
		if (n_moves > 64 * n) {
			qsort(receipts, n, sizeof(*receipts), by_value);
			return;
		}
	}
}

/* Return the row's receipts in rising order. The caller frees them. */
static int64_t *read_receipts(const PGresult *rows, int row, size_t *ret_n)
{
	size_t len = 0, n;
	uint8_t *bytes =
		xcheck(PQunescapeBytea((const uint8_t *)pg_text(rows, row, READ_RECEIPTS), &len));
	int64_t *receipts = xmalloc(len + 1);

	n = len / sizeof(*receipts);
	memcpy(receipts, bytes, len);
	PQfreemem(bytes);
	for (size_t i = 0; i < n; i++)
		receipts[i] = (int64_t)be64toh((uint64_t)receipts[i]);
	sort_receipts(receipts, n);
	*ret_n = n;
	return receipts;
}

static struct tier_decision decide(const struct tier_review_run *x, int row,
				   struct sqltext *periods)
{
	size_t n;
	int64_t *receipts = read_receipts(x->rows, row, &n);
	struct tier_day *days = xreallocarray(NULL, n + 1, sizeof(*days));
	struct tier_history h = { .days = days };
	struct tier_decision decision;

	h.n_days = tiers_sum_days(receipts, n, days);
	decision = decide_with_awards(x, row, h, periods);
	free(days);
	free(receipts);
	return decision;
}

static void add_entry(struct tier_review_run *x, uint8_t id[ACCOUNT_ID_BYTES], const char *was,
		      struct tier_list *others, struct own_entries *own)
{
	const Trib__V1__RuleSet *rules = tier_review_rules(x->h);
	Trib__V1__TierChanged body = TRIB__V1__TIER_CHANGED__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	char *names[TIER_LIST_MAX];

	body.tier = x->tier;
	body.n_other_tiers = tier_list_borrow(others, names);
	body.other_tiers = names;
	body.was = (char *)(uintptr_t)was;
	body.has_until = x->until != TIER_FOR_EVER;
	body.until = x->until;
	if (x->award != NULL) {
		body.given = (char *)(uintptr_t)x->award->tier;
		body.has_given_until = x->award->tier[0] != '\0';
		body.given_until = x->award->until;
		body.reason = (char *)(uintptr_t)x->award->reason;
	}
	e.has_rules_version = rules != NULL;
	e.rules_version = rules != NULL ? rules->version : 0;
	e.has_account = 1;
	e.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, id };
	e.body_case = TRIB__V1__ENTRY__BODY_TIER_CHANGED;
	e.tier_changed = &body;
	own_entries_add(own, &e);
}

/* Add the stores that have entries of the account. True if one of them has sold to it. */
static bool add_stores(const char *list, const uint8_t id[ACCOUNT_ID_BYTES],
		       struct sqltext *columns)
{
	bool has_bought = false;

	while (*list != '\0') {
		int64_t store = next_number(&list);
		int64_t sold = next_number(&list);

		sqltext_item_uuid(&columns[KNOWN_ACCOUNT], id);
		sqltext_item_int(&columns[KNOWN_STORE], store);
		sqltext_item_int(&columns[KNOWN_SOLD], sold);
		has_bought |= sold != 0;
	}
	return has_bought;
}

/* Add the earned tier and the paid ones, the highest first. True if the stores have others. */
static bool add_tiers(const struct tier_review_run *x, int row, const struct tier_decision *d,
		      struct sqltext *columns, struct tier_list *ret_others)
{
	const Trib__V1__RuleSet *rules = tier_review_rules(x->h);
	const char *earned = d->paid != 0 ? d->earned : "";
	char text[TIER_LIST_TEXT_BYTES];
	struct tier_list paid = { 0 };

	for (size_t i = TIER_LIST_MAX; i > 0; i--) {
		if (d->paid >> (i - 1) & 1)
			tier_list_add(&paid, rules->tiers[i - 1]->name);
	}
	(void)tier_highest(rules, earned, &paid, ret_others);
	tier_list_format(&paid, text);
	sqltext_item_bytes(&columns[PUT_EARNED], earned, strlen(earned));
	sqltext_item_bytes(&columns[PUT_PAID], text, strlen(text));
	return strcmp(earned, pg_text(x->rows, row, READ_EARNED_TIER)) != 0 ||
	       strcmp(text, pg_text(x->rows, row, READ_PAID_TIERS)) != 0;
}

static void add_account(struct tier_review_run *x, int row, uint8_t id[ACCOUNT_ID_BYTES],
			struct own_entries *own, struct sqltext *columns, struct sqltext *periods)
{
	const char *was = pg_text(x->rows, row, READ_TIER);
	int64_t no = pg_int(x->rows, row, READ_TIER_NO),
		top_up_no = pg_int(x->rows, row, READ_TOP_UP_NO);
	struct tier_decision d = decide(x, row, periods);
	struct tier_list others, others_before;
	bool is_changed = add_tiers(x, row, &d, columns, &others);

	tier_list_parse(pg_text(x->rows, row, READ_OTHER_TIERS), &others_before);
	snprintf(x->tier, sizeof(x->tier), "%s", d.tier);
	x->until = d.until;
	if (x->award != NULL || strcmp(d.tier, was) != 0 ||
	    !tier_list_is_same(&others, &others_before)) {
		add_entry(x, id, was, &others, own);
		is_changed = true;
	}
	sqltext_item_uuid(&columns[PUT_ACCOUNT], id);
	sqltext_item_bytes(&columns[PUT_TIER], d.tier, strlen(d.tier));
	sqltext_item_int(&columns[PUT_WAS_NO], no);
	/* A store whose top-up gave a tier waits for HQ's result, even if that is the old tier
	 * (ST2). */
	sqltext_item_int(&columns[PUT_TIER_NO], no + (is_changed || top_up_no != 0));
	sqltext_item_int(&columns[PUT_UNTIL], d.until);
	sqltext_item_int(&columns[PUT_FROM], d.from);
	sqltext_item_int(&columns[PUT_TO], d.to);
	sqltext_item_int(&columns[PUT_HAS_BOUGHT],
			 add_stores(pg_text(x->rows, row, READ_STORES), id, columns));
	sqltext_item_int(&columns[PUT_TOP_UP_NO], top_up_no);
}

static void state_award(const struct tier_award *award, const char *accounts, struct down_op *op)
{
	struct book_statement give = { .sql = give_sql, .n_params = 4, .want_rows = 1 };
	char until[16];

	snprintf(until, sizeof(until), "%d", award->until);
	give.values[0] = accounts;
	if (award->tier[0] != '\0') {
		give.values[1] = award->tier;
		give.values[2] = until;
		give.values[3] = award->reason;
	}
	down_op_statement(op, &give);
}

static void state_end_of_imported(const PGresult *rows, struct down_op *op)
{
	struct book_statement end = { .sql = end_imported_sql, .n_params = 2, .want_rows = -1 };

	end.values[0] = pg_text(rows, 0, READ_ACCOUNT);
	end.values[1] = pg_text(rows, 0, READ_TODAY);
	down_op_statement(op, &end);
}

static void state_periods(struct sqltext *periods, struct down_op *op)
{
	struct book_statement put = { .sql = put_periods_sql, .n_params = 1, .want_rows = -1 };
	struct book_statement compare = { .sql = compare_refunds_sql,
					  .n_params = 1,
					  .want_rows = -1 };

	if (periods->len == 0)
		return;
	sqltext_array_end(periods);
	put.values[0] = compare.values[0] = periods->data;
	down_op_statement(op, &put);
	down_op_statement(op, &compare);
}

static int fill(void *ctx, struct down_op *op)
{
	struct tier_review_run *x = ctx;
	struct sqltext columns[N_COLUMNS] = { 0 }, periods = { 0 };
	struct book_statement put = { .sql = put_sql, .n_params = N_COLUMNS };
	struct book_statement notify = { .sql = notify_sql, .n_params = 2, .want_rows = -1 };
	struct book_statement same_phone = { .sql = notify_same_phone_sql,
					     .n_params = 1,
					     .want_rows = -1 };
	struct own_entries own;

	own_entries_init(&own, x->h);
	for (int i = 0; i < PQntuples(x->rows); i++) {
		uint8_t id[ACCOUNT_ID_BYTES] = { 0 };

		(void)!pg_uuid(x->rows, i, READ_ACCOUNT, id); /* the column has that type */
		sqltext_item_uuid(&columns[DONE_ACCOUNT], id);
		if (pg_null(x->rows, i, READ_TIER))
			continue;
		add_account(x, i, id, &own, columns, &periods);
		put.want_rows++;
	}
	for (int i = 0; i < N_COLUMNS; i++) {
		sqltext_array_end(&columns[i]);
		put.values[i] = columns[i].data;
	}
	notify.values[0] = same_phone.values[0] = columns[PUT_ACCOUNT].data;
	notify.values[1] = tier_review_wants_purchases(x->h) ? "true" : "false";
	if (x->award == NULL)
		down_op_keep_plans(op);
	own_entries_state(&own, op);
	down_op_statement(op, &put);
	state_periods(&periods, op);
	down_op_statement(op, &notify);
	if (x->award == NULL && tier_review_wants_purchases(x->h))
		down_op_statement(op, &same_phone);
	if (x->award != NULL)
		state_award(x->award, columns[PUT_ACCOUNT].data, op);
	if (x->award != NULL && x->award->ends_imported)
		state_end_of_imported(x->rows, op);
	own_entries_finish(&own);
	sqltext_finish(&periods);
	for (int i = 0; i < N_COLUMNS; i++)
		sqltext_finish(&columns[i]);
	FAULT_POINT("hq.mid_tier_review");
	return 0;
}

static void on_written(void *ctx, int err, const char *message)
{
	struct tier_review_run *x = ctx;

	PQclear(x->rows);
	x->rows = NULL;
	if (err == 0)
		facts_send_due(x->h);
	x->done(err == ERR_STATE ? ERR_AGAIN : err, message);
}

static int check_award(const struct tier_award *award, const PGresult *rows)
{
	if (pg_null(rows, 0, READ_TIER))
		return ERR_NOT_FOUND;
	return award->tier[0] != '\0' && award->until < pg_int(rows, 0, READ_TODAY) ?
		       ERR_UNDERFLOW :
		       0;
}

static void on_read(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct tier_review_run *x = ctx;

	if (err == 0 && x->award != NULL)
		err = check_award(x->award, rows);
	if (err != 0 || PQntuples(rows) == 0) {
		x->done(err, message);
		return;
	}
	x->rows = xcheck(PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
	down_append(x->h, fill, on_written, x);
}

static void read_histories(struct tier_review_run *x)
{
	struct sqltext named = { 0 };
	char limit[16], now[24];

	if (x->award != NULL)
		sqltext_item_uuid(&named, x->award->account);
	sqltext_array_end(&named);
	snprintf(limit, sizeof(limit), "%d", x->award != NULL ? 0 : x->at_once);
	snprintf(now, sizeof(now), "%lld",
		 (long long)(streams_is_clock_agreed(x->h) ? hq_wall_ms() :
							     streams_verified_ms(x->h)));
	db_query(x->h->tier_reviews, read_sql, 3, (const char *const[]){ limit, named.data, now },
		 on_read, x);
	sqltext_finish(&named);
}

static void on_histories_updated(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct tier_review_run *x = ctx;

	(void)rows;
	if (err != 0)
		x->done(err, message);
	else
		read_histories(x);
}

void tier_review_run_start(struct tier_review_run *x)
{
	/* Other runs follow a gathering, which has just updated the histories. */
	if (x->award != NULL)
		db_query(x->h->tier_reviews, update_histories_sql, 0, NULL, on_histories_updated,
			 x);
	else
		read_histories(x);
}
