/* Reads its input as a callback of each payment gateway, and as the response to each call.
 *
 * A fuzzer cannot sign or encrypt. So the real functions run, but then any signature counts as valid, and a ciphertext
 * is taken as its own plain text. So does any signature of WeChat Pay v2. */
#include <string.h>

#include "crm/io/payments/gateway.h"
#include "tests/fuzz/fuzz.h"

#define NOW_S 1800000000

typeof(signature_is_valid) __real_signature_is_valid, __wrap_signature_is_valid;
typeof(signature_decrypt) __real_signature_decrypt, __wrap_signature_decrypt;
typeof(wechat_v2_is_signed) __real_wechat_v2_is_signed, __wrap_wechat_v2_is_signed;

static const char public_key[] =
	"-----BEGIN PUBLIC KEY-----\n"
	"MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEA8I9b6ihLxA9cx+8yekXO\n"
	"9PtGWLAveesFGpsLvUgYh1qKmYSbyX7ay5LZtuWXdifa/G+PIKkSw/9APMq7PiGO\n"
	"vEcpb2zna0+8mUWxZZ2cSL2NUqBPqLqC/eKYEzSmU/X+iYkJjJ5AoinO6P+QS1s1\n"
	"w/7wCOz5jOLkvryh0yZzOgKIs7TIu4jhbOW+8FHdi8LOKPY6Lh7txC/sGorpSjeN\n"
	"52eMRn5NWoDrDLW8mn28SNjMRQ4vOAR9vjGUiIAZJ5NukebUeDKnTbq6edEQIyNq\n"
	"A6D2INpXD5Xg/jEQMpcdIW7pbC+q6GAkE8/1ZUAQoLkCqXQ96QUAUfEdVFGREfHs\n"
	"2QIDAQAB\n"
	"-----END PUBLIC KEY-----\n";

bool __wrap_signature_is_valid(gnutls_pubkey_t key, const char *bytes, size_t len,
			       const char *base64)
{
	if (__real_signature_is_valid(key, bytes, len, base64))
		fuzz_fail("a forged signature is valid");
	return base64[0] != '\0';
}

char *__wrap_signature_decrypt(const char key[SIGNATURE_AES_KEY_BYTES], const char *nonce,
			       const char *associated, const char *base64)
{
	if (__real_signature_decrypt(key, nonce, associated, base64) != NULL)
		fuzz_fail("a forged ciphertext was decrypted");
	return strdup(base64);
}

bool __wrap_wechat_v2_is_signed(const struct gateway *g, json_t *fields)
{
	if (__real_wechat_v2_is_signed(g, fields))
		fuzz_fail("a forged signature of v2 is valid");
	return !gateway_has(fields, "sign", "");
}

/* Only a query may report a charge as paid. */
static void read_with_agreement(const struct gateway *g, const struct gateway_message *m)
{
	const struct gateway_agreement agreement = { .code = "c1", .id = "", .plan = "gold" };
	const struct gateway_order order = { .number = "R1",
					     .amount = 100,
					     .agreement = &agreement };

	for (enum gateway_call call = GATEWAY_QUERY; call <= GATEWAY_CHARGE; call++) {
		struct gateway_result r;

		if (gateway_is_refund(call))
			continue;
		r = g->protocol->read(g, call, &order, m);
		assert(r.text[0] != '\0' && strpbrk(r.text, " \n") == NULL);
		assert(r.outcome != GATEWAY_DONE || call != GATEWAY_CHARGE);
	}
}

static void read_as(const struct gateway *g, const struct gateway_message *m)
{
	const struct gateway_order order = {
		.number = "OL1", .amount = 100, .refund_number = "RF1", .refund_amount = 100
	};
	struct gateway_notice n;

	if (g->protocol->read_callback(g, m, &n) == NULL)
		assert(n.amount >= (n.is_paid ? 1 : 0) &&
		       (n.agreement[0] == '\0' || n.number[0] == '\0') &&
		       strlen(n.agreement) < sizeof(n.agreement) &&
		       strlen(n.number) < sizeof(n.number) &&
		       strlen(n.attachment) < sizeof(n.attachment));
	read_with_agreement(g, m);
	for (enum gateway_call call = GATEWAY_CREATE; call <= GATEWAY_REFUND; call++) {
		struct gateway_result r = g->protocol->read(g, call, &order, m);

		assert(r.text[0] != '\0' && strpbrk(r.text, " \n") == NULL);
		assert(r.outcome != GATEWAY_REFUSED || gateway_is_refund(call) ||
		       call == GATEWAY_QUERY); /* no other step has that outcome */
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct gateway g = {
		.url = "http://g", .merchant = "19", .app_id = "20", .v2_key = "k"
	};
	char *body = calloc(1, size + 1);
	struct gateway_message m = { .status = 200,
				     .body = body,
				     .len = size,
				     .timestamp = "1800000000",
				     .nonce = "n",
				     .signature = "c2ln",
				     .now_s = NOW_S };

	if (g.their_key == NULL)
		g.their_key = signature_read_public_key(public_key);
	assert(body != NULL && g.their_key != NULL);
	if (size > 0)
		memcpy(body, data, size);
	g.protocol = &alipay_protocol;
	read_as(&g, &m);
	g.protocol = &wechat_pay_protocol;
	read_as(&g, &m);
	m.status = 404;
	read_as(&g, &m);
	assert(gateway_read_yuan(body) >= -1);
	free(body);
	return 0;
}
