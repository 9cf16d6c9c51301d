/* Keeps the printers that managers have set, and the slips that wait for them. They never leave the host.
 *
 * Writes fail with ERR_FULL if the disk is full. The caller commits. */
#ifndef TRIB_STORE_JOURNAL_SLIPS_H
#define TRIB_STORE_JOURNAL_SLIPS_H

#include "store-agent/io/escpos.h"
#include "store-agent/io/journal/journal.h"

/* A printer's place is a lane's number, or one of these. */
#define PLACE_STORE 0
#define PLACE_BAR (-1)

#define PRINTER_CHOICE_MAX 64

/* Read the address that is set for the place. It is "" if there is none, or if that lane was revoked. */
void journal_printer(struct journal *j, int32_t place, char ret[PRINTER_CHOICE_MAX + 1]);
int MUST_CHECK journal_put_printer(struct journal *j, int32_t place, const char *address);

/* Call `each` for the places, other than the store, for which an address was ever set. */
void journal_each_printer(struct journal *j, void (*each)(void *ctx, int32_t place), void *ctx);

/* Also one that waits: its image may name a member who has been erased meanwhile. */
#define SLIP_KEPT_MS (7 * 24 * 3600 * 1000)

struct journal_slip {
	const char *name; /* the page chooses it */
	int64_t at_ms;
	uint32_t lane; /* that has sent it */
	bool is_for_bar;
	const char *title; /* for the list of waiting slips */
	const char *data; /* the page's JSON, from which it can draw the slip again; or NULL */
	struct escpos_receipt paper; /* without rows and text, the slip does not wait */
};

typedef void journal_slip_fn(void *ctx, const struct journal_slip *slip);

/* Call `found`, which may be NULL, with the slip of that name. It is borrowed for the call. False: there is none. */
bool journal_read_slip(struct journal *j, const char *name, journal_slip_fn *found, void *ctx);

/* Call `each` for the waiting slips, oldest first. They come without `data` and `paper`. */
void journal_each_waiting_slip(struct journal *j, journal_slip_fn *each, void *ctx);

/* Whether a further slip may wait. */
bool journal_has_room_for_slip(struct journal *j);

/* Delete the slips that are older than SLIP_KEPT_MS, and the oldest of too many that do not wait. */
int MUST_CHECK journal_forget_slips(struct journal *j, int64_t now_ms);

/* Add a slip with a new name, after journal_forget_slips(). */
int MUST_CHECK journal_put_slip(struct journal *j, const struct journal_slip *slip);

/* The slip waits no longer. Its name and its data stay. */
int MUST_CHECK journal_end_slip(struct journal *j, const char *name);

#endif
