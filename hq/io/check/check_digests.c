/* Compares tables with the entries by digests, so that a full proof need not keep their rows. Called by check.c.
 *
 *   entries ──check_expect()──┐
 *                             ├──> the sum of weight(key) × number, for each table, topic and month
 *   check_digests.sql ────────┘
 *
 * The sum is linear. So it does not matter in which order the entries come, or how many of them add to one row. The
 * weights are secret, so that changes cannot be made to cancel out. A table that follows from other tables gets its
 * expected rows from its statement too. That is why this check comes last, and only if no other has found a difference.
 *
 * Invariants
 *   DP8 A proof that continues after a step does not compare whose rows those with a `member` are. A merge may have
 *       moved them since the step. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/core/till/budget.h"
#include "hq/io/check/check_digests.sql.h"
#include "hq/io/check/check_run.h"
#include "hq/io/down/membership_rows.h"

#define NAME_BYTES 24
#define LAST_DAY 65535 /* later ones share a month, as do those before 1970 */
#define TOTALS_BYTES (REPORT_NUMBERS * 22 + 32)

struct side {
	uint64_t digest, by_member;
	uint64_t totals[REPORT_NUMBERS]; /* for the reader of a difference */
};

struct part {
	struct part_key {
		char table[NAME_BYTES], topic[NAME_BYTES];
		int64_t month; /* its first day; 0: none */
	} key;
	struct side sides[2]; /* what is expected, and what is found */
};

struct merged {
	uint8_t account[ACCOUNT_ID_BYTES], into[ACCOUNT_ID_BYTES];
};

static uint64_t hash(const struct check_run *c, const void *bytes, size_t len)
{
	uint64_t h;

	crypto_shorthash((uint8_t *)&h, bytes, len, c->proof.weights_key);
	return h;
}

static uint64_t weigh(const struct check_run *c, const struct check_row *row)
{
	uint64_t key[] = { hash(c, row->item, strlen(row->item)), (uint64_t)row->store,
			   (uint64_t)row->day, 0 };
	uint64_t sum = 0;

	for (; key[3] < REPORT_NUMBERS; key[3]++) {
		if (row->numbers[key[3]] != 0)
			sum += (hash(c, key, sizeof(key)) | 1) * (uint64_t)row->numbers[key[3]];
	}
	return sum;
}

static void add(struct check_run *c, const struct check_row *row, bool is_found)
{
	struct part_key key = { .month = 0 };
	uint64_t weighed = weigh(c, row);
	const struct merged *m;
	struct side *s;

	memcpy(key.table, row->table, strnlen(row->table, NAME_BYTES - 1));
	memcpy(key.topic, row->topic, strnlen(row->topic, NAME_BYTES - 1));
	if (row->day > 0)
		key.month =
			budget_first_day(BUDGET_MONTH, row->day < LAST_DAY ? row->day : LAST_DAY);
	s = &((struct part *)growing_at(&c->digests.parts, &key))->sides[is_found];
	s->digest += weighed;
	for (size_t i = 0; i < REPORT_NUMBERS; i++)
		s->totals[i] += (uint64_t)row->numbers[i];
	if (row->member == NULL)
		return;
	m = growing_find(&c->digests.merged, row->member);
	s->by_member +=
		weighed * (hash(c, m != NULL ? m->into : row->member, ACCOUNT_ID_BYTES) | 1);
}

void check_expect(struct check_run *c, const struct check_row *row)
{
	add(c, row, false);
}

/* ---- the tables ---- */

static void read_table(struct check_run *c, const char *table, const char *sql)
{
	struct pgcursor rows;
	size_t len;

	pgcursor_open(&rows, c->conn, "digested", "%s", sql);
	while (pgcursor_next(&rows)) {
		struct check_row row = { .table = table,
					 .topic = pgc_text(&rows, REPORT_SUM_TOPIC),
					 .store = (int32_t)pgc_int(&rows, REPORT_SUM_STORE),
					 .item = pgc_text(&rows, REPORT_SUM_ITEM) };

		if (!pgc_null(&rows, REPORT_SUM_DAY))
			row.day = pgc_date(&rows, REPORT_SUM_DAY);
		if (!pgc_null(&rows, REPORT_SUM_MEMBER))
			row.member = pgc_bytes(&rows, REPORT_SUM_MEMBER, &len);
		for (int i = 0; i < REPORT_NUMBERS; i++)
			row.numbers[i] = pgc_int(&rows, REPORT_SUM_N1 + i);
		add(c, &row, pgc_int(&rows, REPORT_SUM_IS_FOUND) != 0);
	}
	pgcursor_close(&rows);
}

