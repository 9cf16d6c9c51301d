/* The key with which trib-crm hashes contacts (CR6), and signs the paths of its public listener.
 *
 * HQ derives the key from its own records.key, so opt-outs and old links outlive this daemon's data
 * folder. The folder has a copy, so that a member can opt out while HQ is down. */
#ifndef TRIB_CRM_CONTACT_KEY_H
#define TRIB_CRM_CONTACT_KEY_H

#include <stdbool.h>

#include "common/core/err.h"

#define UNSUBSCRIBE_TOKEN_BYTES 98

struct contact_hash {
	char hex[33];
};

/* Read the copy, if there is one. */
void contact_key_load(const char *data_dir);

/* Take HQ's key, and write the copy. ERR_INVALID, ERR_IO. */
int MUST_CHECK contact_key_store(const char *data_dir, const char *hex);

/* The functions below need the key. */
bool contact_key_is_known(void);

/* Hash a phone number in its canonical form, a mail address or an openid. Case does not count. */
struct contact_hash contact_hash(const char *contact);

/* The recipient of the opt-out by which a number's owner says that an account, as the API writes it, is not theirs. */
struct contact_hash contact_pair_hash(const char *phone, const char *account);

/* Hash another text of at most 300 bytes. `purpose` keeps a hash for one use from being valid for another. Case does
 * not count. */
struct contact_hash contact_key_hash(const char *purpose, const char *text);

/* The secret part of the path at which SMS replies arrive. */
struct contact_hash contact_key_reply_secret(void);

/* A token names a member's number and mail address, and the class that it switches off. It needs no row,
 * so it still works after a restore. */
void contact_key_write_token(const struct contact_hash hashes[2], bool is_marketing,
			     char ret[UNSUBSCRIBE_TOKEN_BYTES]);

/* ERR_SIGNATURE: we have not written this token. */
int MUST_CHECK contact_key_read_token(const char *token, struct contact_hash ret_hashes[2],
				      bool *ret_is_marketing);

#endif
