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
	unsigned unreported; /* wrong codes that the staff log lacks */
	uint64_t report_ms; /* monotonic; it gets no row before */
};

/* Whether the address sent too many wrong codes. It is as http_client_range() writes it. */
bool guessers_is_stopped(const struct guessers *g, const char *address, uint64_t now_ms);

/* Count a wrong code. If the table is full, the address that began first is forgotten. */
void guessers_count(struct guessers *g, const char *address, uint64_t now_ms);

/* How many wrong codes the staff log is to get now, as one row. Each row is a commit, and anybody can send codes, so
 * this is 0 for GUESSES_MS after a row. */
unsigned guessers_take_report(struct guessers *g, uint64_t now_ms);

#endif
