#include "common/io/rules/receipt.h"

#include <stdio.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/http/json_body.h"
#include "common/io/rules/rules_compile.h"

static const struct body_text word_text = { 1, 64, BODY_ANY };

/* Read "2026-12-16T18:30:05+08:00" as the time on the wall there; the offset changes nothing. */
static bool parse_wall_time(const char *text, int64_t *ret)
{
	int hour, minute, second = 0, n = 0;
	char date[DATE_TEXT_BYTES];
	int32_t day;

	snprintf(date, sizeof(date), "%s", text);
	if (date_parse(date, &day) < 0 || text[10] != 'T' ||
	    sscanf(text + 11, "%2d:%2d%n", &hour, &minute, &n) != 2)
		return false;
	text += 11 + n;
	if (*text == ':') {
		if (sscanf(text, ":%2d%n", &second, &n) != 1)
			return false;
		text += n;
		if (*text == '.')
			text += 1 + strspn(text + 1, "0123456789");
	}
	*ret = day * INT64_C(86400) + hour * 3600 + minute * 60 + second;
	if (*text == '+' || *text == '-')
		text += strspn(text, "+-0123456789:");
	else if (*text == 'Z')
		text++;
	return *text == '\0' && hour >= 0 && hour < 24 && minute >= 0 && minute < 60 &&
	       second >= 0 && second <= 60;
}

static void read_at(struct body_scope *top, struct cart *r)
{
	const char *text = body_text(top, "at", BODY_REQUIRED, &word_text);

	if (text != NULL && !parse_wall_time(text, &r->at_s))
		compile_fail(top, "at", "must be a time such as 2026-12-16T18:30:00+08:00");
}

static void read_lines(struct body_scope *top, struct receipt_file *f)
{
	struct body_scope list, s;
	size_t n = body_array(top, "lines", BODY_REQUIRED, 1, PRICING_MAX_LINES, &list);
	int64_t sum = 0;

	for (size_t i = 0; i < n && body_item(&list, i, &s); i++) {
		struct cart_line *line = &f->lines[i];

		line->sku = body_text(&s, "sku", BODY_REQUIRED, &word_text);
		line->category = body_text(&s, "category", BODY_OPTIONAL, &word_text);
		line->qty = body_int(&s, "qty", BODY_REQUIRED, 1, PRICING_QTY_MAX, 1);
		line->amount = body_int(&s, "amount", BODY_REQUIRED, 0, PRICING_AMOUNT_MAX, 0);
		line->min_price =
			body_int(&s, "min_price", BODY_OPTIONAL, 0, PRICING_AMOUNT_MAX, 0);
		line->is_option = body_bool(&s, "option", BODY_OPTIONAL, false);
		body_end(&s);
		sum += line->amount;
	}
	if (sum > PRICING_AMOUNT_MAX)
		compile_fail(top, "lines", "have amounts that are too large together");
	f->receipt.lines = f->lines;
	f->receipt.n_lines = n;
}

static void read_customer(struct body_scope *top, struct receipt_file *f)
{
	struct cart *r = &f->receipt;
	const json_t *region = body_raw(top, "region", BODY_OPTIONAL);
	struct body_scope list;

	r->tier = body_text(top, "tier", BODY_OPTIONAL, &word_text);
	r->n_paid_tiers =
		body_array(top, "paid_tiers", BODY_OPTIONAL, 0, PRICING_MAX_PAID_TIERS, &list);
	for (size_t i = 0; i < r->n_paid_tiers; i++)
		f->paid_tiers[i] = body_item_text(&list, i, &word_text);
	r->paid_tiers = f->paid_tiers;
	r->account_type = body_text(top, "account_type", BODY_OPTIONAL, &word_text);
	r->birthday = body_bool(top, "birthday", BODY_OPTIONAL, false);
	r->first_purchase = body_bool(top, "first_purchase", BODY_OPTIONAL, false);
	r->is_walk_in = body_bool(top, "walk_in", BODY_OPTIONAL, false);
	r->store = body_text(top, "store", BODY_OPTIONAL, &word_text);
	if (json_is_integer(region)) {
		snprintf(f->region, sizeof(f->region), "%lld",
			 (long long)json_integer_value(region));
		r->region = f->region;
	} else {
		r->region = body_text(top, "region", BODY_OPTIONAL, &word_text);
	}
	r->use_points = body_int(top, "use_points", BODY_OPTIONAL, 0, PRICING_AMOUNT_MAX, 0);
}

static void read_payment(struct body_scope *top, struct receipt_file *f)
{
	struct body_scope list, s;
	size_t n = body_array(top, "coupons", BODY_OPTIONAL, 0, PRICING_MAX_COUPONS, &list);

	for (size_t i = 0; i < n; i++)
		f->coupons[i] = body_item_text(&list, i, &word_text);
	f->receipt.coupons = f->coupons;
	f->receipt.n_coupons = n;
	n = body_array(top, "tenders", BODY_OPTIONAL, 0, PRICING_MAX_TENDERS, &list);
	for (size_t i = 0; i < n && body_item(&list, i, &s); i++) {
		f->tenders[i] = body_text(&s, "type", BODY_REQUIRED, &word_text);
		(void)body_int(&s, "amount", BODY_OPTIONAL, 0, PRICING_AMOUNT_MAX, 0);
		body_end(&s);
	}
	f->receipt.tenders = f->tenders;
	f->receipt.n_tenders = n;
}

static void read_returns(struct body_scope *top, struct receipt_file *f)
{
	struct body_scope list, s;
	size_t n = body_array(top, "returns", BODY_OPTIONAL, 0, RECEIPT_MAX_RETURNS, &list);

	for (size_t i = 0; i < n && body_item(&list, i, &s); i++) {
		f->returns[i].line =
			body_int(&s, "line", BODY_REQUIRED, 1, (int64_t)f->receipt.n_lines, 1);
		f->returns[i].qty = body_int(&s, "qty", BODY_REQUIRED, 1, PRICING_QTY_MAX, 1);
		body_end(&s);
	}
	f->n_returns = n;
}

int receipt_read(json_t *json, struct receipt_file *ret, char *err)
{
	struct json_body b;
	int r = 0;

	memset(&ret->receipt, 0, sizeof(ret->receipt));
	body_init_value(&b, json);
	read_at(&b.top, &ret->receipt);
	read_lines(&b.top, ret);
	read_customer(&b.top, ret);
	read_payment(&b.top, ret);
	read_returns(&b.top, ret);
	if (body_result(&b) != CODE_OK) {
		snprintf(err, RECEIPT_ERROR_BYTES, "%s%s%s", b.param,
			 b.param[0] != '\0' ? ": " : "", b.detail);
		r = ERR_INVALID;
	}
	body_finish(&b);
	return r;
}
