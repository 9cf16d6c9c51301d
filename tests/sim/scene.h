/* Helpers for scenes: simulator tests that follow a fixed script instead of random choices.
 *
 * A scene is a chain with one card, reliable links and the stores A, B and so on. Only the test
 * sends orders and causes faults. The oracle checks the invariants as in any other run. */
#ifndef TRIB_SIM_SCENE_H
#define TRIB_SIM_SCENE_H

#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"
#include "tests/sim/world.h"

enum {
	STORE_A,
	STORE_B,
	STORE_C
};

extern struct world scene;

/* Make a failed invariant fail the test. Call this first, and in the test function itself: it uses
 * setjmp(), which needs a function that does not return before the scene ends. */
#define SCENE_WATCH()                              \
	do {                                       \
		if (setjmp(scene.failed) != 0)     \
			fail_msg("%s", scene.why); \
	} while (0)

/* Begin a chain with n_stores stores, where the usual store may keep offline_keep. Store A opens
 * the card. */
void scene_begin(unsigned n_stores, int64_t offline_keep);

/* Set what stores other than the usual one may keep from now on. At the beginning it is 0. */
void scene_keep_away(int64_t amount);

/* Send a new order, and return when its till has the answer. */
struct order *scene_order(size_t store, enum agent_verb verb, int64_t amount);

/* The same for the package "massage", whose 3 uses of 800 cost 2000: sell it; serve uses of it. */
struct order *scene_sell_package(size_t store);
struct order *scene_use(size_t store, int64_t uses);

/* The same order again, under the same key. */
void scene_again(struct order *o);

/* Send without waiting for the answer; wait for it. */
void scene_send(struct order *o);
void scene_wait(const struct order *o);

/* Let time pass until nothing is under way any more. */
void scene_settle(void);

/* Take a store offline, which it notices at once; link it again. */
void scene_cut(size_t store);
void scene_heal(size_t store);

/* Take the store offline, and give it a new host. Returns the old one, which scene_find() links
 * again. */
struct host *scene_replace(size_t store);
void scene_find(struct host *old);

/* Principal plus bonus: what a host really holds; in a cell of HQ's books; under way by those
 * books. */
int64_t scene_held(const struct host *b);
int64_t scene_books(size_t cell);
int64_t scene_under_way(void);

#endif
