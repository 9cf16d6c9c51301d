/* "Benefits": the member's tier and what it gives, the way to higher tiers, and what points buy. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/tier_status.h"
#include "common/io/json_text.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/common/tier_colours.h"
#include "crm/io/page/benefits/promises.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/benefits/benefits.sql.h"

#define TILES_MAX 4
#define TILE_BYTES 48 /* of its two texts */

/* ---- tiers ---- */

/* A single top-up must be within the card's limit. */
static bool can_reach(const struct offer_reader *m, const Trib__V1__Tier *t)
{
	return t->reach != NULL && (!t->reach->is_top_up || t->reach->has_days ||
				    t->reach->amount <= offer_top_up_max(m, 0));
}

/* The lowest tier above the member's that top-ups reach, or that purchases reach; or NULL. */
static const Trib__V1__Tier *next_tier(const struct offer_reader *m, bool is_top_up)
{
	const Trib__V1__RuleSet *set = m->rules->file->set;

	for (size_t i = tier_rank(set, m->tiers[0]); i < set->n_tiers; i++) {
		if (can_reach(m, set->tiers[i]) && !set->tiers[i]->reach->is_top_up == !is_top_up)
			return set->tiers[i];
	}
	return NULL;
}

static const char *progress_key(const Trib__V1__TierBound *b)
{
	if (b->is_purchase_days)
		return "purchase_days";
	if (b->is_points)
		return "points";
	return b->is_top_up ? "top_up" : "spent";
}

static void add_next_tier(struct page_request *r, const struct offer_reader *m,
			  const Trib__V1__Tier *t, const json_t *progress)
{
	const char *name = offer_name(m, "tier", t->name);
	int64_t done = page_int(progress, progress_key(t->reach));

	html(r, "<div class=next>");
	if (t->reach->has_days && done < t->reach->amount) {
		html(r, "<progress aria-label=\"%s\" value=%s max=%s></progress>", name,
		     offer_number(done, 1).text, offer_number(t->reach->amount, 1).text);
		html(r,
		     tr(r, "%s 升级%s（按近 %s 天累计）",
			"%s to reach %s (the last %s days count)"),
		     offer_distance(m, t->reach, t->reach->amount - done).text, name,
		     offer_number(t->reach->days, 1).text);
	} else {
		html(r, tr(r, "%s 升级%s", "%s to reach %s"), offer_bound(m, t->reach).text, name);
	}
	offers_add_tier_gain(r, t->name);
	html(r, "</div>");
}

static void add_own_tier(struct page_request *r, const struct offer_reader *m, const json_t *page)
{
	const char *until = json_text(page, "tier_until");

	html(r, "<section class=\"face %s\"><div class=row><strong class=grow>%s</strong>",
	     m->n_tiers > 0 ? tier_colour(r, m->tiers[0]) : "plain",
	     html_name(r, json_object_get(page, "tier_name"), tr(r, "普通会员", "Member")));
	html(r, "<span class=badge>");
	html_icon(r, ICON_CROWN);
	html(r, "%s</span></div>", tr(r, "当前等级", "Your tier"));
	if (m->n_tiers > 0 && until[0] != '\0')
		html(r, tr(r, "<small>有效期至 %s</small>", "<small>Valid until %s</small>"),
		     until);
	for (size_t i = 1; i < m->n_tiers; i++)
		html(r, tr(r, "<small>同时享有%s</small>", "<small>Also %s</small>"),
		     offer_name(m, "tier", m->tiers[i]));
	for (size_t is_top_up = 0; is_top_up < 2; is_top_up++) {
		const Trib__V1__Tier *t = next_tier(m, is_top_up);

		if (t != NULL)
			add_next_tier(r, m, t,
				      json_array_get(json_object_get(page, "progress"), is_top_up));
	}
	html(r, "</section>");
}

static void add_plans_link(struct page_request *r)
{
	if (!offers_has_plans(r))
		return;
	html(r, "<section class=list>");
	html_link_row(r, "/memberships", ICON_CROWN, tr(r, "购买付费会员", "Buy a membership"),
		      NULL);
	html(r, "</section>");
}

static void add_small_print(struct page_request *r)
{
	html(r, "<small class=terms>%s</small>",
	     tr(r, "同类优惠按最优的一项计算，个别商品设有最低售价。",
		"Of similar offers you get the best one. Some articles have a minimum price."));
}

