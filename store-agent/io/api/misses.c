#include "store-agent/io/api/misses.h"

#include <stdio.h>
#include <string.h>

#include "common/io/http/api_error.h"
#include "common/io/http/http_server.h"
#include "common/io/log.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"

#define PERIOD_MS (10 * 60 * 1000)
#define REPORT_AGAIN_MS 60000

static struct rate rate_of(const struct store *s)
{
	return (struct rate){ (uint32_t)s->misses.limit, PERIOD_MS };
}

/* The lane's bucket, which starts full whenever the limit changes. NULL: the lane has no limit. */
static struct rate_bucket *bucket_of(struct store *s, uint32_t number)
{
	struct lanes *lanes = &s->api->lanes;

	for (size_t i = 0; i < lanes->n; i++) {
		struct lane *lane = &lanes->list[i];

		if (lane->number != number)
			continue;
		if (lane->misses_limit != s->misses.limit)
			lane->misses = (struct rate_bucket){ 0 };
		lane->misses_limit = s->misses.limit;
		return s->misses.limit >= 0 ? &lane->misses : NULL;
	}
	return NULL;
}

/* Put the lane first among those that the store's Health reports. Its time changes at most once a
 * minute, because each change costs a line in the log and a query at HQ. */
static void report(struct store *s, uint32_t lane)
{
	struct store_misses *m = &s->misses;
	int64_t wall_ms = store_time_ms(s);
	size_t at = 0;

	while (at < m->n_refused && m->refused[at].lane != lane)
		at++;
	if (at < m->n_refused && wall_ms >= m->refused[at].wall_ms &&
	    wall_ms < m->refused[at].wall_ms + REPORT_AGAIN_MS)
		return;
	if (at == STORE_REFUSED_LANES_MAX)
		at--;
	else if (at == m->n_refused)
		m->n_refused++;
	memmove(&m->refused[1], &m->refused[0], at * sizeof(m->refused[0]));
	m->refused[0] = (struct refused_lane){ lane, wall_ms };
	log_event(LOG_LEVEL_WARNING, "lane_misses_limited", "lane=%u limit=%lld", (unsigned)lane,
		  (long long)m->limit);
}

struct message {
	const char *zh, *en;
};

static const struct message of_cards = {
	"本机查不到的卡号或手机尾号过多。请稍后再试，或用完整的手机号查找；本店已有的卡不受影响。",
	"This till has tried too many unknown card numbers or phone digits. Try again later, or "
	"search by the whole phone number. Cards that this store knows still work."
};

static const struct message of_claims = {
	"本机输错的券码或卡号过多。请稍后再领券，或换一台收银机；会员已有的券不受影响。",
	"This till has tried too many unknown coupon codes or card numbers. Claim the coupon later, "
	"or at another till. Coupons that members have still work."
};

/* Without m, the error has its usual message. */
static void answer_refusal(struct store *s, struct http_request *http, uint64_t wait_ms,
			   const struct message *m)
{
	json_t *error = api_error_json(CODE_RATE_LIMITED, NULL, NULL, http_trace_id(http));
	char seconds[24];

	if (m != NULL)
		json_object_set_new(json_object_get(error, "error"), "message",
				    json_pack("{s:s, s:s}", "zh", m->zh, "en", m->en));
	snprintf(seconds, sizeof(seconds), "%llu", (unsigned long long)(wait_ms + 999) / 1000);
	answer_headers(s, http);
	http_reply_header(http, "Retry-After", seconds);
	api_reply(http, code_status(CODE_RATE_LIMITED), error);
}

static uint64_t wait_ms_of(struct store *s, uint32_t lane)
{
	const struct rate_bucket *b = bucket_of(s, lane);

	return b != NULL ? rate_wait_ms(b, rate_of(s), clock_monotonic_ms()) : 0;
}

static bool refuse(struct store *s, struct http_request *http, uint32_t lane,
		   const struct message *m)
{
	uint64_t wait_ms = wait_ms_of(s, lane);

	if (wait_ms == 0)
		return false;
	report(s, lane);
	answer_refusal(s, http, wait_ms, m);
	return true;
}

