/* Finds the shop's relay after the shop was moved, or the relay replaced.
 *
 *   seek.h: ask ──> a door ──> HQ ──signed Place──> file "place" ──> the uplink goes there
 *                     └── no answer: the next door
 *
 * The file has one line with the configuration's `relay` that was set aside, then the Signed Place.
 * That setting is another way to one relay. So it is set aside when the shop gets a relay with
 * another key at another address, and holds again as soon as somebody changes it. */
#ifndef TRIB_STORE_PLACE_H
#define TRIB_STORE_PLACE_H

#include "common/io/link/envelope.h"
#include "common/io/link/link.h"
#include "store-agent/core/seek.h"

#define PLACE_FILE "place"

struct store;

struct address {
	char endpoint[LINK_ENDPOINT_BYTES];
	uint8_t key[LINK_KEY_BYTES];
};

/* What headquarters said last. Unused bytes are 0, so that two can be compared whole. */
struct whereabouts {
	struct address relay;
	size_t n_doors;
	struct address doors[2 * DOORS_MAX]; /* with room for those of the settings */
	char set_aside[LINK_ENDPOINT_BYTES];
};

struct place {
	struct whereabouts known;
	bool is_unwritten; /* the file does not have that yet */
	char configured[LINK_ENDPOINT_BYTES]; /* the setting `relay`, or "" */
	struct seek seek;
	ev_timer timer;
	struct link_client *client; /* to the door being asked; NULL: none */
	uint64_t until_ms; /* when that question is given up */
	bool is_answered;
	size_t door; /* whose turn it is */
	uint8_t nonce[PLACE_NONCE_BYTES];
};

/* Read where the relay is, and begin to watch whether it serves us. Returns where to connect. */
struct address place_open(struct store *s, const char *configured);
void place_close(struct store *s);

#endif
