#include "common/core/till/store_payment.h"

#include <sodium.h>
#include <string.h>

#define NODE_AT 2
#define HASH_AT 9
#define REF_LEN (STORE_PAYMENT_REF_BYTES - 1)

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

int32_t store_payment_node(const char *ref)
{
	int32_t node = 0;

	if (ref == NULL || ref[0] != 'S' || ref[1] != 'P')
		return -1;
	for (size_t i = NODE_AT; i < HASH_AT; i++) {
		if (!is_digit(ref[i]))
			return -1;
		node = node * 10 + (ref[i] - '0');
	}
	for (size_t i = HASH_AT; i < REF_LEN; i++) {
		if (!is_digit(ref[i]) && (ref[i] < 'A' || ref[i] > 'F'))
			return -1;
	}
	return ref[REF_LEN] == '\0' ? node : -1;
}

bool store_payment_is_ref(const char *ref)
{
	return store_payment_node(ref) >= 0;
}

const char *store_payment_tender_of_code(const char *code)
{
	size_t n = 0;
	int prefix;

	while (code != NULL && is_digit(code[n]))
		n++;
	if (n < 16 || n > PAYMENT_CODE_MAX || code[n] != '\0')
		return NULL;
	prefix = (code[0] - '0') * 10 + (code[1] - '0');
	if (n == 18 && prefix >= 10 && prefix <= 15)
		return "wechat";
	return prefix >= 25 && prefix <= 30 ? "alipay" : NULL;
}

void store_payment_make_ref(const uint8_t key[ACCOUNT_KEY_BYTES], int32_t node, const char *verb,
			    const char *order_no, const char *code,
			    char ret[STORE_PAYMENT_REF_BYTES])
{
	/* Each part is hashed with its NUL, which no card number has. So this is no account's id. */
	const char *const parts[] = { "trib.payment.v1", verb, order_no, code };
	uint8_t hash[REF_LEN - HASH_AT];
	crypto_generichash_state state;

	crypto_generichash_init(&state, key, ACCOUNT_KEY_BYTES, sizeof(hash));
	for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++)
		crypto_generichash_update(&state, (const uint8_t *)parts[i], strlen(parts[i]) + 1);
	crypto_generichash_final(&state, hash, sizeof(hash));
	ret[0] = 'S';
	ret[1] = 'P';
	for (size_t i = HASH_AT; i-- > NODE_AT; node /= 10)
		ret[i] = (char)('0' + node % 10);
	for (size_t i = 0; i < sizeof(hash); i++)
		ret[HASH_AT + i] = "0123456789ABCDEF"[hash[i] % 16];
	ret[REF_LEN] = '\0';
}
