#include "hq/io/term.h"

#include <sodium.h>
#include <stdio.h>

#include "common/io/pg/connect.h"
#include "hq/io/sealing.h"

static struct term ours;

static void compute_keys_mac(const struct hqd *h)
{
	char account_key[2 * ACCOUNT_KEY_BYTES + 1], curve_key[65], records_key[65];
	uint8_t mac[SEALING_MAC_BYTES];

	sodium_bin2hex(account_key, sizeof(account_key), h->account_key, sizeof(h->account_key));
	sodium_bin2hex(curve_key, sizeof(curve_key), h->keys.curve_pub, 32);
	sodium_bin2hex(records_key, sizeof(records_key), h->records_key.bytes,
		       sizeof(h->records_key.bytes));
	sealing_mac(&h->keys, "trib.same-keys.v1",
		    (const char *const[]){ account_key, curve_key, records_key }, 3, mac);
	sodium_memzero(records_key, sizeof(records_key));
	sodium_memzero(account_key, sizeof(account_key));
	sodium_bin2hex(ours.keys_mac, sizeof(ours.keys_mac), mac, sizeof(mac));
}

void term_prepare(const struct hqd *h)
{
	static char join[64];

	if (ours.process == 0)
		ours.process = 1 + (int32_t)randombytes_uniform(INT32_MAX);
	sodium_bin2hex(ours.sign_key, sizeof(ours.sign_key), h->keys.sign_pub, 32);
	compute_keys_mac(h);
	if (!h->has_failover)
		return;
	snprintf(join, sizeof(join), "SELECT trib.join_process(%d, %s)", ours.process,
		 h->is_ready ? "true" : "false");
	connect_expect_failover(h->postgres, join);
}

const struct term *term(void)
{
	return &ours;
}
