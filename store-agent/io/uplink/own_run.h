/* Keeps this host's run number (run.h), and handles the relay's messages about clones.
 *
 * If a duplicate connection appears, the host draws a new run number, which makes the clone's old.
 * If the relay proves that this host's own run is old, the host stops writing entries. */
#ifndef TRIB_STORE_OWN_RUN_H
#define TRIB_STORE_OWN_RUN_H

#include "common/core/run.h"

struct store;

/* Read the run into the uplink, and draw the next one if N1 of run.h allows it. */
void own_run_open(struct store *s);

/* The relay has welcomed this run, and agrees with our journal. */
void own_run_welcomed(struct store *s);

/* Handle the relay's message about a clone. False: its proof does not show that our run is old. */
bool own_run_on_clone(struct store *s, const Trib__V1__Clone *m);

#endif
