/* Test fixture that acts as HQ: it grants one card's value to a store, which later returns it. */
#ifndef TRIB_TEST_GRANT_FIXTURE_H
#define TRIB_TEST_GRANT_FIXTURE_H

#include "common/core/ids.h"
#include "tests/unit/store/store_fixture.h"

#define CARD "4001"
#define HOME "0101" /* another store */

/* HQ's messages about a lot of another store, with all that they point to. */
struct grant_fixture {
	Trib__V1__DownMessage message;
	Trib__V1__Grant grant;
	Trib__V1__Recall recall;
	Trib__V1__SliceEffect slice, *slices[1];
	Trib__V1__LotTerms terms;
	Trib__V1__AccountFacts facts;
	Trib__V1__HolderFact holder, *holders[1];
	uint8_t account[ACCOUNT_ID_BYTES];
	uint64_t asked_ms; /* of a recall */
	uint32_t ttl_ms;
};

/* The account of CARD. */
void grant_fixture_name_account(struct store_fixture *s, uint8_t id[ACCOUNT_ID_BYTES]);

/* Make a grant of `principal` to this store. The account has `rest` at HOME. */
void grant_fixture_init(struct store_fixture *s, struct grant_fixture *g, int64_t principal,
			int64_t rest);

/* Take the grant in, and commit it with what it makes possible, like uplink_down_persist(). */
void grant_fixture_give(struct store_fixture *s, struct grant_fixture *g, uint64_t want);

/* End the store's last want with this verdict. The store learns g's facts, unless g is NULL. */
void grant_fixture_end_want(struct store_fixture *s, const struct grant_fixture *g,
			    enum agent_verdict v);

/* Run a command of the store's own, like holdings_run.c. */
void grant_fixture_settle(struct store_fixture *s, struct agent_command *c);

/* Run the command that gives back what the store need not keep. */
void grant_fixture_settle_surplus(struct store_fixture *s, uint64_t after_seq,
				  const uint8_t *account);

/* What the store holds of CARD, in fen. */
int64_t grant_fixture_held(struct store_fixture *s);

#endif
