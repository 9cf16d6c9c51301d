#include "crm/io/payments/refund_check.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/membership_plan.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "crm/io/data_keys.h"
#include "crm/io/online/till_client.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/payment_worker.h"

#define NOT_DUE "not_due"
#define MERCHANT_CHECK_PREFIX "SP0000000" /* of node 0, whose payments are all voided */
#define ORDERS_OF_CYCLE 10 /* RN2 */

/* The check of an online payment's refund. */
struct check {
	struct crmd *d;
	const struct gateway *gateway;
	const json_t *refund;
	refund_check_done *done;
	void *ctx;

	json_t *names; /* owned: the order numbers to look up, with those of the credit first */
	size_t n_asked;
	bool has_top_up, has_cancelled; /* a top-up stands; an order has ended without a credit */
	json_t *sales; /* owned: its keys are the `payment_ref`s of the sales that stand */
	int64_t paid_out;
};

json_t *refund_check_void_mac(const char *number)
{
	uint8_t key[DATA_KEY_BYTES], mac[32];
	char hex[2 * sizeof(mac) + 1];

	crypto_kdf_derive_from_key(key, sizeof(key), 0, "void_mac", data_key(DATA_KEY_NOTES));
	provider_hmac(key, sizeof(key), number, mac);
	sodium_memzero(key, sizeof(key));
	return json_string(sodium_bin2hex(hex, sizeof(hex), mac, sizeof(mac)));
}

static bool is_voided(const json_t *refund)
{
	const char *number = json_text(refund, "payment");
	json_t *mac = refund_check_void_mac(number);
	bool has_mac = json_equal(mac, json_object_get(refund, "void_mac"));

	json_decref(mac);
	return has_mac ||
	       strncmp(number, MERCHANT_CHECK_PREFIX, strlen(MERCHANT_CHECK_PREFIX)) == 0;
}

/* ---- the verdict on an online payment ---- */

static int64_t amount_of(const json_t *object, const char *field)
{
	return json_integer_value(json_object_get(object, field));
}

static bool is_renewal(const struct check *c)
{
	return json_text(c->refund, "payment")[0] == 'R';
}

static void end_check(struct check *c, const char *obstacle)
{
	c->done(c->ctx, obstacle);
	json_decref(c->names);
	json_decref(c->sales);
	free(c);
}

static struct gateway_order charge_of(const struct check *c)
{
	static const struct gateway_agreement any = { .code = "", .id = "", .plan = "" };

	return (struct gateway_order){ .number = json_text(c->refund, "payment"),
				       .amount = amount_of(c->refund, "total"),
				       .agreement = &any };
}

static void on_charge(void *ctx, const struct http_result *r)
{
	struct check *c = ctx;
	struct gateway_order order = charge_of(c);
	struct gateway_result result = gateway_client_read(c->gateway, GATEWAY_QUERY, &order, r);

	if (result.outcome != GATEWAY_DONE)
		end_check(c, result.text);
	else
		end_check(c, json_object_get(c->sales, result.text) != NULL ? NOT_DUE : NULL);
}

/* A one-off payment that was never credited has a cancelled order, so nothing can credit it later (CR29). A renewal
 * shares its orders with the cycle's other charges, and only the gateway knows which `payment_ref` is its own. */
static void judge(struct check *c)
{
	int64_t due = c->paid_out > 0 ? c->paid_out : amount_of(c->refund, "total");
	bool has_credit = c->has_top_up || json_object_size(c->sales) > 0;
	struct gateway_order order = charge_of(c);

	if (amount_of(c->refund, "amount") != due)
		end_check(c, NOT_DUE);
	else if (c->paid_out > 0)
		end_check(c, NULL);
	else if (!is_renewal(c))
		end_check(c, c->has_cancelled && !has_credit ? NULL : NOT_DUE);
	else if (has_credit)
		gateway_client_call(c->d, c->gateway, GATEWAY_QUERY, &order, on_charge, c);
	else
		end_check(c, NULL);
}

/* ---- its orders at ONLINE ---- */

static void ask_next(struct check *c);

static const char *ref_of(const json_t *order, const char *tenders)
{
	return json_text(json_array_get(json_object_get(order, tenders), 0), "payment_ref");
}

