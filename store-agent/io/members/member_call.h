/* Sends HQ one question about members in a want, and waits for the answer.
 *
 * The question is sealed for HQ's key, and the answer for a key that only this call has. So the
 * relay can read neither. */
#ifndef TRIB_STORE_MEMBER_CALL_H
#define TRIB_STORE_MEMBER_CALL_H

#include <ev.h>
#include <stdbool.h>

#include "common/io/member/member_post.h"
#include "wire.pb-c.h"

struct store;

struct member_call {
	/* Runs once, from the loop, and may free the call. answer is borrowed; NULL: HQ gave none. */
	void (*done)(struct member_call *c, const Trib__V1__MemberAnswer *answer);
	struct store *store;

	/* member_call.c's own */
	struct member_call *next;
	ev_timer timer;
	uint64_t want;
	struct member_post_keys keys;
};

/* Send the question, and wait at most wait_ms. c must stay valid, and must not move, until done().
 * False: there is no link, or too many calls wait; then done() is not called. */
bool member_call_start(struct member_call *c, Trib__V1__MemberAsk *ask, uint32_t wait_ms);

/* See uplink.on_member_answer. */
bool member_call_on_end(struct store *s, uint64_t want, const Trib__V1__Verdict *verdict);

#endif
