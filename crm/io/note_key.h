/* Encrypts users' notes about members (CR6). The key is only in the data folder, so neither a dump of the database nor
 * PostgreSQL's log reveals a note. */
#ifndef TRIB_CRM_NOTE_KEY_H
#define TRIB_CRM_NOTE_KEY_H

#include <jansson.h>
#include <sodium.h>

#define NOTE_MAX_BYTES 1500 /* as `x-max-bytes` of notes and replies in api/hq/ */
#define NOTE_SEALED_MAX_BYTES \
	(crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES + NOTE_MAX_BYTES)
#define NOTE_HEX_BYTES (2 * NOTE_SEALED_MAX_BYTES + 1)

/* Write a random nonce and the encrypted text, in hex. The text has at most NOTE_MAX_BYTES. */
void note_encrypt(const char *text, char ret[NOTE_HEX_BYTES]);

/* Returns the text as a new reference, or JSON's null if this key has not encrypted it. */
json_t *note_decrypt(const char *hex);

/* Replace a field by its decrypted text in each object of an array. A field that is no string stays. */
void note_decrypt_all(json_t *objects, const char *field);

#endif
