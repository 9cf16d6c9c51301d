/* The calls that charge a payment code: a host's question, which HQ passes on, and the merchant check. */
#include <sodium.h>

#include "common/core/till/store_payment.h"
#include "crm/io/api/routes.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/store_payments.h"

#define HOST_WAIT_S 1.5
#define USER_WAIT_S 25.

static void reply_to_host(void *ctx, int err, json_t *answer, const char *message)
{
	struct call *c = ctx;

	if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		call_reply(c, json_incref(answer));
}

void call_ask_store_payment(struct call *c)
{
	json_t *question = json_copy(c->body);

	(void)json_object_del(question, "code"); /* SP1 */
	store_payments_ask(c->d, question, call_text(c, "code"), HOST_WAIT_S, reply_to_host, c);
}

static void reply_to_user(void *ctx, int err, json_t *answer, const char *message)
{
	struct call *c = ctx;

	(void)answer;
	if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		call_reply(c, json_pack("{s:O, s:o?}", "number", call_json(c, "number"), "message",
					message[0] != '\0' ? json_string(message) : NULL));
}

/* The number comes from the code, as a host's does, so a repeated call finds the same check. */
void call_check_merchant(struct call *c)
{
	const char *name = store_payment_tender_of_code(call_text(c, "code"));
	const struct gateway *g =
		name != NULL ? gateway_client_of(c->d, name, call_text(c, "merchant")) : NULL;
	char number[STORE_PAYMENT_REF_BYTES];
	uint8_t key[ACCOUNT_KEY_BYTES];

	if (g == NULL) {
		api_refuse(c->req, name == NULL ? "no_payment_code" : "no_merchant_for_code");
		return;
	}
	crypto_kdf_derive_from_key(key, sizeof(key), 0, "merchant", c->d->credentials.key);
	store_payment_make_ref(key, 0, "check", g->merchant, call_text(c, "code"), number);
	sodium_memzero(key, sizeof(key));
	call_set_text(c, "number", number);
	store_payments_ask(c->d,
			   json_pack("{s:s, s:i, s:s, s:s, s:s, s:i}", "number", number, "node", 0,
				     "store", "HQ", "gateway", name, "merchant", g->merchant,
				     "amount", 1),
			   call_text(c, "code"), USER_WAIT_S, reply_to_user, c);
}
