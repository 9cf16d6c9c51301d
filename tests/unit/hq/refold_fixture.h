/* Test fixture for refold.h: an empty fold, and entries of one account to fold into it. */
#ifndef TRIB_TESTS_REFOLD_FIXTURE_H
#define TRIB_TESTS_REFOLD_FIXTURE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "hq/core/check/refold.h"

#define LOT lot_id(1, 1, 2) /* issued by a top-up, the second entry of store 1 */

extern const struct grower grower;
extern uint8_t account[ACCOUNT_ID_BYTES];
extern struct refold refold;

int refold_set_up(void **state);
int refold_tear_down(void **state);

#define REFOLD_TEST(name) cmocka_unit_test_setup_teardown(name, refold_set_up, refold_tear_down)

/* Start an entry of the account in a node's first incarnation; the caller sets the body. */
void entry_begin(Trib__V1__Entry *e, int32_t node, uint64_t seq);

/* Principal that a node holds of the lot, as these cells say; 0 where there is no row. */
int64_t held_of_lot(struct growing *cells, int32_t node);

/* What HQ owes for lots of store 1, in money. */
const struct refold_liability *money_owed(void);

#endif
