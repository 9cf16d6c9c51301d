/* Test fixture for wants.h: HQ's wants core, with one account and its pool.
 *
 * A test gives events to the core, supplies what the database would return, and checks the
 * effects. */
#ifndef TRIB_TESTS_WANTS_FIXTURE_H
#define TRIB_TESTS_WANTS_FIXTURE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "hq/core/wants.h"

#define TTL_MS 1000
#define TODAY 20000
#define LOT lot_id(101, 1, 2)

extern const uint8_t member[ACCOUNT_ID_BYTES];

struct wants_fixture {
	struct wants *t;
	void *memory;
	uint64_t now_ms;
	struct wants_effects fx; /* of the last step */
	struct account pool;
	struct wants_account account; /* the answer to the next READ */
};

/* cmocka's setup and teardown; *state is a `struct wants_fixture`. */
int wants_fixture_set_up(void **state);
int wants_fixture_tear_down(void **state);

/* ---- events; their effects are in d->fx ---- */

void step(struct wants_fixture *d, struct wants_event ev);
void ask(struct wants_fixture *d, struct wants_asked a);

/* A want of `shortfall` fen of the member's value, for ask(). */
struct wants_asked value(uint32_t stream, uint64_t id, int64_t shortfall);

/* Check that the last step had one effect, of that kind, and return it. */
const struct wants_effect *only(struct wants_fixture *d, enum wants_effect_kind kind);

/* Answer the READ that must be the last step's only effect, with d->account. */
void read_it(struct wants_fixture *d);
void store_it(struct wants_fixture *d, uint32_t want, uint64_t down_seq);
void book_it(struct wants_fixture *d);

/* Set the time to the core's deadline, and send a TICK. */
void wait_for_it(struct wants_fixture *d);

/* A store answers the recall; receipt_seq is the receipt's, 0 where the recall is of value. */
void answer(struct wants_fixture *d, uint32_t stream, uint64_t recall_seq,
	    enum wants_recall_outcome outcome, uint64_t receipt_seq);

/* ---- the answer to the next READ ---- */

void fill_pool(struct wants_fixture *d, int64_t principal);
void add_holder(struct wants_fixture *d, uint32_t stream, int64_t amount, bool is_reachable);

/* What a GRANT moves, in fen. */
int64_t granted(const struct wants_effect *e);

#endif
