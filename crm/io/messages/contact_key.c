#include "crm/io/messages/contact_key.h"

#include <assert.h>
#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/file.h"

#define HEX 32 /* characters of a hash */
#define SIGNED (2 * HEX + 1) /* characters of a token: two hashes and the class */

static uint8_t key[32];
static bool is_known;

void contact_key_load(const char *data_dir)
{
	size_t len;

	is_known = file_read(data_dir, CONTACT_KEY_FILE, key, sizeof(key), &len) == 0 &&
		   len == sizeof(key);
}

int contact_key_store(const char *data_dir, const char *hex)
{
	if (strlen(hex) != 2 * sizeof(key) ||
	    sodium_hex2bin(key, sizeof(key), hex, strlen(hex), NULL, NULL, NULL) != 0)
		return ERR_INVALID;
	is_known = file_write(data_dir, CONTACT_KEY_FILE, key, sizeof(key), 0600) == 0;
	return is_known ? 0 : ERR_IO;
}

bool contact_key_is_known(void)
{
	return is_known;
}

static struct contact_hash keyed_hash(const char *purpose, const char *text, int len)
{
	struct contact_hash h;
	uint8_t hash[HEX / 2];
	char input[352];

	assert(is_known);
	snprintf(input, sizeof(input), "%s:%.*s", purpose, len, text);
	for (char *c = input; *c != '\0'; c++)
		*c = (char)tolower((unsigned char)*c);
	crypto_generichash(hash, sizeof(hash), (const uint8_t *)input, strlen(input), key,
			   sizeof(key));
	sodium_bin2hex(h.hex, sizeof(h.hex), hash, sizeof(hash));
	return h;
}

struct contact_hash contact_key_hash(const char *purpose, const char *text)
{
	return keyed_hash(purpose, text, (int)strlen(text));
}

struct contact_hash contact_hash(const char *contact)
{
	return contact_key_hash("contact", contact);
}

struct contact_hash contact_pair_hash(const char *phone, const char *account)
{
	char pair[96];

	snprintf(pair, sizeof(pair), "%s %s", phone, account);
	return contact_key_hash("pair", pair);
}

struct contact_hash contact_key_reply_secret(void)
{
	return keyed_hash("replies", "", 0);
}

void contact_key_write_token(const struct contact_hash hashes[2], bool is_marketing,
			     char ret[UNSUBSCRIBE_TOKEN_BYTES])
{
	snprintf(ret, UNSUBSCRIBE_TOKEN_BYTES, "%s%s%c", hashes[0].hex, hashes[1].hex,
		 is_marketing ? 'm' : 's');
	memcpy(ret + SIGNED, keyed_hash("unsubscribe", ret, SIGNED).hex, HEX + 1);
}

int contact_key_read_token(const char *token, struct contact_hash ret_hashes[2],
			   bool *ret_is_marketing)
{
	if (strlen(token) != SIGNED + HEX || strspn(token, "0123456789abcdefms") != SIGNED + HEX ||
	    sodium_memcmp(token + SIGNED, keyed_hash("unsubscribe", token, SIGNED).hex, HEX) != 0)
		return ERR_SIGNATURE;
	for (size_t i = 0; i < 2; i++)
		snprintf(ret_hashes[i].hex, sizeof(ret_hashes[i].hex), "%.*s", HEX,
			 token + i * HEX);
	*ret_is_marketing = token[2 * HEX] == 'm';
	return 0;
}
