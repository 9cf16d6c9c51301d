#include "store-agent/io/turn/holdings_run.h"

#include <string.h>

#include "common/core/ledger/expired.h"
#include "common/core/till/rules.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"

#define STEPS 32 /* commands per turn */
#define LOOKS 500 /* accounts per look */
#define PAUSE_MIN_MS 500
#define PAUSE_MAX_MS (30 * 60 * 1000) /* from here on it grows no more */

void holdings_run_init(struct holdings_run *h)
{
	*h = (struct holdings_run){ .has_questions = true,
				    .has_surplus = true,
				    .looked_day = INT32_MIN };
}

static struct agent_command own_command(struct store *s, enum agent_verb verb)
{
	int64_t now = store_time_ms(s);

	return (struct agent_command){ .verb = verb,
				       .request = AGENT_NO_REQUEST,
				       .wall_ms = now,
				       .utc_offset_min = time_zone_offset_min(now) };
}

/* Answer HQ's next question. False: there are no more. */
static bool answer_next(struct store *s)
{
	struct holdings_run *h = &s->holdings;
	struct agent_command c = own_command(s, AGENT_VERB_ANSWER_HQ);
	Trib__V1__DownMessage *m;
	const uint8_t *bytes;
	size_t len;

	if (!journal_next_question(s->journal, h->question, &h->question, &bytes, &len)) {
		h->question = 0;
		return false;
	}
	m = trib__v1__down_message__unpack(NULL, len, bytes);
	if (m == NULL)
		return true; /* not reached: it was read before it became a question */
	c.own.down = m;
	turn_judge(s, &c);
	trib__v1__down_message__free_unpacked(m, NULL);
	return true;
}

void holdings_run_end(struct store *s)
{
	struct agent_command c = own_command(s, AGENT_VERB_ANSWER_HQ);
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Ended ended = TRIB__V1__ENDED__INIT;

	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_ENDED;
	m.ended = &ended;
	c.own.down = &m;
	turn_judge(s, &c);
	turn_end(s);
}

static int32_t today(const struct store *s)
{
	int64_t now = store_time_ms(s);

	return agent_calendar_day(now, time_zone_offset_min(now));
}

/* Whether no till used the account for its type's idle_days. last: seq of its last till's entry. */
static bool is_idle(struct store *s, const struct account *a, uint64_t last)
{
	const Trib__V1__RuleSet *rules = agent_rules_at(s->agent, store_time_ms(s));
	int32_t since = today(s) - rules_account_type(rules, a->type)->idle_days;

	return agent_calendar_day(a->cards.refilled_ms, 0) < since &&
	       last < journal_first_since(s->journal, since, today(s) + 1);
}

/* Check again whether a noted account is idle: the member may have come back since. */
static bool is_idle_still(struct store *s, const struct journal_surplus *x)
{
	const struct account *a = x->is_idle ? journal_read_account(s->journal, x->account) : NULL;

	return a != NULL && is_idle(s, a, journal_last_by_till(s->journal, x->account));
}

static bool return_next(struct store *s)
{
	struct holdings_run *h = &s->holdings;
	struct agent_command c = own_command(s, AGENT_VERB_RETURN);
	struct journal_surplus x;

	if (!journal_next_surplus(s->journal, h->surplus, &x)) {
		memset(h->surplus, 0, sizeof(h->surplus));
		return false;
	}
	memcpy(h->surplus, x.account, sizeof(h->surplus));
	if (x.after_seq > s->agent->booked_seq)
		return true;
	c.account = x.account;
	c.own.after_seq = x.after_seq;
	c.own.is_idle = is_idle_still(s, &x);
	turn_judge(s, &c);
	return true;
}

bool holdings_run_step(struct store *s)
{
	struct holdings_run *h = &s->holdings;
	int n = 0;

	if (h->seen_booked_seq != s->agent->booked_seq) {
		h->seen_booked_seq = s->agent->booked_seq;
		h->has_surplus = true;
	}
	while (n < STEPS && h->has_questions) {
		h->has_questions = answer_next(s);
		n++;
	}
	/* Give surpluses back only while the link is open: otherwise they would just lie in the
	 * journal, and could not be sold here any more. */
	while (n < STEPS && h->has_surplus && s->agent->link == AGENT_LINK_OPEN) {
		h->has_surplus = return_next(s);
		n++;
	}
	return n == STEPS;
}

void holdings_run_rules_changed(struct holdings_run *h)
{
	h->looked_day = INT32_MIN;
	memset(h->looked, 0, sizeof(h->looked));
}

/* Write what of the account has expired. False: it must wait, for example until the clock is right. */
static bool expire(struct store *s, const uint8_t *id)
{
	struct agent_command c = own_command(s, AGENT_VERB_EXPIRE);
	const struct account *a = journal_read_account(s->journal, id);

	if (a == NULL || !account_has_expired(a, today(s)))
		return true;
	c.account = id;
	turn_judge(s, &c);
	a = journal_read_account(s->journal, id);
	return a == NULL || !account_has_expired(a, today(s));
}

/* Note the account if value of it has to go back to HQ: all of it if the account is idle, else what
 * the keep rules don't let stay. */
static int look_at(struct store *s, struct journal_surplus *x)
{
	const struct account *a = journal_read_account(s->journal, x->account);
	const Trib__V1__RuleSet *rules = agent_rules_at(s->agent, store_time_ms(s));
	int32_t day = today(s);

	if (a == NULL)
		return 0;
	x->is_idle = is_idle(s, a, x->after_seq);
	/* An idle account must wait for a confirmed clock (K5). If we noted it now, we would try it
	 * again after each booking, and by a wrong clock all accounts are idle. */
	if (x->is_idle && !agent_clock_is_confirmed(&s->agent->clock)) {
		x->is_idle = false;
		s->holdings.has_postponed = true;
	}
	if (!x->is_idle && !agent_has_surplus(s->agent, a, rules, day))
		return 0;
	s->holdings.has_surplus = true;
	return journal_put_surplus(s->journal, x);
}

/* After a whole look: begin another one if it has postponed something that can be written now. */
static void look_again(struct store *s)
{
	struct holdings_run *h = &s->holdings;
	uint64_t now_ms = clock_monotonic_ms();

	if (!h->has_postponed) {
		h->again_ms = h->pause_ms = 0;
	} else if (now_ms >= h->again_ms && agent_can_expire(s->agent)) {
		if (h->pause_ms < PAUSE_MAX_MS)
			h->pause_ms = 2 * h->pause_ms + PAUSE_MIN_MS;
		h->again_ms = now_ms + h->pause_ms;
		h->has_postponed = false;
		h->looked_day = INT32_MIN;
	}
}

bool holdings_run_look(struct store *s)
{
	struct holdings_run *h = &s->holdings;
	struct journal_surplus x;

	h->has_questions = h->has_surplus = true; /* try postponed ones again */
	if (h->looked_day == today(s))
		look_again(s);
	for (int i = 0; i < LOOKS && h->looked_day != today(s); i++) {
		if (!journal_next_holder(s->journal, h->looked, x.account, &x.after_seq)) {
			memset(h->looked, 0, sizeof(h->looked));
			h->looked_day = today(s);
			return false;
		}
		if (!expire(s, x.account))
			h->has_postponed = true;
		memcpy(h->looked, x.account, sizeof(h->looked));
		if (look_at(s, &x) < 0)
			return false; /* the disk is full: the next look tries again */
	}
	return h->looked_day != today(s);
}