static void add_tier(struct page_request *r, const struct offer_reader *m, const Trib__V1__Tier *t)
{
	const Trib__V1__RuleSet *set = m->rules->file->set;
	bool has_way = can_reach(m, t);

	html(r, "<section class=tier><h2>%s<small>%s</small></h2>", offer_name(m, "tier", t->name),
	     m->n_tiers > 0 && strcmp(m->tiers[0], t->name) == 0 ? tr(r, "当前等级", "Your tier") :
								   "");
	offers_add_tier_benefits(r, t->name, OFFER_BENEFITS_MAX);
	html(r, "<dl>");
	if (has_way)
		html_row(r, tr(r, "升级条件", "To reach it"), offer_bound(m, t->reach).text);
	if (has_way && t->has_days) {
		html(r,
		     tr(r, "<div><dt>有效期<dd>%s 天</div>", "<div><dt>It lasts<dd>%s days</div>"),
		     offer_number(t->days, 1).text);
		html_row(r, tr(r, "保级条件", "To keep it"),
			 offer_bound(m, t->keep != NULL ? t->keep : t->reach).text);
	}
	for (size_t i = 0; i < set->n_memberships && offers_has_room(r); i++) {
		const Trib__V1__MembershipPlan *p = set->memberships[i];

		if (strcmp(p->tier, t->name) != 0 || !offer_is_plan_online(m, i))
			continue;
		html(r, "<div><dt>%s<dd>%s %s</div>", tr(r, "付费开通", "To buy it"),
		     offer_name(m, "rule", p->id), html_fen(p->price).text);
		has_way = true;
	}
	if (!has_way)
		html_row(r, tr(r, "升级条件", "To reach it"),
			 tr(r, "请咨询门店", "Ask in a store"));
	html(r, "</dl></section>");
}

static void show_tiers(struct page_request *r)
{
	struct offer_reader m = offers_reader(r);
	const Trib__V1__RuleSet *set = m.rules->file->set;

	for (size_t i = 0; i < set->n_tiers && offers_has_room(r); i++)
		add_tier(r, &m, set->tiers[i]);
	add_plans_link(r);
	if (set->n_tiers > 0)
		add_small_print(r);
	else
		html_empty(r, ICON_CROWN, tr(r, "目前不分会员等级。", "There are no tiers."));
	page_reply(r, tr(r, "等级说明", "Tiers"));
}

void page_show_tiers(struct page_request *r)
{
	offers_load(r, show_tiers);
}

/* ---- the member's benefits ---- */

static enum html_icon icon_of(const struct rule_def *d)
{
	if (d->birthday > 0)
		return ICON_CAKE;
	if (d->weekdays != 0 || d->month_days != 0)
		return ICON_CALENDAR;
	if (d->kind == RULE_TOP_UP)
		return ICON_WALLET;
	return d->kind == RULE_RATE || d->kind == RULE_MULTIPLIER ? ICON_STAR : ICON_LABEL;
}

static void add_benefit(struct page_request *r, const struct rule_def *d,
			const struct offer_words *w, bool is_row)
{
	html(r, "<div%s>", is_row ? " class=row" : "");
	html_disc(r, icon_of(d), "");
	html(r, "<div class=grow><b>%s</b><small>%s</small></div></div>", w->phrase, w->terms);
}

/* Terms are never cut, so a benefit with long ones gets a row instead of a tile. Returns whether there is any. */
static bool add_benefits(struct page_request *r, const struct offer_reader *m)
{
	const struct rule_def *found[OFFER_BENEFITS_MAX];
	size_t total = offer_benefits(m, NULL, found), n_tiles = 0;
	size_t n = total < OFFER_BENEFITS_MAX ? total : OFFER_BENEFITS_MAX;
	struct offer_words w;

	if (n == 0)
		return false;
	html(r, "<section class=\"perks rows\"><h2>%s</h2><div class=actions>",
	     tr(r, "我的权益", "Your benefits"));
	for (size_t i = 0; n >= TILES_MAX && i < n && n_tiles < TILES_MAX; i++) {
		offer_describe(m, found[i], &w);
		if (strlen(w.phrase) + strlen(w.terms) > TILE_BYTES)
			continue;
		add_benefit(r, found[i], &w, false);
		found[i] = NULL;
		n_tiles++;
	}
	html(r, "</div>");
	for (size_t i = 0; i < n && offers_has_room(r); i++) {
		if (found[i] == NULL)
			continue;
		offer_describe(m, found[i], &w);
		add_benefit(r, found[i], &w, true);
	}
	if (total > n)
		html(r, "<small>%s</small>",
		     tr(r, "更多优惠请咨询门店。", "Ask in a store for further offers."));
	html(r, "</section>");
	return true;
}

/* ---- points ---- */

