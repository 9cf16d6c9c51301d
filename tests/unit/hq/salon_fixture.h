/* Test fixture for HQ's refunds: one account, whose history the tills' cores write. It begins on 2027-03-01.
 *
 *   a top-up      of 100000 gets a bonus of 20000, for 30 days
 *   the package   has 12 uses with a list price of 8000, and costs 79900
 *   the year      has 366 days, and costs 366000
 *
 * Each operation must succeed. It returns its entry, which is valid until the test ends. */
#ifndef TRIB_TESTS_SALON_FIXTURE_H
#define TRIB_TESTS_SALON_FIXTURE_H

#include "hq/core/package_cancel.h"
#include "tests/unit/common/till_fixture.h"
#include "tests/unit/hq/case_table.h"

#define PACKAGE_PRICE_FEN 79900
#define YEAR_PRICE_FEN 366000

extern struct store *salon;

int salon_setup(void **state);
int salon_teardown(void **state);

Trib__V1__Entry *salon_top_up(int64_t paid);
Trib__V1__Entry *salon_sell(int64_t amount);
Trib__V1__Entry *salon_use(int64_t uses);
Trib__V1__Entry *salon_refund_top_up(const Trib__V1__Entry *top_up, bool is_by_merchant);

/* Cash pays what the balance does not. For the year, WeChat Pay pays half of that. */
Trib__V1__Entry *salon_buy_package(int64_t from_balance);
Trib__V1__Entry *salon_buy_year(int64_t from_balance);

/* Let 60 days pass, and book the expiry. */
void salon_expire(void);

/* Go on as the receiver of all packages and memberships, who has nothing else. Returns their buyer. */
struct buyer *salon_transfer(void);

/* The case that cancels a package onto the card, for the customer's cause. All uses are in the pool. */
struct cancel_case *salon_cancel_case(const Trib__V1__Entry *package, int64_t amount);
Trib__V1__Entry *salon_cancel(const struct cancel_case *c);

/* Book an entry of HQ, whose decision gets the number salon->t.seq. */
Trib__V1__Entry *salon_book_at_hq(Trib__V1__Entry *e);

#endif
