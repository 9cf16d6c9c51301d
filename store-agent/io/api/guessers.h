/* Limits the wrong pairing codes that one network address may send.
 *
 * An address that sends too many must wait up to a minute. Other addresses can still pair, so an
 * attacker on the store's network cannot block the pairing of real tills.
 *
 * An attacker with many addresses gets more guesses. That is no danger, because there are 2^40
 * codes and each is valid for ten minutes. The limit only saves the work that a wrong code
 * costs. */
#ifndef TRIB_STORE_GUESSERS_H
#define TRIB_STORE_GUESSERS_H

#include <stdbool.h>
#include <stdint.h>

#define GUESSERS_MAX 64
#define GUESSES_MAX 10 /* of one address in GUESSES_MS */
#define GUESSES_MS 60000
#define GUESSER_BYTES 64

struct guesser {
	char address[GUESSER_BYTES]; /* "": free */
	unsigned wrong; /* codes since since_ms */
	uint64_t since_ms; /* monotonic */
};

struct guessers { /* starts zeroed */
	struct guesser list[GUESSERS_MAX];
};

/* Whether the peer's address sent too many wrong codes. peer is as http_peer() names it; its port does
 * not matter. */
bool guessers_is_stopped(const struct guessers *g, const char *peer, uint64_t now_ms);

/* Count a wrong code. If the table is full, the address that began first is forgotten. */
void guessers_count(struct guessers *g, const char *peer, uint64_t now_ms);

#endif
