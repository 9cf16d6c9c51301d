#include "common/io/rules/offer_words.h"

#include <stdarg.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/words.h"

#define LIST_BYTES 160 /* a list of names ends with the one that passes this */
#define STEPS_MAX 6
#define DAY_S 86400

/* A text that is being written into a buffer. */
struct line {
	const struct offer_reader *m;
	char *text;
	size_t cap;
};

#define LINE(m, buffer) (&(struct line){ m, buffer, sizeof(buffer) })
#define TR(l, zh, en) ((l)->m->is_english ? (en) : (zh))
#define COUNT(n) offer_number(n, 1).text
#define YUAN(fen) offer_yuan(fen).text

__attribute__((format(printf, 2, 3), nonnull(2))) static void add(struct line *l,
								  const char *format, ...)
{
	size_t len = strlen(l->text);
	va_list args;

	va_start(args, format);
	vsnprintf(l->text + len, l->cap - len, format, args);
	va_end(args);
}

/* Begin another term. Returns l. */
static struct line *term(struct line *l)
{
	if (l->text[0] != '\0')
		add(l, " · ");
	return l;
}

/* ---- numbers and names ---- */

static struct offer_text decimal(int64_t num, int64_t den, int digits)
{
	uint64_t rest = (uint64_t)(num % den);
	struct offer_text t;
	int len = snprintf(t.text, sizeof(t.text), "%lld.", (long long)(num / den));

	for (; digits > 0; digits--) {
		t.text[len++] = (char)('0' + rest * 10 / (uint64_t)den);
		rest = rest * 10 % (uint64_t)den;
	}
	while (t.text[len - 1] == '0')
		len--;
	t.text[len - (t.text[len - 1] == '.')] = '\0';
	return t;
}

struct offer_text offer_number(int64_t num, int64_t den)
{
	return decimal(num, den, 3);
}

struct offer_text offer_yuan(int64_t fen)
{
	struct offer_text t = { "¥" }, yuan = offer_number(fen / 100, 1);
	struct line *l = LINE(NULL, t.text);

	for (const char *digit = yuan.text; *digit != '\0'; digit++)
		add(l, digit > yuan.text && strlen(digit) % 3 == 0 ? ",%c" : "%c", *digit);
	if (fen % 100 != 0)
		add(l, ".%02d", (int)(fen % 100));
	return t;
}

const char *offer_name(const struct offer_reader *m, const char *kind, const char *id)
{
	const char *name = rule_file_name(m->rules->file, kind, id, !m->is_english);

	if (strcmp(kind, "account_type") == 0 && strcmp(name, "default") == 0)
		return m->is_english ? "standard cards" : "普通卡";
	return name;
}

const char *offer_article_name(const struct offer_reader *m, const struct article *a)
{
	return m->is_english && a->name_en != NULL ? a->name_en : a->name;
}

const char *offer_store_name(const struct offer_reader *m, const char *code)
{
	const json_t *name =
		json_object_get(json_object_get(m->stores, code), m->is_english ? "en" : "zh");

	if (strcmp(code, "ONLINE") == 0)
		return m->is_english ? "the online store" : "线上";
	return json_is_string(name) ? json_string_value(name) : "";
}

/* NULL: it is an article that the catalog lacks. */
static const char *name_in_list(const struct offer_reader *m, enum rule_names what, const char *id)
{
	const struct article *a;

	if (what == NAMES_STORES)
		return offer_store_name(m, id);
	if (what == NAMES_TENDERS)
		return word("tender", id, !m->is_english);
	if (what == NAMES_TIERS)
		return offer_name(m, "tier", id);
	if (what == NAMES_ACCOUNT_TYPES)
		return offer_name(m, "account_type", id);
	if (what != NAMES_SKU)
		return offer_name(m, "category", id);
	a = catalog_find(m->rules->file->catalog, m->store, id);
	return a != NULL ? offer_article_name(m, a) : NULL;
}

/* Add the first names of `total`. */
static void add_names(struct line *l, enum rule_names what, struct rule_list list, size_t total)
{
	size_t end = strlen(l->text) + LIST_BYTES, n = 0;

	for (size_t i = 0; i < list.n && strlen(l->text) < end; i++) {
		const char *name = name_in_list(l->m, what, list.names[i]);

		if (name != NULL)
			add(l, "%s%s", n++ > 0 ? TR(l, "、", ", ") : "", name);
	}
	if (n == 0)
		add(l, TR(l, "指定商品", "selected articles"));
	else if (n < total && l->m->is_english)
		add(l, " and %zu more", total - n);
	else if (n < total)
		add(l, what == NAMES_STORES ? "等 %zu 家门店" : "等 %zu 种", total);
}

