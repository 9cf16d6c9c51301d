/* Encrypts members' records for the database, and computes the keyed hashes by which HQ finds them.
 *
 * All keys are derived from HQ's file records.key, which is random. So a stolen database dump reveals no record, and
 * no record depends on HQ's signing key. A sealed change names its key, so that a later version can keep two keys while
 * it seals the records anew:
 *
 *   the key's id (8 bytes) ‖ nonce (24) ‖ the padded JSON, encrypted ‖ tag (16)
 *
 * The hashes in a change's row are made with the same key. */
#ifndef TRIB_HQ_MEMBER_VAULT_H
#define TRIB_HQ_MEMBER_VAULT_H

#include "common/io/member/member_record.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/hqd.h"

#define MEMBER_HASH_TEXT_BYTES 35
#define MEMBER_KEY_TEXT_BYTES 65
#define MEMBER_FORMER_MAX 64 /* so that one member's edits cannot make an answer too long */

/* The keyed hash of a phone number, of its last digits, or of a birthday's "mm-dd", as a bytea's text. */
void member_vault_hash(const struct hqd *h, const char *text, char ret[MEMBER_HASH_TEXT_BYTES]);

/* The key with which trib-crm hashes contacts, in hex. It opens no record, and finds none. */
void member_vault_crm_key(const struct hqd *h, char ret[MEMBER_KEY_TEXT_BYTES]);

/* Append a change, sealed for this account alone, as a bytea's text. A field that is null is cleared. */
void member_vault_seal(const struct hqd *h, const uint8_t *account, const json_t *change,
		       struct sqltext *ret);

/* Apply the changes that trib.member_of() returns, in order, to a new object. NULL: a change is
 * damaged, which is logged. */
json_t *member_vault_read(const struct hqd *h, const char *changes);

/* The same without the log, so any thread may call it. */
json_t *member_vault_open(const struct records_key *records_key, const char *changes);

/* The other values that a field of `record` has had in its changes, as a new array. The one that was
 * replaced last comes first. */
json_t *member_vault_former(const struct hqd *h, const char *changes, const json_t *record,
			    const char *field);

/* Set `former_contacts` in an answer to trib-crm, if the member has had other phone numbers or mail
 * addresses. Their opt-outs still hold (CR7). */
void member_vault_add_former_contacts(const struct hqd *h, const char *changes,
				      const json_t *record, json_t *answer);

#endif
