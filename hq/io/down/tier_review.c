#include "hq/io/down/tier_review.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/tier_status.h"
#include "common/io/fault.h"
#include "common/io/log.h"
#include "hq/io/clock.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/down/tier_review_run.h"
#include "hq/io/streams.h"

#define SOON_S 0.05 /* a member who has paid for a tier may still stand at the till */
#define TICK_S 0.5 /* so often we look at the rules, which needs no database */
#define RETRY_S 2.0
#define LOOK_MS 60000 /* for tiers whose time is up */
#define BUSY_ENTRIES 2048u /* if so many wait for ingest, it goes first, */
#define BUSY_MS 10000 /* but only so long */
#define URGENT_MS 2000
#define REPORTED_MAX 8192u
#define ASKED_BYTES 16
#define TIER_PACKED_BYTES 256
#define TIER_REVIEW_VERSION 2 /* part of the hash: a new version reviews all accounts once */

struct award {
	struct award *next;
	struct tier_award award;
};

struct reported {
	uint8_t account[ACCOUNT_ID_BYTES];
	int32_t store;
	int32_t has_bought; /* -1: not reported */
	int64_t tier_no;
};

struct asked { /* a hash of what the rules ask for, as a bytea; of nothing, an empty text */
	char text[2 + 2 * ASKED_BYTES + 1];
};

static struct {
	struct hqd *h;
	bool is_wanted; /* something may be due */
	bool is_pausing; /* after a review, until the next run */
	bool has_trade; /* something may be due that can wait for tier_review_s */
	struct asked asked; /* at the last gathering */
	struct asked recorded; /* at the last one that has committed */
	int64_t looked_ms; /* when that last included the time, by our wall clock */
	int64_t began_ms; /* of the last run, by hq_mono_ms() */
	int64_t urgent_ms; /* when a change last came that could not wait */
	struct tier_review_run current_run;
	struct award *awards; /* owned; the oldest first */
	struct reported reported[REPORTED_MAX];
	size_t n_reported, n_reported_sent;
} tier_review; /* a process has one HQ */

/* This job polls. API requests wait for it, so it continues during the shutdown. */
static void run(void *ctx);
static struct worker worker = { .run = run,
				.rescheduling = WORKER_NEW_TIME,
				.runs_while_stopping = true };

/* ---- the rules ---- */

const Trib__V1__RuleSet *tier_review_rules(const struct hqd *h)
{
	return rule_sets_in_force(&h->rule_sets, hq_wall_ms());
}

bool tier_review_wants_purchases(const struct hqd *h)
{
	const struct published_rules *p;
	int64_t now_ms = hq_wall_ms();

	for (uint64_t after = 0; (p = rule_sets_next(&h->rule_sets, after, now_ms)) != NULL;
	     after = p->version) {
		if (p->compiled.book != NULL && rule_book_asks_first_purchase(p->compiled.book))
			return true;
	}
	return false;
}

static bool counts_points(const struct hqd *h)
{
	const Trib__V1__RuleSet *r = tier_review_rules(h);

	for (size_t i = 0; r != NULL && i < r->n_tiers; i++) {
		const Trib__V1__Tier *t = r->tiers[i];

		if ((t->reach != NULL && t->reach->is_points) ||
		    (t->keep != NULL && t->keep->is_points))
			return true;
	}
	return false;
}

static struct asked asked_now(void)
{
	const Trib__V1__RuleSet *r = tier_review_rules(tier_review.h);
	uint8_t purchases = tier_review_wants_purchases(tier_review.h), hash[ASKED_BYTES];
	const uint8_t version = TIER_REVIEW_VERSION;
	size_t n = r != NULL ? r->n_tiers : 0;
	struct asked asked = { "\\x" };
	crypto_generichash_state state;

	if (n == 0 && !purchases)
		return (struct asked){ "" };
	crypto_generichash_init(&state, NULL, 0, sizeof(hash));
	crypto_generichash_update(&state, &version, 1);
	crypto_generichash_update(&state, &purchases, 1);
	for (size_t i = 0; i < n; i++) {
		Trib__V1__Tier t = *r->tiers[i];
		uint8_t packed[TIER_PACKED_BYTES];

		t.display_name = NULL; /* a new name needs no review */
		assert(trib__v1__tier__get_packed_size(&t) <= sizeof(packed));
		crypto_generichash_update(&state, packed, trib__v1__tier__pack(&t, packed));
	}
	crypto_generichash_final(&state, hash, sizeof(hash));
	sodium_bin2hex(asked.text + 2, sizeof(asked.text) - 2, hash, sizeof(hash));
	return asked;
}

