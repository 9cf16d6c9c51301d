/* HQ's side of hosted stores, whose agents run on HQ's machine. docs/internals/stores/hosted.md has the design.
 *
 *   HQ ──> hosted/CODE, with an enrolment code ──> trib-hosted ──> hosted.status ──> HQ
 *
 * Invariants
 *   HS1 Through the proxy, a caller without a token gets only the counter's files, and may try to pair
 *       (store-agent/routes.c).
 *   HS2 A store is hosted if its request is in HQ's data folder. No user is shown the code in it.
 *   HS3 Root takes only a store's code and an enrolment code from a request, and never gives up the folder of an
 *       active incarnation (trib-hosted). */
#ifndef TRIB_HQ_API_HOSTED_H
#define TRIB_HQ_API_HOSTED_H

#include "hq/api/gate.h"

/* Check that all these stores can be hosted. Each item has `store` and `region`. False: the request has been answered,
 * with the remedy. */
bool hosted_check(struct call *c, const json_t *stores);

/* The same for one store. */
bool hosted_check_one(struct call *c, const char *store, int32_t region);

/* Ask trib-hosted to start the store's next agent, with this enrolment code, and add `counter_url` to the answer.
 * False: the file cannot be written, and the request has been answered. */
bool hosted_request(struct call *c, const char *store, const char *code, json_t *answer);

/* Make the store one that is not hosted. Its agent runs until its incarnation has ended. */
void hosted_withdraw(const struct hqd *h, const char *store);

/* Have trib-hosted look at the store now, if it is hosted. */
void hosted_wake(const struct hqd *h, const char *store);

/* Whether hosted stores depend on the relay of this region. */
bool hosted_need_relay(struct hqd *h, int32_t region);

bool hosted_has(const struct hqd *h, const char *store);

/* What HQ knows of its hosted stores, as a new object: `stores` has the fields that each adds to a Store of the API, by
 * its code, and `hosting` is that field of a StoreList. */
json_t *hosted_read(const struct hqd *h);

/* Add the doctor's findings. */
void hosted_examine(const struct hqd *h, json_t *findings);

#endif
