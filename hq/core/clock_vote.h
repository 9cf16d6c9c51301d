/* Checks HQ's clock against the clocks of the relays.
 *
 * Some decisions, such as the expiry of value, cannot be undone, so HQ must not make them with a
 * wrong clock. A relay's clock can be wrong too, so the majority decides. */
#ifndef TRIB_HQ_CLOCK_VOTE_H
#define TRIB_HQ_CLOCK_VOTE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* off_ms has, for each of n linked relays, its clock less ours. */

/* By how much at least half of all clocks, ours among them, are behind ours; 0 if fewer are. */
int64_t clock_vote_behind_ms(const int64_t *off_ms, size_t n);

/* Whether more than half of the relays agree with our clock. In the first minutes of our run those
 * that are not linked count too, or else the first one to connect would decide alone. */
bool clock_vote_agrees(const int64_t *off_ms, size_t n, size_t n_enrolled, int64_t running_ms);

#endif
