/* Writes an account, with its member, as JSON; called by requests.c, look_up.c and the handlers. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/membership.h"
#include "common/core/ledger/tier_status.h"
#include "common/io/membership_json.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

struct cards {
	struct json_writer *w;
	bool are_blocked; /* only these are listed */
	unsigned n[CARD_REPLACED + 1];
};

static void put_card(void *ctx, const uint8_t *card, const char *masked, enum card_state state)
{
	struct cards *x = ctx;

	(void)card;
	if (state != CARD_ACTIVE && state != CARD_BLOCKED)
		return;
	x->n[state]++;
	if (masked[0] == '\0' || (x->are_blocked && state != CARD_BLOCKED))
		return;
	writer_comma(x->w);
	writer_string(x->w, masked);
}

/* False: no card of the account can be used. */
static bool put_cards(struct store *s, const struct account *a, const char *new_card,
		      struct json_writer *w)
{
	char masked[CARD_NO_MAX + 1];
	struct cards x = { .w = w };

	writer_key(w, "cards");
	writer_raw(w, "[");
	journal_each_card(s->journal, a->id, put_card, &x);
	if (new_card != NULL) {
		card_mask(new_card, masked);
		put_card(&x, a->id, masked, CARD_ACTIVE);
	}
	writer_raw(w, "]");
	x.are_blocked = x.n[CARD_BLOCKED] > 0;
	if (x.are_blocked) {
		writer_key(w, "blocked_cards");
		writer_raw(w, "[");
		journal_each_card(s->journal, a->id, put_card, &x);
		writer_raw(w, "]");
	}
	return x.n[CARD_ACTIVE] > 0;
}

struct holders {
	struct json_writer *w;
	int32_t utc_offset_min;
};

static void put_holder(void *ctx, const struct journal_holder *h)
{
	struct holders *x = ctx;

	writer_comma(x->w);
	writer_raw(x->w, "{");
	writer_key_string(x->w, "store", h->store);
	writer_key_int(x->w, "amount", h->principal + h->bonus);
	if (h->has_offline_since)
		writer_key_time(x->w, "offline_since", h->offline_since_ms, x->utc_offset_min);
	writer_raw(x->w, "}");
}

static const char *unit_name(int32_t unit)
{
	switch (unit) {
	case TRIB__V1__UNIT__UNIT_POINTS:
		return "points";
	case TRIB__V1__UNIT__UNIT_USES:
		return "uses";
	default:
		return "value";
	}
}

