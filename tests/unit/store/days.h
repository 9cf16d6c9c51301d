/* Test fixture for business days: a store whose calendar the test controls. */
#ifndef TRIB_TEST_DAYS_H
#define TRIB_TEST_DAYS_H

#include "tests/unit/store/store_fixture.h"

#define TODAY 20000 /* days since 1970-01-01 */

/* cmocka's setup, like fixture_setup(). The store's clock shows noon of TODAY. */
int days_setup(void **state);

/* Set the store's wall clock to so many minutes after the day's midnight. Forward means that time
 * passes; back means that somebody sets the clock. */
void days_set_clock(struct store_fixture *s, int32_t day, int minutes);

/* Make a sale on card 4001. Returns its seq. */
uint64_t days_sell(struct store_fixture *s, const char *order_no, int64_t amount);

/* Close a day, which must succeed. Returns the seal's seq. */
uint64_t days_close(struct store_fixture *s, int32_t day);

/* The last seal. The caller frees it. */
Trib__V1__DaySealed *days_last_seal(const struct store_fixture *s);

/* Assert that the last seal is of that day, and covers the entries from first to last. */
void days_assert_sealed(const struct store_fixture *s, int32_t day, uint64_t first, uint64_t last);

/* Verify the journal. Returns 1 for each difference of kind "day_seal", plus 1000 for each other
 * one. */
int days_verify(struct store_fixture *s);

#endif
