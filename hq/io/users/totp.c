#include "hq/io/users/totp.h"

#include <endian.h>
#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SHA1_BYTES 20

uint32_t totp_value(const uint8_t secret[TOTP_SECRET_BYTES], int64_t step)
{
	uint64_t counter = htobe64((uint64_t)step);
	uint8_t mac[SHA1_BYTES];
	uint32_t value;

	if (gnutls_hmac_fast(GNUTLS_MAC_SHA1, secret, TOTP_SECRET_BYTES, &counter, sizeof(counter),
			     mac) != 0)
		abort(); /* it fails only without memory */
	memcpy(&value, mac + (mac[SHA1_BYTES - 1] & 0xf), sizeof(value));
	return be32toh(value) & 0x7fffffff;
}

int64_t totp_find_step(const uint8_t secret[TOTP_SECRET_BYTES], const char *code, int64_t now_ms,
		       int64_t used_step)
{
	int64_t now = now_ms / TOTP_STEP_MS;
	char right[TOTP_DIGITS + 1];

	if (strlen(code) != TOTP_DIGITS)
		return 0;
	for (int64_t step = now + 1; step >= now - 1 && step > used_step; step--) {
		snprintf(right, sizeof(right), "%06u", totp_value(secret, step) % 1000000);
		if (sodium_memcmp(code, right, TOTP_DIGITS) == 0)
			return step;
	}
	return 0;
}