bool misses_refuse(struct store *s, struct http_request *http, uint32_t lane)
{
	return refuse(s, http, lane, &of_cards);
}

bool misses_admit_tag(struct store *s, uint32_t lane)
{
	if (wait_ms_of(s, lane) == 0)
		return true;
	report(s, lane);
	return false;
}

static bool is_unknown(struct store *s, const char *card_no)
{
	return card_no != NULL && journal_read_named(s->journal, card_no, NULL) == NULL;
}

bool misses_refuse_command(struct store *s, struct http_request *http,
			   const struct agent_command *c)
{
	const char *other = c->verb == AGENT_VERB_CHANGE_CARD ? c->card.other_card_no : NULL;
	bool is_claim = c->verb == AGENT_VERB_CHANGE_CARD && c->card.coupon_code != NULL;

	if (c->verb == AGENT_VERB_OPEN_CARD)
		return command_reader_of(c)->call.who.is_for_online &&
		       refuse(s, http, c->lane, NULL);
	if (c->is_for_online && c->pin != AGENT_PIN_ABSENT)
		return refuse(s, http, c->lane, NULL);
	if (wait_ms_of(s, c->lane) == 0)
		return false;
	return (is_claim || is_unknown(s, c->card_no) || is_unknown(s, other)) &&
	       refuse(s, http, c->lane, is_claim ? &of_claims : &of_cards);
}

void misses_count(struct store *s, uint32_t lane)
{
	struct rate_bucket *b = bucket_of(s, lane);

	if (b != NULL)
		rate_count(b, rate_of(s), clock_monotonic_ms());
}

/* HQ answers card_exists before it asks for the customer's proof. So any other refusal of a link or
 * a replacement can show that nobody has the new number. */
static bool is_new_card_refused(const struct agent_answer *x)
{
	const struct agent_command *c = x->command;

	return c->verb == AGENT_VERB_CHANGE_CARD && x->code != CODE_OK &&
	       x->code != CODE_CARD_EXISTS &&
	       (c->card.action == TRIB__V1__CARD_ACTION__CARD_LINK ||
		c->card.action == TRIB__V1__CARD_ACTION__CARD_REPLACE);
}

/* Queuing an unknown card takes a quote for each line, and an approval, but tests only one number. */
static void count_offer(struct store *s, uint32_t number, const uint8_t card[ACCOUNT_ID_BYTES])
{
	for (size_t i = 0; i < s->api->lanes.n; i++) {
		struct lane *lane = &s->api->lanes.list[i];

		if (lane->number != number ||
		    memcmp(lane->offered_card, card, ACCOUNT_ID_BYTES) == 0)
			continue;
		memcpy(lane->offered_card, card, ACCOUNT_ID_BYTES);
		misses_count(s, number);
	}
}

void misses_count_answer(struct store *s, const struct agent_answer *x)
{
	const struct agent_command *c = x->command;
	const struct agent_loaded *l = &s->api->requests.loaded->core;
	/* HQ waits for an unknown card's opening, so its answer may come too late for the sale. */
	bool is_unanswered = c->verb == AGENT_VERB_SALE && x->code == CODE_INSUFFICIENT_HERE &&
			     !l->has_account;

	if (c->queue == QUEUE_ROLE_OFFER && c->card_no != NULL && !l->has_account) {
		if (x->outcome != AGENT_OUTCOME_REPLAY_QUEUED && !l->by_order.is_found)
			count_offer(s, c->lane, l->card.id);
		return;
	}
	if (x->code == CODE_UNKNOWN_CARD || is_unanswered || x->payout == AGENT_PAYOUT_OTHER_CARD ||
	    x->code == CODE_COUPON_UNKNOWN || is_new_card_refused(x) || x->is_wrong_tag ||
	    (c->is_for_online && x->code == CODE_PIN_WRONG))
		misses_count(s, c->lane);
}
