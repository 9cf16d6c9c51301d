/* Copies the newest part of a spool into a spool of its own, for the backups of HQ's machine.
 *
 * The copy has all streams as they were at one moment. Its items are written in steps, so that the
 * relay serves its stores meanwhile. It lacks the region view, which a relay computes again. */
#ifndef TRIB_RELAY_SPOOL_COPY_H
#define TRIB_RELAY_SPOOL_COPY_H

#include "relay/io/spool/spool.h"

#define SPOOL_COPY_STEP_ITEMS 512

struct spool_copy;

/* The copy leaves out an incarnation's entries and down messages up to these. */
struct spool_cut {
	int32_t node;
	uint32_t incarnation;
	uint64_t up_seq, down_seq;
};

/* Begin a copy of `from`, which must be committed, and must stay open. An incarnation without a cut
 * is copied whole. Borrows `dir`, the spool's folder, until spool_copy_destroy(). Errors of
 * spool_open(), with one sentence in `why` (SPOOL_WHY_BYTES). */
int MUST_CHECK spool_copy_create(struct spool *from, const char *dir, const struct spool_cut *cuts,
				 size_t n_cuts, struct spool_copy **ret, char *why);

/* Copy up to SPOOL_COPY_STEP_ITEMS items. `from` must be committed. ERR_AGAIN: more are left. 0: the
 * copy is durable as dir/SPOOL_COPY_FILE. All other results end the copy, and leave the earlier file:
 * ERR_FULL, ERR_IO, and ERR_STATE if a stream was pruned or started again meanwhile. */
int MUST_CHECK spool_copy_step(struct spool_copy *c);

/* Remove what is left of an unfinished copy. `c` may be NULL. */
void spool_copy_destroy(struct spool_copy *c);

#endif
