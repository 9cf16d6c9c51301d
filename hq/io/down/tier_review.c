#include "hq/io/down/tier_review.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqltext.h"
#include "hq/io/down/tier_review_run.h"
#include "hq/io/streams.h"

#define SOON_S 0.05 /* a member who has reached a tier may still stand at the till */
#define TICK_S 0.5 /* so often we look at the rules, which needs no database */
#define RETRY_S 2.0
#define LOOK_MS 60000 /* for tiers whose time is up */
#define BUSY_ENTRIES 2048u /* if so many wait for ingest, it goes first, */
#define BUSY_MS 10000 /* but only so long */
#define TOLD_MAX 8192u
#define ASKED_BYTES 16
#define TIER_PACKED_BYTES 256

struct gift {
	struct gift *next;
	struct review_gift gift;
};

struct told {
	uint8_t account[ACCOUNT_ID_BYTES];
	int32_t store;
	int32_t has_bought; /* -1: not told */
	int64_t tier_no;
};

struct asked { /* a hash of what the rules ask for, as a bytea; of nothing, an empty text */
	char text[2 + 2 * ASKED_BYTES + 1];
};

static struct {
	struct hqd *h;
	bool is_wanted; /* something may be due */
	struct asked asked; /* at the last gathering */
	int64_t looked_ms; /* when that last included the time, by our wall clock */
	int64_t began_ms; /* of the last round, by hq_mono_ms() */
	struct review_round round;
	struct gift *gifts; /* owned; the oldest first */
	struct told told[TOLD_MAX];
	size_t n_told, n_told_sent;
} review; /* a process has one HQ */

/* This job polls. API requests wait for it, so it continues during the shutdown. */
static void run(void *ctx);
static struct worker worker = { .run = run,
				.rescheduling = WORKER_NEW_TIME,
				.runs_while_stopping = true };

/* ---- the rules ---- */

const Trib__V1__RuleSet *review_rules(const struct hqd *h)
{
	return rule_sets_in_force(&h->rule_sets, hq_wall_ms());
}

bool review_wants_purchases(const struct hqd *h)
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

static struct asked asked_now(void)
{
	const Trib__V1__RuleSet *r = review_rules(review.h);
	uint8_t purchases = review_wants_purchases(review.h), hash[ASKED_BYTES];
	size_t n = r != NULL ? r->n_tiers : 0;
	struct asked asked = { "\\x" };
	crypto_generichash_state state;

	if (n == 0 && !purchases)
		return (struct asked){ "" };
	crypto_generichash_init(&state, NULL, 0, sizeof(hash));
	crypto_generichash_update(&state, &purchases, 1);
	for (size_t i = 0; i < n; i++) {
		uint8_t packed[TIER_PACKED_BYTES];

		assert(trib__v1__tier__get_packed_size(r->tiers[i]) <= sizeof(packed));
		crypto_generichash_update(&state, packed,
					  trib__v1__tier__pack(r->tiers[i], packed));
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
		worker_wake(&worker, &review.h->workers, delay_s);
}

static void want_soon(void)
{
	if (!review.is_wanted)
		wake_unless_running(SOON_S);
	review.is_wanted = true;
}

static void end_round(int err, const char *message)
{
	double took_s = (double)(hq_mono_ms() - review.began_ms) / 1000;
	struct log_value v;

	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "review_failed", "why=%s", log_quote(&v, message));
		review.is_wanted = true;
		worker_fail(&worker, RETRY_S);
	} else {
		worker_done(&worker, took_s > RETRY_S ? RETRY_S :
				     took_s > SOON_S  ? took_s :
							SOON_S);
	}
}

static void on_reviewed(int err, const char *message)
{
	/* Very long histories may have taken more time than a query has. */
	review.round.at_once = err == 0 ? REVIEW_AT_ONCE : (review.round.at_once + 3) / 4;
	end_round(err, message);
}

static void on_given(int err, const char *message)
{
	struct gift *g = review.gifts;

	review.gifts = g->next;
	g->gift.done(g->gift.ctx, err, message, review.round.tier, review.round.until);
	free(g);
	worker_done(&worker, 0.);
}

static void run_round(const struct review_gift *gift)
{
	review.round.gift = gift;
	review.round.done = gift != NULL ? on_given : on_reviewed;
	review_round_run(&review.round);
}