/* ---- runs ---- */

/* The pause after a run leaves the database to others, so a wake-up must not shorten it. The run that
 * follows the pause finds the work. */
static void wake_unless_running(double delay_s)
{
	if (!worker_is_running(&worker))
		worker_wake(&worker, &tier_review.h->workers, delay_s);
}

static void want_soon(void)
{
	if (!tier_review.is_wanted && !tier_review.is_pausing)
		wake_unless_running(SOON_S);
	tier_review.is_wanted = true;
}

static void want_urgently(void)
{
	tier_review.urgent_ms = hq_mono_ms();
	want_soon();
}

static bool is_trade_due(void)
{
	return hq_mono_ms() - tier_review.began_ms >=
	       1000 * config_int(tier_review.h->config, "hq", "tier_review_s");
}

/* The records of sent facts wait like trade. But shortly after an urgent change, the facts may have been read
 * before it, and their store must get that change soon too. */
static bool are_reported_due(void)
{
	return tier_review.n_reported > 0 &&
	       (is_trade_due() || tier_review.n_reported >= REPORTED_MAX / 8 ||
		tier_review.began_ms - tier_review.urgent_ms < URGENT_MS);
}

static void end_round(int err, const char *message)
{
	double took_s = (double)(hq_mono_ms() - tier_review.began_ms) / 1000;
	struct log_value v;

	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "tier_review_failed", "why=%s",
			  log_quote(&v, message));
		tier_review.is_wanted = true;
		worker_fail(&worker, RETRY_S);
	} else {
		worker_done(&worker, took_s > RETRY_S ? RETRY_S :
				     took_s > SOON_S  ? took_s :
							SOON_S);
	}
}

static void on_reviewed(int err, const char *message)
{
	/* Building very long histories may have taken more time than a query has. */
	tier_review.current_run.at_once = err == 0 ? TIER_REVIEW_AT_ONCE :
						     (tier_review.current_run.at_once + 3) / 4;
	tier_review.is_pausing = true;
	end_round(err, message);
}

static void on_given(int err, const char *message)
{
	struct award *g = tier_review.awards;

	tier_review.awards = g->next;
	g->award.done(g->award.ctx, err, message, tier_review.current_run.tier,
		      tier_review.current_run.until);
	free(g);
	tier_review.urgent_ms = hq_mono_ms();
	worker_done(&worker, 0.);
}

static void start_run(const struct tier_award *award)
{
	tier_review.current_run.award = award;
	tier_review.current_run.done = award != NULL ? on_given : on_reviewed;
	tier_review_run_start(&tier_review.current_run);
}

static void on_gathered(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (err == 0) {
		tier_review.recorded = tier_review.asked;
		tier_review.n_reported -= tier_review.n_reported_sent;
		memmove(tier_review.reported, tier_review.reported + tier_review.n_reported_sent,
			tier_review.n_reported * sizeof(*tier_review.reported));
	}
	if (err != 0 || !pg_bool(rows, 0, 0) || tier_review.h->is_stopping) {
		end_round(err, message);
		return;
	}
	FAULT_POINT("hq.tier_reviews_gathered");
	tier_review.is_wanted |= pg_bool(rows, 0, 1) ||
				 tier_review.current_run.at_once < TIER_REVIEW_AT_ONCE;
	tier_review.has_trade = true; /* the run may leave some accounts, or make others due */
	start_run(NULL);
}

static void gather(void)
{
	static const char sql[] = "SELECT has_work, has_more FROM trib.gather_tier_reviews("
				  "$1, to_timestamp($2::int8 / 1000), $3, $4, $5, $6, $7, $8)";
	struct hqd *h = tier_review.h;
	struct sqltext reported[4] = { 0 };
	char now[24], at_once[16];
	const char *values[8] = { tier_review.asked.text, NULL,
				  at_once, [7] = counts_points(h) ? "true" : "false" };

	tier_review.is_wanted = tier_review.has_trade = false;
	tier_review.began_ms = hq_mono_ms();
	tier_review.asked = asked_now();
	if (streams_is_clock_agreed(h)) {
		tier_review.looked_ms = hq_wall_ms();
		snprintf(now, sizeof(now), "%lld", (long long)tier_review.looked_ms);
		values[1] = now;
	}
	snprintf(at_once, sizeof(at_once), "%d", TIER_REVIEW_AT_ONCE);
	tier_review.n_reported_sent = tier_review.n_reported;
	for (const struct reported *t = tier_review.reported;
	     t < tier_review.reported + tier_review.n_reported; t++) {
		sqltext_item_uuid(&reported[0], t->account);
		sqltext_item_int(&reported[1], t->store);
		sqltext_item_int(&reported[2], t->tier_no);
		sqltext_item_int(&reported[3], t->has_bought);
	}
	for (int i = 0; i < 4; i++) {
		sqltext_array_end(&reported[i]);
		values[3 + i] = reported[i].data;
	}
	/* A chain whose rules ask for nothing needs no further connection. */
	db_query(tier_review.asked.text[0] != '\0' ? h->tier_reviews : h->db, sql, 8, values,
		 on_gathered, NULL);
	for (int i = 0; i < 4; i++)
		sqltext_finish(&reported[i]);
}

