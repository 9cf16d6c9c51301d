/* Makes the commands of online orders; declared in order_runner.h.
 *
 * trib-crm may be compromised, so its cart is read as strictly as a till's request, and has no amount but the payable
 * that the customer has confirmed. */
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/money.h"
#include "common/core/till/catalog.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/core/payment.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"

#define SLOT_MS (INT64_C(60000) * PICKUP_SLOT_MIN)
#define TIME_MAX_MS INT64_C(4102444800000) /* 2100 */

static const struct body_text sku_bounds = { 1, 64, BODY_ANY };

struct command_reader *order_reader_create(struct store *s, enum agent_verb verb)
{
	struct command_reader *r = xcalloc(1, sizeof(*r));
	int64_t wall_ms = store_time_ms(s);

	r->call.store = s;
	r->command = (struct agent_command){ .verb = verb,
					     .request = AGENT_NO_REQUEST,
					     .wall_ms = wall_ms,
					     .utc_offset_min = time_zone_offset_min(wall_ms),
					     .lane = ONLINE_ORDER_LANE };
	return r;
}

/* The command counts in no shift, whoever has caused it. Its number alone identifies it. */
static void name(struct command_reader *r, const char *number)
{
	struct agent_command *c = &r->command;

	c->order = &r->order;
	c->is_counter = false;
	c->key = NULL;
	c->is_quote = number == NULL;
	if (number == NULL)
		return;
	snprintf(r->order_name, sizeof(r->order_name), "%s", number);
	c->order_no = r->number = r->order_name;
	fingerprint_init(&r->print, c->verb);
	fingerprint_text(&r->print, NULL, "online_order", c->order_no, NULL);
	fingerprint_final(&r->print, c->fingerprint);
}

static void add_line(struct command_reader *r, size_t i, const char *sku, int64_t pieces)
{
	r->lines[i] = (struct sale_line){
		.sku = sku,
		.qty_milli = pieces * SOLD_PIECE,
		.amount = ARTICLE_NO_AMOUNT,
		.is_off_sale_here = journal_is_off_sale(r->call.store->journal, sku),
	};
}

/* Returns their number. An option follows its drink, and has the same quantity. */
static size_t read_lines(struct command_reader *r, struct body_scope *top)
{
	struct body_scope lines, line;
	size_t n = body_array(top, "lines", BODY_REQUIRED, 1, SALE_MAX_LINES, &lines);

	r->lines = xcalloc(n + 1, sizeof(*r->lines));
	for (size_t i = 0; i < n && body_item(&lines, i, &line); i++) {
		const char *sku = body_text(&line, "sku", BODY_REQUIRED, &sku_bounds);

		add_line(r, i, sku,
			 body_int(&line, "qty", BODY_REQUIRED, 1, ONLINE_ORDER_MAX_PIECES, 1));
		body_end(&line);
	}
	return n;
}

static void read_coupons(struct command_reader *r, struct body_scope *top, struct sale_command *c)
{
	static const struct body_text id = { 1, RULE_ID_MAX, BODY_ANY };
	struct body_scope list;

	c->n_coupons = body_array(top, "coupons", BODY_OPTIONAL, 0, SALE_MAX_COUPONS, &list);
	for (size_t i = 0; i < c->n_coupons; i++)
		r->coupons[i] = body_item_text(&list, i, &id);
	c->coupons = r->coupons;
}

