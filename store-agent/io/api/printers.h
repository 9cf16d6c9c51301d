/* Finds the printer of a lane or the bar, and sends the waiting slips to theirs.
 *
 *   the bar's printer ──is not set──> the lane's ──is not set──> the store's ──is not set──> `printer` of store.conf
 *
 * Invariants
 *   PT6  A slip is on disk before it is answered. It waits until a printer has taken all of it, an employee
 *        discards it, or it is a week old. A printer gets its slips in their order, and a slip never opens a drawer.
 */
#ifndef TRIB_STORE_PRINTERS_H
#define TRIB_STORE_PRINTERS_H

#include "store-agent/io/journal/journal_slips.h"
#include "store-agent/io/printer.h"

#define PRINTERS_MAX 32

struct store;

struct printers { /* zeroed: there are none */
	struct printer_address configured;
	ev_timer retry; /* runs while slips wait */
	bool has_expired_slip;
	struct printer_slot { /* one for each address, because places may share a printer */
		struct printer printer;
		char slip[ORDER_NO_MAX + 1]; /* the one that it is sending; "": none */
		bool is_slip_printed; /* but the journal does not say so yet */
		bool is_paused; /* it gets no slip until the next retry */
	} slots[PRINTERS_MAX];
};

/* Begin to send the slips that wait in the journal. */
void printers_start(struct store *s, const struct printer_address *configured);
void printers_stop(struct store *s);

/* Read the address of the place's own printer. False: it has none, and the name in *ret is "". */
bool printers_address(struct store *s, int32_t place, struct printer_address *ret);

/* The printer of the place, or else the store's. It is valid until the next call here, or while it has a job.
 * NULL: there is none, or PRINTERS_MAX others are busy. */
struct printer *printers_find(struct store *s, int32_t place);

/* The same for the printer that is to print the slip. */
struct printer *printers_find_for(struct store *s, const struct journal_slip *slip);

/* Give each printer its next slip. Call it after a commit of a slip or an address. */
void printers_send_slips(struct store *s);

#endif