static bool is_time_to_gather(void)
{
	const struct hqd *h = tier_review.h;
	struct asked asked = asked_now();

	if (h->is_stopping || !book_is_connected(h->book) || !streams_may_decide(h))
		return false;
	if (tier_review_rules(h) == NULL) /* rules that cannot be read must not end all tiers */
		return false;
	if (ingest_backlog(h->ingest) - ingest_stopped(h->ingest) >= BUSY_ENTRIES &&
	    hq_mono_ms() - tier_review.began_ms < BUSY_MS &&
	    tier_review.n_reported < REPORTED_MAX / 2)
		return false;
	if (tier_review.is_wanted || are_reported_due() ||
	    (tier_review.has_trade && is_trade_due()) ||
	    strcmp(asked.text, tier_review.asked.text) != 0)
		return true;
	return asked.text[0] != '\0' && llabs(hq_wall_ms() - tier_review.looked_ms) >= LOOK_MS &&
	       streams_is_clock_agreed(h);
}

static void run(void *ctx)
{
	(void)ctx;
	tier_review.is_pausing = false;
	if (tier_review.awards != NULL)
		start_run(&tier_review.awards->award);
	else if (is_time_to_gather())
		gather();
	else
		worker_done(&worker, TICK_S);
}

/* ---- calls from other modules ---- */

void tier_review_start(struct hqd *h)
{
	if (tier_review.h == NULL) {
		tier_review.h = h;
		tier_review.current_run =
			(struct tier_review_run){ .h = h, .at_once = TIER_REVIEW_AT_ONCE };
	}
	want_urgently();
}

bool tier_review_has_new_rules(void)
{
	struct asked asked;

	if (tier_review.h == NULL || tier_review_rules(tier_review.h) == NULL)
		return false;
	asked = asked_now();
	return strcmp(asked.text, tier_review.recorded.text) != 0;
}

/* True if the entry can at most earn a tier. */
static bool is_trade(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE ||
	    e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		return entry_membership(e) == NULL && entry_tier_given(e) == NULL;
	return e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED ||
	       e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED;
}

/* A first purchase must not wait either, or the member could get its offer again in another store. */
static bool can_wait(const struct ingest_group *g)
{
	for (size_t i = 0; i < g->n_of_accounts; i++) {
		const Trib__V1__Entry *e = g->of_accounts[i];

		if (!is_trade(e) ||
		    (e->body_case == TRIB__V1__ENTRY__BODY_SALE && e->sale->is_first_purchase))
			return false;
	}
	return g->late == NULL;
}

void tier_review_booked(const struct ingest_group *g)
{
	if (tier_review.asked.text[0] == '\0' && g->n_tiers == 0)
		return;
	if (!can_wait(g))
		want_urgently();
	else if (is_trade_due())
		want_soon();
	else
		tier_review.has_trade = true;
}

void tier_review_on_own_entries(void)
{
	tier_review.has_trade |= tier_review.asked.text[0] != '\0';
}

void tier_review_on_facts_sent(const struct hq_stream *to, const Trib__V1__AccountFacts *f)
{
	struct reported *t;

	if (tier_review.n_reported == REPORTED_MAX || strcmp(f->home_store, to->code) == 0)
		return;
	t = &tier_review.reported[tier_review.n_reported++];
	memcpy(t->account, f->account.data, ACCOUNT_ID_BYTES);
	t->store = to->node;
	t->tier_no = (int64_t)f->tier_no;
	t->has_bought = f->has_has_bought ? f->has_bought : -1;
	/* If a restart lost this record, the store could give a first purchase's offer again, or a refunded tier. */
	if (t->has_bought == 0 || f->n_paid_tiers > 0)
		tier_review.urgent_ms = hq_mono_ms();
}

void tier_review_give(const struct tier_award *award)
{
	struct award **end = &tier_review.awards;

	while (*end != NULL)
		end = &(*end)->next;
	*end = xcalloc(1, sizeof(**end));
	(*end)->award = *award;
	wake_unless_running(0.);
}