static void add_list(struct line *l, const struct rule_def *d, enum rule_names what,
		     const char *before)
{
	if (d->names[what].n == 0)
		return;
	add(term(l), "%s", before);
	add_names(l, what, d->names[what], d->names[what].n);
}

/* ---- what a rule gives ---- */

/* A coupon's stub has a fixed discount as a bare amount. */
static void add_value(struct line *l, const struct rule_def *d, int64_t value, bool is_stub)
{
	switch (d->type) {
	case RULE_PERCENTAGE:
		if (value == PRICING_WHOLE)
			add(l, TR(l, "免费", "Free"));
		else if (l->m->is_english)
			add(l, "%s%% off", offer_number(value, PRICING_WHOLE / 100).text);
		else
			add(l, "%s 折", decimal(PRICING_WHOLE - value, PRICING_WHOLE / 10, 5).text);
		break;
	case RULE_FIXED:
		add(l, is_stub ? "%s" : TR(l, "减 %s", "%s off"), YUAN(value));
		break;
	case RULE_TO_PAY:
		add(l, TR(l, "特价 %s", "Pay %s"), YUAN(value));
		break;
	case RULE_LIST:
		add(l, TR(l, "会员价", "Member prices"));
		break;
	}
}

/* Each part begins with a blank. */
static void add_threshold(struct line *l, const struct rule_def *d, int64_t min)
{
	if (min > 0 && d->repeat)
		add(l, TR(l, " 每满 %s", " for every %s"), YUAN(min));
	else if (min > 0)
		add(l, TR(l, " 满 %s", " from %s"), YUAN(min));
	if (d->min_qty > 0)
		add(l, TR(l, " 满 %s 件", " with %s or more items"), COUNT(d->min_qty));
	if (d->get > 0 && l->m->is_english)
		add(l, " for %s of every %s items", COUNT(d->get), COUNT(d->buy + d->get));
	else if (d->get == 1)
		add(l, " 第 %s 件", COUNT(d->buy + 1));
	else if (d->get > 0)
		add(l, " 每 %s 件中的 %s 件", COUNT(d->buy + d->get), COUNT(d->get));
	else if (d->buy > 1)
		add(l, TR(l, " 每 %s 件", " for every %s items"), COUNT(d->buy));
	else if (d->buy == 1 ||
		 (d->kind == RULE_PRICE && (d->type == RULE_FIXED || d->type == RULE_TO_PAY)))
		add(l, TR(l, " 每件", " for each item"));
}

static void add_step(struct line *l, const struct rule_def *d, struct rule_step step)
{
	char threshold[160] = "";

	add_threshold(LINE(l->m, threshold), d, step.min);
	if (!l->m->is_english && threshold[0] != '\0')
		add(l, "%s ", threshold + 1);
	add_value(l, d, step.value, false);
	if (l->m->is_english)
		add(l, "%s", threshold);
}

static void describe_discount(struct line *terms, const struct rule_def *d, struct offer_words *w)
{
	struct rule_step first = d->n_steps > 0 ? d->steps[0] : (struct rule_step){ 0, d->value };
	const struct offer_reader *m = terms->m;
	char threshold[160] = "";

	add_value(LINE(m, w->value), d, first.value, true);
	add_threshold(LINE(m, threshold), d, first.min);
	if (threshold[0] != '\0')
		add(LINE(m, w->threshold), TR(terms, "%s 可用", "%s"), threshold + 1);
	else
		add(LINE(m, w->threshold), TR(terms, "无门槛", "no minimum"));
	add_step(LINE(m, w->phrase), d, first);
	for (size_t i = 1; i < d->n_steps && i < STEPS_MAX; i++)
		add_step(term(terms), d, d->steps[i]);
	if (d->get > 0)
		add(term(terms), TR(terms, "按价低者计", "On the cheapest items"));
	if (d->n_steps > 0 && d->min_on == BASE_PAID)
		add(term(terms),
		    TR(terms, "门槛按优惠后金额计", "The minimum counts after other discounts"));
	if (d->max_value > 0)
		add(term(terms), TR(terms, "最多减 %s", "At most %s off"), YUAN(d->max_value));
	if (d->max_times > 0)
		add(term(terms), TR(terms, "每单限 %s 次", "At most %s× in a purchase"),
		    COUNT(d->max_times));
	if (d->on_shelf)
		add(term(terms), TR(terms, "按原价计，不与其他优惠同享",
				    "On shelf prices, instead of other offers"));
	if (rule_budget_is_set(&d->budget))
		add(term(terms),
		    TR(terms, "名额有限，先到先得", "Limited: first come, first served"));
}

