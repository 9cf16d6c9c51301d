#include "hq/io/users/second_factor.h"

#include <sodium.h>
#include <string.h>

#include "common/io/encode.h"
#include "hq/io/clock.h"

#define SECRET_PURPOSE "trib.totp-secret.v1"
#define RECOVERY_CODE_BYTES 15 /* too many to guess, so a fast hash is enough */
#define GROUP_LEN 4

static void remove_separators(const char *code, char ret[SECOND_FACTOR_CODE_MAX + 1])
{
	size_t n = 0;

	for (; *code != '\0' && n < SECOND_FACTOR_CODE_MAX; code++) {
		if (*code != ' ' && *code != '-')
			ret[n++] = *code;
	}
	ret[n] = '\0';
}

/* Returns the code as a new string, such as "ABCD-EFGH-…". */
static json_t *make_recovery_code(uint8_t ret_hash[USER_HASH_BYTES])
{
	char text[BASE32_TEXT_BYTES(RECOVERY_CODE_BYTES)], grouped[SECOND_FACTOR_CODE_MAX];
	uint8_t code[RECOVERY_CODE_BYTES];
	size_t n = 0;

	randombytes_buf(code, sizeof(code));
	crypto_generichash(ret_hash, USER_HASH_BYTES, code, sizeof(code), NULL, 0);
	base32_encode(code, sizeof(code), text);
	for (size_t i = 0; i < sizeof(text) - 1; i++) {
		if (i > 0 && i % GROUP_LEN == 0)
			grouped[n++] = '-';
		grouped[n++] = text[i];
	}
	return json_stringn(grouped, n);
}

json_t *second_factor_set_up(const struct node_keys *keys, struct user *u,
			     const uint8_t secret[TOTP_SECRET_BYTES], const char *code)
{
	char digits[SECOND_FACTOR_CODE_MAX + 1];
	json_t *codes;
	int64_t step;

	remove_separators(code, digits);
	step = totp_find_step(secret, digits, hq_wall_ms(), 0);
	if (step == 0)
		return NULL;
	sealing_seal(keys, SECRET_PURPOSE, secret, TOTP_SECRET_BYTES, u->totp_secret);
	u->totp_step = step;
	codes = json_array();
	for (size_t i = 0; i < USER_RECOVERY_CODES; i++)
		(void)json_array_append_new(codes, make_recovery_code(u->recovery_hashes[i]));
	return codes;
}

static bool use_totp(const struct node_keys *keys, struct user *u, const char *code)
{
	uint8_t secret[TOTP_SECRET_BYTES];
	int64_t step = 0;

	if (sealing_open(keys, SECRET_PURPOSE, u->totp_secret, sizeof(secret), secret))
		step = totp_find_step(secret, code, hq_wall_ms(), u->totp_step);
	sodium_memzero(secret, sizeof(secret));
	if (step != 0)
		u->totp_step = step;
	return step != 0;
}

static bool use_recovery_code(struct user *u, const char *text)
{
	uint8_t code[RECOVERY_CODE_BYTES], hash[USER_HASH_BYTES];

	if (base32_decode(text, strlen(text), code, sizeof(code)) < 0)
		return false;
	crypto_generichash(hash, sizeof(hash), code, sizeof(code), NULL, 0);
	for (size_t i = 0; i < USER_RECOVERY_CODES; i++) {
		if (sodium_memcmp(hash, u->recovery_hashes[i], sizeof(hash)) == 0) {
			memset(u->recovery_hashes[i], 0, sizeof(hash));
			return true;
		}
	}
	return false;
}

bool second_factor_use(const struct node_keys *keys, struct user *u, const char *code)
{
	char plain[SECOND_FACTOR_CODE_MAX + 1];

	remove_separators(code, plain);
	return use_totp(keys, u, plain) || use_recovery_code(u, plain);
}

int second_factor_count_recovery_codes(const struct user *u)
{
	int n = 0;

	for (size_t i = 0; i < USER_RECOVERY_CODES; i++)
		n += !sodium_is_zero(u->recovery_hashes[i], USER_HASH_BYTES);
	return n;
}