static void add_redeemable(struct page_request *r, const struct offer_reader *m,
			   const struct article *a, int64_t points)
{
	struct offer_text cost = offer_number(a->points, 1);
	int64_t price = article_on(a, (int32_t)(m->now_s / 86400)).price;
	bool is_online = r->has_ordering && a->is_online;

	html(r, "<div class=row>");
	html_disc(r, points >= a->points ? ICON_PRESENT : ICON_LOCK,
		  points >= a->points ? "hot" : "");
	html(r, "<span class=grow><b>%s</b><small>", offer_article_name(m, a));
	if (points < a->points) {
		html(r, tr(r, "%s 分 · 还差 %s 分", "%s points · %s to go"), cost.text,
		     offer_number(a->points - points, 1).text);
		html(r,
		     "</small><progress aria-label=\"%s\" value=%s max=%s></progress></span></div>",
		     tr(r, "积分进度", "Your points"), offer_number(points, 1).text, cost.text);
		return;
	}
	html(r, tr(r, "<b class=hot>%s 分</b>", "<b class=hot>%s points</b>"), cost.text);
	if (price > 0)
		html(r, tr(r, " · 价值 %s", " · worth %s"), html_fen(price).text);
	html(r, "</small></span><a class=pill href=\"/");
	if (is_online) {
		html(r, "checkout?gift=");
		html_query_value(r, a->sku);
	}
	html(r, "\">%s</a></div>",
	     is_online ? tr(r, "兑换", "Redeem") : tr(r, "到店兑换", "In store"));
}

static void add_redeemables(struct page_request *r, const struct offer_reader *m, int64_t points)
{
	const char *store = offer_store_name(m, m->store);
	const struct article *a;
	size_t position = 0;

	while ((a = offer_next_redeemable(m, &position)) != NULL && offers_has_room(r))
		add_redeemable(r, m, a, points);
	html(r, "<small>");
	if (store[0] != '\0')
		html(r, tr(r, "以上为%s的礼品，", "As offered at %s. "), store);
	html(r, "%s%s</small>",
	     tr(r, "各门店可能不同，兑完为止。", "Stores may differ, and may run out."),
	     a != NULL ? tr(r, "更多礼品请到店查看。", " The store has more.") : "");
}

static void add_points(struct page_request *r, const struct offer_reader *m, const json_t *page)
{
	const struct rule_file *f = m->rules->file;
	const struct rule_def *pay =
		rule_book_takes_points(m->rules->book) ? &f->defs[f->n_defs - 1] : NULL;
	bool can_pay = pay != NULL && pay->value > 0 && offer_is_available(m, pay),
	     can_redeem = offers_has_redemptions(r);
	struct offer_words w;

	if (!can_pay && !can_redeem)
		return;
	html(r, "<section class=rows id=points>");
	html(r,
	     tr(r, "<h2>积分好礼<small>可用 %s 分</small></h2>",
		"<h2>For your points<small>You have %s</small></h2>"),
	     html_count(page, "points").text);
	if (can_pay) {
		offer_describe(m, pay, &w);
		add_benefit(r, pay, &w, true);
	}
	if (can_redeem)
		add_redeemables(r, m, page_int(page, "points"));
	html(r, "</section>");
}

/* ---- the page ---- */

static void on_benefits(struct page_request *r, const PGresult *rows)
{
	json_t *page = json_loads(pg_text(rows, 0, 0), 0, NULL);
	struct offer_reader m = offers_reader(r);
	bool has_benefits;

	if (m.rules->file->set->n_tiers > 0) {
		r->frame.is_tinted = true;
		r->frame.link = "/tiers";
		r->frame.link_text = tr(r, "等级说明", "All tiers");
		add_own_tier(r, &m, page);
	}
	has_benefits = add_benefits(r, &m);
	add_plans_link(r);
	add_points(r, &m, page);
	promises_add_referral(r);
	if (r->html.len == 0)
		html_empty(r, ICON_CROWN, tr(r, "目前没有会员活动。", "There are no offers now."));
	if (has_benefits)
		add_small_print(r);
	json_decref(page);
	page_reply(r, tr(r, "会员权益", "Benefits"));
}

/* The days that count for a tier, which may be NULL. */
static struct offer_text days_of(const Trib__V1__Tier *t)
{
	return offer_number(t != NULL ? t->reach->days : 0, 1);
}

static void read_benefits(struct page_request *r)
{
	struct offer_reader m = offers_reader(r);

	page_query(r, benefits_sql, 4,
		   (const char *const[]){ r->account_hex, r->now,
					  days_of(next_tier(&m, false)).text,
					  days_of(next_tier(&m, true)).text },
		   on_benefits);
}

void page_show_benefits(struct page_request *r)
{
	promises_load(r, read_benefits);
}