static void add_points(struct line *l, int64_t n)
{
	add(l, TR(l, "%s 积分", n == 1 ? "%s point" : "%s points"), COUNT(n));
}

static void describe_ladder(struct line *terms, const Trib__V1__TopUpRule *t, struct line *phrase)
{
	for (size_t i = 0;
	     i < t->n_steps && i < STEPS_MAX && t->steps[i]->paid <= offer_top_up_max(terms->m, 0);
	     i++) {
		const Trib__V1__LadderStep *s = t->steps[i];
		struct line *l = i == 0 ? phrase : term(terms);

		add(l, TR(l, "充 %s 送 ", "Top up %s for an extra "), YUAN(s->paid));
		if (s->bonus > 0 || s->points == 0)
			add(l, s->points > 0 ? "%s + " : "%s", YUAN(s->bonus));
		if (s->points > 0)
			add_points(l, s->points);
	}
	if (t->has_expires_days)
		add(term(terms), TR(terms, "赠送金 %d 天内有效", "The bonus lasts %d days"),
		    t->expires_days);
}

/* ---- conditions ---- */

static void add_articles(struct line *l, const struct rule_def *d)
{
	size_t len = strlen(l->text);

	add_list(l, d, NAMES_SKU, TR(l, "限", "Only "));
	add_list(l, d, NAMES_CATEGORIES, TR(l, "限", "Only "));
	add_list(l, d, NAMES_CATEGORIES_EXCEPT, TR(l, "不含", "Except "));
	if (d->type == RULE_LIST)
		add(term(l), TR(l, "限指定商品", "Selected articles"));
	if (strlen(l->text) == len && (d->kind == RULE_PRICE || d->kind == RULE_PROMOTION))
		add(term(l), TR(l, "全部商品", "All articles"));
}

static void add_stores(struct line *l, const struct rule_def *d)
{
	const char *codes[OFFER_STORES_MAX];

	if (d->names[NAMES_STORES].n + d->names[NAMES_REGIONS].n > 0) {
		size_t n = offer_stores(l->m, d, codes);

		add(term(l), TR(l, "仅", "Only at "));
		add_names(l, NAMES_STORES,
			  (struct rule_list){ codes, n < OFFER_STORES_MAX ? n : OFFER_STORES_MAX },
			  n);
	} else if (d->group == GROUP_COUPON) {
		add(term(l), TR(l, "全部门店", "All stores"));
	}
}

/* An end at midnight is written as the day before it. */
static struct offer_text time_text(int64_t at_s, bool is_end)
{
	int minute = (int)(at_s % DAY_S / 60);
	struct offer_text t;

	date_format((int32_t)(at_s / DAY_S) - (is_end && minute == 0), t.text);
	if (minute != 0)
		add(LINE(NULL, t.text), " %02d:%02d", minute / 60, minute % 60);
	return t;
}

static void add_times(struct line *l, const struct rule_def *d)
{
	static const char *const weekdays[2][7] = {
		{ "周一", "周二", "周三", "周四", "周五", "周六", "周日" },
		{ "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun" },
	};
	const char *comma = TR(l, "、", ", ");

	if (d->weekdays != 0)
		add(term(l), TR(l, "限", "Only on "));
	for (unsigned int i = 0, rest = d->weekdays; i < 7; i++, rest >>= 1) {
		if (rest & 1)
			add(l, "%s%s", weekdays[l->m->is_english][i], rest > 1 ? comma : "");
	}
	if (d->month_days != 0)
		add(term(l), TR(l, "限每月 ", "Only on day "));
	for (unsigned int day = 1, rest = d->month_days; rest != 0; day++, rest >>= 1) {
		if (rest & 1)
			add(l, "%u%s", day, rest > 1 ? comma : TR(l, " 日", " of a month"));
	}
	if (d->has_hours)
		add(term(l), "%02d:%02d–%s%02d:%02d", d->from_min / 60, d->from_min % 60,
		    d->to_min <= d->from_min ? TR(l, "次日 ", "next day ") : "", d->to_min / 60,
		    d->to_min % 60);
	if (d->starts_s > l->m->now_s)
		add(term(l), TR(l, "%s 起可用", "Begins %s"), time_text(d->starts_s, false).text);
	if (d->ends_s != PRICING_ALWAYS)
		add(term(l), TR(l, "活动至 %s", "Offer ends %s"), time_text(d->ends_s, true).text);
}

