#include "common/core/history_name.h"

#include <sodium.h>
#include <string.h>

void history_name(int verb, const void *what, size_t len, uint8_t ret[HISTORY_NAME_BYTES])
{
	uint8_t first = (uint8_t)verb, hash[16];
	crypto_generichash_state st;

	crypto_generichash_init(&st, NULL, 0, sizeof(hash));
	crypto_generichash_update(&st, &first, 1);
	crypto_generichash_update(&st, what, len);
	crypto_generichash_final(&st, hash, sizeof(hash));
	memcpy(ret, hash, HISTORY_NAME_BYTES);
}
