/* Computes the short hashes that make up the index of a store's history.
 *
 * The history is the journals of the store's earlier incarnations. A new host fetches the index
 * first, which has 8 bytes (a "name") for each entry. So the host can recognise used order numbers
 * and opened accounts before the backfill has delivered the entries themselves.
 *
 *   the entry                         its name is a hash of
 *   is an order, or cancels one       the verb and the order's name
 *   opens an account                  HISTORY_OPENING and the account's id
 *   does something else               nothing: it is 0
 *
 * Two orders may have the same hash, so only the entry itself proves that an order number was used.
 */
#ifndef TRIB_CORE_HISTORY_NAME_H
#define TRIB_CORE_HISTORY_NAME_H

#include <stddef.h>
#include <stdint.h>

#define HISTORY_NAME_BYTES 8
#define HISTORY_OPENING 1 /* no verb of orders has this number */
#define HISTORY_PAGE_MAX_BYTES (128u * 1024)
#define HISTORY_PAGE_MAX_ENTRIES 512

/* The first bytes of BLAKE2b-128(verb, as one byte ‖ what). */
void history_name(int verb, const void *what, size_t len, uint8_t ret[HISTORY_NAME_BYTES]);

#endif
