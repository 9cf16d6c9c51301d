#include "hq/io/cards/adjust.h"

#include "common/core/till/top_up_limits.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/clock.h"
#include "hq/io/streams.h"

#define ROUND_MS 100
/* a store refuses a recall while it sells on the card, so we repeat it */
#define ROUNDS_OF_A_RECALL 50
#define MAX_ROUNDS 150

enum { /* of trib.to_adjust() */
	REQUEST,
	IS_DONE,
	WHY_NOT,
	ACCOUNT,
	HOLDER,
	LOT,
	PRINCIPAL,
	BONUS,
	ANONYMOUS_TYPE,
	IN_PACKAGES
};

static struct {
	struct hqd *h;
	struct adjust_request r;
	struct card_job job;
	ev_timer timer;
	unsigned round;
	bool is_waiting;
	char why[128];
} now; /* a process has one HQ */

/* Whether an earlier row is of the same holder and unit. */
static bool is_repeated(const PGresult *rows, int row)
{
	for (int i = 0; i < row; i++) {
		if (pg_int(rows, i, HOLDER) == pg_int(rows, row, HOLDER) &&
		    (pg_int(rows, i, LOT) > 0) == (pg_int(rows, row, LOT) > 0))
			return true;
	}
	return false;
}

/* A recall cannot name principal or bonus, so we ask for all. False: no holder could answer. */
static bool recall(const PGresult *rows, const struct adjustment *a, struct card_batch *b)
{
	bool is_asked = false;

	for (int i = 0; i < PQntuples(rows) && b->err == 0; i++) {
		int32_t holder = (int32_t)pg_int(rows, i, HOLDER);
		struct hq_stream *s =
			streams_find(b->h, holder_node(holder), holder_incarnation(holder));
		bool is_value = pg_int(rows, i, LOT) > 0;

		if (s == NULL || !s->is_active || !streams_is_log_open(b->h, s) ||
		    is_repeated(rows, i) ||
		    (is_value ? a->lacking.principal + a->lacking.bonus : a->lacking.points) == 0)
			continue;
		is_asked = true;
		if (now.round % ROUNDS_OF_A_RECALL == 0)
			cards_recall(b, s, a->e->account.data,
				     is_value ? TRIB__V1__UNIT__UNIT_VALUE :
						TRIB__V1__UNIT__UNIT_POINTS,
				     0, (MAX_ROUNDS - now.round) * ROUND_MS);
	}
	return is_asked;
}

/* Only the legal limit of a card without a member refuses an adjustment. The others warn of it. */
static int64_t principal_max(const PGresult *rows)
{
	const Trib__V1__RuleSet *rules = rule_sets_in_force(&now.h->rule_sets, hq_wall_ms());

	if (pg_null(rows, 0, ANONYMOUS_TYPE))
		return INT64_MAX;
	return limit_without_member(rules_account_type(rules, pg_text(rows, 0, ANONYMOUS_TYPE))) -
	       pg_int(rows, 0, IN_PACKAGES);
}

/* Returns the code of why it is not done; "": it is. */
static const char *adjust(const PGresult *rows, struct card_batch *b)
{
	static const char *const reasons[] = {
		[ADJUSTMENT_READY] = "",
		[ADJUSTMENT_RECALL] = "holder_offline",
		[ADJUSTMENT_TOO_MUCH] = "balance_too_low",
		[ADJUSTMENT_SCATTERED] = "too_many_lots",
		[ADJUSTMENT_ABOVE_LIMIT] = "limit_exceeded",
	};
	Trib__V1__Adjusted body = TRIB__V1__ADJUSTED__INIT;
	uint8_t account[ACCOUNT_ID_BYTES];
	enum adjustment_verdict verdict;
	struct adjustment a;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	if (!pg_null(rows, 0, WHY_NOT) || pg_uuid(rows, 0, ACCOUNT, account) < 0)
		return pg_text(rows, 0, WHY_NOT);
	cards_begin_entry(b, account, &d, &e);
	if (d.no > LOT_SEQ_MAX && now.r.change.principal + now.r.change.bonus > 0)
		return "lot_numbers_used_up";
	d.request = PQgetvalue(rows, 0, REQUEST);
	d.by = now.r.by;
	d.reason = (char *)(uintptr_t)now.r.reason;
	body.ledger_account = now.r.bearer;
	e.body_case = TRIB__V1__ENTRY__BODY_ADJUSTED;
	e.adjusted = &body;
	adjustment_begin(&a, &now.r.change, principal_max(rows), &e);
	for (int i = 0; i < PQntuples(rows); i++)
		adjustment_offer(&a, (int32_t)pg_int(rows, i, HOLDER), pg_int(rows, i, LOT),
				 pg_int(rows, i, PRINCIPAL), pg_int(rows, i, BONUS));
	verdict = adjustment_judge(&a);
	if (verdict == ADJUSTMENT_READY)
		(void)cards_add_entry(b, &e);
	now.is_waiting = verdict == ADJUSTMENT_RECALL && recall(rows, &a, b);
	return reasons[verdict];
}

static void decide(void *ctx, const PGresult *rows, struct card_batch *b)
{
	(void)ctx;
	now.is_waiting = false;
	if (PQntuples(rows) == 0) /* a restore has lost the proposal */
		b->err = ERR_STATE;
	else
		snprintf(now.why, sizeof(now.why), "%s",
			 pg_bool(rows, 0, IS_DONE) ? "" : adjust(rows, b));
}

static void on_done(void *ctx, int err, const char *message)
{
	(void)ctx;
	if (err == 0 && now.is_waiting && ++now.round < MAX_ROUNDS) {
		ev_timer_set(&now.timer, ROUND_MS / 1000., 0.);
		ev_timer_start(now.h->loop, &now.timer);
	} else {
		now.r.done(err, err != 0 ? message : now.why[0] != '\0' ? now.why : NULL);
	}
}

static void on_round(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)w;
	(void)revents;
	now.job = (struct card_job){
		.sql = "SELECT * FROM trib.to_adjust(($1::jsonb->>0)::int8, ($1::jsonb->>1)::uuid)",
		.param = json_pack("[s, o]", now.r.proposal, sqljson_uuid(now.r.account)),
		.decide = decide,
		.done = on_done
	};
	cards_submit(now.h, &now.job);
}

void cards_adjust(struct hqd *h, const struct adjust_request *r)
{
	now.h = h;
	now.r = *r;
	now.round = 0;
	ev_timer_init(&now.timer, on_round, 0., 0.);
	ev_timer_start(h->loop, &now.timer);
}