static void add_customers(struct line *l, const struct rule_def *d)
{
	if (!offer_is_for_tier(l->m, d))
		add_list(l, d, NAMES_TIERS, TR(l, "限", "Only for "));
	if (!offer_is_for_type(l->m, d))
		add_list(l, d, NAMES_ACCOUNT_TYPES, TR(l, "限", "Only for "));
	if (d->birthday != 0)
		add(term(l), d->birthday > 0 ? TR(l, "限生日当天", "On your birthday") :
					       TR(l, "生日当天除外", "Not on your birthday"));
	if (d->first_purchase > 0 && d->kind == RULE_TOP_UP)
		add(term(l), TR(l, "限首次消费前", "Before your first purchase"));
	else if (d->first_purchase != 0)
		add(term(l), d->first_purchase > 0 ?
				     TR(l, "限首次消费", "First purchase only") :
				     TR(l, "首次消费之后可用", "After your first purchase"));
	add_list(l, d, NAMES_TENDERS, TR(l, "整单支付方式限", "Paid in full by "));
}

void offer_describe(const struct offer_reader *m, const struct rule_def *d, struct offer_words *ret)
{
	struct line *l = LINE(m, ret->phrase), *terms = LINE(m, ret->terms);

	*ret = (struct offer_words){ .name = offer_name(m, "rule", d->id) };
	if (strcmp(ret->name, d->id) == 0)
		ret->name = d->group == GROUP_COUPON ? TR(l, "优惠券", "Coupon") : "";
	switch (d->kind) {
	case RULE_PRICE:
	case RULE_PROMOTION:
		describe_discount(terms, d, ret);
		break;
	case RULE_RATE:
		add(l, TR(l, "消费积分", "Points"));
		add(terms, TR(l, "每 %s 得 ", "%s earns "), YUAN(d->den));
		add_points(terms, d->num);
		if (offer_has_lower_rate(m, d))
			add(term(terms), TR(l, "部分消费除外", "Some purchases earn less"));
		break;
	case RULE_MULTIPLIER:
		add(l, TR(l, "%s 倍积分", "%s× points"), offer_number(d->num, d->den).text);
		break;
	case RULE_POINTS_PAY:
		add_points(l, d->den);
		add(l, TR(l, "抵 %s", d->den == 1 ? " pays %s" : " pay %s"), YUAN(d->num));
		if (d->value < PRICING_WHOLE)
			add(terms, TR(l, "每单最多抵 %s%%", "At most %s%% of a purchase"),
			    offer_number(d->value, PRICING_WHOLE / 100).text);
		break;
	case RULE_TOP_UP:
		describe_ladder(terms, offer_ladder(m, d), l);
		break;
	}
	add_articles(terms, d);
	add_stores(terms, d);
	add_times(terms, d);
	add_customers(terms, d);
}

/* ---- tiers ---- */

/* `more` is "" or " more". */
static void add_effort(struct line *l, const Trib__V1__TierBound *b, int64_t n, const char *more)
{
	if (b->is_purchase_days)
		add(l, TR(l, "消费 %s%s 天", n == 1 ? "Buy on %s%s day" : "Buy on %s%s days"),
		    COUNT(n), more);
	else if (b->is_points)
		add(l, TR(l, "获得 %s%s 积分", n == 1 ? "Earn %s%s point" : "Earn %s%s points"),
		    COUNT(n), more);
	else if (b->is_top_up)
		add(l, TR(l, "充值 %s%s", "Top up %s%s"), YUAN(n), more);
	else
		add(l, TR(l, "消费 %s%s", "Spend %s%s"), YUAN(n), more);
}

struct offer_text offer_bound(const struct offer_reader *m, const Trib__V1__TierBound *b)
{
	struct offer_text t = { "" };
	struct line *l = LINE(m, t.text);

	if (m->is_english)
		add_effort(l, b, b->amount, "");
	if (b->has_days)
		add(l, TR(l, "%d 天内累计", " within %d days"), b->days);
	else
		add(l, TR(l, "单次", " at once"));
	if (!m->is_english)
		add_effort(l, b, b->amount, "");
	return t;
}

struct offer_text offer_distance(const struct offer_reader *m, const Trib__V1__TierBound *b,
				 int64_t lacking)
{
	struct offer_text t = { "" };
	struct line *l = LINE(m, t.text);

	add(l, "%s", TR(l, "再", ""));
	add_effort(l, b, lacking, TR(l, "", " more"));
	return t;
}