/* The row names the store credit, which could be that of another payment. A top-up has no store credit. */
static void add_refund(struct check *c, const json_t *order)
{
	bool is_own = c->has_top_up ? gateway_has(order, "order_no", json_text(c->refund, "id")) :
				      json_object_get(c->sales, ref_of(order, "paid_out")) != NULL;

	if (is_own)
		c->paid_out +=
			amount_of(json_array_get(json_object_get(order, "paid_out"), 0), "amount");
}

/* A cancel that has reversed nothing leaves the credit where an earlier refund has put it. */
static void add_order(struct check *c, const json_t *order)
{
	bool stands = json_object_get(order, "txn") != NULL &&
		      json_object_get(order, "cancel_txn") == NULL;

	if (!stands)
		c->has_cancelled |=
			gateway_has(order, "order_no", json_text(c->refund, "payment")) &&
			!gateway_has(order, "verb", "refund");
	else if (gateway_has(order, "verb", "top_up"))
		c->has_top_up = true;
	else if (gateway_has(order, "verb", "sale"))
		(void)json_object_set_new(c->sales, ref_of(order, "tenders"), json_true());
	else if (gateway_has(order, "verb", "refund"))
		add_refund(c, order);
}

static void on_orders(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL), *order;
	const json_t *orders = json_object_get(answer, "orders");
	const char *code = json_text(json_object_get(answer, "error"), "code");
	struct check *c = ctx;
	const char *name = json_string_value(json_array_get(c->names, c->n_asked++));
	size_t i;

	json_array_foreach(orders, i, order)
	{
		if (gateway_has(order, "order_no",
				name)) /* a URL can spell a number in many ways */
			add_order(c, order);
	}
	if (!c->d->workers.is_stopped && (orders != NULL || strcmp(code, "unknown_order") == 0))
		ask_next(c);
	else
		end_check(c, code[0] != '\0' ? code : "online_unreachable");
	json_decref(answer);
}

static void ask_next(struct check *c)
{
	const char *name = json_string_value(json_array_get(c->names, c->n_asked));
	char path[128];

	if (name == NULL) {
		judge(c);
		return;
	}
	snprintf(path, sizeof(path), "/v1/orders/%s", name);
	till_client_call(c->d, "GET", path, NULL, NULL, on_orders, c);
}

/* Takes name. A refund whose number the row has twice must count once. */
static void add_name(struct check *c, json_t *name)
{
	bool is_new = true;

	for (size_t i = 0; i < json_array_size(c->names); i++)
		is_new &= !json_equal(json_array_get(c->names, i), name);
	if (is_new)
		(void)json_array_append(c->names, name);
	json_decref(name);
}

/* The numbers are those of CR29 and CR27. */
static void add_names(struct check *c)
{
	const char *number = json_text(c->refund, "payment"), *id = json_text(c->refund, "id");
	const json_t *credits = json_object_get(c->refund, "credits");

	add_name(c, is_renewal(c) ? json_sprintf("%.*s", RENEWAL_STEM_BYTES, number) :
				    json_string(number));
	for (int digit = 1; is_renewal(c) && digit < ORDERS_OF_CYCLE; digit++)
		add_name(c, json_sprintf("%.*s%d", RENEWAL_STEM_BYTES, number, digit));
	add_name(c, json_string(id));
	for (size_t i = 0; i < json_array_size(credits); i++) {
		const char *txn = json_string_value(json_array_get(credits, i));

		if (txn != NULL)
			add_name(c, json_sprintf("%s%s", id, txn + strcspn(txn, "-")));
	}
}

void refund_check_begin(struct crmd *d, const struct gateway *g, const json_t *refund,
			refund_check_done *done, void *ctx)
{
	struct check *c;

	if (gateway_has(refund, "kind",
			"payout")) { /* crm.amount_due() has read its entry (SP14) */
		done(ctx, NULL);
		return;
	}
	if (!payment_is_number(json_text(refund, "payment"))) {
		done(ctx, is_voided(refund) ? NULL : NOT_DUE);
		return;
	}
	if (!till_client_is_configured(d)) {
		done(ctx, "online_unreachable");
		return;
	}
	c = xmalloc(sizeof(*c));
	*c = (struct check){ .d = d,
			     .gateway = g,
			     .refund = refund,
			     .done = done,
			     .ctx = ctx,
			     .names = json_array(),
			     .sales = json_object() };
	add_names(c);
	ask_next(c);
}
