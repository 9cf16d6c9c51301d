/* Reads the encrypted numbers of trib.card, which SQL cannot do. */
#ifndef TRIB_HQ_CARD_NUMBERS_H
#define TRIB_HQ_CARD_NUMBERS_H

#include "hq/api/api.h"

/* Decrypt the first number of a list in hex, separated by spaces, and return the rest of the list. A number that
 * was altered in the database is "". Any thread may call this. */
const char *card_numbers_next(const uint8_t account_key[ACCOUNT_KEY_BYTES], const char *list,
			      char ret[CARD_NO_MAX + 1]);

/* False for the number of a member without a card, which nobody is ever shown. */
bool card_numbers_is_on_card(const char *card_no);

/* Set the argument `card` to the hash of the argument `card_no`. No statement may get the number. */
void card_numbers_set_hash(struct call *c);

#endif