/* Without a wallet, the balance pays all. With one, the balance may pay a part. */
static void read_tenders(struct command_reader *r, struct body_scope *top, struct sale_command *c)
{
	static const char *const wallets[] = { "wechat", "alipay", NULL };
	const struct store *s = r->call.store;
	int wallet = body_word(top, "wallet", BODY_OPTIONAL, wallets);
	int64_t from_balance = body_int(top, "from_balance", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
	struct tender *paid = &r->tenders[from_balance > 0];

	if (wallet < 0 && c->is_walk_in)
		body_refuse(top, "wallet", CODE_MISSING_FIELD, "散客必须填写", "a guest needs one");
	if (wallet < 0)
		return;
	r->tenders[0] = (struct tender){ .type = TENDER_STORED_VALUE, .amount = from_balance };
	*paid = (struct tender){ .type = wallets[wallet], .amount = TENDER_REST };
	c->tenders = r->tenders;
	c->n_tenders = 1 + (from_balance > 0);
	if (!c->has_expected_payable)
		return;
	paid->amount = c->expected_payable - from_balance;
	if (paid->amount < 1)
		body_refuse(top, "wallet", CODE_BAD_VALUE, "没有应付余款",
			    "has nothing left to pay");
	if (r->command.is_quote)
		return;
	store_payment_make_ref(s->agent->id.account_key, s->agent->id.node, "sale",
			       r->command.order_no, "", r->payment_ref);
	paid->payment_ref = r->payment_ref;
}

static void read_sale(struct command_reader *r, struct body_scope *top)
{
	struct sale_command *c = &r->command.sale;

	r->answer = answer_of_sale;
	c->is_by_catalog = true;
	c->is_walk_in = r->command.account == NULL;
	c->is_for_later = r->order.pickup_ms != 0;
	c->n_lines = read_lines(r, top);
	c->lines = r->lines;
	c->use_points = body_int(top, "use_points", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
	c->expected_payable = body_int(top, "payable",
				       r->command.is_quote ? BODY_OPTIONAL : BODY_REQUIRED, 0,
				       AMOUNT_MAX, -1);
	c->has_expected_payable = c->expected_payable >= 0;
	read_coupons(r, top, c);
	read_tenders(r, top, c);
}

/* No redemption has a quote, so the store's terms are judged for a sale of that article. */
static void read_gift(struct command_reader *r, struct body_scope *top, int64_t points)
{
	size_t n = read_lines(r, top);

	r->order.is_gift = true;
	if (n != 1 || r->lines[0].qty_milli != SOLD_PIECE || r->command.account == NULL)
		body_refuse(top, "gift_points", CODE_BAD_VALUE, "只能由会员兑换一件",
			    "is for one piece, and for a member");
	if (r->command.is_quote) {
		r->command.sale = (struct sale_command){ .is_by_catalog = true,
							 .n_lines = n,
							 .lines = r->lines };
		return;
	}
	r->answer = answer_of_redemption;
	r->command.verb = AGENT_VERB_REDEMPTION;
	r->command.redemption =
		(struct redemption_command){ .points = points,
					     .item = r->lines[0].sku,
					     .is_by_catalog = true,
					     .is_off_sale_here = r->lines[0].is_off_sale_here };
}

static void read_customer(struct command_reader *r, struct body_scope *top)
{
	static const struct body_text bounds = { 1, ACCOUNT_TEXT_BYTES, BODY_PRINTABLE };
	const char *account = body_text(top, "account", BODY_OPTIONAL, &bounds);

	if (account == NULL)
		return;
	if (account_parse(account, r->account) < 0)
		body_refuse(top, "account", CODE_BAD_VALUE, "不是账户", "is no account");
	r->command.account = r->account;
	r->command.code = (struct agent_code){
		.has_tags = true, .has_hq_tag = true, .is_fresh = true, .is_authorization = true
	};
}

bool order_reader_sell(struct command_reader *r, const char *number, json_t *cart,
		       int64_t confirmed_ms)
{
	static const struct body_text note = { 0, 4 * ONLINE_ORDER_NOTE_MAX, BODY_ANY };
	static const struct body_text digits = { 4, 4, BODY_DIGITS };
	struct body_scope *top = &r->body.top;
	int64_t points;

	body_finish(&r->body);
	body_init_value(&r->body, cart);
	name(r, number);
	r->order.confirmed_ms = confirmed_ms;
	r->order.pickup_ms = body_int(top, "pickup_ms", BODY_OPTIONAL, 1, TIME_MAX_MS, 0);
	if (r->order.pickup_ms % SLOT_MS != 0)
		body_refuse(top, "pickup_ms", CODE_BAD_VALUE, "须为整刻钟", "must begin a quarter");
	(void)body_text(top, "note", BODY_OPTIONAL, &note);
	(void)body_text(top, "digits", BODY_OPTIONAL, &digits);
	read_customer(r, top);
	points = body_int(top, "gift_points", BODY_OPTIONAL, 1, AMOUNT_MAX, 0);
	if (points > 0)
		read_gift(r, top, points);
	else
		read_sale(r, top);
	return body_result(&r->body) == CODE_OK;
}

void order_reader_cancel(struct command_reader *r, const struct online_order *o,
			 enum order_canceller by, const char *reason)
{
	name(r, o->number);
	r->answer = answer_of_cancel;
	r->order.cancelled_by = by;
	r->order.reason = reason;
	r->command.cancel = o->is_gift ? AGENT_VERB_REDEMPTION : AGENT_VERB_SALE;
	r->command.lacked_rights = 0; /* `by` stands for them */
}

/* A host may have written any bytes as a name. Such a name is left out. */
static json_t *line_of(const char *sku, int64_t qty_milli, const Trib__V1__Name *name,
		       bool is_option)
{
	return json_pack("{s:s, s:I, s:o*, s:o*}", "sku", sku, "qty",
			 (json_int_t)(qty_milli / SOLD_PIECE), "option",
			 is_option ? json_true() : NULL, "name",
			 name != NULL ? json_pack("{s:s, s:s}", "zh", name->zh, "en",
						  name->en != NULL ? name->en : name->zh) :
					NULL);
}

json_t *order_reader_lines(const Trib__V1__Entry *e)
{
	json_t *lines = json_array();

	if (e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED)
		(void)json_array_append_new(lines, line_of(e->points_redeemed->item, SOLD_PIECE,
							   e->item_name, false));
	for (size_t i = 0; e->body_case == TRIB__V1__ENTRY__BODY_SALE && i < e->sale->n_lines;
	     i++) {
		const Trib__V1__SaleLine *l = e->sale->lines[i];

		(void)json_array_append_new(lines,
					    line_of(l->sku, l->qty_milli, l->name, l->is_option));
	}
	return lines;
}