/* The last two numbers stay the same if PostgreSQL joins adjacent ranges of days. */
static void expect_period(struct check_run *c, const Trib__V1__MembershipFacts *f,
			  const Trib__V1__MembershipFact *m)
{
	char item[64];
	struct check_row row = { "membership_period", "", m->node, .item = item,
				 .numbers = { membership_first_day(m), m->ends,
					      m == memberships_last(f, m->membership->tier) } };

	snprintf(item, sizeof(item), "%u %" PRIu64 " %" PRId64, m->incarnation, m->seq,
		 m->transfer_no);
	for (struct day_range days = { m->begins, m->begins - 1 };
	     membership_next_paid_days(m, days.last, &days);) {
		int64_t first = days.first, end = (int64_t)days.last + 1;

		row.numbers[3] += end - first;
		row.numbers[4] += end * end - first * first;
	}
	check_expect(c, &row);
}

static void expect_periods(struct check_run *c)
{
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "queues", "%s", queues_sql);
	while (pgcursor_next(&rows)) {
		const Trib__V1__MembershipFacts *f = membership_rows_read(pgc_text(&rows, 0));

		for (size_t i = 0; i < f->n_sold; i++)
			expect_period(c, f, f->sold[i]);
	}
	pgcursor_close(&rows);
}

static const char *totals_text(const struct side *s, const char *remark, char ret[TOTALS_BYTES])
{
	size_t n = REPORT_NUMBERS;
	int len = 0;

	while (n > 1 && s->totals[n - 1] == 0)
		n--;
	for (size_t i = 0; i < n; i++)
		len += sprintf(ret + len, "%s%" PRId64, i > 0 ? ", " : "", (int64_t)s->totals[i]);
	strcpy(ret + len, remark);
	return ret;
}

static void compare(struct check_run *c, const struct part *p)
{
	const struct side *expected = &p->sides[0], *found = &p->sides[1];
	bool has_same_totals = memcmp(expected->totals, found->totals, sizeof(found->totals)) == 0;
	char x[TOTALS_BYTES], y[TOTALS_BYTES], day[16] = "";

	if (expected->digest == found->digest &&
	    (expected->by_member == found->by_member || c->is_continued)) /* DP8 */
		return;
	if (p->key.month != 0)
		check_day_text((int32_t)p->key.month, day);
	check_differ(c, p->key.table, totals_text(expected, "", x),
		     totals_text(found, has_same_totals ? " in other rows" : "", y), "%s%s%.7s",
		     p->key.topic[0] != '\0' ? p->key.topic : "all rows",
		     day[0] != '\0' ? ", month " : "", day);
}

void check_digests_end(struct check_run *c)
{
	const struct {
		const char *name, *sql;
	} tables[] = {
		{ "report_sum", report_sum_sql },
		{ "account_sum", account_sum_sql },
		{ "account_busy_day", account_busy_day_sql },
		{ "account_category", account_category_sql },
		{ "slot_total", slot_total_sql },
		{ "saved_member", saved_member_sql },
		{ "saved_charge", saved_charge_sql },
		{ "membership_period", membership_period_sql },
		{ "put_back", put_back_sql },
		{ "period", period_sql },
		{ "card_decision", card_decision_sql },
		{ "account_merge", account_merge_sql },
		{ "coupon", coupon_sql },
		{ "reward", reward_sql },
		{ "hq_payout", hq_payout_sql },
		{ "payment", payment_sql },
		{ "bill_sum", bill_sum_sql },
		{ "day_difference", day_difference_sql },
	};

	if (!c->digests.is_checked || c->n_differences > 0)
		return;
	pg_run(c->conn, "SET LOCAL work_mem = '64MB'");
	check_sums_end(c);
	expect_periods(c);
	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++)
		read_table(c, tables[i].name, tables[i].sql);
	for (size_t i = 0; i < growing_n(&c->digests.parts); i++)
		compare(c, growing_row(&c->digests.parts, i));
}

/* ---- beginning and ending ---- */

void check_digests_init(struct check_run *c)
{
	struct check_digests *d = &c->digests;

	growing_init(&d->parts, c->refold.grower, sizeof(struct part), sizeof(struct part_key));
	growing_init(&d->merged, c->refold.grower, sizeof(struct merged), ACCOUNT_ID_BYTES);
	report_rows_init(&d->rows, c->refold.grower);
}

/* HQ's refunds come before later merges in its journal, so the merges are read from the books. check_cards() proves
 * them. */
void check_digests_load(struct check_run *c)
{
	struct pgcursor rows;
	size_t len;

	if (c->goes_on)
		return;
	c->digests.is_checked = true;
	c->digests.online = -1;
	for (size_t i = 0; i < c->n_stores; i++) {
		if (strcmp(c->stores[i].code, "ONLINE") == 0)
			c->digests.online = c->stores[i].store;
	}
	pgcursor_open(
		&rows, c->conn, "merged",
		"SELECT account, merged_into FROM trib.account WHERE merged_into IS NOT NULL");
	while (pgcursor_next(&rows)) {
		struct merged *m = growing_at(&c->digests.merged, pgc_bytes(&rows, 0, &len));

		memcpy(m->into, pgc_bytes(&rows, 1, &len), sizeof(m->into));
	}
	pgcursor_close(&rows);
}

void check_digests_finish(struct check_run *c)
{
	growing_finish(&c->digests.parts);
	growing_finish(&c->digests.merged);
	growing_finish(&c->digests.rows);
}
