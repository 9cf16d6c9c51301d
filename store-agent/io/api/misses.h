/* Limits how many card numbers and phone digits a lane may try in vain: the quota `misses`.
 *
 * A miss is an unknown card number or coupon code, or a search by last four digits that finds nobody.
 * So is a member code with a wrong tag.
 * Only the answer shows whether a request is a miss. So the agent checks the lane's bucket before
 * the request, and takes the token afterwards:
 *
 *   card not known here, or search by digits ──> bucket empty? ──yes──> 429, reported to HQ
 *                                                     │ no
 *                                                     └──> answered; if it is a miss: one token
 *
 * Requests that wait for HQ together can overdraw the bucket. The lane then waits longer.
 *
 * No employee watches a lane for `online`, so each card that it opens, and each wrong PIN, takes a token too. */
#ifndef TRIB_STORE_MISSES_H
#define TRIB_STORE_MISSES_H

#include "store-agent/core/agent.h"

struct http_request;
struct store;

/* If the lane has used up its quota, answer the request with 429 and return true. Lane 0 is the
 * administrator, who has no quota. */
bool misses_refuse(struct store *s, struct http_request *http, uint32_t lane);

/* The same, but only if the command claims a coupon, or looks for a card that this store does not
 * know, or opens a card or has a PIN on a lane for `online`. */
bool misses_refuse_command(struct store *s, struct http_request *http,
			   const struct agent_command *c);

/* MC4 Whether the tags of the lane's member codes are still checked. If not, report the lane. */
bool misses_admit_tag(struct store *s, uint32_t lane);

/* Count a miss of the lane. */
void misses_count(struct store *s, uint32_t lane);

/* Count the core's answer if it is a miss. */
void misses_count_answer(struct store *s, const struct agent_answer *x);

#endif
