/* Builds an order's name, which together with the verb identifies the order in its store for ever.
 *
 * Some tills reuse their order numbers, so the number alone is not always enough:
 *
 *   the till's order numbers        the name                 example
 *   are never used again            the number               "S-481"
 *   start anew each business day    number, lane and day     "481 L3 2027-01-31"
 *
 * A till cannot send a space in a number, so two orders never get the same name. The store builds
 * the name when it reads a request. After that, the journal, HQ and other stores only compare
 * names. A name is split again only for output to users and tills.
 */
#ifndef TRIB_IO_ORDER_NAME_H
#define TRIB_IO_ORDER_NAME_H

#include <stddef.h>
#include <stdint.h>

#include "common/core/ledger/entry.h"
#include "common/io/date.h"

#define ORDER_NAME_BYTES (ORDER_NO_MAX + 1)
#define ORDER_NUMBER_DAILY_MAX 47 /* so that lane and day fit behind it */

struct order_name {
	char number[ORDER_NAME_BYTES];
	uint32_t lane; /* 0: the name is the number alone */
	char day[DATE_TEXT_BYTES]; /* "" where there is no lane */
};

/* Name the order that has this number on that lane and day. ERR_INVALID: the number is too long. */
int MUST_CHECK order_name_make(const char *number, uint32_t lane, int32_t day,
			       char ret_name[ORDER_NAME_BYTES]);

void order_name_split(const char *name, struct order_name *ret);

#endif
