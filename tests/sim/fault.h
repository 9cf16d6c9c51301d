/* What goes wrong, and when: nodes die just before or after a write, links are cut, and boxes are
 * replaced. */
#ifndef TRIB_SIM_FAULT_H
#define TRIB_SIM_FAULT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "tests/sim/marks.h"

struct world;
struct box;
struct station;

#define FAULT_AGAIN_MS 500 /* until a person repeats a command that had no effect */
#define FAULT_MAX_IMAGES 6
#define FAULT_NEXT_LIVES 2 /* that may follow a box that was put back; each counts in n_busy */

struct faults {
	unsigned deaths; /* permille, at each fault point that a box passes */
	unsigned hq_deaths; /* the same for HQ */
	unsigned cuts, fences, moves, doubts, idle, twins,
		restores; /* permille, for each order of a till */
	bool has_doubts; /* about any member */
	bool has_backup, has_gone_on; /* the latter: a person has not waited for all */
	size_t n_lives_backed_up, n_set_back;
	size_t n_images;
	struct box *last_twin; /* or NULL */
	size_t n_busy; /* people who have not ended what they began */
	enum mark next; /* set by a scene: the point that strikes next; N_MARKS: none */
};

/* Draw from the seed how often each fault happens. */
void fault_begin(struct world *w);

/* Box b, or HQ if b is NULL, passes fault point m. Its power may fail here: then m is marked, and
 * this function does not return. */
void fault_point(struct world *w, struct box *b, enum mark m);

/* The same for a relay. */
void fault_station_point(struct station *s, enum mark m);

/* True if fault m happens now. The caller makes it happen. */
bool fault_strikes(struct world *w, enum mark m);

/* Call this between two orders: something may break. */
void fault_draw(struct world *w);

/* fault_lives.c: a person gives b's store a new box, closes it, or releases what b held. He tries until
 * it is done. The old box goes on until it hears of it. */
void fault_replace(struct world *w, struct box *b);
void fault_close(struct world *w, struct box *b);
void fault_release(struct world *w, struct box *b);

/* The box is given up in one of the ways that the seed chooses. */
void fault_lose(struct world *w, struct box *b);

/* The box has returned value. Its relay may keep that entry, while the box is lost and its store moves. */
void fault_on_return(struct box *b);

/* fault_books.c: for some seconds HQ takes the box's rules for wrong; a slice on the box's disk holds
 * more than its journal says. A person repairs what comes into quarantine from then on. */
void fault_misjudge(struct world *w, struct box *b, uint64_t least_ms);
void fault_damage(struct world *w, struct box *b, size_t member);

/* The same file: from now on the books may refuse entries of the member. */
void fault_doubt(struct world *w, size_t member);

/* Give the region a new relay. */
void fault_replace_relay(struct world *w, size_t region);

/* fault_twins.c: perhaps an image of b's disk is taken now. Later the box is put back to it, if HQ has
 * booked more by then; or a copy starts from it, if the box is linked. No store moves in such a chain. */
void fault_draw_image(struct world *w, struct box *b);

/* The same file: a copy would count as the shop once another fault has broken the shop's link. So it is
 * switched off then, and this returns true. */
bool fault_ends_copy(struct box *b);

/* fault_set_back.c: perhaps a backup or a restore happens soon. */
void fault_draw_restore(struct world *w);

/* The same file: whether HQ was set back, and another fault explains that this costs something. */
bool fault_may_lose(const struct world *w);

#endif
