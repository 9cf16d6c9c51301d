/* Slows down password guessing, by making the caller wait after several failed attempts.
 *
 * Attempts are counted for each pair of user name and network address. Otherwise an attacker could
 * lock out a user at another address, or a colleague at the same address.
 */
#ifndef TRIB_CORE_GUESSES_H
#define TRIB_CORE_GUESSES_H

#include <stdbool.h>
#include <stdint.h>

#define GUESSES_FREE 5
#define GUESSES_FIRST_WAIT_MS 60000 /* it doubles with each further try */
#define GUESSES_MAX_DOUBLINGS 6
#define GUESSES_KEPT_MS (24 * 3600 * 1000)
#define GUESSES_MAX 4096

struct guess {
	uint64_t pair;
	uint32_t n_tries; /* 0: unused */
	int64_t last_ms;
};

/* The attempts so far; all zero is empty. Names that do not exist are slowed down too, so that an
 * attacker cannot distinguish them from real ones. They have their own table, so that a flood of
 * them cannot evict the records of real names. */
struct guesses {
	struct guess real[GUESSES_MAX], invented[GUESSES_MAX];
};

/* Call this before checking a password. Returns 0 and counts the attempt if it may proceed.
 * Otherwise returns the milliseconds that the caller must wait. */
int64_t guesses_try(struct guesses *g, uint64_t pair, bool is_real, int64_t now_ms);

/* Clear the pair's count, after the password was right. */
void guesses_forget(struct guesses *g, uint64_t pair);

#endif
