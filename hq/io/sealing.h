/* Encrypts and authenticates data that HQ keeps outside its process, such as in the database or a down log.
 *
 * Each purpose has its own key, which is derived from HQ's file node.keys. So the chain needs no backup beyond that
 * file. A purpose is a text such as "trib.card-note.v1"; it can never change, because stored data depends on it. */
#ifndef TRIB_HQ_SEALING_H
#define TRIB_HQ_SEALING_H

#include <stdbool.h>

#include "common/io/keys.h"

#define SEALING_KEY_BYTES 32
#define SEALING_EXTRA_BYTES 40 /* a nonce and a tag */
#define SEALING_MAC_BYTES 32

/* Derive the key for this purpose. The caller wipes it. */
void sealing_key(const struct node_keys *keys, const char *purpose, uint8_t ret[SEALING_KEY_BYTES]);

/* Encrypt text[0..len) into ret[0..len + SEALING_EXTRA_BYTES). */
void sealing_seal(const struct node_keys *keys, const char *purpose, const void *text, size_t len,
		  uint8_t *ret);

/* Decrypt sealed[0..len + SEALING_EXTRA_BYTES) into ret[0..len). Returns false if the bytes were changed, or were
 * sealed with other keys or for another purpose. */
bool sealing_open(const struct node_keys *keys, const char *purpose, const uint8_t *sealed,
		  size_t len, void *ret);

/* Compute the MAC (keyed BLAKE2b) of n texts, such as the columns of a row. A text may be NULL, which differs from
 * an empty text. Each length is covered too, so no byte can move from one text to the next. */
void sealing_mac(const struct node_keys *keys, const char *purpose, const char *const *texts,
		 size_t n, uint8_t ret[SEALING_MAC_BYTES]);

#endif
