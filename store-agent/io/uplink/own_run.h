/* Keeps this box's run number (run.h), and hears what the relay says about a twin. */
#ifndef TRIB_STORE_OWN_RUN_H
#define TRIB_STORE_OWN_RUN_H

#include "common/core/run.h"

struct store;

/* Read the run into the uplink, and draw the next one if N1 allows it. */
void own_run_open(struct store *s);

/* The relay has welcomed this run, and agrees with our journal. */
void own_run_welcomed(struct store *s);

/* False: its proof proves nothing. */
bool own_run_on_twin(struct store *s, const Trib__V1__Twin *m);

#endif