static void put_lots(struct json_writer *w, const struct account *a)
{
	char lot[24];

	writer_key(w, "lots");
	writer_raw(w, "[");
	for (uint32_t i = 0; i < a->n_slices; i++) {
		const struct slice *s = &a->slices[i];
		bool is_value = s->unit == TRIB__V1__UNIT__UNIT_VALUE;

		if (slice_has_item(s))
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		snprintf(lot, sizeof(lot), "%lld", (long long)s->lot);
		writer_key_string(w, "lot",
				  lot); /* a number above 2^53 loses digits in some tills */
		writer_key_string(w, "unit", unit_name(s->unit));
		writer_key_int(w, "principal", s->principal);
		writer_key_int(w, "bonus", s->bonus);
		/* For value, this is the last day of the bonus, so without a bonus it means
		 * nothing. */
		writer_key_day(w, "expires", is_value && s->bonus == 0 ? LOT_NEVER : s->expires);
		writer_key_day(w, "principal_expires", is_value ? s->principal_expires : LOT_NEVER);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

static int compare_expired(const void *a, const void *b)
{
	const struct lot_record *x = a, *y = b;

	if (x->expired_on != y->expired_on)
		return x->expired_on > y->expired_on ? -1 : 1;
	return (x->lot < y->lot) - (x->lot > y->lot);
}

/* List what nobody spent in time, the newest first. */
static void put_expired(struct lot_record *lots, size_t n, struct json_writer *w)
{
	qsort(lots, n, sizeof(lots[0]), compare_expired);
	writer_key(w, "expired");
	writer_raw(w, "[");
	for (size_t i = 0; i < n; i++) {
		if (lots[i].expired <= 0)
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_int(w, "amount", lots[i].expired);
		writer_key_day(w, "on", lots[i].expired_on);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

static void put_memberships(struct store *s, const Trib__V1__MembershipFacts *f, int32_t today,
			    struct json_writer *w)
{
	json_t *json =
		f != NULL ? memberships_json(f, agent_rules_at(s->agent, store_time_ms(s)), today) :
			    NULL;
	char *text = json != NULL ? xcheck(json_dumps(json, JSON_COMPACT | JSON_EMBED)) : NULL;

	writer_comma(w);
	writer_raw(w, text != NULL ? text : "\"memberships\":[],\"paid_until\":{}");
	free(text);
	json_decref(json);
}

void answer_put_tiers(struct store *s, const char *earned, const struct tier_list *paid,
		      struct json_writer *w)
{
	const Trib__V1__RuleSet *rules = paid->n > 0 ? agent_rules_at(s->agent, store_time_ms(s)) :
						       NULL;
	struct tier_list others;

	writer_key_string(w, "tier", tier_highest(rules, earned, paid, &others));
	if (others.n == 0)
		return;
	writer_key(w, "other_tiers");
	writer_raw(w, "[");
	for (size_t i = 0; i < others.n; i++) {
		writer_comma(w);
		writer_string(w, others.names[i]);
	}
	writer_raw(w, "]");
}

static const char *status_name(int32_t status, bool has_card)
{
	switch (status) {
	case ACCOUNT_BLOCKED:
		return "blocked";
	case ACCOUNT_CLOSED:
		return "closed";
	default:
		return has_card ? "active" : "blocked";
	}
}

/* Append the account's object without its closing brace. */
static void put_account(struct store *s, const struct account *a, const char *new_card,
			int64_t wall_ms, struct json_writer *w)
{
	int32_t offset = time_zone_offset_min(wall_ms);
	struct holders holders = { .w = w, .utc_offset_min = offset };
	char id[ACCOUNT_TEXT_BYTES];
	static struct lot_record lots[ACCOUNT_MAX_SLICES];
	struct balance here, total;
	const Trib__V1__MembershipFacts *paid =
		new_card == NULL ? journal_read_memberships(s->journal, a->id) : NULL;
	int32_t day = agent_entry_day(s->agent, wall_ms, offset);
	struct tier_list paid_tiers;
	size_t n_lots;
	bool has_card;

	account_balance(a, agent_calendar_day(wall_ms, offset), &here);
	total = answer_total_balance(a, &here);
	account_format(a->id, id);
	writer_raw(w, "{");
	writer_key_string(w, "account", id);
	has_card = put_cards(s, a, new_card, w);
	if (a->cards.old_system[0] != '\0')
		writer_key_string(w, "in_old_system", a->cards.old_system);
	writer_key_string(w, "account_type", a->type);
	memberships_filter_tiers(paid, &a->paid_tiers, day, &paid_tiers);
	answer_put_tiers(s, a->tier, &paid_tiers, w);
	writer_key_string(w, "status", status_name(a->status, has_card));
	answer_put_balance(w, "balance", &total);
	writer_key_int(w, "points_owed", a->points_owed);
	answer_put_balance(w, "available_here", &here);
	writer_key(w, "held_elsewhere");
	writer_raw(w, "[");
	journal_each_holder(s->journal, a->id, put_holder, &holders);
	writer_raw(w, "]");
	put_lots(w, a);
	n_lots = journal_read_lots(s->journal, a->id, lots, ACCOUNT_MAX_SLICES);
	answer_put_packages(s, a, lots, n_lots, paid, day, w);
	answer_put_coupons(a, agent_book_at(s->agent, wall_ms), agent_calendar_day(wall_ms, offset),
			   w);
	put_expired(lots, n_lots, w);
	put_memberships(s, paid, day, w);
	answer_put_included(s, a->id, paid, day, w);
	writer_key_time(w, "as_of", a->facts_as_of_ms != 0 ? a->facts_as_of_ms : wall_ms, offset);
}

void answer_of_account(struct store *s, const struct account *a, const char *new_card,
		       int64_t wall_ms, struct json_writer *w)
{
	writer_clear(w);
	put_account(s, a, new_card, wall_ms, w);
	writer_raw(w, "}");
}

static void put_member(struct store *s, const uint8_t id[ACCOUNT_ID_BYTES], const char *otherwise,
		       struct json_writer *w)
{
	char masked[MEMBER_PHONE_MAX + 1];
	struct member m;

	writer_key(w, "member");
	if (!members_read(s, id, &m)) {
		writer_raw(w, otherwise != NULL ? otherwise : "null");
		return;
	}
	member_phone_mask(m.phone, masked);
	writer_raw(w, "{");
	writer_key_string(w, "name", m.name[0] != '\0' ? m.name : NULL);
	writer_key_string(w, "phone", m.phone[0] != '\0' ? masked : NULL);
	writer_raw(w, "}");
	sodium_memzero(&m, sizeof(m));
}

void answer_put_member(struct store *s, const uint8_t id[ACCOUNT_ID_BYTES], struct json_writer *w)
{
	char text[ACCOUNT_TEXT_BYTES];

	account_format(id, text);
	writer_key_string(w, "account", text);
	put_member(s, id, NULL, w);
}

static void put_owner(struct store *s, const uint8_t *id, const uint8_t *record_id,
		      const char *masked, struct json_writer *w)
{
	struct journal_owner owner;

	journal_read_owner(s->journal, id, &owner);
	put_member(s, record_id, masked, w);
	writer_key_bool(w, "has_pin", owner.has_pin);
}

void answer_put_account(struct store *s, const struct account *a, struct json_writer *w)
{
	answer_put_found(s, a, a->id, NULL, w);
}

void answer_put_found(struct store *s, const struct account *a, const uint8_t *record_id,
		      const char *masked, struct json_writer *w)
{
	put_account(s, a, NULL, store_time_ms(s), w);
	put_owner(s, a->id, record_id, masked, w);
	answer_put_uplink(s, w);
	writer_raw(w, "}");
}

void answer_add_owner(struct store *s, const uint8_t id[ACCOUNT_ID_BYTES], char **data, size_t *len)
{
	struct json_writer *w = &s->api->today;
	char *whole;

	writer_clear(w);
	put_owner(s, id, id, NULL, w);
	writer_raw(w, "}");
	whole = xrealloc(*data, *len + w->len + ANSWER_TODAY_BYTES);
	whole[*len - 1] = ',';
	memcpy(whole + *len, w->data, w->len);
	*data = whole;
	*len += w->len;
}

void card_change_answer(struct store *s, const struct account *a, const struct agent_answer *x,
			struct json_writer *w)
{
	writer_clear(w);
	writer_raw(w, "{\"account\":");
	if (a != NULL)
		answer_put_account(s, a, w);
	else
		writer_raw(w, "null");
	if (x->coupon != NULL)
		answer_put_coupon(x->coupon, w);
	writer_key_bool(w, "replayed", x->was_done);
	answer_put_uplink(s, w);
	writer_raw(w, "}");
}
