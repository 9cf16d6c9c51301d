/* Writes the answers about queued orders, and explains why a sale was not queued; called by answer.c,
 * requests.c and the handlers. */
#include <stdio.h>

#include "common/io/http/api_error.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/journal/journal_queue.h"
#include "store-agent/io/turn/store.h"

static const struct {
	const char *why, *zh, *en;
} texts[] = {
	[QUEUE_NOT_BY_BALANCE] = { "not_by_balance",
				   "离线收单须全部用余额支付，不能含其他支付方式、积分、优惠券、次卡、付费会员或其包含的项目。",
				   "The balance must pay all of a queued order. Remove other tenders, points, "
				   "coupons, packages, memberships and included articles." },
	[QUEUE_TOO_LITTLE] = { "too_little",
			       "该卡最近的余额扣除待扣款订单后不足以支付，不能离线收单。请充值，或改用其他支付方式。",
			       "The card's last known balance, less its queued orders, is too low. "
			       "Top it up, or take another tender." },
	[QUEUE_REFUSED_BEFORE] = { "refused_before",
				   "该卡在本店有扣款失败且未付清的订单，不能再离线收单。请改用其他支付方式。",
				   "An earlier queued order of this card was refused, and has not been paid. "
				   "Take another tender." },
	[QUEUE_CARD_QUOTA] = { "card_quota", "超过每张卡的离线收单额度。请改用其他支付方式。",
			       "This is above the quota for one card's queued orders. Take another tender." },
	[QUEUE_STORE_QUOTA] = { "store_quota", "超过本店的离线收单额度。请改用其他支付方式。",
				"This is above the store's quota for queued orders. Take another tender." },
	[QUEUE_TOO_MANY] = { "too_many", "本店未付清的离线订单过多。请改用其他支付方式。",
			     "The store has too many queued orders. Take another tender." },
	[QUEUE_UNKNOWN_BALANCE] = { NULL, "本店不知道该卡的余额，只有店长收银台可以离线收单。",
				    "This store does not know the card's balance. "
				    "Only a manager's lane may queue the order." },
	[QUEUE_CANCEL] = { NULL, "离线订单只能由原收银机在十分钟内撤销。请到店长收银台办理。",
			   "A till cancels only its own queued order, for ten minutes. "
			   "Cancel it at a manager's lane." },
};

void answer_explain_queue(const struct agent_answer *x, json_t *error)
{
	enum queue_refusal why = x->queue.refusal;

	if (why == QUEUE_NOT_REFUSED)
		return;
	json_object_update_new(error,
			       json_pack("{s:s*, s:{s:s, s:s}}", "why", texts[why].why, "message",
					 "zh", texts[why].zh, "en", texts[why].en));
	if (why == QUEUE_CARD_QUOTA || why == QUEUE_STORE_QUOTA)
		json_object_set_new(error, "left", json_integer(x->queue.left));
}

static void put_items(const Trib__V1__Sale *b, struct json_writer *w)
{
	writer_key(w, "items");
	writer_raw(w, "[");
	for (size_t i = 0; i < b->n_lines; i++) {
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "sku", b->lines[i]->sku);
		answer_put_name(w, "sku_name", b->lines[i]->name);
		writer_key_int(w, "qty", b->lines[i]->qty_milli);
		answer_put_line_kind(w, b->lines[i]);
		writer_key_int(w, "amount", b->lines[i]->amount);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

static void put_why(enum code why, struct json_writer *w)
{
	writer_key_string(w, "why", code_name(why));
	writer_key(w, "message");
	writer_raw(w, "{");
	writer_key_string(w, "zh", api_error_zh(why));
	writer_key_string(w, "en", api_error_en(why));
	writer_raw(w, "}");
}

void answer_put_queued(struct store *s, const struct queued_order *o, struct json_writer *w)
{
	char pickup_no[16];

	snprintf(pickup_no, sizeof(pickup_no), "Q%02u", (unsigned)(o->position % 100));
	writer_comma(w);
	writer_raw(w, "{");
	answer_put_order(w, o->order_no);
	writer_key_string(w, "verb", agent_verb_name(AGENT_VERB_SALE));
	writer_key_string(w, "state", o->is_refused ? "refused" : "queued");
	if (o->why != CODE_OK)
		put_why(o->why, w);
	writer_key_time(w, "queued_at", o->at_ms, time_zone_offset_min(o->at_ms));
	writer_key_int(w, "queued_lane", o->lane);
	if (o->operator_name != NULL)
		writer_key_string(w, "operator", o->operator_name);
	if (o->approved_by != NULL)
		writer_key_string(w, "approved_by", o->approved_by);
	writer_key_string(w, "card", o->masked);
	if (o->masked == NULL)
		answer_put_member(s, o->card, w);
	writer_key_string(w, "pickup_no", pickup_no);
	put_items(o->sale, w);
	answer_put_priced(s, o->sale, (int64_t)o->rules_version, w);
	writer_raw(w, "}");
}

void answer_put_queue_sums(struct store *s, bool is_always, struct json_writer *w)
{
	const struct queue_sums sums = journal_queue_sums(s->journal, store_time_ms(s));
	const struct agent *a = s->agent;

	if (!is_always && !agent_can_queue(a) && sums.count == 0)
		return;
	writer_key(w, "queued");
	writer_raw(w, "{");
	writer_key_int(w, "count", sums.count);
	writer_key_int(w, "amount", sums.amount);
	writer_key_int(w, "refused", sums.refused);
	writer_key_bool(w, "enabled", agent_can_queue(a));
	if (a->queued_limit < INT64_MAX)
		writer_key_int(w, "left", queue_left(&sums, a->queued_limit));
	if (a->queued_per_card_limit < INT64_MAX)
		writer_key_int(w, "per_card", a->queued_per_card_limit);
	writer_raw(w, "}");
}