static void on_gathered(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (err == 0) {
		review.n_told -= review.n_told_sent;
		memmove(review.told, review.told + review.n_told_sent,
			review.n_told * sizeof(*review.told));
	}
	if (err != 0 || !pg_bool(rows, 0, 0) || review.h->is_stopping) {
		end_round(err, message);
		return;
	}
	review.is_wanted = true; /* more may be due than one round holds */
	run_round(NULL);
}

static void gather(void)
{
	static const char sql[] =
		"SELECT trib.gather_reviews($1, to_timestamp($2::int8 / 1000), $3,"
		" $4, $5, $6, $7)";
	struct hqd *h = review.h;
	struct sqltext told[4] = { 0 };
	char now[24], at_once[16];
	const char *values[7] = { review.asked.text, NULL, at_once };

	review.is_wanted = false;
	review.began_ms = hq_mono_ms();
	review.asked = asked_now();
	if (streams_is_clock_agreed(h)) {
		review.looked_ms = hq_wall_ms();
		snprintf(now, sizeof(now), "%lld", (long long)review.looked_ms);
		values[1] = now;
	}
	snprintf(at_once, sizeof(at_once), "%d", REVIEW_AT_ONCE);
	review.n_told_sent = review.n_told;
	for (const struct told *t = review.told; t < review.told + review.n_told; t++) {
		sqltext_item_uuid(&told[0], t->account);
		sqltext_item_int(&told[1], t->store);
		sqltext_item_int(&told[2], t->tier_no);
		sqltext_item_int(&told[3], t->has_bought);
	}
	for (int i = 0; i < 4; i++) {
		sqltext_array_end(&told[i]);
		values[3 + i] = told[i].data;
	}
	/* A chain whose rules ask for nothing needs no further connection. */
	db_query(review.asked.text[0] != '\0' ? h->reviews : h->db, sql, 7, values, on_gathered,
		 NULL);
	for (int i = 0; i < 4; i++)
		sqltext_finish(&told[i]);
}

static bool is_time_to_gather(void)
{
	const struct hqd *h = review.h;
	struct asked asked = asked_now();

	if (h->is_stopping || !book_is_connected(h->book) || !streams_may_decide(h))
		return false;
	if (review_rules(h) == NULL) /* rules that cannot be read must not end all tiers */
		return false;
	if (ingest_backlog(h->ingest) - ingest_stopped(h->ingest) >= BUSY_ENTRIES &&
	    hq_mono_ms() - review.began_ms < BUSY_MS && review.n_told < TOLD_MAX / 2)
		return false;
	if (review.is_wanted || review.n_told > 0 || strcmp(asked.text, review.asked.text) != 0)
		return true;
	return asked.text[0] != '\0' && llabs(hq_wall_ms() - review.looked_ms) >= LOOK_MS &&
	       streams_is_clock_agreed(h);
}

static void run(void *ctx)
{
	(void)ctx;
	if (review.gifts != NULL)
		run_round(&review.gifts->gift);
	else if (is_time_to_gather())
		gather();
	else
		worker_done(&worker, TICK_S);
}

/* ---- what others tell ---- */

void review_start(struct hqd *h)
{
	if (review.h == NULL) {
		review.h = h;
		review.round = (struct review_round){ .h = h, .at_once = REVIEW_AT_ONCE };
	}
	want_soon();
}

void review_booked(const struct ingest_group *g)
{
	if (review.asked.text[0] != '\0' || g->n_tiers > 0)
		want_soon();
}

void review_told(const struct hq_stream *to, const Trib__V1__AccountFacts *f)
{
	struct told *t;

	if (review.n_told == TOLD_MAX || strcmp(f->home_store, to->code) == 0)
		return;
	t = &review.told[review.n_told++];
	memcpy(t->account, f->account.data, ACCOUNT_ID_BYTES);
	t->store = to->node;
	t->tier_no = (int64_t)f->tier_no;
	t->has_bought = f->has_has_bought ? f->has_bought : -1;
}

void review_give(const struct review_gift *gift)
{
	struct gift **end = &review.gifts;

	while (*end != NULL)
		end = &(*end)->next;
	*end = calloc(1, sizeof(**end));
	if (*end == NULL)
		abort();
	(*end)->gift = *gift;
	wake_unless_running(0.);
}
