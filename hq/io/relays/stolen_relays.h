/* Refuses the keys of stolen relays for ever, and ends the passwords whose verifiers these relays had.
 *
 * The keys are saved twice: in trib.chain.stolen_relays, which a standby reads, and in the file `stolen-relays` of the
 * data folder, which outlasts a restore of the database. Whenever HQ opens the books, each gets what the other has.
 *
 * HQ refuses a stolen relay's key before it ends the managers' passwords, so that relay gets no new verifier. It saves
 * the key last, so a command that was interrupted does everything again, and a repeated one does nothing. */
#ifndef TRIB_HQ_STOLEN_RELAYS_H
#define TRIB_HQ_STOLEN_RELAYS_H

#include "hq/io/hqd.h"

/* Take the keys that the books have, as JSON, and the first time those of the file. */
void stolen_relays_load(const struct hqd *h, const char *of_books);

/* Give the books the keys that they lack. Called whenever the books can be written again. */
void stolen_relays_start(struct hqd *h);

/* user_id is that of `struct hq_region`, which follows from the CURVE key. */
bool stolen_relays_has(const char *user_id);

/* Refuse the region's relay and all that it has had before, and end its managers' credentials. done() runs once,
 * perhaps at once, with the err of a `struct book_op`. */
void stolen_relays_add(struct hqd *h, int32_t region,
		       void (*done)(void *ctx, int err, const char *message), void *ctx);

#endif
