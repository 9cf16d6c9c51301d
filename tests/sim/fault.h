/* Injects faults into a simulated chain.
 *
 * The seed decides which faults happen, and when. For example, a node loses power just before or
 * after a write, a link breaks, a host is replaced or cloned, or HQ is restored from a backup. */
#ifndef TRIB_SIM_FAULT_H
#define TRIB_SIM_FAULT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "tests/sim/marks.h"

struct world;
struct host;
struct sim_relay;

#define FAULT_AGAIN_MS 500 /* until an operator repeats a command that had no effect */
#define FAULT_MAX_IMAGES 6
#define FAULT_NEXT_INCARNATIONS \
	2 /* that may follow a host that was put back; each counts in n_busy */

struct faults {
	unsigned deaths; /* permille, at each fault point that a host passes */
	unsigned hq_deaths; /* the same for HQ */
	unsigned cuts, fences, moves, unverified_starts, idle, clones,
		restores; /* permille, for each order of a till */
	bool has_unverified_starts; /* about any member */
	/* the latter: an operator has overridden the wait for recovery */
	bool has_backup, has_gone_on;
	bool has_restored_relays; /* at the last restore of HQ */
	bool has_pruning; /* HQ reports verified backups */
	bool has_lost_note; /* HQ was restored before a coupon's note had reached its host */
	size_t n_incarnations_backed_up, n_restored;
	size_t n_images;
	struct host *last_clone; /* or NULL */
	size_t n_busy; /* tasks that operators have begun and not finished */
	enum mark next; /* set by a scene: the point that strikes next; N_MARKS: none */
};

/* Draw from the seed how often each fault happens. */
void fault_begin(struct world *w);

/* Host b, or HQ if b is NULL, passes fault point m. Its power may fail here: then m is marked, and
 * this function does not return. */
void fault_point(struct world *w, struct host *b, enum mark m);

/* The same for a relay. */
void fault_relay_point(struct sim_relay *s, enum mark m);

/* True if fault m happens now. The caller makes it happen. */
bool fault_strikes(struct world *w, enum mark m);

/* Call this between two orders: something may break. */
void fault_draw(struct world *w);

/* fault_incarnations.c: an operator gives b's store a new host, closes the store, or releases the value
 * that b held. The operator retries until it is done. The old host keeps working until it is
 * notified. */
void fault_replace(struct world *w, struct host *b);
void fault_close(struct world *w, struct host *b);
void fault_release(struct world *w, struct host *b);

/* The host is given up in one of the ways that the seed chooses. */
void fault_lose(struct world *w, struct host *b);

/* The host has returned value. Its relay may keep that entry, while the host is lost and its store
 * moves. */
void fault_on_return(struct host *b);

/* fault_books.c. fault_misjudge(): for some seconds, HQ treats the host's rules as wrong.
 * fault_damage(): a slice on the host's disk holds more than the journal says. From then on, an
 * operator repairs the entries that are quarantined. */
void fault_misjudge(struct world *w, struct host *b, uint64_t least_ms);
void fault_damage(struct world *w, struct host *b, size_t member);

/* The same file: from now on the books may refuse entries of the member. */
void fault_unverify(struct world *w, size_t member);
bool fault_is_unverified(const struct world *w, size_t member);

/* Give the region a new relay. */
void fault_replace_relay(struct world *w, size_t region);

/* fault_clones.c: perhaps an image of b's disk is taken now. Later the host is put back to it, if HQ
 * has booked more by then; or a copy starts from it, if the host is linked. No store moves in such
 * a chain. */
void fault_draw_image(struct world *w, struct host *b);

/* The same file: a copy would count as the store once another fault has broken the store's link. So
 * it is switched off then, and this returns true. */
bool fault_ends_copy(struct host *b);

/* fault_restore.c: perhaps a backup or a restore happens soon. */
void fault_draw_restore(struct world *w);

/* The same file: either happens now. */
void fault_back_up(struct world *w);
void fault_restore(struct world *w);

/* The same file: perhaps HQ reports to the relays that a verified backup has all that the books have
 * now. A restore still goes back to the older backup, as if an operator had taken an old dump. */
void fault_draw_backup_report(struct world *w);

/* The same file: whether HQ was restored from a backup, and another fault explains why the recovery
 * may be incomplete. */
bool fault_may_lose(const struct world *w);

#endif
